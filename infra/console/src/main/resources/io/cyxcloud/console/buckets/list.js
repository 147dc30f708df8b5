// The list of buckets, with their sizes.
import {deletedBuckets, undelete} from '../history/undelete.js';
import {icon} from '../icons.js';
import {bytes, can, el, get, go, href, localTime, number, refresh} from '../page.js';
import {DIRECTORY, permissions, SETTINGS} from '../permissions.js';
import {child, children, s3, s3Xml, text, xml} from '../s3.js';
import {actions, button, confirm, dialog, empty, field, heading, input, table, toast} from '../ui.js';

/** The usage endpoint takes this many names. */
const PAGE_SIZE = 100;
/** A user who reads some keys may be able to list their prefix. */
const CONTENT = [...DIRECTORY, 's3:GetObject'];
const LOCKING = ['s3:PutBucketVersioning', 's3:PutBucketObjectLockConfiguration'];

/** The label, its style and its explanation. */
const EXPOSURES = {
  PRIVATE: ['Private', '', 'No policy or ACL in effect grants access to everyone.'],
  PUBLIC: ['Public', 'unavailable', "The bucket's policy or ACL grants some access to everyone."],
  CONDITIONAL: [
    'May be public',
    'degraded',
    'Objects can have public ACLs, or the policy admits everyone in a network.',
  ],
  UNKNOWN: ['Unknown', '', 'Your policies do not allow you to see this, or it could not be read.'],
};

export function exposureBadge(usage) {
  const [label, style, title] = EXPOSURES[usage?.exposure ?? 'UNKNOWN'];
  return el('span', {class: 'badge ' + style, title}, label);
}

export async function buckets(container, {prefix = '', after, deleted}, signal) {
  const inNew = await permissions(['s3:CreateBucket', LOCKING], ['*'], signal);
  const mayCreate = inNew('s3:CreateBucket');
  const title = heading(
    'Buckets',
    mayCreate &&
      can('listDeletedBuckets') &&
      el(
        'a',
        {class: 'button', href: href('buckets', {prefix, deleted: deleted ? null : 'true'})},
        deleted ? 'Hide deleted' : 'Show deleted',
      ),
    mayCreate && button('Create bucket', () => create(inNew), {class: 'primary'}),
  );
  const removed = deleted ? deletedBuckets(prefix, signal) : '';
  let listing;
  try {
    listing = await s3Xml('GET', {
      query: {'max-buckets': PAGE_SIZE, prefix: prefix || null, 'continuation-token': after},
      signal,
    });
  } catch (failure) {
    if (failure.code !== 'AccessDenied') throw failure;
    container.replaceChildren(
      title,
      removed,
      el(
        'div',
        {class: 'card'},
        empty('Your policies do not allow you to list buckets. Open one by name.', openByName()),
      ),
    );
    return;
  }
  const rows = children(child(listing, 'Buckets'), 'Bucket').map(row => ({
    name: text(row, 'Name'),
    createdMs: Date.parse(text(row, 'CreationDate')),
  }));
  const names = rows.map(row => row.name);
  const [usage, may] = await Promise.all([
    usageOf(names, signal),
    permissions([CONTENT, SETTINGS, 's3:DeleteBucket', 's3:CreateBucket', 'undelete'], names, signal),
  ]);
  const next = text(listing, 'ContinuationToken');
  const filter = el(
    'form',
    {
      class: 'filters',
      role: 'search',
      onsubmit: event => {
        event.preventDefault();
        go('buckets', {prefix: filter.elements.prefix.value.trim(), deleted});
      },
    },
    input('prefix', {type: 'search', value: prefix, 'aria-label': 'Name starts with', placeholder: 'Name starts with'}),
    el('button', {}, 'Filter'),
    openByName(),
  );
  container.replaceChildren(
    title,
    removed,
    el(
      'div',
      {class: 'card'},
      filter,
      rows.length
        ? table('Buckets', columns(usage, may), rows)
        : empty(
            prefix
              ? `No bucket starts with "${prefix}". Change the filter.`
              : mayCreate
                ? 'There are no buckets yet. Create one to store objects.'
                : 'You have no buckets yet. Ask an administrator for access.',
          ),
      actions(
        after ? el('a', {class: 'button', href: href('buckets', {prefix})}, 'First page') : null,
        next ? el('a', {class: 'button', href: href('buckets', {prefix, after: next})}, 'Next page') : null,
      ),
    ),
  );
}

