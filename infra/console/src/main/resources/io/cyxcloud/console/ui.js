// Components that all pages share: headings, tables, forms, dialogs and notices.
import {can, el, every, explain, get, post, problem} from './page.js';

const TOAST_MS = 6000;
const UNDO_MS = 15_000;
const LIVE_MS = 2000;
let lastId = 0;

export const newId = () => 'id-' + ++lastId;

/** Loads a style sheet once, and resolves when it applies. The path is relative to the console's root. */
export const styleSheet = path =>
  new Promise(resolve => {
    if (document.querySelector(`link[href="${path}"]`)) resolve();
    else document.head.append(el('link', {rel: 'stylesheet', href: path, onload: resolve, onerror: resolve}));
  });

/** Returns a page's h1 with its actions. Every page has one. */
export const heading = (title, ...controls) => el('div', {class: 'heading'}, el('h1', {}, title), actions(...controls));

export const actions = (...controls) => el('div', {class: 'actions'}, ...controls);

export const loading = () => el('p', {class: 'quiet-text loading', role: 'status'}, 'Loading…');

/** Returns an empty state. The text should say what to do. */
export const empty = (text, ...controls) => el('div', {class: 'empty'}, el('p', {}, text), ...controls);

/** Returns an element that shows the loading state, then the result of `load` or its error. It has a method `reload`. */
export function lazy(load) {
  const element = el('div', {}, loading());
  let latest;
  element.reload = async () => {
    const turn = {};
    latest = turn;
    let content;
    try {
      content = el('div', {}, await load());
    } catch (failure) {
      if (failure.name === 'AbortError') return;
      content = problem(failure, element.reload);
    }
    if (turn === latest) element.replaceChildren(content); // A slow response must not replace a newer one.
  };
  element.reload();
  return element;
}

export const note = message => el('p', {class: 'quiet-text'}, message);

/** Like `lazy`, but a denial is a note and not an error. */
export const ifAllowed = (subject, load) =>
  lazy(() =>
    load().catch(failure => {
      if (failure.status !== 403) throw failure;
      return note(`Your policies do not allow reading ${subject}.`);
    }),
  );

/** Replaces an element's content if it differs, and keeps the focus and the tables' scroll positions. */
export function update(element, content) {
  const next = el('div', {}, content);
  if (next.isEqualNode(element.firstChild)) return;
  const name = control => control.dataset.key ?? control.getAttribute('aria-label') ?? control.textContent;
  const focused = element.contains(document.activeElement) && name(document.activeElement);
  const offsets = [...element.querySelectorAll('.scroll')].map(region => region.scrollLeft);
  element.replaceChildren(next);
  element.querySelectorAll('.scroll').forEach((region, index) => (region.scrollLeft = offsets[index] ?? 0));
  [...element.querySelectorAll('a, button, [tabindex]')]
    .find(control => name(control) === focused)
    ?.focus({preventScroll: true});
}

/** Like `lazy`, but loads again until the signal is aborted. It stays unchanged while one of its buttons is in use. */
export function live(load, signal) {
  const element = el('div', {}, loading());
  const reload = async () => {
    const content = await load().catch(failure => problem(failure, reload));
    if (!element.querySelector('[aria-busy], button:active')) update(element, content);
  };
  every(LIVE_MS, reload, signal);
  return element;
}

/** Returns a key figure. The kind is empty, `warn` or `bad`. */
export const figure = (label, value, detail = '', kind = '') =>
  el(
    'div',
    {class: 'figure ' + kind},
    el('span', {class: 'label'}, label),
    el('strong', {}, value),
    el('span', {class: 'detail'}, detail),
  );

/** Shows a notice. A failure stays until it is dismissed, or the user leaves the page. */
export function toast(textOrFailure, undo) {
  const failed = textOrFailure instanceof Error;
  const undoOnce = () => {
    notice.remove();
    return undo();
  };
  const notice = el(
    'div',
    {class: failed ? 'toast bad' : 'toast', tabindex: 0},
    failed ? explain(textOrFailure) : textOrFailure,
    undo && button('Undo', undoOnce),
    failed && el('button', {type: 'button', onclick: () => notice.remove()}, 'Dismiss'),
  );
  for (const earlier of document.querySelectorAll('.toast')) if (!undo && earlier.isEqualNode(notice)) earlier.remove();
  document.getElementById('toasts').prepend(notice);
  // The caller may be about to open the page that the failure belongs to.
  if (failed) setTimeout(() => (notice.page = location.hash));
  else setTimeout(() => notice.remove(), undo ? UNDO_MS : TOAST_MS);
}

/** Shows the warning of a response that has stopped a job, if it has one. */
export function showWarning({warning}) {
  if (warning) toast(new Error(warning));
}

window.addEventListener('hashchange', () => {
  for (const notice of document.querySelectorAll('.toast.bad'))
    if (notice.page && notice.page !== location.hash) notice.remove();
});

/** Returns a button that ignores clicks while its work runs, and reports a failure. Classes: `primary`, `danger`, `quiet`. */
export function button(label, work, attributes = {}) {
  const element = el('button', {type: 'button', ...attributes}, label);
  element.addEventListener('click', async event => {
    if (element.hasAttribute('aria-busy')) return;
    element.setAttribute('aria-busy', 'true');
    try {
      await work(event);
    } catch (failure) {
      if (failure.name !== 'AbortError') toast(failure);
    } finally {
      element.removeAttribute('aria-busy');
    }
  });
  return element;
}

