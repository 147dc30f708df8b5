// Purges objects, and lists the purges whose data may still be on a disk.
import {can, card, el, get, plural, post, refresh, time} from '../page.js';
import {button, confirm, dialog, empty, field, heading, input, live, table, toast} from '../ui.js';

const COLUMNS = [
  {title: 'Time', cell: one => time(one.atMs)},
  {title: 'Object', cell: one => `${one.bucket}/${one.key}`},
  {title: 'Requested by', cell: one => one.requestedBy},
];

export function purges(container, _parameters, signal) {
  const complete = async () =>
    (await confirm({
      title: 'Purge the disks now?',
      action: 'Purge',
      submit: () => post('purges/complete'),
      text: 'This completes all pending purges. It writes two checkpoints and truncates the event log.',
    })) && toast('A purge was requested.');
  container.replaceChildren(
    heading('Purges', can('completePurges') && button('Purge now', complete)),
    card(
      'Pending',
      live(async () => {
        const {count, waitingFor, oldest} = await get('purges', {}, signal);
        return count
          ? [
              el('p', {}, `${plural(count, 'purge')} waiting for ${waitingFor}.`),
              table('Oldest pending purges', COLUMNS, oldest),
            ]
          : empty('No purge is pending. To purge an object, open its History page.');
      }, signal),
    ),
  );
}

/** Purges everything ever written under a key, after a confirmation. */
export async function purge(bucket, key) {
  const report = await confirm({
    title: `Purge ${key}?`,
    action: 'Purge',
    typed: 'purge',
    submit: ({by}) => post('purges/object', {bucket, key, by}),
    text: [
      el('p', {}, 'All versions and the history of this key become unreadable at once. This cannot be undone.'),
      field('Reason', input('by'), 'The log records it with your name.'),
    ],
  });
  if (!report) return;
  if (report.copies.length) {
    await dialog({
      title: 'Copies remain',
      content: [
        el('p', {}, 'These objects share the purged bytes, which stay on the disks until they are purged too.'),
        el(
          'ul',
          {},
          report.copies.map(one =>
            el('li', {}, one.copy + (one.historyUntil ? ` (in the history until ${one.historyUntil})` : '')),
          ),
        ),
      ],
    });
  }
  const others = [
    ...report.alsoPurged.map(name => `Also purged in the deleted bucket ${name}.`),
    ...report.deletedHolders.map(name => `A deleted fork or source still has the key: ${name}.`),
  ];
  if (others.length) await dialog({title: 'Deleted forks and sources', content: others.map(text => el('p', {}, text))});
  toast(`Purged ${key}.`);
  refresh();
}
