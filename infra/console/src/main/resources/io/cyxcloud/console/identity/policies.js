// Managed and built-in policies, and the policies of a user or group.
import {can, card, el, get, number, post, refresh} from '../page.js';
import {permissions} from '../permissions.js';
import {
  actions,
  button,
  confirm,
  dialog,
  empty,
  field,
  heading,
  ifAllowed,
  input,
  select,
  styleSheet,
  table,
} from '../ui.js';
import {policyEditor, pretty} from './policy-editor.js';

const BUILT_IN = ['read-only', 'read-write', 'administrator', 'diagnostics'];

async function edit({title, fields, text, save}) {
  const editor = await policyEditor({kind: 'identity', text});
  return dialog({
    title,
    wide: true,
    action: 'Save',
    content: [fields, editor.element],
    submit: async values => save(await editor.validate(), values),
  });
}

const view = (title, text) =>
  dialog({title, wide: true, content: el('pre', {class: 'mono policy-view'}, pretty(text))});
const nameField = () => field('Policy name', input('name', {required: true}));

/** Resolves to the fields that select a policy. `chosenPolicy` reads their values. */
export async function policyFields(optional) {
  const all = can('listPolicies') ? (await get('policies')).policies : [];
  const managed = all.filter(one => !one.builtIn).map(one => one.name);
  const policy = select('policy', [...(optional ? [['', 'None']] : []), ...new Set([...BUILT_IN, ...managed])]);
  const bucket = input('bucket');
  const update = () => (bucket.disabled = !BUILT_IN.includes(policy.value));
  policy.addEventListener('change', update);
  update();
  return [
    field('Policy', policy),
    field('Limit to bucket', bucket, 'For a built-in policy. If empty, the policy applies to all buckets.'),
  ];
}

export const chosenPolicy = ({policy, bucket}) =>
  bucket && BUILT_IN.includes(policy) ? `${policy}:${bucket}` : policy;

/** Returns the policies of a `User` or `Group` with their controls. */
export function heldPolicies(kind, name) {
  const path = kind.toLowerCase() + 's/policies';
  const endpoint = verb => `${verb}${kind}Policy`;
  let permitted;
  const may = verb => permitted(endpoint(verb));
  const changing = work => async () => (await work()) && list.reload();
  const put = (policy, document) => post(path + '/put', {name, policy, document});
  const remove = (verb, row) =>
    may(verb.toLowerCase()) &&
    button(
      verb,
      changing(() =>
        confirm({
          title: `${verb} ${row.policy}?`,
          text: `The policy no longer applies to ${name}.`,
          action: verb,
          submit: () => post(`${path}/${verb.toLowerCase()}`, {name, policy: row.policy}),
        }),
      ),
      {class: 'danger'},
    );
  const controls = row =>
    row.managed
      ? actions(remove('Detach', row))
      : actions(
          may('put')
            ? button(
                'Edit',
                changing(() =>
                  edit({title: row.policy, text: row.document, save: document => put(row.policy, document)}),
                ),
              )
            : button('View', () => view(row.policy, row.document)),
          remove('Delete', row),
        );
  const attach = changing(async () =>
    dialog({
      title: 'Attach a policy',
      action: 'Attach',
      content: await policyFields(false),
      submit: values => post(path + '/attach', {name, policy: chosenPolicy(values)}),
    }),
  );
  const add = rows =>
    changing(() =>
      edit({
        title: 'Add an inline policy',
        fields: nameField(),
        save: (document, values) => {
          if (rows.some(row => !row.managed && row.policy === values.name))
            throw new Error('An inline policy has this name. Edit it, or choose another name.');
          return put(values.name, document);
        },
      }),
    );
  const list = ifAllowed('these policies', async () => {
    const {policies: rows} = await get(path, {name});
    permitted = await permissions(['put', 'delete', 'attach', 'detach'].map(endpoint), [
      `${kind.toLowerCase()}:${name}`,
    ]);
    return el(
      'div',
      {},
      rows.length
        ? table(
            'Policies',
            [
              {title: 'Policy', cell: row => row.policy},
              {title: 'Kind', cell: row => (row.managed ? 'Attached' : 'Inline')},
              {title: 'Actions', unseen: true, right: true, cell: controls},
            ],
            rows,
          )
        : empty('No policies. Attach one to grant access to the buckets of other users.'),
      actions(may('attach') && button('Attach policy', attach), may('put') && button('Add inline policy', add(rows))),
    );
  });
  return list;
}

export async function policies(container, _parameters, signal) {
  const [{policies: rows}] = await Promise.all([get('policies', {}, signal), styleSheet('identity/identity.css')]);
  const may = await permissions(
    ['updatePolicy', 'deletePolicy'],
    rows.filter(row => !row.builtIn).map(row => 'policy:' + row.name),
    signal,
  );
  const changing = work => async () => (await work()) && refresh();
  const create = changing(() =>
    edit({
      title: 'Create a policy',
      fields: [nameField(), field('Description', input('description'))],
      save: (document, {name, description}) => post('policies/create', {name, description, document}),
    }),
  );
  const controls = ({name, builtIn, document: text}) =>
    actions(
      text &&
        (!builtIn && may('updatePolicy', 'policy:' + name)
          ? button(
              'Edit',
              changing(() => edit({title: name, text, save: document => post('policies/update', {name, document})})),
            )
          : button('View', () => view(name, text))),
      !builtIn &&
        may('deletePolicy', 'policy:' + name) &&
        button(
          'Delete',
          changing(() =>
            confirm({
              title: `Delete ${name}?`,
              text: 'The policy must not be attached. This cannot be undone.',
              action: 'Delete',
              submit: () => post('policies/delete', {name}),
            }),
          ),
          {class: 'danger'},
        ),
    );
  container.replaceChildren(
    heading('Policies', can('createPolicy') && button('Create policy', create, {class: 'primary'})),
    card(
      'Built-in and managed policies',
      table(
        'Policies',
        [
          {title: 'Name', cell: row => row.name},
          {title: 'Kind', cell: row => (row.builtIn ? 'Built-in' : 'Managed')},
          {title: 'Description', cell: row => row.description},
          {title: 'Attached', right: true, cell: row => number(row.attachmentCount)},
          {title: 'Actions', unseen: true, right: true, cell: controls},
        ],
        rows,
      ),
    ),
  );
}
