// Past and new events, newest first, and the audit trail.

import {apiUrl, el, get, go, plural, time} from '../page.js';
import {actions, button, empty, field, form, heading, input, select, styleSheet, table} from '../ui.js';

const ROWS_MAX = 1000;
const ROWS_MIN = 50;
/** Each request scans a bounded part of the log. After this many, the user decides whether to continue. */
const REQUESTS_MAX = 10;
const REDRAW_MS = 500;

const id = event => `${event.topic}/${event.partition}/${event.offset}`;
const when = {title: 'Time', cell: event => el('span', {class: 'event-time'}, time(Date.parse(event.timestamp)))};

/** Keeps its element, so that new events do not close it. */
export function details(event, summary) {
  event.element ??= el(
    'details',
    {class: 'event'},
    el('summary', {}, summary),
    el('pre', {}, JSON.stringify(event.value, null, 2)),
  );
  return event.element;
}

function outcome({type, value}) {
  if (type === 'ChangeFinished') return value.status === 200 ? 'Succeeded' : `Failed: ${value.error}`;
  return {ChangeStarted: 'Started', ChangeDenied: 'Denied'}[type] ?? type;
}

const EVENT_COLUMNS = [
  when,
  {title: 'User', cell: ({summary}) => summary.user},
  {title: 'Action', cell: event => details(event, `${event.summary.action} ${event.summary.detail}`)},
  {title: 'Bucket', cell: ({summary}) => summary.bucket},
  {title: 'Key', cell: ({summary}) => summary.key},
];
const TOPIC_COLUMN = {title: 'Topic', cell: event => event.topic.replace('cyx.', '')};

const AUDIT_COLUMNS = [
  when,
  {title: 'Caller', cell: event => event.value.call?.principal ?? ''},
  {title: 'Address', cell: event => event.value.call?.sourceAddress ?? ''},
  {title: 'Operation', cell: event => details(event, event.value.call?.operation ?? 'Details')},
  {title: 'Outcome', cell: outcome},
];

export async function events(container, parameters, signal) {
  const {topics} = await get('events/topics', {}, signal);
  const choices = [
    ['', 'Activity'],
    ['all', 'All except high-volume topics'],
    ...topics.map(topic => [topic.name, topic.name.replace('cyx.', '')]),
  ];
  await show(container, signal, {
    title: 'Events',
    path: 'events',
    parameters,
    columns: new URLSearchParams(parameters).has('topics') ? [...EVENT_COLUMNS, TOPIC_COLUMN] : EVENT_COLUMNS,
    fields: given => [
      field('Topic', select('topics', choices, given.topics ?? '')),
      field('Bucket', input('bucket', {value: given.bucket ?? ''})),
      field('Disk', input('disk', {value: given.disk ?? ''})),
    ],
  });
}

export const audit = (container, parameters, signal) =>
  show(container, signal, {
    title: 'Audit',
    path: 'audit',
    parameters,
    columns: AUDIT_COLUMNS,
    topics: 'cyx.audit',
    fields: () => [],
  });

async function show(container, signal, {title, path, parameters, columns, topics, fields}) {
  await styleSheet('events/events.css');
  const given = parameters instanceof URLSearchParams ? Object.fromEntries(parameters) : parameters;
  const filter = {
    topics: topics ?? (given.topics === 'all' ? null : given.topics),
    activity: !topics && !given.topics && !given.disk,
    text: given.text,
    bucket: given.bucket,
    disk: given.disk,
    principal: given.principal,
  };
  const utc = text => (text ? Date.parse(text + 'Z') : null);
  const rows = new Map();
  const results = el('div');
  const status = el('p', {class: 'quiet-text'});
  const older = button('Search older events', () => load());
  const toggle = button('Pause', () => (source ? pause('Paused.') : go(path, given)));
  let cursor,
    source,
    redraw,
    trimmed = false,
    state = '';

  function draw() {
    redraw = null;
    const sorted = [...rows.values()].sort(
      (a, b) => Date.parse(b.timestamp) - Date.parse(a.timestamp) || b.offset - a.offset,
    );
    for (const event of sorted.splice(ROWS_MAX)) {
      rows.delete(id(event));
      trimmed = true;
    }
    const focused = document.activeElement;
    results.replaceChildren(
      sorted.length
        ? table(title, columns, sorted)
        : empty(
            cursor
              ? 'No recent event matches. Search older events, or change the filters.'
              : 'No event matches. Change the filters.',
          ),
    );
    if (results.contains(focused)) focused.focus({preventScroll: true});
    older.hidden = !cursor || trimmed;
    status.textContent = `${plural(sorted.length, 'event')}. ${trimmed ? 'For older ones, set an end time. ' : ''}${state}`;
  }

  function add(line) {
    const event = JSON.parse(line);
    if (!rows.has(id(event))) rows.set(id(event), event);
  }

  async function load() {
    const wanted = rows.size + ROWS_MIN;
    for (let i = 0; i < REQUESTS_MAX && rows.size < wanted && cursor !== null; i++) {
      const page = await get('events', {...filter, fromMs: utc(given.from), toMs: utc(given.to), cursor}, signal);
      page.events.forEach(add);
      cursor = page.cursor ?? null;
    }
    draw();
  }

  function pause(reason) {
    source?.close();
    source = null;
    state = reason;
    toggle.textContent = 'Follow';
    draw();
  }

  if (!given.to) {
    source = new EventSource(apiUrl('events/stream', filter));
    state = 'New events appear as they happen.';
    source.onmessage = message => {
      add(message.data);
      if (!redraw) redraw = setTimeout(draw, REDRAW_MS);
    };
    source.onerror = () => pause('The stream was interrupted. Select Follow to continue.');
    signal.addEventListener('abort', () => source?.close());
    // The search starts after the stream, so that no event falls between them.
    await new Promise(resolve => ['open', 'error'].forEach(type => source.addEventListener(type, resolve)));
  }
  await load();
  container.replaceChildren(
    heading(title, given.to ? null : toggle),
    form(
      el(
        'div',
        {class: 'event-filters'},
        field('Text', input('text', {value: given.text ?? ''})),
        field('User', input('principal', {value: given.principal ?? ''})),
        ...fields(given),
        field('From (UTC)', input('from', {type: 'datetime-local', value: given.from ?? ''})),
        field('To (UTC)', input('to', {type: 'datetime-local', value: given.to ?? ''})),
      ),
      [el('button', {type: 'submit', class: 'primary'}, 'Search')],
      values => go(path, values),
    ),
    status,
    results,
    actions(older),
  );
}