/** Returns the usage by name. It lacks the buckets that the user may not list. */
export async function usageOf(names, signal) {
  if (!names.length) return new Map();
  try {
    return new Map((await get('buckets/usage', {names}, signal)).buckets.map(row => [row.name, row]));
  } catch (failure) {
    if (failure.status !== 403 && !signal?.aborted) toast(new Error('Sizes are unavailable: ' + failure.message));
    return new Map();
  }
}

function columns(usage, may) {
  const known = show => row => (usage.has(row.name) ? show(usage.get(row.name)) : '–');
  return [
    {
      title: 'Name',
      cell: row =>
        el(
          'a',
          {class: 'named', href: CONTENT.some(action => may(action, row.name)) && href('objects', {bucket: row.name})},
          icon('bucket'),
          row.name,
        ),
    },
    {title: 'Access', cell: row => exposureBadge(usage.get(row.name))},
    {
      title: 'Size',
      right: true,
      cell: known(one => bytes(one.sizeBytes) + (one.quotaBytes ? ' of ' + bytes(one.quotaBytes) : '')),
    },
    {title: 'Objects', right: true, cell: known(one => number(one.objects))},
    {title: 'Owner', cell: known(one => one.owner)},
    {title: 'Created', cell: row => localTime(row.createdMs)},
    {
      title: 'Actions',
      unseen: true,
      cell: row =>
        actions(
          SETTINGS.some(action => may(action, row.name)) &&
            el('a', {class: 'button', href: href('bucket', {bucket: row.name})}, 'Settings'),
          may('s3:DeleteBucket', row.name) &&
            button('Delete', () => remove(row.name, may(['s3:CreateBucket', 's3:ListBucket', 'undelete'], row.name)), {
              class: 'danger',
            }),
        ),
    },
  ];
}

const openByName = () =>
  button('Open by name', () =>
    dialog({
      title: 'Open a bucket',
      action: 'Open',
      submit: values => go('objects', values),
      content: [
        field('Bucket', input('bucket', {required: true})),
        field('Prefix', input('prefix'), 'Needed if your access is limited to a prefix.'),
      ],
    }),
  );

async function create(may) {
  const name = await dialog({
    title: 'Create a bucket',
    action: 'Create',
    content: [
      field(
        'Name',
        input('name', {required: true, minlength: 3, maxlength: 63}),
        '3 to 63 lower-case letters, digits, dots and hyphens.',
      ),
      may('s3:PutBucketVersioning') &&
        field('Versioning', input('versioning', {type: 'checkbox'}), 'Keeps every version until you delete it.'),
      may(LOCKING) &&
        field(
          'Object Lock',
          input('lock', {type: 'checkbox'}),
          'Lets you protect versions from deletion. It turns versioning on for good.',
        ),
    ],
    submit: async ({name: bucket, versioning, lock}) => {
      await s3('PUT', {bucket, headers: lock ? {'x-amz-bucket-object-lock-enabled': 'true'} : {}});
      if (versioning && !lock) {
        await s3('PUT', {
          bucket,
          query: {versioning: ''},
          body: xml('VersioningConfiguration', xml('Status', 'Enabled')),
        }).catch(failure => toast(new Error('The bucket was created, but without versioning: ' + failure.message)));
      }
      return bucket;
    },
  });
  if (name) go('objects', {bucket: name});
}

async function remove(bucket, mayUndo) {
  const times = mayUndo && (await get('history/window').catch(() => null));
  const done = await confirm({
    title: `Delete ${bucket}?`,
    action: 'Delete bucket',
    typed: bucket,
    text: 'The bucket must be empty. It can be undeleted within the history window, unless someone takes its name.',
    submit: () =>
      s3('DELETE', {bucket}).catch(failure => {
        throw failure.code === 'BucketNotEmpty'
          ? new Error('The bucket is not empty. Delete its objects and their versions first.')
          : failure;
      }),
  });
  if (done) {
    // Undo reverses only this deletion, and not the earlier ones that emptied the bucket.
    toast(`Deleted ${bucket}.`, times && (() => undelete({bucket, sinceMs: times.nowMs})));
    refresh();
  }
}
