// Reads and writes the configuration documents of a bucket.
import {child, s3, s3Xml, xml} from '../s3.js';

/** Returns the root element of a setting, or null if it is not configured. */
export const load = (bucket, setting) => s3Xml('GET', {bucket, query: {[setting]: ''}}).catch(ifUnset);

const ifUnset = failure => (failure.status === 404 && failure.code !== 'NoSuchBucket' ? null : Promise.reject(failure));

/** A part of the lifecycle setting that is not in its document. */
const MINIMUM_HEADER = 'x-amz-transition-default-minimum-object-size';

export async function save(bucket, setting, body) {
  const request = {bucket, query: {[setting]: ''}};
  const minimum = setting === 'lifecycle' && (await s3('GET', request).catch(ifUnset))?.headers.get(MINIMUM_HEADER);
  return s3('PUT', {...request, body, headers: minimum ? {[MINIMUM_HEADER]: minimum} : {}});
}

/** Returns an element, or null if there is no value. */
export const optional = (name, value) => (value ? xml(name, value) : null);

/** Returns the text at a path of child elements. */
export const at = (node, ...path) => path.reduce(child, node)?.textContent ?? '';

/** Splits a list that is separated by commas or white space. */
export const words = list => list.split(/[\s,]+/).filter(Boolean);
