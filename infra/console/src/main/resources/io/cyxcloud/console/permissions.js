// Asks the server which actions to offer. It still authorizes every request.
import {can, get} from './page.js';

const NAMES_MAX = 128;
/** Reverse proxies commonly limit the request line to 8 KiB. */
const QUERY_CHARS_MAX = 6000;

export const HISTORY = ['s3:ListBucket', 's3:ListBucketVersions', 'cyx:ListBucketAsOf'];
export const READ_PAST = ['s3:GetObject', 's3:GetObjectVersion', 'cyx:GetObjectAsOf'];
export const RESTORE = [...READ_PAST, 's3:PutObject'];
export const UNDELETE = ['s3:ListBucket', 's3:GetObject', 's3:PutObject', 'undelete'];

/** Any of these makes the page of a directory useful. */
export const DIRECTORY = ['s3:ListBucket', 's3:PutObject'];

/** Any of these puts something on a bucket's settings page. */
export const SETTINGS = [
  's3:ListBucket',
  's3:GetBucketVersioning',
  's3:GetBucketObjectLockConfiguration',
  's3:GetBucketPolicy',
  's3:GetLifecycleConfiguration',
  's3:GetBucketCORS',
  's3:GetBucketNotification',
];

/** Returns the name of a key, or of some key with a prefix. */
export const nameIn = (bucket, {key, prefix = ''}) => `${bucket}/${key ?? prefix + '*'}`;

/**
 * Resolves to `may(actions, name)`, which is false if the user's policies exclude any of the actions on that name (by
 * default the first). Actions and names are those of `GET /own-permissions`. Without a response, the session decides.
 */
export async function permissions(actions, names, signal) {
  const asked = [...new Set(actions.flat())];
  const possible = new Map();
  for (const rest = [...new Set(names)]; rest.length;) {
    const batch = rest.splice(0, NAMES_MAX);
    while (batch.length > 1 && batch.map(encodeURIComponent).join('&names=').length > QUERY_CHARS_MAX)
      rest.push(batch.pop());
    const reply = await get('own-permissions', {actions: asked, names: batch}, signal).catch(() => null);
    if (!reply) break;
    batch.forEach((name, i) => possible.set(name, reply.possible[i]));
  }
  return (wanted, name = names[0]) =>
    [wanted].flat().every(action => possible.get(name)?.includes(action) ?? (action.includes(':') || can(action)));
}

/** Returns rows of a bucket, each with a method `may`. A row has a `key`, which is a prefix if it `isDirectory`. */
export async function withPermissions(actions, bucket, rows, signal) {
  const names = rows.map(({key, isDirectory}) => nameIn(bucket, isDirectory ? {prefix: key} : {key}));
  const may = await permissions(actions, names, signal);
  return rows.map((row, i) => ({...row, may: wanted => may(wanted, names[i])}));
}
