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
  element.append(...children.flat(Infinity).filter(child => child !== null && child !== undefined));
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

export function ago(ms, nowMs = Date.now()) {
  const seconds = Math.max(0, Math.round((nowMs - ms) / 1000));
  if (seconds < 90) return seconds + ' s ago';
  if (seconds < 5400) return Math.round(seconds / 60) + ' min ago';
  if (seconds < 129600) return Math.round(seconds / 3600) + ' h ago';
  return Math.round(seconds / 86400) + ' days ago';
}

export class ApiError extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** Sends an API request. Throws ApiError with the server's error message. */
export async function request(path, parameters = {}, options = {}) {
  const query = new URLSearchParams(parameters).toString();
  const response = await fetch('api/' + path + (query ? '?' + query : ''), options);
  if (response.status === 204) return null;
  const json = await response.json().catch(() => ({error: response.statusText}));
  if (!response.ok) throw new ApiError(response.status, json.error);
  return json;
}

/** The selected point in time: `at` is null for now, or a past time in Unix ms. */
export const moment = {at: null};

/** Sends an API request as of the selected point in time. */
export const requestAsOf = (path, parameters = {}) =>
  request(path, moment.at ? {...parameters, asOf: moment.at} : parameters);

/** Returns an error card to show in place of a page. */
export function problem(failure) {
  return el('div', {class: 'card problem', role: 'alert'}, failure.message || String(failure));
}

export function card(title, ...children) {
  return el('section', {class: 'card'}, el('h2', {}, title), ...children);
}

/** Repeats a task while the page is visible. Returns a function that stops it. */
export function every(ms, work) {
  let stopped = false;
  let timer = 0;
  const round = async () => {
    if (stopped) return;
    if (!document.hidden) await work();
    if (!stopped) timer = setTimeout(round, ms);
  };
  round();
  return () => {
    stopped = true;
    clearTimeout(timer);
  };
}
