// The editor for identity and bucket policies, and the access check.
import {can, el, explain, get, post} from '../page.js';
import {button, field, input, select, styleSheet} from '../ui.js';

const VALIDATE_DELAY_MS = 600;
const ACTIONS = [
  's3:GetObject',
  's3:PutObject',
  's3:DeleteObject',
  's3:GetObjectVersion',
  's3:DeleteObjectVersion',
  'cyx:GetObjectAsOf',
  's3:ListBucket',
  's3:ListBucketVersions',
  's3:CreateBucket',
  's3:DeleteBucket',
  's3:PutBucketPolicy',
  'cyx:ListBucketAsOf',
];
let library;

const script = src =>
  new Promise((resolve, reject) =>
    document.head.append(
      el('script', {
        src,
        onload: resolve,
        onerror: () => reject(new Error('Cannot load the editor. Reload the page.')),
      }),
    ),
  );

const load = () =>
  (library ??= Promise.all([
    styleSheet('vendor/codemirror/lib/codemirror.css'),
    styleSheet('identity/identity.css'),
    script('vendor/codemirror/lib/codemirror.js').then(() => script('vendor/codemirror/mode/javascript/javascript.js')),
  ]));

/** Indents a document. Invalid JSON is returned unchanged. */
export function pretty(text) {
  try {
    return JSON.stringify(JSON.parse(text), null, 2);
  } catch {
    return text;
  }
}

/**
 * Resolves to `{element, value(), validate()}`. `kind` is `identity` or `bucket`. `validate` resolves to the document, or
 * throws the reason why it is invalid.
 */
export async function policyEditor({kind, bucket, text = ''}) {
  const [{templates}] = await Promise.all([
    can('listPolicyTemplates') ? get('policies/templates', {bucketPolicy: kind === 'bucket', bucket}) : {templates: []},
    load(),
  ]);
  const host = el('div', {class: 'policy-text'});
  const status = el('p', {class: 'quiet-text', role: 'status'});
  // Tab keeps its usual meaning, so that the editor does not trap the keyboard.
  const editor = window.CodeMirror(host, {
    value: pretty(text ?? ''),
    mode: 'application/json',
    theme: 'policy',
    lineNumbers: true,
    lineWrapping: true,
    viewportMargin: Infinity,
    screenReaderLabel: 'Policy document',
    extraKeys: {Tab: false, 'Shift-Tab': false, Esc: false},
  });
  new ResizeObserver(() => editor.refresh()).observe(host);

  async function validate() {
    const document = editor.getValue();
    JSON.parse(document); // The browser's message has the position of a syntax error.
    if (!can('validatePolicy')) return document; // Saving validates it too.
    const {problem} = await post('policies/validate', {document, bucket: kind === 'bucket' ? bucket : null});
    if (problem) throw new Error(problem);
    return document;
  }

  let timer = 0;
  editor.on('change', () => {
    clearTimeout(timer);
    status.textContent = '';
    const typed = editor.getValue();
    if (!typed.trim() || !can('validatePolicy')) return;
    timer = setTimeout(async () => {
      const [text, style] = await validate().then(
        () => ['The policy is valid.', 'quiet-text'],
        failure => [explain(failure), 'policy-problem'],
      );
      if (typed === editor.getValue()) Object.assign(status, {textContent: text, className: style});
    }, VALIDATE_DELAY_MS);
  });

  const choice = select(null, [['', 'Choose a template'], ...templates.map(one => one.title)]);
  choice.addEventListener('change', () => {
    const template = templates.find(one => one.title === choice.value);
    if (template) editor.setValue(pretty(template.document));
  });
  const element = el(
    'div',
    {},
    templates.length > 0 && field('Template', choice, 'Replaces the text below. Adjust the names in it.'),
    host,
    status,
    can('checkAccess') && el('details', {}, el('summary', {}, 'Can a user do this?'), accessCheck({bucket})),
  );
  return {element, value: () => editor.getValue(), validate};
}

/** Returns controls that evaluate the saved policies. They are not a form, so they can be inside one. */
export function accessCheck({user, bucket}) {
  const name = input(null, {value: user});
  const action = select(null, ACTIONS);
  const target = input(null, {value: bucket});
  const key = input(null, {value: 'example.txt'});
  const result = el('p', {role: 'status'});
  action.addEventListener('change', () => (key.disabled = !action.value.includes('Object')));
  const check = button('Check access', async () => {
    result.replaceChildren();
    try {
      const {allowed, reason} = await get('policies/check', {
        name: name.value || null,
        action: action.value,
        bucket: target.value,
        key: key.disabled ? null : key.value,
      });
      result.append(el('strong', {}, allowed ? 'Allowed. ' : 'Denied. '), reason);
    } catch (failure) {
      result.append(explain(failure));
    }
  });
  const onkeydown = event => {
    if (event.key !== 'Enter' || !event.target.matches('input')) return;
    event.preventDefault();
    check.click();
  };
  return el(
    'div',
    {onkeydown},
    el(
      'p',
      {class: 'quiet-text'},
      'Evaluates the saved policies, from your address, without object tags or object ACLs.',
    ),
    el(
      'div',
      {class: 'access-check'},
      !user && field('User', name, 'Empty for an anonymous caller.'),
      field('Action', action),
      field('Bucket', target),
      field('Object key', key),
    ),
    check,
    result,
  );
}
