// The list of users, and one user's keys, policies, groups and quota.
import {bytes, can, card, el, get, go, href, number, post, refresh, time} from '../page.js';
import {permissions} from '../permissions.js';
import {
  actions,
  button,
  confirm,
  dialog,
  empty,
  field,
  form,
  heading,
  input,
  pairs,
  select,
  styleSheet,
  table,
  toast,
} from '../ui.js';
import {removeMember, statusButton, userLinks} from './groups.js';
import {keyList, showKey} from './keys.js';
import {chosenPolicy, heldPolicies, policyFields} from './policies.js';
import {accessCheck} from './policy-editor.js';

const PAGE_SIZE = 100;
const GIB = 2 ** 30;
const account = row => (row.tenant ? 'Tenant' : 'Root') + (row.disabled ? ' (user disabled)' : '');

async function create() {
  const may = await permissions(['admin:CreateTenant'], ['*']);
  const values = await dialog({
    title: 'Create a user',
    action: 'Create',
    content: [
      field('User name', input('name', {required: true}), 'Up to 64 letters, digits or any of +=,.@_-'),
      may('admin:CreateTenant') &&
        field(
          'Separate tenant account',
          input('tenant', {type: 'checkbox'}),
          'A tenant creates and owns buckets. Any other user can do only what a policy allows.',
        ),
      can('attachUserPolicy') && (await policyFields(true)),
      can('createAccessKey') && field('Generate an access key', input('key', {type: 'checkbox', checked: true})),
    ],
    submit: given => post('users/create', {name: given.name, tenant: Boolean(given.tenant)}).then(() => given),
  });
  if (!values) return;
  const {name} = values;
  try {
    if (values.policy) await post('users/policies/attach', {name, policy: chosenPolicy(values)});
    if (values.key) await showKey(await post('access-keys/create', {name}));
  } catch (failure) {
    toast(new Error(`Created ${name}, but ${failure.message}`));
  }
  const onUser = await permissions(['getUser'], ['user:' + name]);
  go(onUser('getUser') ? 'user' : 'users', {name});
}

export async function users(container, {search = '', after}, signal) {
  const page = await get('users', {search, after, limit: PAGE_SIZE}, signal);
  const link = await userLinks(
    page.users.map(row => row.name),
    signal,
  );
  const names = list => (list ? list.join(', ') : 'Hidden');
  container.replaceChildren(
    heading('Users', can('createUser') && button('Create user', create, {class: 'primary'})),
    el(
      'div',
      {class: 'card'},
      form(
        field('Name contains', input('search', {type: 'search', value: search})),
        el('button', {}, 'Search'),
        values => go('users', values),
      ),
      page.users.length
        ? table(
            'Users',
            [
              {title: 'Name', cell: row => link(row.name)},
              {title: 'Account', cell: account},
              {title: 'Attached policies', cell: row => names(row.policies)},
              {title: 'Groups', cell: row => names(row.groups)},
              {title: 'Keys', right: true, cell: row => row.keys?.length ?? 'Hidden'},
              {title: 'Created', cell: row => time(row.createdMs)},
            ],
            page.users,
          )
        : empty(
            search ? 'No user matches. Change the search.' : 'No users yet. Create one for each person or application.',
          ),
      actions(
        after && el('a', {href: href('users', {search})}, 'First page'),
        page.next && el('a', {href: href('users', {search, after: page.next})}, 'Next page'),
      ),
    ),
  );
}

function quotaCard({name, quota}, may) {
  const amount = (key, value, step) => input(key, {type: 'number', min: 0, step, value, required: true});
  const edit = async () =>
    (await dialog({
      title: 'Quota of ' + name,
      action: 'Save',
      content: [
        field('Size in GiB', amount('size', quota.sizeBytesMax / GIB, 'any'), '0 means no limit.'),
        field('Objects', amount('objects', quota.objectCountMax, 1), '0 means no limit.'),
        field('Buckets', amount('buckets', quota.bucketCountMax, 1), "0 selects the cluster's default."),
      ],
      submit: values =>
        post('users/quota', {
          name,
          quota: {
            sizeBytesMax: Math.ceil(values.size * GIB),
            objectCountMax: Number(values.objects),
            bucketCountMax: Number(values.buckets),
          },
        }),
    })) && refresh();
  return card(
    'Quota',
    pairs([
      ['Size', quota.sizeBytesMax ? bytes(quota.sizeBytesMax) : 'No limit'],
      ['Objects', quota.objectCountMax ? number(quota.objectCountMax) : 'No limit'],
      ['Buckets', quota.bucketCountMax ? number(quota.bucketCountMax) : 'Default'],
    ]),
    actions(may('setUserQuota') && button('Edit quota', edit)),
  );
}

function groupsCard({name, groups}, may) {
  const join = async () => {
    const all = (await get('groups')).groups.map(one => one.group).filter(one => !groups.includes(one));
    const inGroup = await permissions(
      ['addUserToGroup'],
      all.map(one => 'group:' + one),
    );
    const others = all.filter(one => inGroup('addUserToGroup', 'group:' + one));
    if (!others.length) throw new Error('There is no other group to which you may add users.');
    const submit = ({group}) => post('groups/add', {group, user: name});
    if (
      await dialog({title: 'Add to a group', action: 'Add', content: field('Group', select('group', others)), submit})
    )
      refresh();
  };
  return card(
    'Groups',
    groups.length
      ? table(
          'Groups',
          [
            {
              title: 'Group',
              cell: group => (can('listGroups') ? el('a', {href: href('group', {name: group})}, group) : group),
            },
            {title: 'Actions', unseen: true, right: true, cell: group => actions(removeMember(group, name, may))},
          ],
          groups,
        )
      : empty('The user is in no group.'),
    actions(can('addUserToGroup') && can('listGroups') && button('Add to group', join)),
  );
}

export async function user(container, {name}, signal) {
  const [row] = await Promise.all([get('users/show', {name}, signal), styleSheet('identity/identity.css')]);
  const may = await permissions(
    ['deleteUser', 'setUserStatus', 'setUserQuota', 'checkAccess', 'removeUserFromGroup'],
    ['user:' + name, ...(row.groups ?? []).map(group => 'group:' + group)],
    signal,
  );
  const remove = async () =>
    (await confirm({
      title: `Delete ${name}?`,
      text: "The user must have no access keys, policies or groups. A tenant's buckets remain.",
      action: 'Delete',
      submit: () => post('users/delete', {name}),
    })) && go(can('listUsers') ? 'users' : 'buckets');
  container.replaceChildren(
    heading(
      'User ' + name,
      may('setUserStatus') && statusButton('user', name, row),
      may('deleteUser') && button('Delete user', remove, {class: 'danger'}),
    ),
    el(
      'div',
      {class: 'identity-cards'},
      card(
        'Details',
        pairs([
          ['Display name', row.displayName],
          ['Account', account(row)],
          ['ARN', row.arn],
          ['Created', time(row.createdMs)],
        ]),
      ),
      row.keys && card('Access keys', keyList(name)),
      row.policies && card('Policies', heldPolicies('User', name)),
      row.groups && groupsCard(row, may),
      row.tenant && quotaCard(row, may),
      may('checkAccess') && card('Can this user do this?', accessCheck({user: name})),
    ),
  );
}
