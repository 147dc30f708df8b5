// The list of groups, and one group's members and policies.
import {can, card, el, get, go, href, number, post, refresh} from '../page.js';
import {permissions} from '../permissions.js';
import {actions, button, confirm, dialog, empty, field, heading, input, styleSheet, table} from '../ui.js';
import {heldPolicies} from './policies.js';

export const removeMember = (group, user, may) =>
  may('removeUserFromGroup', 'group:' + group) &&
  button(
    'Remove',
    async () =>
      (await confirm({
        title: `Remove ${user} from ${group}?`,
        text: "The group's policies no longer apply to the user.",
        action: 'Remove',
        submit: () => post('groups/remove', {group, user}),
      })) && refresh(),
    {class: 'danger'},
  );

/** Resolves to a function that links each of these users whom the caller may see. */
export async function userLinks(names, signal) {
  const may = await permissions(
    ['getUser'],
    names.map(name => 'user:' + name),
    signal,
  );
  return name => (may('getUser', 'user:' + name) ? el('a', {href: href('user', {name})}, name) : name);
}

export function statusButton(kind, name, {disabled}) {
  const action = disabled ? 'Enable' : 'Disable';
  const subject = kind === 'user' ? "The user's keys and sessions" : "The group's Allow statements";
  const text = `${subject} ${disabled ? 'work again' : 'stop working'} within seconds.`;
  const submit = () => post(kind + 's/status', {name, disabled: !disabled});
  return button(
    `${action} ${kind}`,
    async () => (await confirm({title: `${action} ${name}?`, text, action, submit})) && refresh(),
  );
}

export async function groups(container, _parameters, signal) {
  const {groups: rows} = await get('groups', {}, signal);
  const create = () =>
    dialog({
      title: 'Create a group',
      action: 'Create',
      content: field('Group name', input('name', {required: true})),
      submit: async ({name}) => {
        await post('groups/create', {name});
        go('group', {name});
      },
    });
  container.replaceChildren(
    heading('Groups', can('createGroup') && button('Create group', create, {class: 'primary'})),
    el(
      'div',
      {class: 'card'},
      rows.length
        ? table(
            'Groups',
            [
              {title: 'Name', cell: row => el('a', {href: href('group', {name: row.group})}, row.group)},
              {title: 'Members', right: true, cell: row => (row.members ? number(row.members.length) : 'Hidden')},
              {title: 'Policies', right: true, cell: row => (row.disabled ? 'Disabled' : number(row.policyCount))},
            ],
            rows,
          )
        : empty('No groups. Create one to give several users the same policies.'),
    ),
  );
}

export async function group(container, {name}, signal) {
  const [{groups: rows}, may] = await Promise.all([
    get('groups', {}, signal),
    permissions(['deleteGroup', 'setGroupStatus', 'addUserToGroup', 'removeUserFromGroup'], ['group:' + name], signal),
    styleSheet('identity/identity.css'),
  ]);
  const row = rows.find(one => one.group === name);
  if (!row) throw new Error(`There is no group ${name}.`);
  const add = async () =>
    (await dialog({
      title: 'Add a member',
      action: 'Add',
      content: field('User name', input('user', {required: true})),
      submit: ({user}) => post('groups/add', {group: name, user}),
    })) && refresh();
  const remove = async () =>
    (await confirm({
      title: `Delete ${name}?`,
      text: 'The group must have no members or policies.',
      action: 'Delete',
      submit: () => post('groups/delete', {name}),
    })) && go('groups');
  const members = row.members?.length
    ? table(
        'Members',
        [
          {title: 'User', cell: await userLinks(row.members, signal)},
          {title: 'Actions', unseen: true, right: true, cell: user => actions(removeMember(name, user, may))},
        ],
        row.members,
      )
    : empty(row.members ? 'No members yet.' : 'Listing the members needs iam:GetGroup.');
  container.replaceChildren(
    heading(
      'Group ' + name,
      may('setGroupStatus') && statusButton('group', name, row),
      may('deleteGroup') && button('Delete group', remove, {class: 'danger'}),
    ),
    el(
      'div',
      {class: 'identity-cards'},
      card('Members', members, actions(may('addUserToGroup') && button('Add member', add))),
      card('Policies', heldPolicies('Group', name)),
    ),
  );
}
