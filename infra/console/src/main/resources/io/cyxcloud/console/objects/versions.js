// The card that lists the versions of a key.
import {bytes, card, el, go, href, localTime, time} from '../page.js';
import {s3, s3Xml} from '../s3.js';
import {actions, button, confirm, ifAllowed, note, table, toast} from '../ui.js';
import {listVersions} from './listing.js';
import {downloadLink} from './names.js';
import {COPY_BYTES_MAX, copySource, restatedHeaders} from './rewrite.js';

const PAGE_VERSIONS = 20;
const ID_CHARS = 12;

async function deleteVersion({bucket, key}, {id, deleteMarker, modifiedMs}) {
  const subject = `${deleteMarker ? 'delete marker' : 'version'} of ${time(modifiedMs)}`;
  if (
    !(await confirm({
      title: `Delete the ${subject}?`,
      text: 'If it is current, the version before it becomes current.',
      action: 'Delete',
      submit: () => s3('DELETE', {bucket, key, query: {versionId: id}}),
    }))
  )
    return;
  toast(`Deleted the ${subject}.`);
  go('object', {bucket, key});
}

/** Copies a version over the current one, which a bucket keeps as a version or in its history. */
async function restoreVersion({bucket, key}, {id, sizeBytes, modifiedMs}) {
  if (sizeBytes > COPY_BYTES_MAX)
    throw new Error('A copy takes up to 5 GiB. Restore this version from History, or delete the newer versions.');
  const {headers} = await s3('HEAD', {bucket, key, query: {versionId: id}});
  await s3Xml('PUT', {
    bucket,
    key,
    headers: {...restatedHeaders(headers), 'x-amz-copy-source': `${copySource(bucket, key)}?versionId=${id}`},
  });
  toast(`Restored the version of ${time(modifiedMs)}.`);
  go('object', {bucket, key});
}

export function versionsCard({bucket, key, version, may}) {
  const markers = [null];
  const columns = [
    {
      title: 'Modified',
      cell: row =>
        row.deleteMarker || !may('s3:GetObjectVersion')
          ? localTime(row.modifiedMs)
          : el(
              'a',
              {href: href('object', {bucket, key, version: row.id}), 'aria-current': row.id === version && 'true'},
              localTime(row.modifiedMs),
            ),
    },
    {
      title: 'Version',
      cell: row => [
        el('span', {class: 'mono', title: row.id}, row.id.length > ID_CHARS ? '…' + row.id.slice(-ID_CHARS) : row.id),
        row.latest && ' (current)',
      ],
    },
    {title: 'Size', right: true, cell: row => (row.deleteMarker ? 'delete marker' : bytes(row.sizeBytes))},
    {
      title: 'Actions',
      unseen: true,
      cell: row =>
        actions(
          !row.deleteMarker &&
            may('s3:GetObjectVersion') &&
            downloadLink({bucket, key, version: row.id}, {'aria-label': 'Download version ' + row.id}),
          !row.deleteMarker &&
            !row.latest &&
            may(['s3:GetObjectVersion', 's3:PutObject']) &&
            button('Restore', () => restoreVersion({bucket, key}, row), {'aria-label': 'Restore version ' + row.id}),
          may('s3:DeleteObjectVersion') &&
            button('Delete', () => deleteVersion({bucket, key}, row), {
              class: 'danger',
              'aria-label': 'Delete version ' + row.id,
            }),
        ),
    },
  ];
  const turn = (label, change) =>
    button(label, async () => {
      change();
      await body.reload();
      body.querySelector('.scroll')?.focus();
    });
  const body = ifAllowed('the versions', async () => {
    const {versions, next} = await listVersions({bucket, key, marker: markers.at(-1), limit: PAGE_VERSIONS});
    if (markers.length === 1 && versions.every(one => one.id === 'null' && !one.deleteMarker)) {
      return note('This key has no other versions. History shows its earlier contents, also without versioning.');
    }
    return [
      table('Versions', columns, versions),
      actions(
        markers.length > 1 && turn('Newer versions', () => markers.pop()),
        next && turn('Older versions', () => markers.push(next)),
      ),
    ];
  });
  return card('Versions', body);
}
