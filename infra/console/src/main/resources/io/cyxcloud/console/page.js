// Shared by all pages: DOM helpers, number formatting and API requests.

/** Creates an element; children are elements or text, never markup. */
export function el(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith('on')) {
      element.addEventListener(name.slice(2), value);
    } else if (name === 'style') {
      for (const [property, to] of Object.entries(value)) element.style.setProperty(property, to);
    } else if (value === true) {
      element.setAttribute(name, '');
    } else if (value !== false && value !== null && value !== undefined) {
      element.setAttribute(name, value);
    }
  }
  element.append(...children.flat(Infinity).filter(child => child !== null && child !== undefined && child !== false));
  return element;
}

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];

export function bytes(count) {
  let value = count;
  let unit = 0;
  while (value >= 1024 && unit < UNITS.length - 1) {
    value /= 1024;
    unit++;
  }
  return (unit === 0 ? value : value.toFixed(value < 10 ? 2 : 1)) + ' ' + UNITS[unit];
}

export const number = count => count.toLocaleString('en-US');
export const percent = fraction => (fraction * 100).toFixed(fraction < 0.1 ? 1 : 0) + ' %';
export const plural = (count, word) => `${number(count)} ${word}${count === 1 ? '' : 's'}`;
export const time = ms => new Date(ms).toISOString().replace('T', ' ').slice(0, 19) + 'Z';

const CLOCK = new Intl.DateTimeFormat(undefined, {timeStyle: 'short'});
const CALENDAR = new Intl.DateTimeFormat(undefined, {dateStyle: 'medium'});

/** Returns a time element in the reader's time zone and format. Its tooltip has the time in UTC. */
export function localTime(ms) {
  const day = CALENDAR.format(ms) === CALENDAR.format() ? 'Today' : CALENDAR.format(ms);
  return el('time', {datetime: new Date(ms).toISOString(), title: time(ms)}, `${day}, ${CLOCK.format(ms)}`);
}

export function ago(ms, nowMs = Date.now()) {
  const seconds = Math.max(0, Math.round((nowMs - ms) / 1000));
  if (seconds < 90) return seconds + ' s ago';
  if (seconds < 5400) return Math.round(seconds / 60) + ' min ago';
  if (seconds < 129600) return Math.round(seconds / 3600) + ' h ago';
  return Math.round(seconds / 86400) + ' days ago';
}

export class ApiError extends Error {
  /** `status` is 0 if there was no response. `code` is S3's error code, if any. */
  constructor(status, message, code = '') {
    super(message);
    this.status = status;
    this.code = code;
  }
}

/** The signed-in user: `name`, `arn`, `root`, `temporary`, `readsHistory`, `expiresMs` and the `allowed` endpoint ids. */
export const session = {allowed: []};

/** Returns whether the user's policies allow an endpoint of the admin API on some resource. */
export const can = id => session.allowed.includes(id);

export const csrfHeaders = () => ({'X-Cyx-Csrf': session.csrfToken ?? ''});

/** Formats a query. It omits null and undefined, and repeats the name for each element of an array. */
export function queryString(parameters = {}) {
  return Object.entries(parameters)
    .flatMap(([name, value]) =>
      [value]
        .flat()
        .filter(one => one !== null && one !== undefined)
        .map(one => [name, one]),
    )
    .map(pair => pair.map(encodeURIComponent).join('='))
    .join('&');
}

/** Returns the URL of a page, without its empty parameters. */
export function href(path, parameters = {}) {
  const query = queryString(Object.fromEntries(Object.entries(parameters).filter(([, value]) => value !== '')));
  return '#/' + path + (query ? '?' + query : '');
}

/** Opens a page. If it is already open, it is rendered again. */
export function go(path, parameters) {
  const before = location.href;
  location.hash = href(path, parameters);
  if (location.href === before) refresh();
}

/** Renders the current page again. */
export const refresh = () => window.dispatchEvent(new Event('refresh'));

/** Like fetch, but explains a network failure, and shows the sign-in page if the session has ended. */
export async function send(url, options = {}) {
  const response = await fetch(url, options).catch(failure => {
    if (failure.name === 'AbortError') throw failure;
    throw new ApiError(0, 'The console does not respond. Check your connection and that the server is running.');
  });
  if (response.status === 401) window.dispatchEvent(new Event('session-ended'));
  return response;
}

/** Sends a request to the console and returns its JSON. A `body` makes it a POST. Throws ApiError. */
export async function request(url, body, signal) {
  const post = {
    method: 'POST',
    headers: {'Content-Type': 'application/json', ...csrfHeaders()},
    body: JSON.stringify(body),
  };
  const response = await send(url, {...(body === undefined ? {} : post), signal});
  if (response.status === 204) return null;
  if (response.ok) return response.json();
  const failure = await response.json().catch(() => ({}));
  throw new ApiError(response.status, failure.error ?? `The console returned HTTP ${response.status}.`);
}

/** Returns the URL of an endpoint of the admin API, such as `status`. */
export function apiUrl(path, parameters) {
  const query = queryString(parameters);
  return 'api/v1/' + path.replace(/^\//, '') + (query ? '?' + query : '');
}

export const get = (path, parameters, signal) => request(apiUrl(path, parameters), undefined, signal);
export const post = (path, body = {}, signal) => request(apiUrl(path), body, signal);

/** The selected point in time: `at` is null for now, or a past time in Unix ms. */
export const moment = {at: null};

/** Returns an error message as a sentence. */
export function explain(failure) {
  const text = (failure.message || String(failure)).replace(/^[a-z](?=[a-z]* )/, first => first.toUpperCase());
  return /[.?!]$/.test(text) ? text : text + '.';
}

/** Returns an error card to show in place of a page. */
export function problem(failure, retry = refresh) {
  const mayPass = !failure.status || failure.status >= 429;
  return el(
    'div',
    {class: 'card problem', role: 'alert'},
    el('p', {}, explain(failure)),
    mayPass ? el('button', {type: 'button', onclick: () => retry()}, 'Try again') : null,
  );
}

export function card(title, ...children) {
  return el('section', {class: 'card'}, el('h2', {}, title), ...children);
}

/** Repeats a task while the page is visible. It ends with the signal, or when the result is called. */
export function every(ms, work, signal) {
  let stopped = false;
  let timer = 0;
  const round = async () => {
    if (stopped) return;
    if (!document.hidden) await work();
    if (!stopped) timer = setTimeout(round, ms);
  };
  const stop = () => {
    stopped = true;
    clearTimeout(timer);
  };
  signal?.addEventListener('abort', stop);
  if (!signal?.aborted) round();
  return stop;
}
