// Shows keys, which may contain any character, and links to their pages.
import {el, href} from '../page.js';
import {DIRECTORY, permissions} from '../permissions.js';
import {s3Url} from '../s3.js';

/** Returns a key or prefix up to and including its last slash. */
export const directoryOf = key => key.slice(0, key.lastIndexOf('/') + 1);

/** Returns a name as text. Control characters, and those that reverse the text direction, appear as escapes. */
export const visible = name =>
  name.replace(
    /[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu,
    character => '\\u' + character.charCodeAt(0).toString(16).padStart(4, '0'),
  );

export const contentUrl = ({bucket, key, version}, query) =>
  s3Url({bucket, key, query: {versionId: version, ...query}});

export const downloadLink = (target, attributes = {}) =>
  el('a', {class: 'button', href: contentUrl(target), download: true, ...attributes}, 'Download');

export async function crumbs(bucket, key, signal) {
  const parts = key.split('/').slice(0, -1);
  const prefixes = ['', ...parts.map((_, i) => parts.slice(0, i + 1).join('/') + '/')];
  const may = await permissions(
    DIRECTORY,
    prefixes.map(prefix => `${bucket}/${prefix}`),
    signal,
  );
  const opens = prefix => DIRECTORY.some(action => may(action, `${bucket}/${prefix}`));
  const link = (prefix, name) =>
    el('a', {class: 'object-key', href: opens(prefix) && href('objects', {bucket, prefix})}, name);
  return el(
    'nav',
    {class: 'crumbs', 'aria-label': 'Breadcrumbs'},
    el('a', {href: href('buckets')}, 'Buckets'),
    ' / ',
    link('', bucket),
    parts.map((part, i) => [' / ', link(prefixes[i + 1], part.trim() ? visible(part) : `"${part}"`)]),
  );
}
