// The page that lists one directory of a bucket, and accepts uploads to it.
import {deletedKeys} from '../history/undelete.js';
import {bytes, el, go, href, number, problem, queryString, refresh, time} from '../page.js';
import {s3} from '../s3.js';
import {actions, button, dialog, empty, field, form, heading, input, styleSheet, table, toast} from '../ui.js';
import {droppedFiles, pickedFiles} from './files.js';
import {listObjects} from './listing.js';
import {crumbs, directoryOf, downloadLink, visible} from './names.js';
import {enqueue, isBusy, uploadEvents} from './queue.js';
import {remove} from './remove.js';
import './tray.js';

const PAGE_KEYS = 100;
const RELOAD_MS = 2000;

/** `prefix` is the directory and, after its last slash, the filter. */
export async function objects(container, {bucket, prefix = '', deleted}, signal) {
  if (!bucket) return go('buckets');
  const directory = directoryOf(prefix);
  const list = keyList(bucket, prefix, signal, deleted && refresh);
  await Promise.all([styleSheet('objects/objects.css'), list.reload()]);
  const filter = input('filter', {
    type: 'search',
    value: prefix.slice(directory.length),
    placeholder: 'Filter by prefix',
    'aria-label': 'Filter by prefix',
  });
  const search = form(filter, el('button', {}, 'Filter'), values =>
    go('objects', {bucket, prefix: directory + values.filter, deleted}),
  );
  search.classList.add('key-filter');
  container.replaceChildren(
    crumbs(bucket, directory),
    heading(
      directory ? visible(directory.slice(directoryOf(directory.slice(0, -1)).length)) : bucket,
      el(
        'a',
        {class: 'button', href: href('objects', {bucket, prefix, deleted: deleted ? null : 'true'})},
        deleted ? 'Hide deleted' : 'Show deleted',
      ),
      el('a', {class: 'button', href: href('history', {bucket, prefix: directory})}, 'History'),
      el('a', {class: 'button', href: href('bucket', {bucket})}, 'Settings'),
    ),
    deleted ? deletedKeys(bucket, directory, prefix, signal) : '',
    el(
      'section',
      {class: 'card keys', 'aria-label': 'Objects'},
      el(
        'div',
        {class: 'row'},
        search,
        actions(
          picker('Upload files', {multiple: true}, 'primary', bucket, directory),
          picker('Upload directory', {webkitdirectory: true}, null, bucket, directory),
          button('Create directory', () => createDirectory(bucket, directory)),
          list.zip,
        ),
      ),
      list.element,
    ),
  );
  acceptDrops(container, bucket, directory, signal);
  reloadAfterUploads(list, bucket, directory, signal);
}

function picker(label, attributes, style, bucket, directory) {
  const control = el('input', {
    type: 'file',
    hidden: true,
    ...attributes,
    onchange: () => {
      try {
        enqueue(bucket, directory, pickedFiles(control));
      } catch (failure) {
        toast(failure);
      }
      control.value = '';
    },
  });
  return [button(label, () => control.click(), {class: style}), control];
}

function acceptDrops(container, bucket, directory, signal) {
  const on = (type, handle) =>
    document.addEventListener(
      type,
      event => {
        if (!event.dataTransfer.types.includes('Files')) return;
        event.preventDefault();
        container.classList.toggle('dropping', type === 'dragover');
        handle?.(event);
      },
      {signal},
    );
  on('dragover');
  on('dragleave');
  on('drop', event =>
    droppedFiles(event.dataTransfer)
      .then(files => enqueue(bucket, directory, files))
      .catch(toast),
  );
}

function reloadAfterUploads(list, bucket, directory, signal) {
  let stale = false;
  let reloadedMs = 0;
  uploadEvents.addEventListener(
    'stored',
    ({detail}) => (stale ||= detail.bucket === bucket && detail.key.startsWith(directory)),
    {signal},
  );
  uploadEvents.addEventListener(
    'change',
    () => {
      if (!stale || (isBusy() && Date.now() - reloadedMs < RELOAD_MS)) return;
      stale = false;
      reloadedMs = Date.now();
      list.reload();
    },
    {signal},
  );
}

async function createDirectory(bucket, directory) {
  const prefix = await dialog({
    title: 'Create directory',
    action: 'Create',
    content: field(
      'Name',
      input('name', {required: true}),
      'S3 stores a directory as an empty object whose key ends with a slash.',
    ),
    submit: async ({name}) => {
      const key = directory + name.replace(/\/?$/, '/');
      await s3('PUT', {bucket, key, headers: {'If-None-Match': '*'}}).catch(failure => {
        throw failure.status === 412 ? new Error('This directory exists. Choose another name.') : failure;
      });
      return key;
    },
  });
  if (prefix) go('objects', {bucket, prefix});
}