/** Returns a table. A column is `{title, cell: row => content, right, unseen, sorted}`; `unseen` hides the title visually. */
export function table(label, columns, rows) {
  const align = column => (column.right ? 'right' : null);
  return el(
    'div',
    {class: 'scroll', role: 'region', 'aria-label': label, tabindex: 0},
    el(
      'table',
      {},
      el(
        'thead',
        {},
        el(
          'tr',
          {},
          columns.map(column =>
            el(
              'th',
              {scope: 'col', class: align(column), 'aria-sort': column.sorted},
              column.unseen ? el('span', {class: 'unseen'}, column.title) : column.title,
            ),
          ),
        ),
      ),
      el(
        'tbody',
        {},
        rows.map(row =>
          el(
            'tr',
            {},
            columns.map(column => el('td', {class: align(column)}, column.cell(row))),
          ),
        ),
      ),
    ),
  );
}

/** Returns a description list of `[name, value]` pairs. */
export const pairs = entries =>
  el(
    'dl',
    {class: 'pairs'},
    entries.filter(Boolean).map(([name, value]) => [el('dt', {}, name), el('dd', {}, value)]),
  );

export const input = (name, attributes = {}) =>
  el('input', {name, autocomplete: 'off', spellcheck: 'false', autocapitalize: 'off', ...attributes});

/** Returns a select. An option is a value or `[value, label]`. */
export const select = (name, options, selected) =>
  el(
    'select',
    {name},
    options
      .map(option => [option].flat())
      .map(([value, label = value]) => el('option', {value, selected: value === selected}, label)),
  );

/** Labels a control. */
export function field(label, control, hint) {
  control.id ||= newId();
  const text = el('label', {for: control.id}, label);
  const help = hint && el('small', {id: newId()}, hint);
  if (help) control.setAttribute('aria-describedby', help.id);
  return control.type === 'checkbox'
    ? el('div', {class: 'field check'}, control, text, help || null)
    : el('div', {class: 'field'}, text, control, help || null);
}

/** Returns a form that calls `submit` with the values of its named controls (booleans for checkboxes), and shows a failure. */
export function form(content, controls, submit) {
  const error = el('p', {class: 'refusal', role: 'alert'});
  const element = el('form', {}, content, error, actions(controls));
  element.addEventListener('submit', async event => {
    event.preventDefault();
    if (element.hasAttribute('aria-busy')) return;
    element.setAttribute('aria-busy', 'true');
    error.textContent = '';
    const named = [...element.querySelectorAll('[name]')].filter(
      control => control.type !== 'radio' || control.checked,
    );
    try {
      await submit(
        Object.fromEntries(
          named.map(control => [control.name, control.type === 'checkbox' ? control.checked : control.value]),
        ),
      );
    } catch (failure) {
      error.textContent = explain(failure);
    } finally {
      element.removeAttribute('aria-busy');
    }
  });
  return element;
}

/**
 * Shows a modal dialog, which stays open if `submit` fails. Resolves to the result of `submit` (true if it has none), or
 * to null if the user cancels. Without an `action` label, the dialog has only a Close button.
 */
export function dialog({title, content, action, submit = () => true, danger = false, wide = false}) {
  return new Promise(resolve => {
    const titleId = newId();
    const element = el(
      'dialog',
      {class: wide ? 'wide' : null, 'aria-labelledby': titleId},
      el('h2', {id: titleId}, title),
    );
    const close = result => {
      element.close();
      element.remove();
      resolve(result);
    };
    const controls = [
      el('button', {type: 'button', onclick: () => close(null)}, action ? 'Cancel' : 'Close'),
      action && el('button', {class: danger ? 'primary danger' : 'primary'}, action),
    ];
    element.append(form(content, controls, async values => close((await submit(values)) ?? true)));
    element.addEventListener('close', () => close(null));
    document.body.append(element);
    element.showModal();
  });
}

/** Asks before a destructive action, like `dialog`. With `typed`, the user must enter that text. */
export function confirm({title, text, action, typed, submit = () => true}) {
  const content = [
    typeof text === 'string' ? el('p', {}, text) : text,
    typed && field(`Type ${typed} to confirm`, input('typed', {required: true})),
  ];
  return dialog({
    title,
    content,
    action,
    danger: true,
    submit: values => {
      if (typed && values.typed !== typed) throw new Error(`Type ${typed} exactly.`);
      return submit(values);
    },
  });
}

/** Returns a read-only field with a Copy button. */
export function copyable(label, text) {
  const control = el('input', {class: 'mono', readonly: true, value: text});
  const copy = button(
    'Copy',
    async () => {
      control.select();
      // The clipboard API exists only on HTTPS and localhost.
      if (navigator.clipboard) await navigator.clipboard.writeText(text);
      else document.execCommand('copy');
      copy.textContent = 'Copied';
    },
    {'aria-label': 'Copy ' + label},
  );
  return el('div', {class: 'copy'}, field(label, control), copy);
}

/** Shows a job's progress in a container until it ends. Returns the job, or throws if it did not succeed. */
export async function follow(started, container, signal) {
  const bar = el('progress', {'aria-label': started.description});
  const count = el('span', {class: 'quiet-text'});
  const stop = () => post('jobs/cancel', {id: started.id}).then(showWarning);
  container.replaceChildren(bar, el('div', {class: 'row'}, count, can('cancelJob') && button('Stop', stop)));
  let job = started;
  try {
    while (job.state === 'RUNNING' || job.state === 'PAUSED') {
      if (job.total) Object.assign(bar, {max: job.total, value: job.done});
      count.textContent = `${job.description}: ${job.done}${job.total ? ' of ' + job.total : ''} done`;
      job = await get('jobs/show', {id: job.id}, signal);
    }
  } finally {
    container.replaceChildren();
  }
  if (job.state !== 'FINISHED')
    throw new Error(job.state === 'FAILED' ? job.message : 'Cancelled. The changes made so far remain.');
  return job;
}
