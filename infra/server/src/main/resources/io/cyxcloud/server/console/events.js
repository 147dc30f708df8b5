// Live view of the event log.
import {request, card, el, problem} from './page.js';

const ROWS_MAX = 400;

/** Returns the one-line summary of a collapsed event. */
function summarize(value) {
  const parts = [];
  const visit = node => {
    for (const [name, part] of Object.entries(node)) {
      if (parts.length >= 5) return;
      if (part === null || part === '' || Array.isArray(part)) continue;
      if (typeof part === 'object') visit(part);
      else if (name !== 'commandId') parts.push(`${name} ${String(part).slice(0, 36)}`);
    }
  };
  visit(value);
  return parts.join(' · ');
}

export function events(main) {
  let source = null;
  let paused = false;
  let pending = [];
  let seen = 0;
  const rows = el('ol', {class: 'events', 'aria-label': 'Events, newest first'});
  const statusText = el('span', {class: 'quiet-text', role: 'status'}, 'connecting');
  const topic = el('select', {id: 'f-topic', onchange: connect}, el('option', {value: ''}, 'all except heartbeats, access log'));
  const node = el('select', {id: 'f-node', onchange: connect}, el('option', {value: ''}, 'any'));
  const suggestions = el('datalist', {id: 'f-buckets'}); // the first page only: any name can be typed
  const bucket = el('input', {id: 'f-bucket', type: 'search', list: 'f-buckets', placeholder: 'any, or type a name', onchange: connect});
  const pause = el('button', {type: 'button', title: 'p', onclick: toggle}, 'Pause');
  const clear = el('button', {type: 'button', onclick: () => { rows.replaceChildren(); pending = []; seen = 0; }}, 'Clear');
  main.replaceChildren(card('Events',
    el('div', {class: 'filters'},
      el('label', {for: 'f-topic'}, 'Topic ', topic), el('label', {for: 'f-node'}, 'Node ', node),
      el('label', {for: 'f-bucket'}, 'Bucket ', bucket), suggestions, pause, clear, statusText), rows));

  function row(event) {
    const details = el('details', {});
    details.append(el('summary', {},
      el('time', {}, event.timestamp.slice(11, 23)),
      el('span', {class: 'type ' + kind(event.type)}, event.type),
      el('span', {class: 'topic'}, event.topic.slice(4)),
      el('span', {class: 'gist'}, summarize(event.value))));
    details.addEventListener('toggle', () => {
      if (details.open && details.children.length === 1) {
        details.append(el('pre', {}, JSON.stringify(event, null, 2)));
      }
    });
    return el('li', {}, details);
  }

  function kind(type) {
    if (/Lost|Failed|Corrupt|Missing/.test(type)) return 'bad';
    if (/Degraded|Suspected|Draining|Rejected|Cancelled/.test(type)) return 'warn';
    if (/Complete|Returned|Stored|Committed|Created|Relocated|Joined|Satisfied|Written/.test(type)) return 'good';
    return '';
  }

  function flush() {
    frame = 0;
    if (paused || !pending.length) return;
    rows.prepend(...pending.slice(-ROWS_MAX).reverse().map(row));
    pending = [];
    while (rows.children.length > ROWS_MAX) rows.lastChild.remove();
    statusText.textContent = `live, ${seen} seen`;
  }
  let frame = 0;

  function connect() {
    if (source) source.close();
    const parameters = new URLSearchParams({topics: topic.value, node: node.value, bucket: bucket.value});
    source = new EventSource('api/events?' + parameters);
    source.onopen = () => { statusText.textContent = 'live'; };
    source.onerror = () => { statusText.textContent = source.readyState === 2 ? 'rejected: too many streams, or signed out' : 'reconnecting'; };
    source.onmessage = message => {
      seen++;
      pending.push(JSON.parse(message.data));
      if (pending.length > ROWS_MAX) pending.shift();
      if (!frame) frame = setTimeout(flush, 100);
      if (paused) statusText.textContent = `paused, ${seen} seen`;
    };
  }

  function toggle() {
    paused = !paused;
    pause.textContent = paused ? 'Resume' : 'Pause';
    if (!paused) flush();
  }

  const key = event => {
    if (event.key === 'p' && !/INPUT|SELECT|TEXTAREA/.test(event.target.tagName)) toggle();
  };
  document.addEventListener('keydown', key);
  (async () => {
    try {
      const [topics, status, buckets] = await Promise.all([request('topics'), request('status'), request('buckets')]);
      topics.topics.forEach(one => topic.append(el('option', {value: one.name, title: one.description}, one.name.slice(4))));
      (status.nodes || []).forEach(one => node.append(el('option', {value: one.id}, one.id)));
      buckets.buckets.forEach(one => suggestions.append(el('option', {value: one.name})));
    } catch (failure) {
      main.append(problem(failure));
    }
  })();
  connect();
  return () => {
    source.close();
    document.removeEventListener('keydown', key);
  };
}
