// The upload panel. It is below the page. On navigation it shrinks to one line, or closes if nothing is left to do.
import {bytes, el, number, plural} from '../page.js';
import {actions, button} from '../ui.js';
import {visible} from './names.js';
import {cancel, clear, isBusy, resume, totals, uploadEvents, uploads} from './queue.js';

const ROWS_MAX = 50;
const RENDER_MS = 200;

const unfinished = () => [...uploads.waiting, ...uploads.running];
const summary = el('h2', {'aria-live': 'polite'});
const bar = el('progress', {'aria-label': 'Total upload progress'});
const detail = el('p', {class: 'quiet-text'});
const list = el('ul', {tabindex: 0, 'aria-label': 'Files'});
const controls = [
  [button('Replace all', () => resume(uploads.exists), {class: 'danger'}), () => uploads.exists.size > 1],
  [button('Skip all', () => cancel(uploads.exists)), () => uploads.exists.size > 1],
  [button('Retry all', () => resume(uploads.failed)), () => uploads.failed.size > 1],
  [button('Cancel all', () => cancel(unfinished())), isBusy],
  [button('Close uploads', clear), () => !isBusy() && !uploads.exists.size],
];
const files = el('details', {}, el('summary', {}, summary), list);
const tray = el(
  'section',
  {id: 'uploads', 'aria-label': 'Uploads'},
  files,
  bar,
  detail,
  actions(controls.map(([control]) => control)),
);
let rows = new Map();
let timer = 0;

function createRow(upload) {
  const name = visible(upload.path);
  const control = (label, work) => button(label, () => work([upload]), {'aria-label': `${label} ${name}`});
  const [status, ...buttons] = {
    exists: () => ['An object with this key exists.', control('Replace', resume), control('Skip', cancel)],
    failed: () => [upload.error, control('Retry', resume)],
    running: () => [el('progress', {'aria-label': name, max: upload.file.size || 1}), control('Cancel', cancel)],
    waiting: () => ['Waiting', control('Cancel', cancel)],
    done: () => ['Uploaded'],
    canceled: () => ['Not uploaded'],
  }[upload.state]();
  return el(
    'li',
    {'data-state': upload.state},
    el(
      'div',
      {},
      el('span', {class: 'object-key', title: visible(`${upload.bucket}/${upload.key}`)}, name),
      el('small', {}, ' ' + bytes(upload.file.size)),
      el('div', {class: 'status'}, status),
    ),
    buttons,
  );
}

/** Reuses the rows whose state is unchanged, so that they keep the focus and receive clicks. */
function renderRows() {
  const shown = new Map();
  for (const set of Object.values(uploads)) {
    for (const upload of set) {
      if (shown.size === ROWS_MAX) break;
      const row = rows.get(upload)?.dataset.state === upload.state ? rows.get(upload) : createRow(upload);
      row.querySelector('progress')?.setAttribute('value', upload.sentBytes);
      shown.set(upload, row);
    }
  }
  rows.forEach((row, upload) => shown.get(upload) === row || row.remove());
  [...shown.values()].forEach((row, i) => list.children[i] === row || list.insertBefore(row, list.children[i] ?? null));
  rows = shown;
}

function render() {
  timer = 0;
  const count = Object.values(uploads).reduce((sum, set) => sum + set.size, 0);
  renderRows();
  if (!count) return tray.remove();
  const {sentBytes, sizeBytes} = totals();
  const title = [
    `Uploaded ${number(uploads.done.size)} of ${plural(count, 'file')}`,
    uploads.exists.size && `${number(uploads.exists.size)} to confirm`,
    uploads.failed.size && `${number(uploads.failed.size)} failed`,
  ]
    .filter(Boolean)
    .join(', ');
  if (summary.textContent !== title) summary.textContent = title;
  Object.assign(bar, {max: sizeBytes || 1, value: sentBytes, hidden: !isBusy()});
  detail.textContent =
    `${bytes(sentBytes)} of ${bytes(sizeBytes)}.` + (count > ROWS_MAX ? ` The list shows ${ROWS_MAX} files.` : '');
  detail.hidden = !sizeBytes && count <= ROWS_MAX;
  controls.forEach(([control, applies]) => (control.hidden = !applies()));
  if (!tray.isConnected) document.body.append(tray);
}

uploadEvents.addEventListener('change', () => (timer ||= setTimeout(render, RENDER_MS)));
uploadEvents.addEventListener('queued', () => (files.open = true));
window.addEventListener('hashchange', () => {
  files.open = false;
  if (!isBusy() && !uploads.exists.size && !uploads.failed.size) clear();
});
