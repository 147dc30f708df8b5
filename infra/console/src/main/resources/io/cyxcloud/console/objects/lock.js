// The card that shows and edits a version's retention and legal hold.
import {card, el, time} from '../page.js';
import {s3, s3Xml, text, xml} from '../s3.js';
import {button, confirm, dialog, field, ifAllowed, input, note, pairs, select, toast} from '../ui.js';

const NO_LOCK = Symbol('the bucket has no Object Lock');

const request = (name, {bucket, key, version}) => ({bucket, key, query: {[name]: '', versionId: version}});

const read = (name, target) =>
  s3Xml('GET', request(name, target)).catch(failure => {
    if (failure.code === 'NoSuchObjectLockConfiguration') return null;
    if (failure.code === 'InvalidRequest') return NO_LOCK;
    throw failure;
  });

function editRetention(target, mode, untilMs) {
  const shownDate = untilMs ? new Date(untilMs).toISOString().slice(0, 19) : '';
  const content = [
    field(
      'Mode',
      select(
        'mode',
        [
          ['GOVERNANCE', 'Governance'],
          ['COMPLIANCE', 'Compliance'],
          ['', 'None'],
        ],
        mode || 'GOVERNANCE',
      ),
    ),
    field('Retain until (UTC)', input('until', {type: 'datetime-local', step: 1, value: shownDate})),
    mode === 'GOVERNANCE' &&
      target.may('s3:BypassGovernanceRetention') &&
      field('Bypass governance', input('bypass', {type: 'checkbox'}), 'Needed to shorten or remove the retention.'),
  ];
  return dialog({
    title: 'Edit retention',
    content,
    action: 'Save',
    submit: async values => {
      const enteredMs = Date.parse(values.until + 'Z');
      if (values.mode && !(enteredMs > Date.now())) throw new Error('Enter a date in the future.');
      // The field drops milliseconds, which must not shorten an unchanged date.
      const until = enteredMs === Date.parse(shownDate + 'Z') ? untilMs : enteredMs;
      if (
        values.mode === 'COMPLIANCE' &&
        !(await confirm({
          title: 'Lock this version?',
          action: 'Lock',
          text: `No user, including root, can delete this version or shorten its retention before ${time(until)}.`,
        }))
      ) {
        throw new Error('The retention is unchanged.');
      }
      await s3('PUT', {
        ...request('retention', target),
        headers: values.bypass ? {'x-amz-bypass-governance-retention': 'true'} : {},
        body: xml(
          'Retention',
          values.mode ? [xml('Mode', values.mode), xml('RetainUntilDate', new Date(until).toISOString())] : [],
        ),
      });
    },
  });
}

function toggleHold(target, held) {
  const submit = () =>
    s3('PUT', {...request('legal-hold', target), body: xml('LegalHold', xml('Status', held ? 'OFF' : 'ON'))});
  return held
    ? confirm({
        title: 'Release the legal hold?',
        text: 'The version can then be deleted once its retention ends.',
        action: 'Release',
        submit,
      })
    : submit();
}

export function lockCard(target) {
  const change = (label, part, work) =>
    button(label, async () => {
      if (!(await work())) return;
      toast('Saved the lock settings.');
      await part.reload();
      part.querySelector('button')?.focus();
    });
  const retention = ifAllowed('the retention', async () => {
    const root = await read('retention', target);
    if (root === NO_LOCK)
      return note("Retention and legal holds need Object Lock, which is off in the bucket's settings.");
    const mode = text(root, 'Mode');
    const untilMs = Date.parse(text(root, 'RetainUntilDate'));
    return [
      pairs([
        ['Retention', mode ? `${mode.toLowerCase()} until ${time(untilMs)}` : 'none'],
        text(root, 'EventHold') === 'ON' && ['Event hold', 'on'],
      ]),
      target.may('s3:PutObjectRetention') &&
        change('Edit retention', retention, () => editRetention(target, mode, untilMs)),
    ];
  });
  const hold = ifAllowed('the legal hold', async () => {
    const root = await read('legal-hold', target);
    if (root === NO_LOCK) return null;
    const held = text(root, 'Status') === 'ON';
    return [
      pairs([['Legal hold', held ? 'on' : 'off']]),
      target.may('s3:PutObjectLegalHold') &&
        change(held ? 'Release legal hold' : 'Place legal hold', hold, () => toggleHold(target, held)),
    ];
  });
  return card('Object Lock', el('div', {class: 'lock-parts'}, retention, hold));
}
