// The cards that show and edit an object's tags and metadata.
import {ApiError, bytes, card, el, go} from '../page.js';
import {child, children, s3, text, xml} from '../s3.js';
import {button, dialog, field, ifAllowed, input, note, pairs, toast} from '../ui.js';
import {
  COPY_BYTES_MAX,
  SYSTEM_HEADERS,
  USER_PREFIX,
  fromEncodedWord,
  fromOctets,
  rewrite,
  settingsToKeep,
  subresource,
  toOctets,
} from './rewrite.js';

/** Returns an editor of names and values. Its method `entries` returns them, or throws if a name is repeated. */
function pairEditor(noun, initial, normalize = name => name) {
  const list = el('ul', {class: 'pair-editor'});
  let count = 0;
  const append = ([name, value]) => {
    const label = `${noun} ${++count}`;
    const row = el(
      'li',
      {},
      input(null, {value: name, required: true, placeholder: 'Name', 'aria-label': `Name of ${label}`}),
      input(null, {value, placeholder: 'Value', 'aria-label': `Value of ${label}`}),
      button(
        'Remove',
        () => {
          row.remove();
          add.focus();
        },
        {'aria-label': 'Remove ' + label},
      ),
    );
    list.append(row);
    return row;
  };
  const add = button('Add ' + noun, () => append(['', '']).firstChild.focus());
  initial.forEach(append);
  const entries = () => {
    const found = [...list.children].map(row => [normalize(row.children[0].value), row.children[1].value]);
    if (new Set(found.map(([name]) => name)).size < found.length)
      throw new Error(`Each ${noun} needs a different name.`);
    return found;
  };
  return Object.assign(el('div', {}, list, add), {entries});
}

export function tagsCard(target) {
  const edit = async tags => {
    const editor = pairEditor('tag', tags);
    const submit = () =>
      s3('PUT', {
        ...target,
        query: {tagging: '', versionId: target.version},
        body: xml(
          'Tagging',
          xml(
            'TagSet',
            editor.entries().map(([name, value]) => xml('Tag', xml('Key', name), xml('Value', value))),
          ),
        ),
      });
    if (!(await dialog({title: 'Edit tags', content: editor, action: 'Save', submit}))) return;
    toast('Saved the tags.');
    await body.reload();
    body.querySelector('button')?.focus();
  };
  const body = ifAllowed('the tags', async () => {
    const tags = children(child(await subresource('tagging', target), 'TagSet'), 'Tag').map(tag => [
      text(tag, 'Key'),
      text(tag, 'Value'),
    ]);
    return [
      tags.length ? pairs(tags) : note('This object has no tags.'),
      target.may(target.version ? 's3:PutObjectVersionTagging' : 's3:PutObjectTagging') &&
        button('Edit tags', () => edit(tags)),
    ];
  });
  return card('Tags', body);
}

async function editMetadata(target, head, user) {
  const kept = await settingsToKeep(target, head);
  const editor = pairEditor('entry', user, name => name.toLowerCase());
  const stored = name => head.get(name) ?? '';
  const submit = async values => {
    const headers = {...kept.headers};
    for (const name of SYSTEM_HEADERS.filter(one => values[one])) {
      headers[name] = values[name] === fromOctets(stored(name)) ? stored(name) : toOctets(values[name]);
    }
    for (const [name, value] of editor.entries()) {
      if (!/^[\w!#$%&'*+.^`|~-]+$/.test(name))
        throw new Error(`"${name}" is not a valid header name. Use letters, digits and hyphens.`);
      const before = stored(USER_PREFIX + name);
      headers[USER_PREFIX + name] = value === fromEncodedWord(before) ? before : toOctets(value);
    }
    await rewrite(target, head.get('etag'), headers).catch(failure => {
      throw failure.status === 412
        ? new ApiError(412, 'The object has changed. Reload the page, then edit it again.')
        : failure;
    });
  };
  const content = [
    note(
      'Saving copies the object onto itself, which changes its modification time. A versioned bucket gets a new version.',
    ),
    kept.unreadable.length > 0 &&
      el(
        'p',
        {class: 'reason'},
        `You may not read these settings, so the copy gets the bucket's defaults: ${kept.unreadable.join(', ')}.`,
      ),
    head.get('x-amz-server-side-encryption') === 'aws:kms' &&
      el(
        'p',
        {class: 'reason'},
        'The copy keeps the encryption key, but not an encryption context, which S3 does not return.',
      ),
    el(
      'div',
      {class: 'header-fields'},
      SYSTEM_HEADERS.map(name => field(name, input(name, {value: fromOctets(stored(name))}))),
    ),
    el('h3', {}, 'User metadata'),
    editor,
  ];
  if (!(await dialog({title: 'Edit metadata', content, action: 'Save', submit}))) return;
  toast('Saved the metadata.');
  go('object', {bucket: target.bucket, key: target.key});
}

export function metadataCard(target, head) {
  const system = SYSTEM_HEADERS.filter(name => head.has(name)).map(name => [name, fromOctets(head.get(name))]);
  const user = [...head]
    .filter(([name]) => name.startsWith(USER_PREFIX))
    .map(([name, value]) => [name.slice(USER_PREFIX.length), fromEncodedWord(value)]);
  const obstacle = target.version
    ? 'The metadata of a specific version cannot change.'
    : Number(head.get('content-length')) > COPY_BYTES_MAX &&
      `Above ${bytes(COPY_BYTES_MAX)}, change metadata with an S3 client's multipart copy.`;
  return card(
    'Metadata',
    pairs([...system, ...user]),
    target.may('s3:PutObject') &&
      (obstacle ? note(obstacle) : button('Edit metadata', () => editMetadata(target, head, user))),
  );
}
