// Handles sign-in and routes to the page named in the URL.
import {request, el, every, problem, ApiError} from './page.js';
import {slider} from './moment.js';
import {overview} from './overview.js';
import {events} from './events.js';
import {buckets, object, objects} from './objects.js';
import {users} from './users.js';

const main = document.getElementById('main');
const bar = document.getElementById('bar');
const state = document.getElementById('state');
const momentBar = document.getElementById('moment');
const root = document.documentElement;
let stopPage = null;
let stopState = null;
let onlyHealth = false;

function showState(status) {
  state.textContent = status.state;
  state.className = 'badge ' + status.state;
  state.title = status.reasons.join('; ');
  document.title = (status.state === 'healthy' ? '' : '(' + status.state + ') ') + 'CyxCloud';
}

function route() {
  if (stopPage) stopPage();
  stopPage = null;
  const [page = '', ...rest] = location.hash.replace(/^#\//, '').split('/').map(decodeURIComponent);
  const container = el('div', {}, el('p', {class: 'quiet-text'}, 'Loading…')); // a late response only fills this detached element
  const pages = {
    '': () => overview(container, showState),
    events: () => events(container),
    buckets: () => buckets(container, rest[0] || ''),
    objects: () => objects(container, rest[0], rest[1] || ''),
    object: () => object(container, rest[0], rest[1], rest[2]),
    users: () => users(container),
  };
  const shown = pages[page] && !onlyHealth ? page : '';
  const tab = {'': 'overview', objects: 'buckets', object: 'buckets'}[shown] || shown;
  document.querySelectorAll('nav a[data-page]').forEach(link => {
    if (link.dataset.page === tab) link.setAttribute('aria-current', 'page');
    else link.removeAttribute('aria-current');
  });
  momentBar.hidden = tab === 'events' || tab === 'users'; // these pages have no point-in-time view
  main.replaceChildren(container);
  const cleanup = pages[shown]();
  stopPage = typeof cleanup === 'function' ? cleanup : null;
}

function begin(session) {
  onlyHealth = session.shown === 'health';
  document.querySelectorAll('nav a[data-page]').forEach(link => {
    link.hidden = onlyHealth && link.dataset.page !== 'overview';
  });
  bar.hidden = false;
  stopState = every(5000, async () => {
    try {
      showState(await request('status'));
    } catch (failure) {
      if (failure instanceof ApiError && failure.status === 401) location.reload();
      else showState({state: 'unreachable', reasons: [failure.message]});
    }
  });
  window.addEventListener('hashchange', route);
  slider(momentBar, route).catch(failure => momentBar.replaceChildren(problem(failure)));
  route();
}

function signIn() {
  const errorText = el('p', {class: 'refusal', role: 'alert'});
  const key = el('input', {id: 'key', autocomplete: 'username', required: true, spellcheck: 'false', autocapitalize: 'off'});
  const secret = el('input', {id: 'secret', type: 'password', autocomplete: 'current-password', required: true});
  const form = el('form', {class: 'card sign-in'},
    el('img', {src: 'icon.svg', alt: '', width: 44, height: 44}), el('h1', {}, 'CyxCloud'),
    el('label', {for: 'key'}, 'Access key'), key, el('label', {for: 'secret'}, 'Secret key'), secret,
    el('button', {class: 'primary'}, 'Sign in'), errorText,
    el('p', {class: 'quiet-text'}, 'Use the root key pair or the health-only key pair. ', el('code', {}, './cyxcloud dev'),
      ' stores the root key pair in ', el('code', {}, 'data/credentials'), '.'));
  form.addEventListener('submit', async event => {
    event.preventDefault();
    errorText.textContent = '';
    try {
      await request('session', {}, {
        method: 'POST', headers: {'Content-Type': 'application/json'},
        body: JSON.stringify({accessKey: key.value.trim(), secret: secret.value.trim()}),
      });
      begin(await request('session'));
    } catch (failure) {
      errorText.textContent = failure.message;
      secret.select();
    }
  });
  main.replaceChildren(form);
  key.focus();
}

document.getElementById('sign-out').addEventListener('click', async () => {
  await request('session', {}, {method: 'DELETE'});
  location.hash = '';
  location.reload();
});

const dark = () => root.dataset.theme ? root.dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
const savedTheme = localStorage.getItem('theme');
if (savedTheme) root.dataset.theme = savedTheme;
document.getElementById('theme').addEventListener('click', () => {
  root.dataset.theme = dark() ? 'light' : 'dark';
  localStorage.setItem('theme', root.dataset.theme);
});

// Pressing g and then a letter opens a page.
let prefixKeyAtMs = 0;
document.addEventListener('keydown', event => {
  if (bar.hidden || event.ctrlKey || event.metaKey || event.altKey || /INPUT|SELECT|TEXTAREA/.test(event.target.tagName)) return;
  if (event.key === 'g') {
    prefixKeyAtMs = Date.now();
  } else if (Date.now() - prefixKeyAtMs < 1500) {
    const to = {o: '#/', e: '#/events', b: '#/buckets', u: '#/users'}[event.key];
    if (to) location.hash = to;
    prefixKeyAtMs = 0;
  } else if (event.key === 't') {
    document.getElementById('moment-range')?.focus();
  }
});

request('session').then(begin, signIn);
