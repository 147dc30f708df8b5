// Shows and controls jobs of every kind.
import {MIB, MIGRATION, migrate, rateField} from '../buckets/migrations.js';
import {addTarget, REPLICATION} from '../buckets/replication.js';
import {bytes, can, el, get, href, number, post, refresh, time} from '../page.js';
import {permissions} from '../permissions.js';
import {actions, button, confirm, dialog, empty, field, heading, input, live, showWarning, table} from '../ui.js';
import {steps} from './tables.js';

const REPLICATED = ['', 'Tagging', 'Annotation'].flatMap(part => ['s3:GetObject' + part, 's3:GetObjectVersion' + part]);
const RESTORE = {
  controls: ({result}, bucket, control) =>
    result?.skipped > 0 &&
    control('Skipped keys', () =>
      dialog({title: bucket, wide: true, content: steps('skipped', result.skipped, result.firstSkipped)}),
    ),
};

/** The kinds that workers run. Any other job is a report of this console, which can only be stopped. */
const KINDS = {
  MIGRATION: {...MIGRATION, inBytes: true, needs: ['detachMigration']},
  REPLICATION: {...REPLICATION, inBytes: true, continuous: true, needs: ['resyncReplication']},
  SCHEDULE: {continuous: true, needs: ['createSnapshot', 'deleteSnapshot']},
  RESTORE,
  REWRAP: {},
  PACKING: {builtIn: true},
  TRANSITIONS: {builtIn: true},
  INVENTORY: {builtIn: true},
};

/** `needs` lists the endpoints whose actions control a job, on its bucket. */
const needsOf = job => KINDS[job.kind]?.needs ?? [];
const bucketOf = job => job.id.split('/')[1];

function state(job) {
  const kind = KINDS[job.kind];
  const unattended = job.idle ? 'idle' : 'waiting for a worker';
  const name = kind && job.state === 'RUNNING' && !job.worker ? unattended : job.state.toLowerCase();
  return job.rate ? `${name}, at most ${(kind.inBytes ? bytes : number)(job.rate)}/s` : name;
}

const progress = job =>
  KINDS[job.kind]?.progress?.(job) ??
  (job.message || `${number(job.done)}${job.total ? ' of ' + number(job.total) : ''} done`);

const update = ({id}, change) =>
  post('jobs/update', {id, ...change})
    .then(showWarning)
    .then(refresh);

const limit = (job, inBytes) =>
  dialog({
    title: 'Limit the rate',
    action: 'Save',
    content: inBytes
      ? rateField(job.rate)
      : field('Objects per second', input('rate', {type: 'number', min: 0, value: job.rate}), '0 is no limit.'),
    submit: ({rate}) => update(job, {rate: Math.round(rate * (inBytes ? MIB : 1))}),
  });

const stop = ({id, description, kind}) =>
  confirm({
    title: 'Stop this job?',
    text: `${description}. ${kind === 'MIGRATION' ? 'Only the copied objects stay.' : 'Its changes so far stay.'}`,
    action: 'Stop',
    submit: () => post('jobs/cancel', {id}).then(showWarning).then(refresh),
  });

function controls(job, may) {
  const kind = KINDS[job.kind];
  const paused = job.state === 'PAUSED';
  const isControllable = !kind?.builtIn && may(needsOf(job), bucketOf(job)) && (paused || job.state === 'RUNNING');
  const control = (label, work) => button(label, work, {'aria-label': `${label} ${job.id}`});
  return actions(
    isControllable && [
      can('updateJob') && kind && control(paused ? 'Resume' : 'Pause', () => update(job, {paused: !paused})),
      can('updateJob') && kind && job.kind !== 'SCHEDULE' && control('Limit', () => limit(job, kind.inBytes)),
      can('cancelJob') && !kind?.continuous && control('Stop', () => stop(job)),
    ],
    kind?.controls?.(job, bucketOf(job), control, may),
  );
}

const columns = may => [
  {title: 'Job', cell: job => job.description},
  {title: 'Started', cell: job => `${time(job.startedMs)} by ${job.caller}`},
  {title: 'State', cell: state},
  {title: 'Progress', cell: progress},
  {title: 'Actions', unseen: true, cell: job => controls(job, may)},
];

export async function jobs(container, {prefix, after}, signal) {
  const somewhere = await permissions(['cyx:ImportObject', REPLICATED], ['*'], signal);
  const results = el('div');
  const list = live(async () => {
    const page = await get('jobs', {prefix, after}, signal);
    const guarded = page.jobs.filter(job => needsOf(job).length);
    const may = await permissions([...guarded.map(needsOf), 'removeReplicationTarget'], guarded.map(bucketOf), signal);
    return page.jobs.length
      ? [
          table('Jobs', columns(may), page.jobs),
          page.next && el('a', {href: href('jobs', {prefix, after: page.next})}, 'Next page'),
        ]
      : empty('There are no jobs. Migrations, replication and restores appear here when you start them.');
  }, signal);
  container.replaceChildren(
    heading(
      'Jobs',
      can('startMigration') &&
        somewhere('cyx:ImportObject') &&
        button('Migrate buckets', () => migrate(results, signal)),
      can('addReplicationTarget') && somewhere(REPLICATED) && button('Replicate a bucket', addTarget),
    ),
    results,
    el('div', {class: 'card'}, list),
  );
}
