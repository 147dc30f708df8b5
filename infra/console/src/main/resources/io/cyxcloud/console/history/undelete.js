// Lists deleted keys and buckets, and brings them back. Nothing here removes or overwrites anything.
import {visible} from '../objects/names.js';
import {bytes, card, el, get, href, localTime, plural, post, refresh, time} from '../page.js';
import {permissions, UNDELETE, withPermissions} from '../permissions.js';
import {button, dialog, follow, lazy, toast} from '../ui.js';
import {paged, steps} from './tables.js';

/** Undeletes a key, a prefix or a bucket. It goes on if the user leaves the page. */
export async function undelete(request) {
  const started = await post('history/undelete', request);
  const progress = el('div', {class: 'toast'});
  document.getElementById('toasts').append(progress);
  const {result} = await follow(started.job, progress).finally(() => progress.remove());
  const warnings = [...started.warnings];
  if (started.undeletesBucket && (await get('history/deleted', {bucket: request.bucket})).keys.length)
    warnings.push('Some keys are still deleted. "Show deleted" in the bucket lists them.');
  if (result.skipped || warnings.length)
    await dialog({
      title: 'Not everything came back',
      wide: true,
      content: [warnings.map(warning => el('p', {}, warning)), steps('skipped', result.skipped, result.firstSkipped)],
    });
  const objects = (result.resumed ? 'at least ' : '') + plural(result.changed, 'object');
  toast(started.undeletesBucket ? `Undeleted ${request.bucket} with ${objects}.` : `Undeleted ${objects}.`);
  refresh();
}

const action = (name, request) => button('Undelete', () => undelete(request), {'aria-label': 'Undelete ' + name});

/** Returns a card with the deleted keys of a directory. `prefix` may add a filter to it. */
export function deletedKeys(bucket, directory, prefix, signal) {
  const nameOf = row => visible(row.key.slice(directory.length)) || 'This directory';
  const columns = [
    {
      title: 'Name',
      cell: row =>
        row.isDirectory && row.may('s3:ListBucket')
          ? el(
              'a',
              {class: 'object-key directory', href: href('objects', {bucket, prefix: row.key, deleted: 'true'})},
              nameOf(row),
            )
          : el('span', {class: 'object-key'}, nameOf(row)),
    },
    {title: 'Size', right: true, cell: row => !row.isDirectory && bytes(row.sizeBytes)},
    {title: 'Deleted', cell: row => !row.isDirectory && localTime(row.deletedMs)},
    {
      title: 'Actions',
      unseen: true,
      right: true,
      cell: row => row.undeletable && action(nameOf(row), {bucket, [row.isDirectory ? 'prefix' : 'key']: row.key}),
    },
  ];
  const since = el('p', {class: 'quiet-text'});
  const load = async after => {
    const page = await get('history/deleted', {bucket, prefix, delimiter: '/', after}, signal);
    since.textContent = `Deletions since ${time(page.sinceMs)}.`;
    const [may, rows] = await Promise.all([
      permissions(['undelete'], [bucket], signal),
      withPermissions(
        UNDELETE,
        bucket,
        [...page.prefixes.map(key => ({key, isDirectory: true})), ...page.keys],
        signal,
      ),
    ]);
    return [rows.map(row => ({...row, undeletable: may('undelete') && row.may(UNDELETE)})), page.next];
  };
  const list = lazy(() => paged(columns, load, {label: 'Deleted keys', none: 'Nothing is deleted here.'}));
  return card('Deleted', since, list);
}

/** Returns a card with the deleted buckets that the user may undelete. */
export function deletedBuckets(prefix, signal) {
  const columns = [
    {title: 'Name', cell: row => row.name},
    {title: 'Created', cell: row => localTime(row.createdMs)},
    {title: 'Deleted', cell: row => localTime(row.deletedMs)},
    {
      title: 'Actions',
      unseen: true,
      right: true,
      cell: row => row.undeletable && action(row.name, {bucket: row.name, bucketId: row.id}),
    },
  ];
  const load = async after => {
    const {buckets, next} = await get('history/deleted-buckets', {prefix, after}, signal);
    const may = await permissions(
      ['undelete'],
      buckets.map(row => row.name),
      signal,
    );
    return [buckets.map(row => ({...row, undeletable: may('undelete', row.name)})), next];
  };
  return card(
    'Deleted',
    lazy(() => paged(columns, load, {label: 'Deleted buckets', none: 'There is no bucket that you can undelete.'})),
  );
}
