// The settings of one bucket. Each loads by itself, so that a denied one does not hide the others.
import {bytes, card, el, href, number, plural, post} from '../page.js';
import {HISTORY, permissions} from '../permissions.js';
import {s3, text, xml} from '../s3.js';
import {actions, button, confirm, dialog, empty, field, heading, input, lazy, pairs, select, toast} from '../ui.js';
import {at, load, save} from './documents.js';
import {exposureBadge, usageOf} from './list.js';
import {CORS, LIFECYCLE, NOTIFICATIONS, rules} from './rules.js';

const GIB = 2 ** 30;
const ACTIONS = [
  HISTORY,
  [CORS, LIFECYCLE, NOTIFICATIONS].map(kind => kind.action),
  LIFECYCLE.effects,
  's3:PutBucketVersioning',
  's3:PutBucketObjectLockConfiguration',
  's3:PutBucketPolicy',
  's3:DeleteBucketPolicy',
  'getHistoryDiff',
  'listSnapshots',
  'setBucketQuota',
];

export async function settings(container, {bucket}, signal) {
  if (!bucket) throw new Error('The address names no bucket. Choose one on the Buckets page.');
  const may = await permissions(ACTIONS, [bucket], signal);
  const parts = [];
  const reloadAll = () => parts.forEach(part => part.reload());
  const part = (title, render) => {
    const content = lazy(() =>
      render(bucket, () => content.reload(), may).catch(failure => {
        if (failure.code === 'AccessDenied')
          return el('p', {class: 'quiet-text'}, 'Your policies do not allow you to see this setting.');
        throw failure;
      }),
    );
    parts.push(content);
    return card(title, content);
  };
  container.replaceChildren(
    heading(
      `Settings of ${bucket}`,
      may('s3:ListBucket') && el('a', {class: 'button', href: href('objects', {bucket})}, 'Objects'),
      may('listSnapshots') && el('a', {class: 'button', href: href('snapshots', {bucket})}, 'Snapshots'),
      may([...HISTORY, 'getHistoryDiff']) && el('a', {class: 'button', href: href('history', {bucket})}, 'History'),
    ),
    el(
      'div',
      {class: 'tiles'},
      part('Usage and quota', quota),
      part('Versioning', versioning),
      part('Object Lock', () => lock(bucket, reloadAll, may)),
    ),
    part('Policy', policy),
    ...[
      ['Lifecycle', LIFECYCLE],
      ['CORS', CORS],
      ['Notifications', NOTIFICATIONS],
    ].map(([title, kind]) => part(title, (_, reload) => rules(kind, bucket, reload, may))),
  );
}

async function saved(change, reload) {
  if (!(await change)) return;
  toast('Saved.');
  await reload();
}

async function quota(bucket, reload, may) {
  const usage = (await usageOf([bucket])).get(bucket);
  if (!usage)
    return el('p', {class: 'quiet-text'}, 'The bucket does not exist, or your policies do not allow you to list it.');
  const edit = () =>
    saved(
      dialog({
        title: 'Set the quota',
        action: 'Save',
        content: [
          field(
            'Size in GiB',
            input('size', {type: 'number', min: 0, step: 'any', value: usage.quotaBytes / GIB || ''}),
            'Leave a field empty for no limit.',
          ),
          field(
            'Number of objects',
            input('objects', {type: 'number', min: 0, value: usage.quotaObjects || ''}),
            'All versions count.',
          ),
        ],
        submit: values =>
          post('buckets/quota', {bucket, sizeBytes: Math.ceil(values.size * GIB), objects: Number(values.objects)}),
      }),
      reload,
    );
  return [
    pairs([
      ['Size', bytes(usage.sizeBytes) + (usage.quotaBytes ? ' of ' + bytes(usage.quotaBytes) : ', no limit')],
      ['Objects', number(usage.objects) + (usage.quotaObjects ? ' of ' + number(usage.quotaObjects) : ', no limit')],
      ['Owner', usage.owner],
      ['Access', exposureBadge(usage)],
    ]),
    may('setBucketQuota') ? actions(button('Set quota', edit)) : null,
  ];
}

