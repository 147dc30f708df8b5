// The encryption keys: create, rotate, enable, disable and rewrap.
import {can, el, get, number, post, refresh, time} from '../page.js';
import {actions, button, confirm, dialog, field, follow, heading, input, table} from '../ui.js';

const OWN_COPY =
  "This changes only the console's key file. Copy it to every gateway and metadata instance that has its own.";

export async function encryption(container, _parameters, signal) {
  const {keys, replicated} = await get('encryption-keys', {}, signal);
  const progress = el('div', {});
  const warning = replicated ? '' : ' ' + OWN_COPY;
  const change = (verb, request) => post('encryption-keys/' + verb, {...request, thisCopyOnly: !replicated});
  const create = async () =>
    (await dialog({
      title: 'Create a key',
      action: 'Create',
      submit: ({name}) => change('create', {name}),
      content: field('Key name', input('name', {required: true}), 'Clients select it with SSE-KMS.' + warning),
    })) && refresh();
  const rotate = async ({name}) =>
    (await dialog({
      title: `Rotate ${name}?`,
      action: 'Rotate',
      submit: ({minutes}) => change('rotate', {name, delayMs: minutes * 60000}),
      content: field(
        'Minutes until the new version is used',
        input('minutes', {type: 'number', min: '0', required: true, value: replicated ? '0' : '60'}),
        'Existing objects remain readable. Create new escrow shares afterwards.' + warning,
      ),
    })) && refresh();
  const toggle = async ({name, enabled}) =>
    (await confirm({
      title: `${enabled ? 'Disable' : 'Enable'} ${name}?`,
      action: enabled ? 'Disable' : 'Enable',
      text:
        (enabled
          ? 'Its objects can be neither read nor written until you enable it.'
          : 'Its objects become accessible again.') + warning,
      submit: () => change(enabled ? 'disable' : 'enable', {name}),
    })) && refresh();
  const rewrap = async () => {
    const started = await confirm({
      title: 'Rewrap with the current key versions?',
      action: 'Rewrap',
      submit: () => post('encryption-keys/rewrap'),
      text: 'Every gateway and metadata instance must have the current key file. No object data is rewritten.',
    });
    if (!started) return;
    const job = await follow(started, progress, signal);
    progress.replaceChildren(
      el(
        'div',
        {class: 'card', role: 'status'},
        [...job.result.lines, job.message].map(line => el('p', {}, line)),
      ),
    );
  };
  container.replaceChildren(
    heading(
      'Encryption keys',
      can('rewrapEncryptionKey') && button('Rewrap', rewrap),
      can('createEncryptionKey') && button('Create key', create, {class: 'primary'}),
    ),
    progress,
    el(
      'div',
      {class: 'card'},
      table(
        'Encryption keys',
        [
          {title: 'Name', cell: key => key.name},
          {title: 'Versions', right: true, cell: key => number(key.versionCount)},
          {title: 'Newest from', cell: key => (key.fromMs ? time(key.fromMs) : 'Initial')},
          {title: 'State', cell: key => (key.enabled ? 'Enabled' : 'Disabled')},
          {
            title: 'Actions',
            unseen: true,
            right: true,
            cell: key =>
              actions(
                can('rotateEncryptionKey') && button('Rotate', () => rotate(key)),
                key.name !== 'master' &&
                  can(key.enabled ? 'disableEncryptionKey' : 'enableEncryptionKey') &&
                  button(key.enabled ? 'Disable' : 'Enable', () => toggle(key), {class: key.enabled ? 'danger' : null}),
              ),
          },
        ],
        keys,
      ),
    ),
  );
}
