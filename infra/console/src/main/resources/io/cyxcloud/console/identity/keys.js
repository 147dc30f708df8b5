// Access keys: the signed-in user's own, and those of any user.
import {card, el, get, post, session, time} from '../page.js';
import {permissions} from '../permissions.js';
import {actions, button, confirm, copyable, dialog, empty, field, heading, input, lazy, table} from '../ui.js';

/** Shows a new key pair. It is the only time that the secret is available. */
export const showKey = key =>
  dialog({
    title: 'New access key',
    content: [
      el('p', {}, 'Copy the secret now. It is not shown again.'),
      copyable('Access key', key.accessKey),
      copyable('Secret key', key.secret),
    ],
  });

const askForKey = name =>
  dialog({
    title: 'Create an access key',
    action: 'Create',
    content: [
      el('p', {}, 'Leave the first two fields empty to generate a key pair.'),
      field('Access key', input('accessKey'), '3 to 128 letters, digits or any of ._@+-'),
      field(
        'Secret key',
        input('secret', {type: 'password', autocomplete: 'new-password'}),
        '8 to 128 characters, without spaces.',
      ),
      field('Expires', input('expires', {type: 'datetime-local'}), 'Optional, in your local time.'),
      field(
        'Policy of the key',
        el('textarea', {name: 'policy', class: 'mono', rows: 5, spellcheck: 'false'}),
        "Optional JSON. The key can do only what both this and the user's policies allow.",
      ),
    ],
    submit: values =>
      post('access-keys/create', {
        name,
        accessKey: values.accessKey || null,
        secret: values.secret || null,
        policy: values.policy.trim() || null,
        expiresMs: values.expires ? new Date(values.expires).getTime() : null,
      }),
  });

async function showPolicy({accessKey}) {
  const {policy} = await get('access-keys/policy', {accessKey});
  await dialog({
    title: `Policy of ${accessKey}`,
    wide: true,
    content: el('pre', {class: 'mono'}, JSON.stringify(JSON.parse(policy), null, 2)),
  });
}

function statusOf(key) {
  if (key.expiresMs && key.expiresMs <= Date.now()) return 'Expired';
  return key.status === 'ACTIVE' ? 'Active' : 'Disabled';
}

/** Returns the keys of a user with their controls. Without a name, they are the caller's own. */
export function keyList(name) {
  const path = name ? 'access-keys' : 'own-keys';
  const endpoint = verb => verb + (name ? 'AccessKey' : 'OwnKey');
  let permitted;
  const may = verb => permitted(endpoint(verb));
  const revoke = (verb, key, change) =>
    confirm({
      title: `${verb} ${key.accessKey}?`,
      action: verb,
      text: 'Applications and console sessions that use this key lose access within seconds.',
      submit: change,
    });
  const setStatus = (key, status) => post(path + '/update', {accessKey: key.accessKey, status});
  const changing = work => async () => (await work()) && list.reload();
  const controls = key =>
    actions(
      key.restricted && permitted('getAccessKeyPolicy') && button('Show policy', () => showPolicy(key)),
      may('update') &&
        (key.status === 'ACTIVE'
          ? button(
              'Disable',
              changing(() => revoke('Disable', key, () => setStatus(key, 'INACTIVE'))),
            )
          : button(
              'Enable',
              changing(() => setStatus(key, 'ACTIVE')),
            )),
      may('delete') &&
        button(
          'Delete',
          changing(() => revoke('Delete', key, () => post(path + '/delete', {accessKey: key.accessKey}))),
          {class: 'danger'},
        ),
    );
  const create = changing(async () => {
    const key = await (name ? askForKey(name) : post('own-keys/create'));
    if (key) await showKey(key);
    return key;
  });
  const list = lazy(async () => {
    const {keys} = await get(path, {name});
    permitted = await permissions(
      [['create', 'update', 'delete'].map(endpoint), 'getAccessKeyPolicy'],
      ['user:' + (name ?? session.name)],
    );
    return el(
      'div',
      {},
      keys.length
        ? table(
            'Access keys',
            [
              {title: 'Access key', cell: key => el('span', {class: 'mono'}, key.accessKey)},
              {title: 'Status', cell: statusOf},
              {title: 'Created', cell: key => time(key.createdMs)},
              {title: 'Expires', cell: key => (key.expiresMs ? time(key.expiresMs) : 'Never')},
              {title: 'Restricted', cell: key => (key.restricted ? 'By its policy' : 'No')},
              {title: 'Actions', unseen: true, right: true, cell: controls},
            ],
            keys,
          )
        : empty('No access keys. A user needs one to sign in or to use S3.'),
      may('create') && actions(button('Create access key', create)),
    );
  });
  return list;
}

export function ownKeys(container) {
  let content;
  if (session.root)
    content = empty('The root key is set in the file gateway.credentials. Create a user for daily work.');
  else if (session.temporary)
    content = empty(
      'You signed in with temporary credentials, which have no access keys. Ask an administrator for a user.',
    );
  else
    content = card(
      'Access keys',
      el('p', {class: 'quiet-text'}, 'You can have several keys, so that you can replace one without downtime.'),
      keyList(),
    );
  container.replaceChildren(heading('My access keys'), content);
}
