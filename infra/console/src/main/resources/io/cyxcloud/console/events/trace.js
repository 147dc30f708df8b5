// The requests to all gateways as they finish, newest first.
import {apiUrl, bytes, el, every, explain, get, go, plural, time} from '../page.js';
import {button, field, form, heading, input, styleSheet, table} from '../ui.js';
import {details} from './events.js';

const ROWS_MAX = 200;
const REDRAW_MS = 500;

const unbroken = text => el('span', {class: 'event-time'}, text);
const outcome = ({status, errorCode, responseIncomplete, denial}) => [
  el(
    'span',
    {class: status >= 400 || responseIncomplete || denial ? 'event-time type bad' : ''},
    `${status} ${errorCode}${responseIncomplete ? ' (incomplete)' : ''}`,
  ),
  denial && el('div', {class: 'denial'}, denial),
];
const COLUMNS = [
  {title: 'Time', cell: ({value}) => unbroken(time(value.atMs).slice(11))},
  {title: 'User', cell: ({value}) => value.user},
  {title: 'Request', cell: row => details(row, `${row.value.method} ${row.value.operation}`)},
  {title: 'Bucket', cell: ({value}) => value.bucket},
  {title: 'Key', cell: ({value}) => value.key},
  {title: 'Result', cell: ({value}) => outcome(value)},
  {title: 'Size', right: true, cell: ({value}) => unbroken(bytes(value.bytesIn + value.bytesOut))},
  {title: 'Duration', right: true, cell: ({value}) => unbroken((value.durationUs / 1000).toFixed(1) + ' ms')},
];

export async function trace(container, parameters, signal) {
  await styleSheet('events/events.css');
  const given = parameters instanceof URLSearchParams ? Object.fromEntries(parameters) : parameters;
  const rows = [];
  const dropped = new Map();
  const results = el('div');
  const status = el('p', {class: 'quiet-text', role: 'status'});
  const toggle = button('Pause', () => (source ? pause('Paused. Requests in the meantime are not shown.') : follow()));
  let source,
    changed = true;

  function draw() {
    if (!changed) return;
    changed = false;
    rows.sort((a, b) => b.value.atMs + b.value.durationUs / 1000 - a.value.atMs - a.value.durationUs / 1000);
    const focused = document.activeElement;
    const scrolled = results.lastChild?.scrollLeft ?? 0;
    results.replaceChildren(
      ...[...dropped].map(([why, count]) =>
        el('p', {class: 'reason degraded'}, `${plural(count, 'request')} not shown: ${why}.`),
      ),
      table('Requests', COLUMNS, rows),
    );
    results.lastChild.scrollLeft = scrolled;
    if (results.contains(focused)) focused.focus({preventScroll: true});
  }

  function pause(reason) {
    source?.close();
    source = null;
    status.textContent = reason;
    toggle.textContent = 'Follow';
  }

  function follow() {
    status.textContent = 'Connecting…';
    toggle.textContent = 'Pause';
    source = new EventSource(apiUrl('trace', given));
    source.onopen = () => (status.textContent = `Following all machines. The newest ${ROWS_MAX} requests are shown.`);
    source.onmessage = message => {
      const value = JSON.parse(message.data);
      if (value.dropped) dropped.set(value.reason, value.dropped + (dropped.get(value.reason) ?? 0));
      else if (rows.unshift({value}) > ROWS_MAX) rows.pop();
      changed = true;
    };
    source.onerror = () => {
      const rejected = source.readyState === EventSource.CLOSED;
      pause('The stream was interrupted. Select Follow to continue.');
      // An EventSource does not reveal why it was rejected.
      if (rejected)
        get('trace', given, AbortSignal.timeout(10_000)).catch(failure => failure.status && pause(explain(failure)));
    };
  }

  if (signal.aborted) return;
  follow();
  signal.addEventListener('abort', () => source?.close());
  every(REDRAW_MS, draw, signal);
  const filter = (label, name, attributes) => field(label, input(name, {value: given[name] ?? '', ...attributes}));
  container.replaceChildren(
    heading('Trace', toggle),
    form(
      el(
        'div',
        {class: 'event-filters'},
        filter('Bucket', 'bucket'),
        filter('Key prefix', 'prefix'),
        filter('User or access key', 'user'),
        filter('Operation', 'operation', {placeholder: 'put_object'}),
        filter('Status', 'status', {placeholder: '403 or 5xx'}),
        filter('Minimum duration (ms)', 'durationMsMin', {type: 'number', min: 0}),
        field('Only errors', input('errors', {type: 'checkbox', checked: given.errors === 'true'})),
      ),
      [el('button', {type: 'submit', class: 'primary'}, 'Filter')],
      values => go('trace', {...values, errors: values.errors || ''}),
    ),
    status,
    results,
  );
}