/** Returns the paged table. It holds one page of keys, and the tokens of the pages before it. */
function keyList(bucket, prefix, signal, afterDeletion) {
  const directory = directoryOf(prefix);
  const tokens = [null];
  const selected = new Set();
  const body = el('div');
  let rows = [];
  let next = null;
  let latest = 0;

  const zip = el(
    'a',
    {class: 'button', href: 's3/zip?' + queryString({bucket, prefix}), download: true},
    'Download as zip',
  );
  const count = el('span', {class: 'quiet-text', role: 'status'});
  const turn = change => async () => {
    change();
    await reload();
    if (document.activeElement === document.body || document.activeElement.disabled) body.firstChild.focus();
  };
  const previous = button(
    'Previous',
    turn(() => tokens.pop()),
  );
  const following = button(
    'Next',
    turn(() => tokens.push(next)),
  );
  const erase = button(
    'Delete selected',
    async () => {
      const chosen = isDirectory =>
        rows.filter(row => selected.has(row.key) && row.isDirectory === isDirectory).map(row => row.key);
      if (await remove(bucket, chosen(false), chosen(true))) await (afterDeletion || reload)();
    },
    {class: 'danger'},
  );
  const everything = el('input', {
    type: 'checkbox',
    'aria-label': 'Select all on this page',
    onchange: () => select(rows, everything.checked),
  });
  const toolbar = el('div', {class: 'row'}, actions(erase, count), actions(previous, following));

  function select(changed, checked) {
    changed.forEach(row => (checked ? selected.add(row.key) : selected.delete(row.key)));
    rows.forEach(row => (row.box.checked = selected.has(row.key)));
    everything.checked = selected.size === rows.length;
    everything.indeterminate = selected.size > 0 && !everything.checked;
    erase.disabled = !selected.size;
    count.textContent = `Page ${number(tokens.length)}` + (selected.size ? `, ${selected.size} selected` : '');
  }

  function toRow(entry, isDirectory) {
    const name = visible(entry.key.slice(directory.length));
    const row = {...entry, isDirectory, name: name.trim() ? name : `"${name}"`};
    row.box = el('input', {
      type: 'checkbox',
      'aria-label': 'Select ' + name,
      onchange: () => select([row], row.box.checked),
    });
    return row;
  }

  const columns = [
    {title: everything, cell: row => row.box},
    {
      title: 'Name',
      cell: row =>
        el(
          'a',
          {
            class: row.isDirectory ? 'object-key directory' : 'object-key',
            href: row.isDirectory ? href('objects', {bucket, prefix: row.key}) : href('object', {bucket, key: row.key}),
          },
          row.name,
        ),
    },
    {title: 'Size', right: true, cell: row => !row.isDirectory && bytes(row.sizeBytes)},
    {title: 'Modified', cell: row => !row.isDirectory && time(row.modifiedMs)},
    {title: 'Class', cell: row => row.storageClass},
    {
      title: 'Download',
      unseen: true,
      right: true,
      cell: row => !row.isDirectory && downloadLink({bucket, key: row.key}, {'aria-label': 'Download ' + row.name}),
    },
  ];

  async function reload() {
    const request = ++latest;
    const page = await listObjects({
      bucket,
      prefix,
      delimiter: '/',
      token: tokens.at(-1),
      limit: PAGE_KEYS,
      signal,
    }).catch(failure => ({failure, prefixes: [], objects: [], next: null}));
    if (request !== latest) return;
    // The directory's own marker is listed only if it has content.
    const files = page.objects.filter(entry => entry.key !== directory || entry.sizeBytes > 0);
    rows = [...page.prefixes.map(key => toRow({key}, true)), ...files.map(entry => toRow(entry, false))];
    next = page.next;
    const kept = rows.filter(row => selected.has(row.key));
    selected.clear();
    select(kept, true);
    previous.disabled = tokens.length === 1;
    following.disabled = !next;
    previous.hidden = following.hidden = previous.disabled && following.disabled;
    toolbar.hidden = !rows.length && previous.hidden;
    zip.hidden = !rows.length;
    body.replaceChildren(
      page.failure
        ? failureOf(page.failure, reload)
        : rows.length
          ? table('Keys', columns, rows)
          : empty(
              tokens.length > 1
                ? 'There are no more keys.'
                : prefix === directory
                  ? 'Nothing is here yet. Drop files or directories on this page to upload them.'
                  : 'No key starts with this prefix. The filter is case-sensitive.',
            ),
    );
  }

  return {element: el('div', {}, toolbar, body), zip, reload};
}

const failureOf = (failure, retry) =>
  failure.code === 'AccessDenied'
    ? empty(
        'Your policies do not allow listing here. If you have access to a prefix, such as home/alice/, enter it as the filter.',
      )
    : problem(failure, retry);
