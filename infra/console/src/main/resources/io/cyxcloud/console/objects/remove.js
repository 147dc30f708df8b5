// The dialogs of a deletion: confirmation, progress, and the keys that failed.
import {undelete} from '../history/undelete.js';
import {el, explain, get, number, plural} from '../page.js';
import {nameIn, permissions, UNDELETE} from '../permissions.js';
import {confirm, dialog, table, toast} from '../ui.js';
import {deleteAll} from './deletion.js';
import {visible} from './names.js';

const NAMES_MAX = 8;
const ERRORS_MAX = 100;

function ask(keys, prefixes) {
  const names = [...prefixes, ...keys];
  const subjects = [
    keys.length && plural(keys.length, 'object'),
    prefixes.length && `everything in ${prefixes.length === 1 ? '1 directory' : prefixes.length + ' directories'}`,
  ];
  return confirm({
    title: `Delete ${subjects.filter(Boolean).join(' and ')}?`,
    action: 'Delete',
    typed: prefixes.length ? 'delete' : undefined,
    text: [
      el(
        'ul',
        {},
        names.slice(0, NAMES_MAX).map(name => el('li', {class: 'object-key'}, visible(name))),
        names.length > NAMES_MAX && el('li', {}, `and ${names.length - NAMES_MAX} more`),
      ),
      el(
        'p',
        {},
        'A versioned bucket keeps the old versions. Otherwise, objects can be restored only within the history window.',
      ),
    ],
  });
}

/** Returns the longest prefix that some names share. */
function commonPrefix(names) {
  const shared = [...names[0]];
  while (!names.every(name => name.startsWith(shared.join('')))) shared.pop();
  return shared.join('');
}

/** Returns the server's time, or null if the user may not see the history. */
const serverMs = async () => (await get('history/window').catch(() => null))?.nowMs ?? null;

/** Returns the function that undoes a deletion that has just ended, or null. Later deletions are not its own. */
async function prepareUndo(bucket, keys, prefixes, sinceMs) {
  const untilMs = sinceMs && (await serverMs());
  const scope = keys.length === 1 && !prefixes.length ? {key: keys[0]} : {prefix: commonPrefix([...keys, ...prefixes])};
  const may = await permissions(UNDELETE, [nameIn(bucket, scope), bucket]);
  return untilMs && may(UNDELETE) && may('undelete', bucket)
    ? () => undelete({bucket, ...scope, sinceMs, untilMs})
    : null;
}

/** Asks, then deletes keys and prefixes. Returns the number of deleted objects. Closing the dialog stops the deletion. */
export async function remove(bucket, keys, prefixes = []) {
  if (!(await ask(keys, prefixes))) return 0;
  const sinceMs = await serverMs();
  const stop = new AbortController();
  const status = el('p', {role: 'status'}, 'Deleting…');
  const progress = el(
    'div',
    {},
    el('progress', {'aria-label': 'Deletion'}),
    el('p', {class: 'quiet-text'}, 'Close this dialog to stop.'),
  );
  const warn = event => event.preventDefault();
  const errors = [];
  let deleted = 0;
  let failed = 0;
  const counts = () =>
    `Deleted ${plural(deleted, 'object')}.` + (failed ? ` ${plural(failed, 'object')} could not be deleted.` : '');
  dialog({title: 'Delete objects', content: [status, progress]}).then(() => stop.abort());
  window.addEventListener('beforeunload', warn);
  const failure = await deleteAll({bucket, keys, prefixes}, stop.signal, (count, more) => {
    deleted += count;
    failed += more.length;
    errors.push(...more.slice(0, ERRORS_MAX - errors.length));
    status.textContent = counts();
  }).then(
    () => null,
    cause => cause,
  );
  window.removeEventListener('beforeunload', warn);
  const undo = await prepareUndo(bucket, keys, prefixes, sinceMs);
  if (stop.signal.aborted) {
    toast(failure || failed ? new Error(`The deletion was stopped. ${counts()}`) : counts(), deleted ? undo : null);
  } else if (failure || failed) {
    status.textContent = counts() + (failure ? ` The deletion stopped early. ${explain(failure)}` : '');
    progress.replaceChildren(
      el(
        'div',
        {},
        failed > ERRORS_MAX && el('p', {}, `The first ${number(ERRORS_MAX)} errors:`),
        failed > 0 &&
          table(
            'Errors',
            [
              {title: 'Key', cell: error => el('span', {class: 'object-key'}, visible(error.key))},
              {title: 'Error', cell: error => error.message},
            ],
            errors,
          ),
      ),
    );
  } else {
    status.closest('dialog').close();
    toast(counts(), deleted ? undo : null);
  }
  return deleted;
}
