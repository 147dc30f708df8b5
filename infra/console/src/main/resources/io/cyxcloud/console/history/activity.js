// Shows when a prefix was changed and by whom, so that the user can find the moment before a mistake.
import {chart, wholeNumber} from '../chart.js';
import {el, get, plural, time} from '../page.js';
import {nameIn, permissions, RESTORE} from '../permissions.js';
import {actions, button, empty, lazy, table} from '../ui.js';

const PAGES_PER_LOAD = 8;
const ROWS_PER_LOAD = 5;
const BARS = 80;
/** As in the server's Bursts. */
const GAP_MS_MAX = 2000;

/** Returns a timeline and a list of bursts. `view.compare` receives the moments that the user selects. */
export function activity(view, prefix) {
  const {bucket, firstMs, nowMs, signal} = view;
  const timeline = chart(
    {
      title: 'Drag across the timeline to compare two moments',
      height: 130,
      format: wholeNumber,
      onSelect: view.compare,
      series: [
        {label: 'writes', color: 'good', bars: -1},
        {label: 'deletions', color: 'bad', bars: 1},
      ],
    },
    signal,
  );
  const bursts = [];
  let startMs = nowMs;
  let rowCount = 0;
  const list = lazy(async () => {
    rowCount += ROWS_PER_LOAD;
    for (let pages = 0; pages < PAGES_PER_LOAD && startMs > firstMs; pages++) {
      const page = await get('history/activity', {bucket, prefix, fromMs: firstMs, toMs: startMs}, signal);
      page.bursts.forEach(burst => addEarlier(bursts, burst));
      startMs = page.nextToMs ?? firstMs;
      timeline.draw(...bars(bursts, startMs, nowMs));
    }
    const rows = bursts.slice(0, rowCount);
    const may = await permissions(
      RESTORE,
      rows.map(burst => nameIn(bucket, scopeOf(prefix, burst))),
      signal,
    );
    const partial = startMs > firstMs;
    return [
      bursts.length
        ? table('Activity', columns(view, prefix, may), rows)
        : empty('Nothing was written or deleted in this period.'),
      actions(
        (partial || bursts.length > rowCount) && button('Show earlier activity', list.reload),
        partial && el('span', {class: 'quiet-text'}, `Changes before ${time(startMs)} are not counted yet.`),
      ),
    ];
  });
  return {timeline, list};
}

/** Joins a burst that a page boundary has split. */
function addEarlier(bursts, burst) {
  const later = bursts.findLast(one => one.principal === burst.principal && one.deletion === burst.deletion);
  if (later && later.firstMs - burst.lastMs <= GAP_MS_MAX)
    Object.assign(later, {firstMs: burst.firstMs, firstKey: burst.firstKey, count: later.count + burst.count});
  else bursts.push(burst);
}

/** Spreads each burst evenly over its duration. An empty bar at each end keeps the others inside the chart. */
function bars(bursts, startMs, endMs) {
  const stepMs = Math.max(1, (endMs - startMs) / BARS);
  const times = Array.from({length: BARS + 3}, (_, index) => startMs + (index - 1) * stepMs);
  const counts = [times.map(() => 0), times.map(() => 0)];
  for (const burst of bursts) {
    const [first, last] = [burst.firstMs, burst.lastMs].map(ms => 1 + Math.round((ms - startMs) / stepMs));
    const before = index => Math.ceil((burst.count * (index - first)) / (last - first + 1));
    for (let index = first; index <= last; index++)
      counts[Number(burst.deletion)][index] += before(index + 1) - before(index);
  }
  return [times, ...counts];
}

const describe = burst =>
  `${burst.deletion ? 'deleted' : 'wrote'} ${burst.count === 1 ? burst.firstKey : plural(burst.count, 'object')}`;

const scopeOf = (prefix, burst) => (burst.count === 1 ? {key: burst.firstKey} : {prefix});

/** Undoing a deletion must not remove what was written since, and one key's row concerns only that key. */
function undo(view, prefix, burst) {
  const scope = scopeOf(prefix, burst);
  return burst.deletion ? view.undelete(scope, burst.firstMs) : view.restore(scope, burst.firstMs - 1);
}

const columns = (view, prefix, may) => [
  {title: 'Time', cell: burst => time(burst.firstMs)},
  {title: 'By', cell: burst => burst.principal.replace(/^arn:([^:]*:){4}(user\/)?/, '') || 'another user'},
  {
    title: 'Change',
    cell: burst => [
      el('span', {class: burst.deletion ? 'type bad' : null}, describe(burst)),
      burst.count > 1 && el('span', {class: 'quiet-text'}, `, starting with ${burst.firstKey}`),
    ],
  },
  {
    title: 'Actions',
    unseen: true,
    cell: burst =>
      actions(
        button('Compare', () => view.compare(burst.firstMs - 1, burst.lastMs)),
        view.mayRestore &&
          may(RESTORE, nameIn(view.bucket, scopeOf(prefix, burst))) &&
          button('Restore to before', () => undo(view, prefix, burst)),
      ),
  },
];