async function versioning(bucket, reload, may) {
  const status = text(await load(bucket, 'versioning'), 'Status') || 'Off';
  const set = to => save(bucket, 'versioning', xml('VersioningConfiguration', xml('Status', to)));
  const suspend = () =>
    confirm({
      title: 'Suspend versioning?',
      action: 'Suspend',
      submit: () => set('Suspended'),
      text: 'Existing versions stay. New writes to a key replace each other.',
    });
  return [
    pairs([['Status', status]]),
    may('s3:PutBucketVersioning') &&
      actions(
        status === 'Enabled'
          ? button('Suspend versioning', () => saved(suspend(), reload))
          : button('Enable versioning', () => saved(set('Enabled'), reload)),
      ),
  ];
}

async function lock(bucket, reload, may) {
  const stored = await load(bucket, 'object-lock');
  const [mode, days, years] = ['Mode', 'Days', 'Years'].map(name => at(stored, 'Rule', 'DefaultRetention', name));
  const edit = () =>
    saved(
      confirm({
        title: 'Configure Object Lock',
        action: 'Save',
        text: [
          el(
            'p',
            {},
            'Object Lock needs versioning, and cannot be turned off again. Nobody, not even root, can delete a version under compliance retention.',
          ),
          field(
            'Default retention',
            select(
              'mode',
              [
                ['', 'None'],
                ['GOVERNANCE', 'Governance'],
                ['COMPLIANCE', 'Compliance'],
              ],
              mode,
            ),
          ),
          field('Period', input('period', {type: 'number', min: 1, value: days || years})),
          field('Unit', select('unit', ['Days', 'Years'], years ? 'Years' : 'Days')),
        ],
        submit: values => {
          if (values.mode && !values.period) throw new Error('Enter a retention period.');
          return save(
            bucket,
            'object-lock',
            xml(
              'ObjectLockConfiguration',
              xml('ObjectLockEnabled', 'Enabled'),
              values.mode
                ? xml('Rule', xml('DefaultRetention', xml('Mode', values.mode), xml(values.unit, values.period)))
                : null,
            ),
          );
        },
      }),
      reload,
    );
  return [
    pairs([
      ['Status', stored ? 'Enabled' : 'Off'],
      stored && [
        'Default retention',
        mode ? `${mode.toLowerCase()}, ${plural(Number(days || years), days ? 'day' : 'year')}` : 'none',
      ],
    ]),
    may('s3:PutBucketObjectLockConfiguration') && actions(button('Configure Object Lock', edit)),
  ];
}

async function policy(bucket, reload, may) {
  const request = {bucket, query: {policy: ''}};
  const stored = await s3('GET', request).then(
    response => response.json(),
    failure => {
      if (failure.code === 'NoSuchBucketPolicy') return null;
      throw failure;
    },
  );
  const source = stored ? JSON.stringify(stored, null, 2) : '';
  const edit = async () => {
    const {policyEditor} = await import('../identity/policy-editor.js');
    const editor = await policyEditor({kind: 'bucket', bucket, text: source});
    await saved(
      dialog({
        title: `Policy of ${bucket}`,
        action: 'Save',
        wide: true,
        content: editor.element,
        submit: () => s3('PUT', {...request, body: editor.value()}),
      }),
      reload,
    );
  };
  const remove = () =>
    saved(
      confirm({
        title: 'Delete the policy?',
        action: 'Delete',
        submit: () => s3('DELETE', request),
        text: 'The access that it allows ends, and so do the restrictions that it imposes.',
      }),
      reload,
    );
  return [
    stored
      ? el('pre', {tabindex: 0}, source)
      : empty('There is no bucket policy. Add one to share the bucket or to restrict it.'),
    actions(
      may('s3:PutBucketPolicy') && button('Edit policy', edit),
      stored && may('s3:DeleteBucketPolicy') && button('Delete policy', remove, {class: 'danger'}),
    ),
  ];
}
