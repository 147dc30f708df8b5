// The cluster overview: alerts, key figures, traffic, the map and redundancy.
import {chart, wholeNumber} from '../chart.js';
import {bytes, card, el, every, get, moment, number, percent, plural} from '../page.js';
import {empty, figure, heading, live, update} from '../ui.js';
import {clusterMap, fullness} from './map.js';
import {toleranceCard} from './status.js';
import {traffic} from './traffic.js';

const SERIES_MS = 5000;
const rate = value => value.toFixed(value < 10 ? 1 : 0);
const CHARTS = [
  {
    title: 'Slowest disk, p99',
    format: us => rate(us / 1000) + ' ms',
    series: [
      {key: 'writeP99Us', label: 'write'},
      {key: 'readP99Us', label: 'read', color: 'second'},
    ],
  },
  {
    title: 'Repair',
    format: wholeNumber,
    series: [
      {key: 'incomplete', label: 'incomplete chunks'},
      {key: 'repairsInFlight', label: 'in flight', color: 'second'},
    ],
  },
];

export async function overview(container, _parameters, signal) {
  if (moment.at)
    return container.replaceChildren(heading('Overview'), past(await get('status', {asOf: moment.at}, signal)));
  const charts = CHARTS.map(one => chart(one, signal));
  const below = el('div');
  async function load() {
    let status;
    try {
      status = await get('status', {}, signal);
      return present(status);
    } finally {
      update(below, status?.disks.length > 0 && layout(status));
    }
  }
  container.replaceChildren(
    heading('Overview'),
    live(load, signal),
    traffic(signal),
    below,
    card('Disks in the last hour', el('div', {class: 'plots'}, charts)),
  );
  every(
    SERIES_MS,
    async () => {
      const samples = await get('status/series', {}, signal).catch(() => null); // The status shows the failure.
      if (samples)
        charts.forEach((one, index) => one.draw(samples.atMs, ...CHARTS[index].series.map(({key}) => samples[key])));
    },
    signal,
  );
}

const present = status => [
  status.reasons.map(reason => el('p', {class: 'reason ' + status.state}, reason)),
  status.activeAlerts.length > 0 && card('Active alerts', status.activeAlerts.map(alert)),
  status.disks.length > 0 && el('div', {class: 'figures'}, figures(status)),
];

const layout = status =>
  el(
    'div',
    {class: 'columns'},
    card('Cluster map', clusterMap(status.disks, status.atMs)),
    el('div', {}, toleranceCard(status), card('Redundancy', histogram(status.redundancy))),
  );

/** Chunk counts are not available for the past. */
function past({disks: nodes, epoch, atMs}) {
  if (!nodes.length) return card('Cluster map', empty('There were no disks yet. Choose a later time.'));
  const sum = name => nodes.reduce((all, node) => all + node[name], 0);
  return el(
    'div',
    {},
    el(
      'div',
      {class: 'figures'},
      healthFigure(nodes),
      figure('Used', bytes(sum('usedBytes')), 'of ' + bytes(sum('capacityBytes'))),
      figure('Cluster map', 'epoch ' + number(epoch)),
    ),
    card('Cluster map', clusterMap(nodes, atMs)),
  );
}

const alert = ({name, severity, summary, runbook}) =>
  el(
    'div',
    {class: 'alert ' + severity},
    el('h3', {}, `${summary} (${name})`),
    el(
      'p',
      {class: 'quiet-text'},
      runbook.split('`').map((part, index) => (index % 2 ? el('code', {}, part) : part)),
    ),
  );

function healthFigure(nodes) {
  const healthy = nodes.filter(node => node.health === 'healthy').length;
  return figure('Disks', `${healthy} of ${nodes.length}`, 'healthy', healthy < nodes.length ? 'warn' : '');
}

function figures(status) {
  const redundancy = status.redundancy;
  const unprotected = redundancy?.classes.some(one => one.shards === 1);
  const used = status.capacity.usedBytes / Math.max(1, status.capacity.totalBytes);
  return [
    healthFigure(status.disks),
    redundancy &&
      figure(
        'Chunks',
        number(redundancy.chunks),
        redundancy.lost
          ? plural(redundancy.lost, 'chunk') + ' cannot be read'
          : redundancy.degraded
            ? number(redundancy.degraded) + ' degraded'
            : unprotected
              ? 'some have no redundancy'
              : redundancy.settling
                ? `${number(redundancy.settling)} with writes in flight`
                : 'no shards missing',
        redundancy.lost ? 'bad' : redundancy.degraded || unprotected ? 'warn' : '',
      ),
    figure(
      'Used',
      percent(used),
      `${bytes(status.capacity.usedBytes)} of ${bytes(status.capacity.totalBytes)}`,
      fullness(used),
    ),
    status.stored &&
      figure(
        'Stored',
        bytes(status.stored.bytes),
        `${plural(status.stored.objects, 'object')}, ${plural(status.stored.buckets, 'bucket')}`,
      ),
    status.encoding?.bytesLeft
      ? figure('To re-encode', bytes(status.encoding.bytesLeft), 'in an earlier scheme')
      : null,
    status.logReplicas &&
      figure(
        'Log replicas',
        `${status.logReplicas.inSync} of ${status.logReplicas.count}`,
        'in sync',
        status.logReplicas.inSync < status.logReplicas.count ? 'warn' : '',
      ),
    figure(
      'Under repair',
      number(status.repair.inFlight),
      `${plural(status.repair.rebuiltInMinute, 'shard')} rebuilt in the last minute`,
      status.repair.failedInMinute ? 'warn' : '',
    ),
  ];
}

function histogram(redundancy) {
  if (!redundancy) return el('p', {class: 'quiet-text'}, 'Redundancy counts are unavailable.');
  if (!redundancy.chunks)
    return el('p', {class: 'quiet-text'}, 'There are no chunks: small objects are stored inline in the log.');
  return el(
    'div',
    {},
    redundancy.classes.map(one => {
      const most = Math.max(...one.levels.map(level => level.chunks));
      return el(
        'div',
        {class: 'levels'},
        el('h3', {}, `${one.name}, ${plural(one.shards, 'shard')}`),
        one.levels.map(level => {
          const fullyRedundant = level.available === level.shards && level.lossesSurvived > 0;
          const kind = level.settling
            ? 'settling'
            : fullyRedundant
              ? 'good'
              : level.lossesSurvived < 0
                ? 'bad'
                : level.lossesSurvived === 0
                  ? 'critical'
                  : 'warn';
          const meaning = level.settling
            ? 'writes in flight'
            : level.lossesSurvived < 0
              ? 'cannot be read'
              : plural(level.lossesSurvived, 'spare shard');
          return el(
            'div',
            {class: 'level ' + kind},
            el('span', {class: 'of'}, `${level.available} of ${level.shards}`),
            el('span', {class: 'bar'}, el('span', {style: {width: Math.max(1, (level.chunks / most) * 100) + '%'}})),
            el('span', {class: 'count'}, number(level.chunks)),
            el('span', {class: 'meaning'}, meaning),
          );
        }),
      );
    }),
    el(
      'p',
      {class: 'quiet-text'},
      redundancy.recounting
        ? 'The chunks are still being counted, so more may lack shards.'
        : `Counted ${Math.round(redundancy.ageMs / 1000)} s ago from shard acknowledgements.`,
    ),
  );
}
