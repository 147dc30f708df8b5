// Uploads one file: with PutObject, or in parts if it is large.
import {crc32} from '../crc32.js';
import {ApiError} from '../page.js';
import {csrfHeaders, s3, s3Failure, s3Url, s3Xml, serialize, text, xml} from '../s3.js';
import {retry} from './retry.js';

const MIB = 1 << 20;
const PART_BYTES_MIN = 16 * MIB;
const PARTS_MAX = 10_000;

/** Browsers open six HTTP/1.1 connections per host. Four carry bodies, and two remain for the pages. */
export const BODIES_IN_FLIGHT_MAX = 4;

let bodiesInFlight = 0;
const waiting = [];

async function withConnection(work) {
  if (bodiesInFlight === BODIES_IN_FLIGHT_MAX) await new Promise(resolve => waiting.push(resolve));
  else bodiesInFlight++;
  try {
    return await work();
  } finally {
    if (waiting.length) waiting.shift()();
    else bodiesInFlight--;
  }
}

/** Sends a PUT and returns its ETag. It uses XMLHttpRequest because fetch does not report upload progress. */
function put(target, headers, blob, signal, onProgress) {
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest();
    const abort = () => request.abort();
    request.open('PUT', s3Url(target));
    for (const [name, value] of Object.entries({...headers, ...csrfHeaders()})) request.setRequestHeader(name, value);
    request.upload.onprogress = event => onProgress(event.loaded);
    request.onloadend = () => {
      signal.removeEventListener('abort', abort);
      onProgress(request.status === 200 ? blob.size : 0);
      if (request.status === 200) resolve(request.getResponseHeader('ETag'));
      else if (request.status) reject(s3Failure(request.status, request.responseText));
      else reject(new ApiError(0, 'The connection to the console was lost. Check the network, then retry.'));
    };
    signal.addEventListener('abort', abort);
    request.send(blob);
  });
}

function send(target, headers, blob, signal, onProgress) {
  return withConnection(async () => {
    const checksum = await crc32(blob, signal);
    const etag = await retry(signal, () =>
      put(target, {...headers, 'x-amz-checksum-crc32': checksum}, blob, signal, onProgress),
    );
    return {etag, checksum};
  });
}

/** Avoids sending a large file that the condition would reject. A user who may only write relies on the condition. */
async function rejectIfPresent(target, signal) {
  const present = await s3('HEAD', {...target, signal}).then(
    () => true,
    () => false,
  );
  if (present) throw new ApiError(412, 'An object with this key exists.');
}

async function sendParts(target, uploadId, file, outerSignal, onProgress) {
  const partBytes = Math.max(PART_BYTES_MIN, Math.ceil(file.size / PARTS_MAX / MIB) * MIB);
  const parts = new Array(Math.ceil(file.size / partBytes));
  const failed = new AbortController();
  const signal = AbortSignal.any([outerSignal, failed.signal]);
  let next = 0;
  let sentBytes = 0;
  const work = async () => {
    while (next < parts.length) {
      const index = next++;
      let partSentBytes = 0;
      const blob = file.slice(index * partBytes, (index + 1) * partBytes);
      const {etag, checksum} = await send(
        {...target, query: {partNumber: index + 1, uploadId}},
        {},
        blob,
        signal,
        now => {
          sentBytes += now - partSentBytes;
          partSentBytes = now;
          onProgress(sentBytes);
        },
      );
      parts[index] = xml(
        'Part',
        xml('PartNumber', String(index + 1)),
        xml('ETag', etag),
        xml('ChecksumCRC32', checksum),
      );
    }
  };
  // Every part has stopped before the upload is aborted. The first failure is the reason.
  await Promise.all(Array.from({length: BODIES_IN_FLIGHT_MAX}, () => work().catch(failure => failed.abort(failure))));
  signal.throwIfAborted();
  return parts;
}

async function abortUpload(target, uploadId, cause) {
  try {
    await retry(new AbortController().signal, () => s3('DELETE', {...target, query: {uploadId}}));
  } catch (failure) {
    if (failure.code === 'NoSuchUpload') return;
    const reason = cause.name === 'AbortError' ? 'Canceled.' : cause.message;
    throw new Error(`${reason} The uploaded parts remain, because AbortMultipartUpload failed: ${failure.message}`);
  }
}

/**
 * Uploads a file. Fails with status 412 if the key exists, unless `replace` is set, and with an AbortError if canceled.
 * A failed or canceled multipart upload is aborted.
 */
export async function transfer({bucket, key, file, replace}, signal, onProgress) {
  const target = {bucket, key};
  const condition = replace ? {} : {'If-None-Match': '*'};
  const type = {'Content-Type': file.type || 'application/octet-stream'};
  if (!replace && file.size > MIB) await rejectIfPresent(target, signal);
  if (file.size <= PART_BYTES_MIN) {
    await send(target, {...type, ...condition}, file, signal, onProgress).catch(failure => {
      signal.throwIfAborted();
      throw failure;
    });
    return;
  }
  // Neither the creation nor the completion is interrupted: the outcome would be unknown.
  const headers = {...type, 'x-amz-checksum-algorithm': 'CRC32', 'x-amz-checksum-type': 'FULL_OBJECT'};
  const uploadId = text(
    await retry(signal, () => s3Xml('POST', {...target, query: {uploads: ''}, headers})),
    'UploadId',
  );
  try {
    const body = serialize(xml('CompleteMultipartUpload', await sendParts(target, uploadId, file, signal, onProgress)));
    await retry(signal, () => s3Xml('POST', {...target, query: {uploadId}, headers: condition, body}));
  } catch (failure) {
    await abortUpload(target, uploadId, failure);
    throw failure;
  }
}
