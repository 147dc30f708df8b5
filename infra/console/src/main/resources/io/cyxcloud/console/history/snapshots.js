// The snapshots and forks of a bucket.
import {bytes, card, el, get, go, href, number, plural, post, refresh, time} from '../page.js';
import {HISTORY, permissions, READ_PAST, RESTORE} from '../permissions.js';
import {
  actions,
  button,
  confirm,
  dialog,
  empty,
  field,
  form,
  heading,
  input,
  lazy,
  showWarning,
  styleSheet,
  table,
} from '../ui.js';
import {differences, restore} from './history.js';

const FORK = ['forkBucket', ...HISTORY];
const ACTIONS = [
  FORK,
  RESTORE,
  's3:CreateBucket',
  'createSnapshot',
  'deleteSnapshot',
  'lockSnapshot',
  'getHistoryDiff',
  'restoreHistory',
];
const mayFork = may => may(FORK) && may(['s3:CreateBucket', 's3:PutObject'], '*');

export async function snapshots(container, {bucket}, signal) {
  await styleSheet('history/history.css');
  const chooser = el(
    'div',
    {class: 'card chooser'},
    form(
      field('Bucket', input('bucket', {required: true, value: bucket ?? ''})),
      el('button', {}, 'Show snapshots'),
      values => go('snapshots', values),
    ),
  );
  if (!bucket) {
    return container.replaceChildren(
      heading('Snapshots'),
      chooser,
      empty(
        'Choose a bucket. A snapshot keeps its objects as they are now, and a fork is a writable bucket that starts with them. Neither copies data.',
      ),
    );
  }
  const {entries, schedule} = await get('snapshots', {bucket}, signal);
  const forks = entries.filter(one => one.fork).map(one => one.alias);
  const may = await permissions(ACTIONS, [bucket, '*', ...forks], signal);
  const progress = el('div');
  container.replaceChildren(
    heading(
      `Snapshots of ${bucket}`,
      mayFork(may) && button('Fork the bucket', () => fork(bucket)),
      may('createSnapshot') && button('Take a snapshot', () => create(bucket), {class: 'primary'}),
    ),
    el(
      'div',
      {class: 'card'},
      progress,
      entries.length
        ? table('Snapshots and forks', columns(bucket, may, progress, signal), entries.toReversed())
        : empty('Take a snapshot to keep the objects as they are now.'),
    ),

    scheduleCard(bucket, may, schedule),
    chooser,
  );
}

const isLocked = one => one.lockedUntilMs > Date.now();

const columns = (bucket, may, progress, signal) => [
  {
    title: 'Name',
    cell: one => [
      el(
        'a',
        {href: (one.fork ? may('s3:ListBucket', one.alias) : may(HISTORY)) && href('objects', {bucket: one.alias})},
        one.name,
      ),
      ' ',
      one.fork && el('span', {class: 'badge'}, 'fork'),
      isLocked(one) && el('p', {class: 'quiet-text'}, 'locked until ' + time(one.lockedUntilMs)),
    ],
  },
  {title: 'Created', cell: one => time(one.createdMs)},
  {title: 'Objects', right: true, cell: one => number(one.objects)},
  {title: 'Size', right: true, cell: one => bytes(one.sizeBytes)},
  {title: 'Exclusive', right: true, cell: one => bytes(one.exclusiveBytes)},
  {
    title: 'Actions',
    unseen: true,
    cell: one => (one.fork ? '' : controls({bucket, name: one.name}, isLocked(one), may, progress, signal)),
  },
];

function controls(snapshot, locked, may, progress, signal) {
  const control = (needed, label, work) =>
    may(needed) && button(label, work, {'aria-label': `${label} ${snapshot.name}`});
  return actions(
    control(['getHistoryDiff', ...HISTORY], 'Changes', () => changes(snapshot, signal)),
    control(['restoreHistory', ...HISTORY, ...RESTORE], 'Restore', () =>
      restore({bucket: snapshot.bucket, to: snapshot.name}, snapshot.name, progress, signal),
    ),
    mayFork(may) && control(READ_PAST, 'Fork', () => fork(snapshot.bucket, snapshot.name)),
    control('lockSnapshot', 'Lock', () => lock(snapshot)),
    !locked &&
      control('deleteSnapshot', 'Delete', () =>
        confirm({
          title: `Delete ${snapshot.name}?`,
          text: 'The objects that only it has are lost. Its forks stay.',
          action: 'Delete',
          submit: () => post('snapshots/delete', snapshot).then(refresh),
        }),
      ),
  );
}

const changes = ({bucket, name}, signal) =>
  dialog({title: `Changes since ${name}`, wide: true, content: lazy(() => differences({bucket, from: name}, signal))});

const create = bucket =>
  dialog({
    title: 'Take a snapshot',
    action: 'Create',
    submit: ({name}) => post('snapshots/create', {bucket, name}).then(refresh),
    content: field(
      'Name',
      input('name', {required: true}),
      `Lower-case letters, digits and hyphens. S3 clients read it as the bucket ${bucket}--at--NAME.`,
    ),
  });

const fork = (bucket, snapshot) =>
  dialog({
    title: `Fork ${snapshot ?? bucket}`,
    action: 'Create',
    submit: values => post('buckets/fork', {bucket, snapshot, ...values}).then(refresh),
    content: field(
      'New bucket',
      input('fork', {required: true}),
      'Changes to either bucket are invisible to the other.',
    ),
  });

const lock = snapshot =>
  dialog({
    title: `Lock ${snapshot.name}`,
    action: 'Lock',
    danger: true,
    submit: ({days}) =>
      post('snapshots/lock', {...snapshot, lockedUntilMs: Date.now() + days * 86_400_000}).then(refresh),
    content: field(
      'Days',
      input('days', {type: 'number', min: 1, required: true}),
      'Until then, not even root can delete it, purge its objects or delete the bucket.',
    ),
  });

const duration = minutes => (minutes % 60 ? plural(minutes, 'minute') : plural(minutes / 60, 'hour'));

function scheduleCard(bucket, may, schedule) {
  const save = next => post('snapshots/schedule', {bucket, schedule: next}).then(showWarning).then(refresh);
  const hours = (name, minutes) =>
    input(name, {type: 'number', min: 0, step: 'any', required: true, value: minutes / 60});
  const edit = () =>
    dialog({
      title: 'Schedule snapshots',
      action: 'Save',
      submit: values =>
        save({
          everyMinutes: Math.round(values.every * 60),
          keep: Number(values.keep),
          lockMinutes: Math.round((values.lock ?? 0) * 60),
        }),
      content: [
        field('Interval in hours', hours('every', schedule?.everyMinutes ?? 1440)),
        field(
          'Snapshots to keep',
          input('keep', {type: 'number', min: 1, max: 400, required: true, value: schedule?.keep ?? 30}),
          'Older scheduled snapshots are deleted.',
        ),
        may('lockSnapshot') && field('Lock in hours', hours('lock', schedule?.lockMinutes ?? 0), '0 is no lock.'),
      ],
    });
  return card(
    'Schedule',
    el(
      'p',
      {},
      schedule
        ? `Every ${duration(schedule.everyMinutes)}, keeping ${schedule.keep}${schedule.lockMinutes ? `, each locked for ${duration(schedule.lockMinutes)}` : ''}.`
        : 'None.',
    ),
    may(['createSnapshot', 'deleteSnapshot']) &&
      actions(
        (!schedule?.lockMinutes || may('lockSnapshot')) && button('Set a schedule', edit),
        schedule && button('Remove the schedule', () => save(undefined)),
      ),
  );
}
