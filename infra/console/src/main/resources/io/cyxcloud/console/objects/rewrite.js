// Replaces an object's metadata by copying the object onto itself. S3 resets every setting that the copy omits.
import {child, children, s3Xml, text} from '../s3.js';

export const COPY_BYTES_MAX = 5 * 2 ** 30;
export const USER_PREFIX = 'x-amz-meta-';
export const SYSTEM_HEADERS = [
  'Content-Type',
  'Content-Disposition',
  'Content-Encoding',
  'Content-Language',
  'Cache-Control',
  'Expires',
];

const RESTATED_HEADERS = [
  'x-amz-storage-class',
  'x-amz-website-redirect-location',
  'x-amz-server-side-encryption',
  'x-amz-server-side-encryption-aws-kms-key-id',
  'x-amz-server-side-encryption-bucket-key-enabled',
];

/** Returns the headers that give a copy the class and the encryption of its source. */
export const restatedHeaders = head =>
  Object.fromEntries(RESTATED_HEADERS.filter(name => head.has(name)).map(name => [name, head.get(name)]));

export const copySource = (bucket, key) => `/${bucket}/${encodeURIComponent(key)}`;

/** Browsers represent a header value with one character per byte. */
export const toOctets = value => String.fromCharCode(...new TextEncoder().encode(value));

export function fromOctets(octets) {
  try {
    return new TextDecoder('utf-8', {fatal: true}).decode(Uint8Array.from(octets, octet => octet.charCodeAt(0)));
  } catch {
    return octets; // Latin-1
  }
}

/** Decodes user metadata, which S3 returns as an RFC 2047 encoded word unless it is ASCII. */
export function fromEncodedWord(value) {
  const word = /^=\?UTF-8\?B\?((?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?)\?=$/i.exec(value);
  return fromOctets(word ? atob(word[1]) : value);
}

/** Reads a subresource of an object. Returns null if it is not set, or if the bucket has no Object Lock. */
export async function subresource(name, {bucket, key, version}) {
  try {
    return await s3Xml('GET', {bucket, key, query: {[name]: '', versionId: version}});
  } catch (failure) {
    if (failure.code === 'NoSuchObjectLockConfiguration' || failure.code === 'InvalidRequest') return null;
    throw failure;
  }
}

function grantHeaders(policy) {
  const owner = text(child(policy, 'Owner'), 'ID');
  const grants = children(child(policy, 'AccessControlList'), 'Grant').map(grant => {
    const id = text(child(grant, 'Grantee'), 'ID');
    return {
      id,
      grantee: id ? `id="${id}"` : `uri="${text(child(grant, 'Grantee'), 'URI')}"`,
      permission: text(grant, 'Permission'),
    };
  });
  const headers = {};
  if (grants.every(grant => grant.id === owner)) return headers;
  for (const {grantee, permission} of grants) {
    const name = 'x-amz-grant-' + permission.toLowerCase().replace('_', '-');
    headers[name] = headers[name] ? `${headers[name]},${grantee}` : grantee;
  }
  return headers;
}

function retentionHeaders(retention) {
  const until = text(retention, 'RetainUntilDate');
  if (Date.parse(until) <= Date.now()) return {};
  const headers = {'x-amz-object-lock-mode': text(retention, 'Mode'), 'x-amz-object-lock-retain-until-date': until};
  if (text(retention, 'EventHold') === 'ON') {
    const period = child(retention, 'EventHoldDuration').firstElementChild;
    headers['x-amz-object-lock-event-hold'] = 'ON';
    headers['x-amz-object-lock-event-hold-duration-' + period.localName.toLowerCase()] = period.textContent;
  }
  return headers;
}

const holdHeaders = hold => (text(hold, 'Status') === 'ON' ? {'x-amz-object-lock-legal-hold': 'ON'} : {});

/**
 * Returns the headers that carry an object's other settings over to its copy. `unreadable` names the settings that the
 * user may not read, and that the copy would therefore lose. Tags, annotations and the checksum are copied by default.
 */
export async function settingsToKeep({bucket, key}, head) {
  const headers = restatedHeaders(head);
  const unreadable = [];
  for (const [name, label, toHeaders] of [
    ['acl', 'ACL', grantHeaders],
    ['retention', 'retention', retentionHeaders],
    ['legal-hold', 'legal hold', holdHeaders],
  ]) {
    try {
      const root = await subresource(name, {bucket, key});
      if (root) Object.assign(headers, toHeaders(root));
    } catch (failure) {
      if (failure.status !== 403) throw failure;
      unreadable.push(label);
    }
  }
  return {headers, unreadable};
}

/** Copies the object onto itself with the given headers. Fails with status 412 if its ETag has changed. */
export function rewrite({bucket, key}, etag, headers) {
  return s3Xml('PUT', {
    bucket,
    key,
    headers: {
      ...headers,
      'x-amz-copy-source': copySource(bucket, key),
      'x-amz-copy-source-if-match': etag,
      'If-Match': etag,
      'x-amz-metadata-directive': 'REPLACE',
    },
  });
}
