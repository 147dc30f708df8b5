// The page that lists one directory of a bucket, and accepts uploads to it.
import {exposureBadge, usageOf} from '../buckets/list.js';
import {deletedKeys} from '../history/undelete.js';
import {fileIcon, icon} from '../icons.js';
import {bytes, el, go, href, localTime, number, plural, problem, queryString, refresh} from '../page.js';
import {DIRECTORY, HISTORY, nameIn, permissions, SETTINGS, withPermissions} from '../permissions.js';
import {s3} from '../s3.js';
import {actions, button, dialog, empty, field, form, heading, input, styleSheet, table, toast} from '../ui.js';
import {directoryReader} from './directory.js';
import {droppedFiles, pickedFiles} from './files.js';
import {crumbs, directoryOf, downloadLink, visible} from './names.js';
import {enqueue, isBusy, uploadEvents} from './queue.js';
import {remove} from './remove.js';
import './tray.js';

const TYPING_MS = 150;
const RELOAD_MS = 2000;
/** Any of these puts something on the page of an object. */
const OBJECT = ['s3:GetObject', 's3:ListBucketVersions'];

/** `prefix` is the directory and, after its last slash, the start of the names to list. */
export async function objects(container, {bucket, prefix = '', deleted, filter = '', sort = 'key'}, signal) {
  if (!bucket) return go('buckets');
  const directory = directoryOf(prefix);
  const list = keyList({bucket, prefix, deleted, filter, sort}, signal);
  const [may, path] = await Promise.all([
    permissions(
      [HISTORY, SETTINGS, 's3:GetObject', 's3:PutObject', 'listDeletedKeys'],
      [nameIn(bucket, {prefix}), `${bucket}/${directory}`, bucket],
      signal,
    ),
    crumbs(bucket, directory, signal),
    styleSheet('objects/objects.css'),
    list.reload(),
  ]);
  const mayUpload = may('s3:PutObject', `${bucket}/${directory}`);
  const isSnapshot = bucket.includes('--at--');
  const hasHistory = !isSnapshot && may('listDeletedKeys', bucket);
  const exposure = el('span');
  if (!directory && !isSnapshot)
    usageOf([bucket], signal).then(usage => exposure.append(exposureBadge(usage.get(bucket))));
  container.replaceChildren(
    path,
    heading(
      directory ? visible(directory.slice(directoryOf(directory.slice(0, -1)).length)) : bucket,
      exposure,
      button('Refresh', refresh),
      hasHistory &&
        may(['s3:ListBucket', 'listDeletedKeys']) &&
        el(
          'a',
          {class: 'button', href: href('objects', {bucket, prefix, deleted: deleted ? null : 'true'})},
          deleted ? 'Hide deleted' : 'Show deleted',
        ),
      hasHistory && may(HISTORY) && el('a', {class: 'button', href: href('history', {bucket, prefix})}, 'History'),
      !isSnapshot &&
        SETTINGS.some(action => may(action, bucket)) &&
        el('a', {class: 'button', href: href('bucket', {bucket})}, 'Settings'),
    ),
    deleted ? deletedKeys(bucket, directory, prefix, signal) : '',
    el(
      'section',
      {class: 'card keys', 'aria-label': 'Objects'},
      el(
        'div',
        {class: 'row'},
        list.search,
        actions(
          mayUpload && [
            picker('Upload files', {multiple: true}, 'primary', bucket, directory),
            picker('Upload directory', {webkitdirectory: true}, null, bucket, directory),
            button('Create directory', () => createDirectory(bucket, directory)),
          ],
          may('s3:GetObject') && list.zip,
        ),
      ),
      prefix !== directory &&
        el('p', {class: 'quiet-text'}, `Names that start with "${visible(prefix.slice(directory.length))}"`),
      list.element,
      mayUpload && el('p', {class: 'quiet-text'}, 'Drop files or directories on this page to upload them.'),
    ),
  );
  acceptDrops(container, bucket, directory, mayUpload, signal);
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

function acceptDrops(container, bucket, directory, mayUpload, signal) {
  const on = (type, handle) =>
    document.addEventListener(
      type,
      event => {
        if (!event.dataTransfer.types.includes('Files')) return;
        event.preventDefault();
        if (!mayUpload) {
          event.dataTransfer.dropEffect = 'none';
          return;
        }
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

/** Returns the paged table and its filter. It holds one page of keys, and the cursors of the pages before it. */
function keyList(view, signal) {
  const {bucket, prefix} = view;
  const reader = directoryReader(bucket, prefix, signal);
  const directory = directoryOf(prefix);
  const tokens = [null];
  const selected = new Set();
  const body = el('div');
  let rows = [];
  let page = {};
  let loading;
  let typingTimer = 0;

  const filter = input('filter', {
    type: 'search',
    value: view.filter,
    placeholder: 'Filter by name',
    'aria-label': 'Filter by name',
    oninput: () => {
      clearTimeout(typingTimer);
      typingTimer = setTimeout(changeView, TYPING_MS);
    },
  });
  const search = form(filter, null, () => {
    clearTimeout(typingTimer);
    if (filter.value.includes('/') || page.failure)
      go('objects', {bucket, prefix: directory + filter.value, deleted: view.deleted});
    else changeView();
  });
  search.classList.add('key-filter');

  async function changeView(sort = view.sort) {
    if (signal.aborted) return;
    Object.assign(view, {filter: filter.value, sort});
    history.replaceState(null, '', href('objects', view));
    tokens.length = 1;
    await show();
  }

  const zip = el(
    'a',
    {class: 'button', href: 's3/zip?' + queryString({bucket, prefix}), download: true},
    'Download as zip',
  );
  const count = el('span', {class: 'quiet-text', role: 'status'});
  const turn = change => async () => {
    change();
    await show();
    if (document.activeElement === document.body || document.activeElement.disabled) body.lastChild.focus();
  };
  const previous = button(
    'Previous',
    turn(() => tokens.pop()),
  );
  const following = button(
    'Next',
    turn(() => tokens.push(page.next)),
  );
  const erase = button(
    'Delete selected',
    async () => {
      const chosen = isDirectory =>
        rows.filter(row => selected.has(row.key) && Boolean(row.isDirectory) === isDirectory).map(row => row.key);
      if (await remove(bucket, chosen(false), chosen(true))) await (view.deleted ? refresh : reload)();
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
    const deletable = rows.filter(row => row.box);
    changed.forEach(row => (checked && row.box ? selected.add(row.key) : selected.delete(row.key)));
    deletable.forEach(row => (row.box.checked = selected.has(row.key)));
    everything.checked = selected.size === deletable.length;
    everything.indeterminate = selected.size > 0 && !everything.checked;
    everything.hidden = erase.hidden = !deletable.length;
    erase.disabled = !selected.size;
    const isPaged = tokens.length > 1 || page.next;
    const total = isPaged ? page.total : rows.length;
    count.textContent = [
      isPaged && `Page ${number(tokens.length)}`,
      total && plural(total, 'item'),
      selected.size && `${selected.size} selected`,
    ]
      .filter(Boolean)
      .join(', ');
  }

  function toRow(entry) {
    const name = visible(entry.key.slice(directory.length));
    const row = {...entry, name: name.trim() ? name : `"${name}"`};
    row.box =
      row.may('s3:DeleteObject') &&
      (!row.isDirectory || row.may('s3:ListBucket')) &&
      el('input', {
        type: 'checkbox',
        'aria-label': 'Select ' + name,
        onchange: () => select([row], row.box.checked),
      });
    return row;
  }

  function sortable(title, property, first = property) {
    const sorted = {[property]: 'ascending', ['-' + property]: 'descending'}[view.sort];
    const sort = async () => {
      await changeView({ascending: '-' + property, descending: property}[sorted] ?? first);
      if (document.activeElement === document.body) body.querySelector('[aria-sort] button')?.focus();
    };
    return {title: button(title, sort, {'aria-label': 'Sort by ' + title.toLowerCase()}), sorted};
  }

  const columns = () => [
    {title: everything, cell: row => row.box},
    {
      ...sortable('Name', 'key'),
      cell: row =>
        el(
          'a',
          {
            class: row.isDirectory ? 'named object-key directory' : 'named object-key',
            href: row.isDirectory
              ? DIRECTORY.some(row.may) && href('objects', {bucket, prefix: row.key})
              : OBJECT.some(row.may) && href('object', {bucket, key: row.key}),
          },
          row.isDirectory ? icon('directory') : fileIcon(row.key),
          row.name,
        ),
    },
    {
      ...sortable('Size', 'sizeBytes', '-sizeBytes'),
      right: true,
      cell: row => !row.isDirectory && bytes(row.sizeBytes),
    },
    {...sortable('Modified', 'modifiedMs', '-modifiedMs'), cell: row => !row.isDirectory && localTime(row.modifiedMs)},
    {...sortable('Class', 'storageClass'), cell: row => row.storageClass},
    {
      title: 'Download',
      unseen: true,
      right: true,
      cell: row =>
        !row.isDirectory &&
        row.may('s3:GetObject') &&
        downloadLink({bucket, key: row.key}, {'aria-label': 'Download ' + row.name}),
    },
  ];

  function reload() {
    reader.forget();
    return show();
  }

  async function show() {
    loading?.abort();
    loading = new AbortController();
    const current = AbortSignal.any([signal, loading.signal]);
    body.setAttribute('aria-busy', 'true');
    previous.disabled = following.disabled = true; // Their cursors may belong to another view.
    const found = await reader.page(view, tokens.at(-1), current).catch(failure => ({failure, entries: []}));
    const entries = await withPermissions([DIRECTORY, OBJECT, 's3:DeleteObject'], bucket, found.entries, current);
    if (current.aborted) return;
    body.removeAttribute('aria-busy');
    page = found;
    rows = entries.map(toRow);
    const kept = rows.filter(row => selected.has(row.key));
    selected.clear();
    select(kept, true);
    previous.disabled = tokens.length === 1;
    following.disabled = !page.next;
    previous.hidden = following.hidden = previous.disabled && following.disabled;
    toolbar.hidden = !rows.length && previous.hidden;
    zip.hidden = !rows.length || Boolean(view.filter);
    body.replaceChildren(
      page.caveat ? el('p', {class: 'reason', role: 'status'}, page.caveat) : '',
      page.failure ? failureOf(page.failure, reload) : rows.length ? table('Keys', columns(), rows) : empty(whyEmpty()),
    );
  }

  function whyEmpty() {
    if (view.filter.includes('/')) return 'Press Enter to open this path.';
    if (tokens.length > 1) return 'There are no more keys.';
    return view.filter || prefix !== directory ? 'No name matches.' : 'Nothing is here yet.';
  }

  return {element: el('div', {}, toolbar, body), search, zip, reload};
}

const failureOf = (failure, retry) =>
  failure.code === 'AccessDenied'
    ? empty(
        'Your policies do not allow listing here. If you have access to a prefix, such as home/alice/, type it in the filter and press Enter.',
      )
    : problem(failure, retry);
