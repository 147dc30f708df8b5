// The S3 traffic of the whole cluster: charts, and the busiest buckets and users.
import {chart} from '../chart.js';
import {bytes, can, card, el, every, get, href, number} from '../page.js';
import {empty, live, table} from '../ui.js';

const REFRESH_MS = 5000;
const rate = value => value.toLocaleString('en-US', {maximumSignificantDigits: 3});
const CHARTS = [
  {title: 'Requests per second', format: rate, series: [{key: 'requests', label: 'requests'}]},
  {
    title: 'Bytes per second',
    format: value => bytes(Math.round(value)),
    series: [
      {key: 'bytesIn', label: 'received'},
      {key: 'bytesOut', label: 'sent', color: 'second'},
    ],
  },
  {
    title: 'Errors per second',
    format: rate,
    series: [
      {key: 'clientErrors', label: 'client (4xx)'},
      {key: 'serverErrors', label: 'server (5xx)', color: 'bad'},
    ],
  },
  {
    title: 'Latency',
    format: us => (us < 1e6 ? rate(Math.round(us / 10) / 100) + ' ms' : rate(us / 1e6) + ' s'),
    series: [
      {key: 'p50Us', label: 'median'},
      {key: 'p99Us', label: 'p99', color: 'second'},
    ],
  },
];

export function traffic(signal) {
  const charts = CHARTS.map(one => chart({...one, height: 130}, signal));
  const draw = ({stepMs, samples}) => {
    // A time without reports is unknown, so it interrupts the lines.
    const points = samples.flatMap((one, index) =>
      samples[index + 1]?.atMs > one.atMs + stepMs ? [one, {atMs: one.atMs + stepMs}] : [one],
    );
    const values = ({key}) => points.map(point => point[key] ?? null);
    charts.forEach((one, index) => one.draw(values({key: 'atMs'}), ...CHARTS[index].series.map(values)));
  };
  every(REFRESH_MS, () => get('traffic', {}, signal).then(draw, () => {}), signal); // The status shows a failure.
  const rankings = ({buckets, users}) =>
    el('div', {class: 'tiles'}, busiest('Bucket', buckets), busiest('User', users));
  return el(
    'div',
    {},
    card('S3 traffic in the last hour', el('div', {class: 'plots'}, charts)),
    can('listBusiest') && live(() => get('traffic/busiest', {}, signal).then(rankings), signal),
  );
}

function busiest(title, rows) {
  const kind = title.toLowerCase();
  const label = `Busiest ${kind}s`;
  const columns = [
    {title, cell: ({name}) => el('a', {href: href('trace', {[kind]: name})}, name)},
    {title: 'Requests', right: true, cell: ({totals}) => number(totals.requests)},
    {title: 'Errors', right: true, cell: ({totals}) => number(totals.clientErrors + totals.serverErrors)},
    {title: 'Received', right: true, cell: ({totals}) => bytes(totals.bytesIn)},
    {title: 'Sent', right: true, cell: ({totals}) => bytes(totals.bytesOut)},
  ];
  return card(label, rows.length ? table(label, columns, rows) : empty('There are no recent requests.'));
}
