// The bucket settings that are lists of rules: lifecycle, CORS and notifications.
import {can, el, get, plural} from '../page.js';
import {children, parse, s3, serialize, text, xml} from '../s3.js';
import {actions, button, confirm, dialog, empty, field, input, select, table, toast} from '../ui.js';
import {at, load, optional, save, words} from './documents.js';

const texts = (node, name) =>
  children(node, name)
    .map(one => one.textContent)
    .join(', ');
const days = (name, label, hint) => field(label, input(name, {type: 'number', min: 1}), hint);
const after = (count, what) => count && `${what} after ${plural(Number(count), 'day')}`;

export const LIFECYCLE = {
  setting: 'lifecycle',
  action: 's3:PutLifecycleConfiguration',
  root: 'LifecycleConfiguration',
  noun: 'lifecycle rule',
  none: 'There are no rules. Add one to delete old objects automatically.',
  columns: [
    {title: 'Name', cell: rule => text(rule, 'ID') + (text(rule, 'Status') === 'Enabled' ? '' : ' (disabled)')},
    {
      title: 'Applies to',
      cell: rule =>
        [...rule.querySelectorAll('Prefix, Tag, ObjectSizeGreaterThan, ObjectSizeLessThan')]
          .filter(one => one.textContent)
          .map(one =>
            one.localName === 'Tag'
              ? `tag ${text(one, 'Key')}=${text(one, 'Value')}`
              : `${one.localName} ${one.textContent}`,
          )
          .join(', ') || 'all objects',
    },
    {
      title: 'Effect',
      cell: rule =>
        [
          after(at(rule, 'Expiration', 'Days'), 'delete'),
          at(rule, 'Expiration', 'Date') && 'delete on ' + at(rule, 'Expiration', 'Date').slice(0, 10),
          at(rule, 'Expiration', 'ExpiredObjectDeleteMarker') === 'true' && 'remove lone delete markers',
          after(at(rule, 'NoncurrentVersionExpiration', 'NoncurrentDays'), 'delete old versions'),
          after(at(rule, 'AbortIncompleteMultipartUpload', 'DaysAfterInitiation'), 'abort uploads'),
          ...[...children(rule, 'Transition'), ...children(rule, 'NoncurrentVersionTransition')].map(
            one => 'move to ' + text(one, 'StorageClass'),
          ),
        ]
          .filter(Boolean)
          .join('; '),
    },
  ],
  effects: [
    'lifecycle:Expiration',
    'lifecycle:NoncurrentVersionExpiration',
    'lifecycle:AbortIncompleteMultipartUpload',
  ],
  fields: may => [
    el('p', {class: 'reason'}, 'A rule also applies to the objects that already exist.'),
    field('Name', input('id', {required: true})),
    field('Prefix', input('prefix'), 'Leave it empty for all objects.'),
    may('lifecycle:Expiration') && days('current', 'Delete objects after days'),
    may('lifecycle:NoncurrentVersionExpiration') && days('noncurrent', 'Delete old versions after days'),
    may('lifecycle:AbortIncompleteMultipartUpload') && days('uploads', 'Abort incomplete uploads after days'),
  ],
  build: values =>
    xml(
      'Rule',
      xml('ID', values.id),
      xml('Filter', optional('Prefix', values.prefix)),
      xml('Status', 'Enabled'),
      optional('Expiration', optional('Days', values.current)),
      optional('NoncurrentVersionExpiration', optional('NoncurrentDays', values.noncurrent)),
      optional('AbortIncompleteMultipartUpload', optional('DaysAfterInitiation', values.uploads)),
    ),
};

export const CORS = {
  setting: 'cors',
  action: 's3:PutBucketCORS',
  root: 'CORSConfiguration',
  noun: 'CORS rule',
  none: 'There are no rules. Add one to let the scripts of a website use this bucket.',
  columns: [
    {title: 'Origins', cell: rule => texts(rule, 'AllowedOrigin')},
    {title: 'Methods', cell: rule => texts(rule, 'AllowedMethod')},
    {title: 'Headers', cell: rule => texts(rule, 'AllowedHeader')},
  ],
  fields: () => [
    field('Origins', input('origins', {required: true}), 'Each with its scheme, separated by commas; * for all.'),
    field('Methods', input('methods', {required: true, value: 'GET, HEAD'}), 'Any of GET, HEAD, PUT, POST and DELETE.'),
    field('Allowed request headers', input('headers', {value: '*'})),
    field('Exposed response headers', input('exposed', {value: 'ETag'})),
  ],
  build: values =>
    xml(
      'CORSRule',
      Object.entries({
        AllowedOrigin: values.origins,
        AllowedMethod: values.methods.toUpperCase(),
        AllowedHeader: values.headers,
        ExposeHeader: values.exposed,
      }).map(([name, list]) => words(list).map(word => xml(name, word))),
    ),
};

