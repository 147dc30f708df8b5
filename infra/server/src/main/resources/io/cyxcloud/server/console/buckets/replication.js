// Registers replication targets, and shows their recovery points.
import {bytes, can, el, get, href, plural, post, refresh, time} from '../page.js';
import {actions, button, confirm, dialog, empty, field, heading, input, live, table} from '../ui.js';
import {MIB, rateField} from './migrations.js';

export function replication(container, {after}, signal) {
  container.replaceChildren(heading('Replication', can('addReplicationTarget') && button('Add a target', add, {class: 'primary'})),
    el('div', {class: 'card'}, live(async () => {
      const page = await get('replication', {after}, signal);
      return page.targets.length ? [table('Targets', COLUMNS, page.targets), page.next && el('a', {href: href('replication', {after: page.next})}, 'Next page')]
        : empty('Add a target to keep a copy of a bucket in another cluster or S3 store.');
    }, signal)));
}

function recoveryPoint(one) {
  if (!one.recoveryPointMs) return 'none yet';
  return one.pendingVersions ? time(one.recoveryPointMs) : el('span', {class: 'badge healthy'}, 'up to date');
}

const COLUMNS = [
  {title: 'Bucket', cell: ({bucket}) => el('a', {href: href('objects', {bucket})}, bucket)},
  {title: 'Target', cell: one => `${one.endpoint}/${one.targetBucket}`},
  {title: 'State', cell: one => [one.state.toLowerCase().replace('_', ' '), one.state === 'COMPARING' && `, ${plural(one.scannedKeys, 'key')} so far`,
    one.problem && el('p', {class: 'quiet-text'}, one.problem)]},
  {title: 'Recovery point', cell: recoveryPoint},
  {title: 'Pending', cell: one => `${plural(one.pendingVersions, 'version')} (${bytes(one.pendingBytes)})`
    + (one.failedVersions ? `, ${one.failedVersions} failed` : '') + (one.rate ? `, at most ${bytes(one.rate)}/s` : '')},
  {title: 'Actions', unseen: true, cell: controls},
];

function controls({bucket, state, rate}) {
  const update = change => post('replication/update', {bucket, ...change}).then(refresh);
  const control = (label, work) => button(label, work, {'aria-label': `${label} ${bucket}`});
  return actions(
    can('updateReplication') && [
      control(state === 'PAUSED' ? 'Resume' : 'Pause', () => update({paused: state !== 'PAUSED'})),
      control('Limit', () => dialog({title: 'Limit the rate', action: 'Save', content: rateField(rate), submit: values => update({rate: Math.round(values.rate * MIB)})})),
      control('Resync', () => confirm({title: `Resynchronize ${bucket}?`, text: 'Every version that the target lacks is sent again.', action: 'Resync', submit: () => update({resync: true})})),
    ],
    can('removeReplicationTarget') && control('Remove', () => confirm({
      title: `Stop replicating ${bucket}?`, text: 'Its target and its rules are removed. The replicas stay.', action: 'Remove', submit: () => post('replication/remove', {bucket}).then(refresh)})));
}

const add = () => dialog({
  title: 'Add a target', action: 'Replicate',
  submit: ({bucket, targetBucket, ...store}) => post('replication/add', {bucket, store, targetBucket: targetBucket || bucket}).then(refresh),
  content: [
    field('Bucket', input('bucket', {required: true}), 'It needs versioning. Unless it has rules, all of it is replicated.'),
    field('Target endpoint', input('endpoint', {type: 'url', required: true}), 'The S3 URL, as the servers of this cluster reach it.'),
    field('Target bucket', input('targetBucket'), 'It must exist, with versioning. Leave it empty for the same name.'),
    field('Region', input('region', {required: true, value: 'us-east-1'})),
    field('Target access key', input('accessKey', {required: true})),
    field('Target secret key', input('secret', {type: 'password', required: true, autocomplete: 'new-password'}))],
});
