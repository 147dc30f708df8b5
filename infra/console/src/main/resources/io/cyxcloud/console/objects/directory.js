// Pages, filters and sorts a directory. S3 lists only by prefix and in key order, so any other view reads it first.
import {number} from '../page.js';
import {listObjects} from './listing.js';
import {directoryOf} from './names.js';

const PAGE_KEYS = 100;
const SCAN_KEYS = 1000;
const SCAN_REQUESTS_MAX = 10;

/**
 * Returns a reader of the entries with a prefix. `page(view, cursor, signal)` resolves to `entries`, the `next` cursor or
 * null, the `total` if it is known, and a `caveat` if the view does not cover the whole directory. The view has a
 * `filter`, and a `sort` field that may start with a minus. `forget` drops what was read.
 */
export function directoryReader(bucket, prefix, pageSignal) {
  const directory = directoryOf(prefix);
  let scanned;

  async function list(request) {
    const {prefixes, objects, next} = await listObjects({bucket, delimiter: '/', ...request});
    // The directory's own marker is listed only if it has content.
    const files = objects.filter(entry => entry.key !== directory || entry.sizeBytes > 0);
    return {entries: [...prefixes.map(key => ({key, isDirectory: true})), ...files], next};
  }

  async function scan(start, signal) {
    const entries = [];
    let token;
    for (let requests = 0; requests < SCAN_REQUESTS_MAX && token !== null; requests++) {
      const found = await list({prefix: start, token, limit: SCAN_KEYS, signal});
      entries.push(...found.entries);
      token = found.next;
    }
    return {entries, partial: token !== null};
  }

  async function search(filter, signal) {
    scanned ??= scan(prefix, pageSignal);
    const {entries, partial} = await scanned;
    const matches = entries.filter(({key}) => fold(key.slice(directory.length)).includes(fold(filter)));
    if (!partial) return {matches};
    const covered = `This directory is large. Sorting and filtering cover only its first ${number(entries.length)} names`;
    if (!filter || !(directory + filter).startsWith(prefix))
      return {matches, caveat: `${covered}. Type the start of a name to find others.`};
    const more = await scan(directory + filter, signal);
    return {
      matches: [...new Map([...matches, ...more.entries].map(entry => [entry.key, entry])).values()],
      caveat: `${covered}, and ${more.partial ? 'the first ' + number(more.entries.length) : 'all'} that start with exactly "${filter}".`,
    };
  }

  async function page({filter, sort}, cursor, signal) {
    if (filter.includes('/')) return {entries: []};
    if (!filter && sort === 'key') return list({prefix, token: cursor, limit: PAGE_KEYS, signal});
    const {matches, caveat} = await search(filter, signal);
    const end = (cursor ?? 0) + PAGE_KEYS;
    return {
      entries: matches.sort(order(sort)).slice(end - PAGE_KEYS, end),
      next: end < matches.length ? end : null,
      total: caveat ? null : matches.length,
      caveat,
    };
  }

  return {page, forget: () => (scanned = null)};
}

const fold = text => text.normalize().toLowerCase();
const compare = (a, b) => (a > b) - (a < b);

function order(sort) {
  const [field, sign] = sort.startsWith('-') ? [sort.slice(1), -1] : [sort, 1];
  return (a, b) =>
    compare(!a.isDirectory, !b.isDirectory) || sign * (compare(a[field], b[field]) || compare(a.key, b.key));
}
