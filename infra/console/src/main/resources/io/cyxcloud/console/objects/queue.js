// The upload queue. It belongs to the tab and not to a page, so uploads continue during navigation.
import {FILES_MAX, tooManyFiles} from './files.js';
import {BODIES_IN_FLIGHT_MAX, transfer} from './transfer.js';

/** The uploads by state, each in order of arrival. `exists` means that the user must choose to replace or skip. */
export const uploads = {
  exists: new Set(),
  failed: new Set(),
  running: new Set(),
  waiting: new Set(),
  done: new Set(),
  canceled: new Set(),
};

/** Emits `change` for all progress, `queued` for new files, and `stored` with the upload as its detail. */
export const uploadEvents = new EventTarget();

const all = () => Object.values(uploads).flatMap(set => [...set]);
const changed = () => uploadEvents.dispatchEvent(new Event('change'));

export const isBusy = () => uploads.running.size + uploads.waiting.size > 0;

function move(upload, state) {
  uploads[upload.state]?.delete(upload);
  uploads[state].add(upload);
  upload.state = state;
}

async function run(upload) {
  move(upload, 'running');
  Object.assign(upload, {controller: new AbortController(), sentBytes: 0});
  try {
    await transfer(upload, upload.controller.signal, sentBytes => {
      upload.sentBytes = sentBytes;
      changed();
    });
    move(upload, 'done');
    uploadEvents.dispatchEvent(new CustomEvent('stored', {detail: upload}));
  } catch (failure) {
    upload.error = failure.message;
    move(upload, failure.name === 'AbortError' ? 'canceled' : failure.status === 412 ? 'exists' : 'failed');
  }
  startWaiting();
}

function startWaiting() {
  for (const upload of uploads.waiting) {
    if (uploads.running.size >= BODIES_IN_FLIGHT_MAX) break;
    run(upload);
  }
  changed();
}

/** Queues files, given as {path, file}, for upload below a prefix. */
export function enqueue(bucket, prefix, files) {
  if (!isBusy()) {
    uploads.done.clear();
    uploads.canceled.clear();
  }
  if (all().length + files.length > FILES_MAX) throw tooManyFiles();
  for (const {path, file} of files) {
    // Uploading a directory again is no reason to ask about its empty marker object.
    move({bucket, key: prefix + path, path, file, sentBytes: 0, replace: path.endsWith('/')}, 'waiting');
  }
  uploadEvents.dispatchEvent(new Event('queued'));
  startWaiting();
}

/** Queues uploads again that failed or found their key taken. The latter then replace the object. */
export function resume(chosen) {
  for (const upload of [...chosen].filter(one => one.state === 'exists' || one.state === 'failed')) {
    upload.replace ||= upload.state === 'exists';
    move(upload, 'waiting');
  }
  startWaiting();
}

export function cancel(chosen) {
  for (const upload of [...chosen]) {
    if (upload.state === 'running') upload.controller.abort();
    else if (upload.state !== 'done') move(upload, 'canceled');
  }
  changed();
}

/** Forgets all uploads. The queue must be idle. */
export function clear() {
  Object.values(uploads).forEach(set => set.clear());
  changed();
}

/** Returns the progress of the uploads that are complete or still expected to complete. */
export function totals() {
  let sentBytes = 0;
  let sizeBytes = 0;
  for (const state of ['running', 'waiting', 'done']) {
    for (const upload of uploads[state]) {
      sizeBytes += upload.file.size;
      if (state !== 'waiting') sentBytes += upload.sentBytes;
    }
  }
  return {sentBytes, sizeBytes};
}

window.addEventListener('beforeunload', event => {
  if (isBusy() || uploads.exists.size) event.preventDefault();
});
