// Lists keys and versions. Names are URL-encoded in responses, because XML cannot carry every key.
import {children, s3Xml, text} from '../s3.js';

const decode = encoded => decodeURIComponent((encoded ?? '').replaceAll('+', ' '));
const isTruncated = root => text(root, 'IsTruncated') === 'true';

/** Sends one ListObjectsV2. `next` is the token of the following page, or null. */
export async function listObjects({bucket, prefix, delimiter, token, limit, signal}) {
  const query = {'list-type': 2, 'encoding-type': 'url', prefix, 'max-keys': limit};
  if (delimiter) query.delimiter = delimiter;
  if (token) query['continuation-token'] = token;
  const root = await s3Xml('GET', {bucket, query, signal});
  return {
    prefixes: children(root, 'CommonPrefixes').map(node => decode(text(node, 'Prefix'))),
    objects: children(root, 'Contents').map(node => ({
      key: decode(text(node, 'Key')),
      sizeBytes: Number(text(node, 'Size')),
      modifiedMs: Date.parse(text(node, 'LastModified')),
      storageClass: text(node, 'StorageClass'),
    })),
    next: isTruncated(root) ? text(root, 'NextContinuationToken') : null,
  };
}

/** Returns a page of one key's versions, newest first. `next` is the marker of the following page, or null. */
export async function listVersions({bucket, key, marker, limit}) {
  const query = {versions: '', 'encoding-type': 'url', prefix: key, 'max-keys': limit};
  if (marker) Object.assign(query, {'key-marker': key, 'version-id-marker': marker});
  const root = await s3Xml('GET', {bucket, query});
  const versions = [...root.children]
    .filter(node => ['Version', 'DeleteMarker'].includes(node.localName) && decode(text(node, 'Key')) === key)
    .map(node => ({
      id: text(node, 'VersionId'),
      deleteMarker: node.localName === 'DeleteMarker',
      latest: text(node, 'IsLatest') === 'true',
      sizeBytes: Number(text(node, 'Size')),
      modifiedMs: Date.parse(text(node, 'LastModified')),
    }));
  const continues = isTruncated(root) && decode(text(root, 'NextKeyMarker')) === key;
  return {versions, next: continues ? text(root, 'NextVersionIdMarker') : null};
}
