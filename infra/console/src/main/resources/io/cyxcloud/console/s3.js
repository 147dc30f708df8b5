// S3 requests, which the console signs as the signed-in user, and their XML documents.
import {crc32} from './crc32.js';
import {ApiError, csrfHeaders, queryString, send} from './page.js';

export {csrfHeaders};

/** Returns the URL of an S3 request. The key is a parameter, because browsers normalize dot segments in paths. */
export const s3Url = ({bucket, key, query} = {}) => 's3?' + queryString({_bucket: bucket, _key: key, ...query});

/**
 * Sends an S3 request and returns its Response. A subresource is `query: {tagging: ''}`. A body that is an XML element
 * is serialized and gets a checksum. Throws ApiError.
 */
export async function s3(method, {bucket, key, query, headers, body, signal} = {}) {
  const sent = body instanceof Element ? serialize(body) : body;
  const checksum = body instanceof Element ? {'x-amz-checksum-crc32': await crc32(new Blob([sent]))} : {};
  const response = await send(s3Url({bucket, key, query}), {
    method,
    body: sent,
    signal,
    headers: {...checksum, ...headers, ...csrfHeaders()},
  });
  if (!response.ok) throw s3Failure(response.status, await response.text());
  return response;
}

/** Like `s3`, and returns the root element. A slow request can report its failure after status 200. */
export async function s3Xml(method, request) {
  const body = await (await s3(method, request)).text();
  const root = parse(body.trimStart());
  if (!root) throw new ApiError(502, 'The response is not valid XML.');
  if (root.localName === 'Error') throw s3Failure(500, body.trimStart());
  return root;
}

/** Returns the ApiError for an error response of S3 (XML) or of the console (JSON). */
export function s3Failure(status, body) {
  if (body.startsWith('{')) return new ApiError(status, JSON.parse(body).error);
  const root = parse(body);
  const code = (root && text(root, 'Code')) || {403: 'AccessDenied', 404: 'NotFound'}[status] || '';
  const message =
    (root && text(root, 'Message')) || (status === 404 ? 'It does not exist.' : `S3 returned HTTP ${status}.`);
  return new ApiError(
    status,
    code === 'AccessDenied' && /^(Access Denied|S3 returned)/.test(message)
      ? 'Your policies do not allow this. Ask an administrator for access.'
      : message,
    code,
  );
}

/** Returns the root element of a document, or null if it is malformed. */
export function parse(source) {
  if (!source) return null;
  const parsed = new DOMParser().parseFromString(source, 'application/xml');
  return parsed.querySelector('parsererror') ? null : parsed.documentElement;
}

const XML = document.implementation.createDocument(null, null);

/** Creates an XML element. Children are elements or text; null, undefined and false are omitted. */
export function xml(name, ...content) {
  const element = XML.createElementNS('http://s3.amazonaws.com/doc/2006-03-01/', name);
  element.append(...content.flat(Infinity).filter(one => one !== null && one !== undefined && one !== false));
  return element;
}

/** A parser would turn a literal carriage return into a line feed, and so change a key. */
export const serialize = element => new XMLSerializer().serializeToString(element).replaceAll('\r', '&#13;');

export const children = (node, name) => [...(node?.children ?? [])].filter(one => one.localName === name);
export const child = (node, name) => children(node, name)[0] ?? null;
export const text = (node, name) => child(node, name)?.textContent ?? '';
