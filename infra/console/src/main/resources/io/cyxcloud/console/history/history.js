// The history of a prefix or of one key: changes between two moments, and restores.
import {directoryOf} from '../objects/names.js';
import {bytes, card, el, get, go, href, plural, post, refresh, time} from '../page.js';
import {HISTORY, nameIn, permissions, READ_PAST, RESTORE, withPermissions} from '../permissions.js';
import {children, child, s3Url, s3Xml, text} from '../s3.js';
import {actions, button, confirm, dialog, field, follow, form, heading, input, lazy, styleSheet, toast} from '../ui.js';
import {activity} from './activity.js';
import {purge} from './purges.js';
import {paged, steps} from './tables.js';

const BADGES = {added: 'healthy', changed: 'degraded', deleted: 'unavailable'};
const BUCKET_LINKS_MAX = 30;
/** The window's start moves on while the page is open. */
const MARGIN_MS = 60_000;

export async function history(container, {bucket, prefix = '', key}, signal) {
  await styleSheet('history/history.css');
  const listed = await s3Xml('GET', {signal}).catch(failure =>
    failure.status === 403 ? null : Promise.reject(failure),
  );
  const buckets = children(child(listed, 'Buckets'), 'Bucket')
    .slice(0, BUCKET_LINKS_MAX)
    .map(one => text(one, 'Name'));
  const needed = [...HISTORY, 'getHistoryDiff'];
  const inBucket = await permissions(needed, buckets, signal);
  const names = buckets.filter(name => inBucket(needed, name));
  const chooser = el(
    'div',
    {class: 'card chooser'},
    form(
      [
        field('Bucket', input('bucket', {required: true, value: bucket ?? '', list: 'history-buckets'})),
        el(
          'datalist',
          {id: 'history-buckets'},
          names.map(value => el('option', {value})),
        ),
        field('Prefix', input('prefix', {value: prefix})),
      ],
      el('button', {}, 'Show history'),
      values => go('history', values),
    ),
  );
  if (!bucket) {
    const links = names.map(name => el('a', {class: 'button', href: href('history', {bucket: name})}, name));
    return container.replaceChildren(
      heading('History'),
      chooser,
      card(
        'Undo mistakes',
        el(
          'p',
          {},
          'Choose a bucket to see its changes, and to restore deleted or overwritten objects. Versioning is not needed.',
        ),
        actions(links),
      ),
    );
  }

  const directory = {bucket, prefix: key ? directoryOf(key) : prefix};
  const [{fromMs}, {fromMs: ownMs, nowMs}, may] = await Promise.all([
    get('history/window', {}, signal),
    get('history/window', {bucket, prefix: key ?? prefix}, signal),
    permissions(
      [RESTORE, 's3:ListBucket', 'restoreHistory', 'purgeObject'],
      [nameIn(bucket, {key, prefix}), nameIn(bucket, directory), bucket],
      signal,
    ),
  ]);
  const firstMs = Math.max(ownMs, fromMs + Math.min(MARGIN_MS, Math.floor((nowMs - fromMs) / 10)));
  const range = {fromMs: firstMs, toMs: nowMs};
  const progress = el('div');
  const view = {
    bucket,
    range,
    firstMs,
    nowMs,
    signal,
    compare,
    may,
    mayRestore: may(RESTORE) && may('restoreHistory', bucket),
    restore: (scope, toMs) => restore({bucket, ...scope, to: String(toMs)}, time(toMs), progress, signal),
    undelete: (scope, sinceMs) =>
      restore({bucket, ...scope, sinceMs}, time(sinceMs), progress, signal, body =>
        post('history/undelete', body).then(started => started.job),
      ),
  };
  const changes = lazy(() => (key ? revisions(view, key) : diff(view, prefix)));
  const recent = key ? null : activity(view, prefix);
  const from = momentControl('From', view, ms => compare(ms, Math.max(ms, range.toMs)));
  const to = momentControl('To', view, ms => compare(Math.min(ms, range.fromMs), ms));
  const whole = key ? {key} : {prefix};
  // The default moment can be the bucket's creation, and a restore to that would delete everything.
  const restoreToFrom = button('Restore to the From moment', () => view.restore(whole, range.fromMs), {
    title: 'Choose a moment first',
  });
  restoreToFrom.disabled = true;
  function showRange() {
    from.show(range.fromMs);
    to.show(range.toMs);
    recent?.timeline.mark(range.fromMs, range.toMs);
  }
  function compare(...times) {
    [range.fromMs, range.toMs] = times.map(ms => Math.min(nowMs, Math.max(firstMs, ms)));
    restoreToFrom.disabled = false;
    restoreToFrom.removeAttribute('title');
    showRange();
    return changes.reload();
  }
  container.replaceChildren(
    heading(
      `History of ${bucket}/${key ?? prefix}`,
      may('s3:ListBucket', nameIn(bucket, directory)) &&
        el('a', {class: 'button', href: href('objects', directory)}, 'Objects'),
      button('Refresh', refresh),
      Boolean(key) && may('purgeObject') && button('Purge', () => purge(bucket, key), {class: 'danger'}),
    ),
    recent ? card('Activity', recent.timeline, recent.list) : '',
    card(
      'Changes',
      el(
        'div',
        {class: 'moments'},
        from,
        to,
        view.mayRestore &&
          actions(
            button('Undelete since the From moment', () => view.undelete(whole, range.fromMs), {class: 'primary'}),
            restoreToFrom,
          ),
      ),
      progress,
      changes,
    ),
    chooser,
  );
  showRange();
}

