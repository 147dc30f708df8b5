// The page of one object or version.
import {bytes, card, el, go, href, localTime, number, post, problem, time} from '../page.js';
import {HISTORY, permissions} from '../permissions.js';
import {s3} from '../s3.js';
import {button, copyable, dialog, empty, field, heading, pairs, select, styleSheet} from '../ui.js';
import {layoutCard} from './layout.js';
import {lockCard} from './lock.js';
import {crumbs, directoryOf, downloadLink, visible} from './names.js';
import {previewCard} from './preview.js';
import {metadataCard, tagsCard} from './properties.js';
import {remove} from './remove.js';
import {versionsCard} from './versions.js';

const LIFETIMES = [
  ['900', '15 minutes'],
  ['3600', '1 hour'],
  ['86400', '1 day'],
  ['604800', '7 days'],
];
const ACTIONS = [
  HISTORY,
  's3:GetObject',
  's3:GetObjectVersion',
  's3:PutObject',
  's3:DeleteObject',
  's3:DeleteObjectVersion',
  's3:PutObjectTagging',
  's3:PutObjectVersionTagging',
  's3:PutObjectRetention',
  's3:PutObjectLegalHold',
  's3:BypassGovernanceRetention',
  'createShareLink',
  'getKeyHistory',
  'getObjectLayout',
];
const CHECKSUM_PREFIX = 'x-amz-checksum-';

/** A response to HEAD has no body that could explain its status. */
const HEAD_FAILURES = {
  400: 'The console cannot read this object. It may be encrypted with a customer key (SSE-C), or the version id is invalid.',
  403: 'Your policies do not allow reading this object. Ask an administrator for access.',
  404: 'This object does not exist. If it was deleted, look for it in History.',
  405: 'This version is a delete marker.',
};

export async function object(container, {bucket, key, version: named}, signal) {
  if (!bucket || !key) return go('objects', {bucket});
  const version = named || undefined;
  const [{headers: head, failure}, may, path] = await Promise.all([
    s3('HEAD', {bucket, key, query: {versionId: version}, headers: {'x-amz-checksum-mode': 'ENABLED'}, signal}).catch(
      cause => ({failure: cause}),
    ),
    permissions(ACTIONS, [`${bucket}/${key}`, bucket], signal),
    crumbs(bucket, key, signal),
    styleSheet('objects/objects.css'),
  ]);
  const target = {bucket, key, version, may};
  const title = visible(key.slice(directoryOf(key).length).trim() || key);
  const history =
    may(HISTORY) &&
    may('getKeyHistory', bucket) &&
    el('a', {class: 'button', href: href('history', {bucket, key})}, 'History');
  container.classList.add('object');
  if (failure) {
    const reason = HEAD_FAILURES[failure.status];
    container.replaceChildren(
      path,
      heading(title, history),
      reason ? el('div', {class: 'card'}, empty(reason)) : problem(failure),
      versionsCard(target),
    );
    return;
  }
  const erase = async () => {
    if ((await remove(bucket, [key])) && !signal.aborted) go('objects', {bucket, prefix: directoryOf(key)});
  };
  container.replaceChildren(
    path,
    heading(
      title,
      downloadLink(target, {class: 'button primary'}),
      may('createShareLink') && button('Share', () => share(target)),
      history,
      version
        ? may('s3:GetObject') && el('a', {class: 'button', href: href('object', {bucket, key})}, 'Current version')
        : may('s3:DeleteObject') && button('Delete', erase, {class: 'danger'}),
    ),
    el(
      'div',
      {class: 'columns'},
      el(
        'div',
        {},
        previewCard(target, head, signal),
        versionsCard(target),
        may('getObjectLayout') && layoutCard(target, signal),
      ),
      el('div', {}, detailsCard(key, head), metadataCard(target, head), tagsCard(target), lockCard(target)),
    ),
  );
}

function detailsCard(key, head) {
  const sizeBytes = Number(head.get('content-length'));
  const optional = (label, name) => head.has(name) && [label, head.get(name)];
  return card(
    'Details',
    pairs([
      ['Key', el('span', {class: 'object-key'}, visible(key))],
      ['Size', bytes(sizeBytes) + (sizeBytes < 1024 ? '' : ` (${number(sizeBytes)} bytes)`)],
      ['Modified', localTime(Date.parse(head.get('last-modified')))],
      ['Class', head.get('x-amz-storage-class') ?? 'STANDARD'],
      optional('Version', 'x-amz-version-id'),
      optional('ETag', 'etag'),
      ...[...head]
        .filter(([name]) => name.startsWith(CHECKSUM_PREFIX) && name !== CHECKSUM_PREFIX + 'type')
        .map(([name, value]) => [name.slice(CHECKSUM_PREFIX.length).toUpperCase(), value]),
      optional('Encryption', 'x-amz-server-side-encryption'),
      optional('Encryption key', 'x-amz-server-side-encryption-aws-kms-key-id'),
      optional('Expiration', 'x-amz-expiration'),
    ]),
  );
}

async function share({bucket, key, version}) {
  const link = await dialog({
    title: 'Share',
    action: 'Create link',
    content: field(
      'Valid for',
      select('seconds', LIFETIMES, '86400'),
      'Anyone with the link can download the object without signing in.',
    ),
    submit: ({seconds}) => post('share-links', {bucket, key, versionId: version, seconds: Number(seconds)}),
  });
  if (link) {
    await dialog({
      title: 'Share',
      content: [
        copyable('Link', link.url),
        el('p', {}, `The link expires at ${time(link.expiresMs)}, or earlier if your access ends.`),
      ],
    });
  }
}