const EVENTS = [
  ['created', 'Objects created', 's3:ObjectCreated:*'],
  ['removed', 'Objects deleted', 's3:ObjectRemoved:*'],
  ['expired', 'Objects expired by a lifecycle rule', 's3:LifecycleExpiration:*'],
];

export const NOTIFICATIONS = {
  setting: 'notification',
  action: 's3:PutBucketNotification',
  root: 'NotificationConfiguration',
  noun: 'notification',
  keepsEmpty: true,
  needs: 'listNotificationTargets',
  none: 'There are no notifications. Add one to send events to a webhook or a Kafka topic.',
  columns: [
    {title: 'Target', cell: rule => text(rule, 'Queue') || text(rule, 'Topic') || text(rule, 'CloudFunction')},
    {title: 'Events', cell: rule => texts(rule, 'Event')},
    {
      title: 'Keys',
      cell: rule =>
        [...rule.querySelectorAll('FilterRule')].map(one => `${text(one, 'Name')} ${text(one, 'Value')}`).join(', ') ||
        'all',
    },
  ],
  fields: async () => {
    const {targets} = await get('notification-targets');
    if (!targets.length)
      throw new Error(
        'This cluster has no notification targets. An administrator adds them under Notification targets.',
      );
    return [
      field(
        'Target',
        select(
          'target',
          targets.map(target => [target.arn, target.name]),
        ),
      ),
      EVENTS.map(([name, label], index) => field(label, input(name, {type: 'checkbox', checked: index === 0}))),
      field('Prefix', input('prefix')),
      field('Suffix', input('suffix')),
    ];
  },
  build: values => {
    const filters = ['prefix', 'suffix']
      .filter(name => values[name])
      .map(name => xml('FilterRule', xml('Name', name), xml('Value', values[name])));
    return xml(
      'QueueConfiguration',
      xml('Queue', values.target),
      EVENTS.filter(([name]) => values[name]).map(([, , event]) => xml('Event', event)),
      filters.length ? xml('Filter', xml('S3Key', filters)) : null,
    );
  },
};

/** Renders a list of rules. Rules that the form cannot express are kept as they are, and can be edited as XML. */
export async function rules(kind, bucket, reload, may) {
  const stored = await load(bucket, kind.setting);
  const list = [...(stored?.children ?? [])];
  if (!may(kind.action))
    return list.length ? table(kind.noun + 's', kind.columns, list) : empty(`There are no ${kind.noun}s.`);
  const source = root => (root ? serialize(root) : '');

  async function write(next) {
    // S3 replaces the whole document, which would undo a change made elsewhere.
    if (source(await load(bucket, kind.setting)) !== source(stored)) {
      reload();
      throw new Error('Someone else changed these rules. Close this dialog, check them, and try again.');
    }
    if (next.length || kind.keepsEmpty)
      await save(
        bucket,
        kind.setting,
        xml(
          kind.root,
          next.map(rule => rule.cloneNode(true)),
        ),
      );
    else await s3('DELETE', {bucket, query: {[kind.setting]: ''}});
    toast('Saved.');
    reload();
  }

  const add = async () =>
    dialog({
      title: 'Add a ' + kind.noun,
      action: 'Add',
      content: await kind.fields(may),
      submit: values => write([...list, kind.build(values)]),
    });
  const remove = rule =>
    confirm({
      title: `Remove this ${kind.noun}?`,
      action: 'Remove',
      text: kind.columns.map(column => column.cell(rule)).join(' · '),
      submit: () => write(list.filter(other => other !== rule)),
    });
  const edit = () =>
    dialog({
      title: `Edit the ${kind.noun}s`,
      action: 'Save',
      wide: true,
      content: field(
        'XML document',
        el(
          'textarea',
          {name: 'xml', class: 'mono', rows: 16, spellcheck: 'false'},
          source(stored ?? xml(kind.root)).replace(/(<\/[^>]+>)(?=<)/g, '$1\n'),
        ),
      ),
      submit: values => {
        const root = parse(values.xml);
        if (root?.localName !== kind.root) throw new Error(`Enter a well-formed ${kind.root} document.`);
        return write([...root.children]);
      },
    });
  const controls = {
    title: 'Actions',
    unseen: true,
    cell: rule => actions(button('Remove', () => remove(rule), {class: 'danger'})),
  };
  return [
    list.length ? table(kind.noun + 's', [...kind.columns, controls], list) : empty(kind.none),
    actions((!kind.needs || can(kind.needs)) && button('Add ' + kind.noun, add), button('Edit as XML', edit)),
  ];
}