/** Returns a time field with a slider. Its method `show` sets both. */
function momentControl(label, {firstMs, nowMs}, onChange) {
  const slider = el('input', {type: 'range', min: 0, max: 1000, 'aria-label': label + ' slider'});
  const exact = input(label, {class: 'mono'});
  const showText = ms => {
    exact.value = new Date(ms).toISOString();
    slider.setAttribute('aria-valuetext', exact.value);
  };
  slider.addEventListener('input', () => showText(firstMs + Math.round(((nowMs - firstMs) * slider.value) / 1000)));
  slider.addEventListener('change', () => onChange(Date.parse(exact.value)));
  exact.addEventListener('change', () => {
    const ms = Date.parse(exact.value);
    if (ms >= firstMs && ms <= nowMs) onChange(ms);
    else toast(new Error(`Enter a time from ${time(firstMs)} to ${time(nowMs)}.`));
  });
  return Object.assign(el('div', {}, field(label, exact), slider), {
    show(ms) {
      showText(ms);
      slider.value = (1000 * (ms - firstMs)) / (nowMs - firstMs);
    },
  });
}

const badge = change => el('span', {class: 'badge ' + BADGES[change]}, change);

const download = (bucket, key, asOf, state, may) =>
  state && may(READ_PAST)
    ? el(
        'a',
        {
          href: s3Url({bucket, key, query: {asOf}}),
          'aria-label': `${bytes(state.sizeBytes)}: download ${key} as of ${time(asOf)}`,
        },
        bytes(state.sizeBytes),
      )
    : state
      ? bytes(state.sizeBytes)
      : 'none';

/** Returns a table of the keys that differ between two points, each of which is a time or a snapshot. */
export const differences = (request, signal, columns = []) =>
  paged(
    [
      {
        title: 'Key',
        cell: ({key, may}) => el('a', {href: may(HISTORY) && href('history', {bucket: request.bucket, key})}, key),
      },
      {title: 'Change', cell: one => badge(one.before ? (one.after ? 'changed' : 'deleted') : 'added')},
      ...columns,
    ],
    after =>
      get('history/diff', {...request, after}, signal).then(async page => [
        await withPermissions([HISTORY, RESTORE], request.bucket, page.changes, signal),
        page.next,
      ]),
  );

function diff(view, prefix) {
  const {bucket, signal} = view;
  const {fromMs, toMs} = view.range;
  return differences({bucket, prefix, from: fromMs, to: toMs}, signal, [
    {title: 'Before', right: true, cell: one => download(bucket, one.key, fromMs, one.before, one.may)},
    {title: 'After', right: true, cell: one => download(bucket, one.key, toMs, one.after, one.may)},
    {
      title: 'Actions',
      unseen: true,
      cell: ({key, before, may}) =>
        before && view.mayRestore && may(RESTORE)
          ? button('Restore', () => view.restore({key}, fromMs), {'aria-label': 'Restore ' + key})
          : '',
    },
  ]);
}

function revisions(view, key) {
  const {bucket, signal} = view;
  const {fromMs, toMs} = view.range;
  return paged(
    [
      {title: 'Time', cell: one => time(one.atMs)},
      {title: 'State', cell: one => one.state?.etag ?? badge('deleted')},
      {title: 'Content', right: true, cell: one => download(bucket, key, one.atMs, one.state, view.may)},
      {
        title: 'Actions',
        unseen: true,
        cell: one =>
          one.state && view.mayRestore
            ? button('Restore', () => view.restore({key}, one.atMs), {'aria-label': 'Restore ' + one.state.etag})
            : '',
      },
    ],
    next =>
      get('history/key', {bucket, key, fromMs, toMs: next ?? toMs}, signal).then(page => [
        page.revisions,
        page.nextToMs,
      ]),
  );
}

/** Previews a restore, and runs it. Only bringing back one deleted key needs no confirmation. */
export async function restore(request, pointName, progress, signal, start = body => post('history/restore', body)) {
  const run = async dryRun => (await follow(await start({...request, dryRun}), progress, signal)).result;
  const plan = await run(true);
  const preview = el(
    'div',
    {},
    steps('to change', plan.changed, plan.firstChanged),
    steps('to skip', plan.skipped, plan.firstSkipped),
  );
  if (!plan.changed)
    return dialog({
      title: 'Nothing to restore',
      wide: true,
      content: plan.skipped ? preview : el('p', {}, 'There is nothing to undo since that moment.'),
    });
  const harmless = request.key && plan.firstChanged[0].action === 'restore';
  if (!harmless && !(await confirm({title: 'Restore to ' + pointName, text: preview, action: 'Restore now'}))) return;
  const result = await run(false);
  if (result.skipped)
    await dialog({
      title: 'Some keys were not restored',
      wide: true,
      content: steps('skipped', result.skipped, result.firstSkipped),
    });
  toast(`Restored ${result.resumed ? 'at least ' : ''}${plural(result.changed, 'key')}.`);
  refresh();
}
