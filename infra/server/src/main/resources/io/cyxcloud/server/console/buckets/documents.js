// Reads and writes the configuration documents of a bucket.
import {child, s3, s3Xml, xml} from '../s3.js';

/** Returns the root element of a setting, or null if it is not configured. */
export function load(bucket, setting) {
  return s3Xml('GET', {bucket, query: {[setting]: ''}}).catch(failure => {
    if (failure.status === 404 && failure.code !== 'NoSuchBucket') return null;
    throw failure;
  });
}

export const save = (bucket, setting, body) => s3('PUT', {bucket, query: {[setting]: ''}, body});

/** Returns an element, or null if there is no value. */
export const optional = (name, value) => (value ? xml(name, value) : null);

/** Returns the text at a path of child elements. */
export const at = (node, ...path) => path.reduce(child, node)?.textContent ?? '';

/** Splits a list that is separated by commas or white space. */
export const words = list => list.split(/[\s,]+/).filter(Boolean);
