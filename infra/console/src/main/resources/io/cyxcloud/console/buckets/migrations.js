// Copies buckets from another S3 store.
import {bytes, card, el, plural, post, refresh} from '../page.js';
import {confirm, dialog, field, follow, input, select, table} from '../ui.js';

export const MIB = 2 ** 20;
const MODES = [
  ['DRY_RUN', 'Dry run: find what cannot be copied'],
  ['COPY', 'Copy the difference'],
  ['READ_THROUGH', 'Copy, and read through meanwhile'],
  ['VERIFY_CONTENT', 'Verify every byte'],
];

export const rateField = rate =>
  field('Limit in MiB/s', input('rate', {type: 'number', min: 0, step: 'any', value: rate / MIB}), '0 is no limit.');
const totalsText = (totals, verb) =>
  `${plural(totals.versions, 'version')} ${verb} (${bytes(totals.bytes)}), ${plural(totals.problems, 'problem')}`;

const findingsOf = (bucket, {totals, findings}) => [
  table(
    'Findings in ' + bucket,
    [
      {
        title: 'Kind',
        cell: one =>
          el('span', {class: one.level === 'PROBLEM' ? 'badge unavailable' : 'badge'}, one.level.toLowerCase()),
      },
      {title: 'Key', cell: one => one.key},
      {title: 'Finding', cell: one => one.text},
    ],
    findings,
  ),
  totals.problems > findings.filter(one => one.level === 'PROBLEM').length &&
    el('p', {}, 'These are the first. "cyxcloud migrate verify" lists all differences.'),
];

async function detach(bucket) {
  const progress = el('div');
  const text = 'Every byte is compared again. If nothing differs, the source is no longer read.';
  const result = await confirm({
    title: `Detach ${bucket}?`,
    text: el('div', {}, el('p', {}, text), progress),
    action: 'Detach',
    submit: async () => (await follow(await post('migrations/detach', {bucket}), progress)).result,
  });
  if (!result) return;
  if (!result.detached) {
    const command = `cyxcloud migrate detach ${bucket} --accept-problems ${result.comparison.totals.problems}`;
    const advice = el('p', {}, `Correct the problems and migrate again, or give up what they name with "${command}".`);
    const content = [...findingsOf(bucket, result.comparison), advice];
    await dialog({title: `${bucket} is not detached`, wide: true, content});
  }
  refresh();
}

/** What the Jobs page shows for a migration. */
export const MIGRATION = {
  controls: ({state, result}, bucket, control, may) => [
    control('Findings', () => dialog({title: bucket, wide: true, content: findingsOf(bucket, result.progress)})),
    may('detachMigration', bucket) &&
      result.readThrough &&
      state === 'FINISHED' &&
      control('Detach', () => detach(bucket)),
  ],
};

export async function migrate(results, signal) {
  const chosen = await dialog({
    title: 'Migrate buckets',
    action: 'Start',
    submit: choose,
    content: [
      field(
        'Source endpoint',
        input('endpoint', {type: 'url', required: true}),
        'The S3 URL, as the servers of this cluster reach it.',
      ),
      field('Region', input('region', {required: true, value: 'us-east-1'})),
      field('Source access key', input('accessKey', {required: true})),
      field('Source secret key', input('secret', {type: 'password', required: true, autocomplete: 'new-password'})),
      field('Buckets', input('buckets'), 'Separate names with commas. Leave it empty for all.'),
      field(
        'Step',
        select('mode', MODES),
        'Applications can use the buckets during the copy only if they read through.',
      ),
      rateField(0),
    ],
  });
  if (!chosen) return;
  const {buckets, mode, ...request} = chosen;
  const progress = el('div');
  results.replaceChildren(progress);
  for (const bucket of buckets) {
    try {
      if (mode === 'COPY' || mode === 'READ_THROUGH') {
        await post('migrations/start', {...request, bucket, readThrough: mode === 'READ_THROUGH'});
      } else {
        const {result} = await follow(await post('migrations/check', {...request, bucket, mode}), progress, signal);
        results.append(
          card(
            `${bucket}: ${totalsText(result.totals, mode === 'DRY_RUN' ? 'to copy' : 'verified')}`,
            findingsOf(bucket, result),
          ),
        );
      }
    } catch (failure) {
      if (signal.aborted) throw failure;
      results.append(el('p', {class: 'reason unavailable', role: 'alert'}, `${bucket}: ${failure.message}`));
    }
  }
}

async function choose({buckets: named, mode, rate, ...source}) {
  const buckets = named.trim()
    ? named.split(/[\s,]+/).filter(Boolean)
    : (await post('migrations/source-buckets', {source})).buckets;
  if (!buckets.length) throw new Error('The source lists no buckets for this key pair. Name them.');
  return {source, buckets, mode, rate: Math.round(rate * MIB)};
}
