// Lists, adds, tests and removes notification targets.
import {can, el, get, post, refresh} from '../page.js';
import {actions, button, confirm, dialog, empty, field, heading, input, table, toast} from '../ui.js';

const add = rows =>
  dialog({
    title: 'Add a notification target',
    action: 'Add',
    content: [
      field('Name', input('name', {required: true}), 'Letters, digits, hyphens and underscores.'),
      field('Address', input('address', {required: true}), 'A URL, as the servers reach it, or kafka:TOPIC.'),
      field(
        'Token',
        input('authToken', {type: 'password', autocomplete: 'new-password'}),
        'Optional. A webhook receives it as a bearer token. It is never shown again.',
      ),
    ],
    submit: async target => {
      if (rows.some(row => row.name === target.name)) throw new Error(`${target.name} exists. Choose another name.`);
      await post('notification-targets/put', target);
      refresh();
    },
  });

const remove = name =>
  confirm({
    title: `Remove ${name}?`,
    text: 'Buckets keep their rules. Their events wait until a target of this name exists again.',
    action: 'Remove',
    submit: () => post('notification-targets/delete', {name}).then(refresh),
  });

const controls = ({name, readOnly}) =>
  actions(
    button('Test', () => post('notification-targets/test', {name}).then(() => toast(`${name} accepted a test event.`))),
    !readOnly && button('Remove', () => remove(name), {class: 'danger'}),
  );

export async function targets(container, _parameters, signal) {
  const {targets: rows} = await get('notification-targets', {}, signal);
  const mayChange = can('putNotificationTarget');
  const columns = [
    {title: 'Name', cell: row => [row.name, ' ', row.readOnly && el('span', {class: 'badge'}, 'read-only')]},
    {title: 'ARN', cell: row => el('code', {}, row.arn)},
    mayChange && {title: 'Destination', cell: row => row.destination},
    mayChange && {title: 'Actions', cell: controls},
  ].filter(Boolean);
  container.replaceChildren(
    heading('Notification targets', mayChange && button('Add target', () => add(rows), {class: 'primary'})),
    el(
      'div',
      {class: 'card'},
      rows.length ? table('Notification targets', columns, rows) : empty('No notification targets.'),
      el(
        'p',
        {class: 'quiet-text'},
        "A bucket's settings choose the events that it sends to a target. The server's configuration defines the read-only ones.",
      ),
    ),
  );
}
