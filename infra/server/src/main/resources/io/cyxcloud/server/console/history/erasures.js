// Erases objects, and lists the erasures whose data may still be on a disk.
import {can, card, el, get, plural, post, refresh, time} from '../page.js';
import {button, confirm, dialog, empty, field, heading, input, live, table, toast} from '../ui.js';

const COLUMNS = [
  {title: 'Time', cell: one => time(one.atMs)},
  {title: 'Object', cell: one => `${one.bucket}/${one.key}`},
  {title: 'Requested by', cell: one => one.requestedBy},
];

export function erasures(container, parameters, signal) {
  const purge = async () => await confirm({
    title: 'Purge the disks now?', action: 'Purge', submit: () => post('erasures/purge'),
    text: 'This completes all pending erasures. It writes two checkpoints and truncates the event log.',
  }) && toast('A purge was requested.');
  container.replaceChildren(heading('Erasures', can('purgeErasures') && button('Purge now', purge)), card('Pending', live(async () => {
    const {count, waitingFor, oldest} = await get('erasures', {}, signal);
    return count ? [el('p', {}, `${plural(count, 'erasure')} waiting for ${waitingFor}.`), table('Oldest pending erasures', COLUMNS, oldest)]
      : empty('No erasure is pending. To erase an object, open its History page.');
  }, signal)));
}

/** Erases everything ever written under a key, after a confirmation. */
export async function erase(bucket, key) {
  const report = await confirm({
    title: `Erase ${key}?`, action: 'Erase', typed: 'erase', submit: ({by}) => post('erasures/erase', {bucket, key, by}),
    text: [el('p', {}, 'All versions and the history of this key become unreadable at once. This cannot be undone.'),
      field('Reason', input('by'), 'The log records it with your name.')],
  });
  if (!report) return;
  if (report.copies.length) {
    await dialog({title: 'Copies remain', content: [el('p', {}, 'These objects share the erased bytes, which stay on the disks until they are erased too.'),
      el('ul', {}, report.copies.map(one => el('li', {}, one.copy + (one.historyUntil ? ` (in the history until ${one.historyUntil})` : ''))))]});
  }
  toast(`Erased ${key}.`);
  refresh();
}
