// Handles sign-in, and shows the page that the URL names.
import {can, el, every, get, href, moment, problem, refresh, request, session} from './page.js';
import {slider} from './moment.js';
import {SECTIONS} from './pages.js';
import {permissions} from './permissions.js';
import {empty, field, form, heading, input, loading, toast} from './ui.js';

const STATUS_POLL_MS = 5000;
const SHORTCUT_MS = 1500;
const [main, bar, state, tabs, momentBar] = ['main', 'bar', 'state', 'tabs', 'moment'].map(id =>
  document.getElementById(id),
);
const root = document.documentElement;
let leave = new AbortController();

const mayOpen = page => !page.needs || can(page.needs);
// A user whom only a bucket's policy lets read history gets there from that bucket.
const tabsOf = section =>
  section.pages.filter(page => page.tab && mayOpen(page) && (page.path !== 'history' || session.readsHistory));
const link = (page, title, current) => el('a', {href: href(page.path), 'aria-current': current && 'page'}, title);

function address() {
  const [, path, query] = location.hash.match(/^#?\/?([^?]*)\??(.*)$/s);
  return {path, parameters: Object.fromEntries(new URLSearchParams(query))};
}

async function route() {
  leave.abort();
  leave = new AbortController();
  const {signal} = leave;
  const {path, parameters} = address();
  const wanted = path || 'buckets';
  const section = SECTIONS.find(one => one.pages.some(page => page.path === wanted));
  const page = section?.pages.find(one => one.path === wanted);
  showNavigation(section, page);
  // A late response only fills this element, which is detached by then.
  const container = el('div', {'aria-busy': 'true'}, loading());
  main.replaceChildren(container);
  try {
    if (!page) container.replaceChildren(heading('Page not found'), empty('Choose a page from the menu.'));
    else if (!mayOpen(page))
      container.replaceChildren(
        heading('No access'),
        empty('Your policies do not allow this page. Ask an administrator for access.'),
      );
    else await (await import('./' + page.module))[page.name](container, parameters, signal);
  } catch (failure) {
    container.replaceChildren(heading('Cannot show this page'), problem(failure));
  }
  container.removeAttribute('aria-busy');
  if (signal.aborted) return;
  document.title = `${container.querySelector('h1')?.textContent ?? ''} · CyxCloud`;
  if (document.activeElement === document.body) main.focus({preventScroll: true});
}

function showNavigation(section, page) {
  const focusWasInside = [bar, tabs].some(one => one.contains(document.activeElement));
  document
    .getElementById('pages')
    .replaceChildren(
      ...SECTIONS.filter(one => tabsOf(one).length).map(one => link(tabsOf(one)[0], one.title, one === section)),
    );
  const siblings = section ? tabsOf(section) : [];
  tabs.replaceChildren(...siblings.map(one => link(one, one.tab, one === page)));
  tabs.hidden = siblings.length < 2 || !page.tab;
  momentBar.hidden = !page?.moment;
  if (!page?.moment) moment.at = null;
  else if (!moment.at && !momentBar.contains(document.activeElement))
    slider(momentBar, refresh).catch(() => (momentBar.hidden = true));
  if (focusWasInside) main.focus({preventScroll: true});
}

async function showState() {
  const status = await get('status').catch(failure => ({state: 'unreachable', reasons: [failure.message]}));
  Object.assign(state, {
    hidden: false,
    textContent: status.state,
    className: 'badge ' + status.state,
    title: status.reasons.join('; '),
  });
}

async function begin(description) {
  Object.assign(session, description);
  if (!session.root && !session.temporary) {
    const may = await permissions(['listOwnKeys'], ['user:' + session.name]);
    session.allowed = session.allowed.filter(id => id !== 'listOwnKeys' || may(id));
  }
  bar.hidden = false;
  document.getElementById('user').textContent = session.name;
  if (!can('listOwnKeys')) document.getElementById('user').removeAttribute('href');
  if (can('getStatus')) every(STATUS_POLL_MS, showState);
  window.addEventListener('hashchange', () => {
    document.querySelectorAll('dialog[open]').forEach(dialog => dialog.close());
    route();
  });
  window.addEventListener('refresh', route);
  window.addEventListener(
    'session-ended',
    () => {
      sessionStorage.setItem('notice', 'Your session has ended. Sign in again.');
      location.reload();
    },
    {once: true},
  );
  route();
}

async function signIn() {
  const methods = await request('sign-in').catch(() => ({}));
  const notice = address().parameters.error ?? sessionStorage.getItem('notice');
  sessionStorage.removeItem('notice');
  const key = input('accessKey', {id: 'key', autocomplete: 'username', required: true});
  const secret = input('secret', {id: 'secret', type: 'password', autocomplete: 'current-password', required: true});
  main.replaceChildren(
    el(
      'div',
      {class: 'card sign-in'},
      el('img', {src: 'icon.svg', alt: '', width: 44, height: 44}),
      el('h1', {}, 'CyxCloud'),
      notice ? el('p', {class: 'reason', role: 'alert'}, notice) : null,
      methods.oidc ? el('a', {class: 'button', href: 'oidc/start'}, 'Sign in with single sign-on') : null,
      form(
        [field('Access key', key), field('Secret key', secret)],
        el('button', {class: 'primary'}, 'Sign in'),
        async values => {
          await request('sign-in', {accessKey: values.accessKey.trim(), secret: values.secret.trim()});
          await begin(await request('session'));
        },
      ),
      el('p', {class: 'quiet-text'}, 'Use your S3 key pair. The server prints the root key pair when it first starts.'),
    ),
  );
  key.focus();
}

document
  .getElementById('sign-out')
  .addEventListener('click', () => request('sign-out', {}).then(() => location.replace('.'), toast));
document.getElementById('skip').addEventListener('click', event => {
  event.preventDefault(); // The fragment would be taken for a page.
  main.focus();
});

const isDark = () =>
  root.dataset.theme ? root.dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
const savedTheme = localStorage.getItem('theme');
if (savedTheme) root.dataset.theme = savedTheme;
document.getElementById('theme').addEventListener('click', () => {
  root.dataset.theme = isDark() ? 'light' : 'dark';
  localStorage.setItem('theme', root.dataset.theme);
});

// Pressing g and then a letter opens a section.
let prefixKeyAtMs = 0;
document.addEventListener('keydown', event => {
  if (
    bar.hidden ||
    event.ctrlKey ||
    event.metaKey ||
    event.altKey ||
    event.target.closest('input, select, textarea, dialog, [contenteditable]')
  )
    return;
  if (event.key === 'g') {
    prefixKeyAtMs = Date.now();
  } else if (Date.now() - prefixKeyAtMs < SHORTCUT_MS) {
    const [first] = SECTIONS.filter(section => section.key === event.key).flatMap(tabsOf);
    if (first) location.hash = href(first.path);
    prefixKeyAtMs = 0;
  } else if (event.key === 't') {
    document.getElementById('moment-range')?.focus();
  }
});

request('session').then(begin, signIn);
