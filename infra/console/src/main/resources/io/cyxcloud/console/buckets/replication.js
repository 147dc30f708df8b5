// Registers replication targets, and shows their recovery points.
import {bytes, el, plural, post, refresh, time} from '../page.js';
import {confirm, dialog, field, input, showWarning} from '../ui.js';

function recoveryPoint(one) {
  if (!one.recoveryPointMs) return 'none yet';
  const isBehind = one.pendingVersions > 0 || one.exceptionCount > 0;
  return isBehind ? time(one.recoveryPointMs) : el('span', {class: 'badge healthy'}, 'up to date');
}

/** What the Jobs page shows for a replication. */
export const REPLICATION = {
  progress: ({result: one}) => [
    'Recovery point: ',
    recoveryPoint(one),
    one.state === 'NO_RULES' && ', no rules',
    one.state === 'COMPARING' && `, ${plural(one.scannedKeys, 'key')} compared so far`,
    el(
      'p',
      {class: 'quiet-text'},
      `${plural(one.pendingVersions, 'version')} (${bytes(one.pendingBytes)}) pending for ${one.endpoint}/${one.targetBucket}`,
      one.failedVersions > 0 && `, ${one.failedVersions} failed`,
      one.problem && `; ${one.problem}`,
    ),
    one.exceptionCount > 0 &&
      el(
        'details',
        {},
        el('summary', {}, plural(one.exceptionCount, 'exception')),
        ...one.exceptions.map(({key, versionId, reason}) =>
          el('p', {class: 'quiet-text'}, `${key} (version ${versionId}): ${reason}`),
        ),
      ),
  ],
  controls: (_job, bucket, control, may) => [
    may('resyncReplication', bucket) &&
      control('Resync', () =>
        confirm({
          title: `Resynchronize ${bucket}?`,
          text: 'Every version that the target lacks is sent again.',
          action: 'Resync',
          submit: () => post('replication/resync', {bucket}).then(refresh),
        }),
      ),
    may('removeReplicationTarget', bucket) &&
      control('Remove', () =>
        confirm({
          title: `Stop replicating ${bucket}?`,
          text: 'Its target and its rules are removed. The replicas stay.',
          action: 'Remove',
          submit: () => post('replication/remove', {bucket}).then(showWarning).then(refresh),
        }),
      ),
  ],
};

export const addTarget = () =>
  dialog({
    title: 'Add a target',
    action: 'Replicate',
    submit: ({bucket, targetBucket, ...store}) =>
      post('replication/add', {bucket, store, targetBucket: targetBucket || bucket}).then(refresh),
    content: [
      field(
        'Bucket',
        input('bucket', {required: true}),
        'It needs versioning. Unless it has rules, all of it is replicated.',
      ),
      field(
        'Target endpoint',
        input('endpoint', {type: 'url', required: true}),
        'The S3 URL, as the servers of this cluster reach it.',
      ),
      field(
        'Target bucket',
        input('targetBucket'),
        'It must exist, with versioning. Leave it empty for the same name.',
      ),
      field('Region', input('region', {required: true, value: 'us-east-1'})),
      field('Target access key', input('accessKey', {required: true})),
      field('Target secret key', input('secret', {type: 'password', required: true, autocomplete: 'new-password'})),
    ],
  });
