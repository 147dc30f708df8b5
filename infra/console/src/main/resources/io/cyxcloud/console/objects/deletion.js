// Deletes keys and prefixes in batches, and reports the outcome per key.
import {children, s3, s3Xml, text, xml} from '../s3.js';
import {listObjects} from './listing.js';
import {retry} from './retry.js';

const BATCH_KEYS = 1000;

/** XML 1.0 cannot carry most control characters, and parsers normalize line ends. Such keys are deleted one by one. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern looks for them
const fitsXml = key => !/[\u0000-\u001f\u0085\u2028\ufffe\uffff]/.test(key) && key === key.trim();

/** A request in flight is not interrupted, so the counts are exact. Nor is it retried: that could add delete markers. */
async function deleteKeys(bucket, keys, signal, report) {
  const batch = keys.filter(fitsXml);
  if (batch.length) {
    signal.throwIfAborted();
    const body = xml(
      'Delete',
      xml('Quiet', 'true'),
      batch.map(key => xml('Object', xml('Key', key))),
    );
    const result = await s3Xml('POST', {bucket, query: {delete: ''}, body});
    const errors = children(result, 'Error').map(node => ({key: text(node, 'Key'), message: text(node, 'Message')}));
    report(batch.length - errors.length, errors);
  }
  for (const key of keys.filter(one => !fitsXml(one))) {
    signal.throwIfAborted();
    await s3('DELETE', {bucket, key}).then(
      () => report(1, []),
      failure => report(0, [{key, message: failure.message}]),
    );
  }
}

/** Deletes the keys and everything below the prefixes. Calls `report(deletedCount, errors)` after each request. */
export async function deleteAll({bucket, keys, prefixes}, signal, report) {
  for (let start = 0; start < keys.length; start += BATCH_KEYS) {
    await deleteKeys(bucket, keys.slice(start, start + BATCH_KEYS), signal, report);
  }
  for (const prefix of prefixes) {
    let token = null;
    do {
      const page = await retry(signal, () => listObjects({bucket, prefix, token, limit: BATCH_KEYS, signal}));
      await deleteKeys(
        bucket,
        page.objects.map(object => object.key),
        signal,
        report,
      );
      token = page.next;
    } while (token);
  }
}
