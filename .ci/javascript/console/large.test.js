// A large upload and a large bucket. With CYX_LONG, they have 1 GiB and a million keys, and times are compared.
// `bench fill` creates the keys if CYX_CLI names the launcher, and CYX_DATA a disk of the server.
// Otherwise they are uploaded, which takes about ten times as long.
import assert from 'node:assert/strict';
import {execFile} from 'node:child_process';
import {createHash, randomBytes} from 'node:crypto';
import {appendFileSync, mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {test} from 'node:test';
import {promisify} from 'node:util';
import {as, createBucket, eventually, LONG, read, root, s3} from './harness.js';

const {env} = process;
const MANY_KEYS = LONG ? 1_000_000 : 120;
const UPLOAD_MIB = LONG ? 1024 : 81; // Four parts of 16 MiB are sent at a time.
const UPLOAD_TIMEOUT_MS = 600_000;
const WARM_UP_ROUNDS = LONG ? 5 : 0;
const ROUNDS = LONG ? 21 : 2;

const keyOf = i => `object-${String(i).padStart(9, '0')}`;
const median = values => values.toSorted((a, b) => a - b)[values.length >> 1];

async function bucketOf(count) {
  const Bucket = await createBucket('keys');
  const copies = count - 1;
  const putSource = () => s3.putObject({Bucket, Key: 'object', Body: 'x'});
  if (env.CYX_DATA && env.CYX_CLI) {
    const options = [`--data=${env.CYX_DATA}`, `--bucket=${Bucket}`, '--source=object', `--copies=${copies}`];
    // The command needs an inline source, and the packer moves it after ten seconds.
    await eventually(async () => {
      await putSource();
      await promisify(execFile)(env.CYX_CLI, ['bench', 'fill', ...options]);
    });
  } else {
    await putSource();
    let next = 0;
    await Promise.all(
      Array.from({length: 48}, async () => {
        while (next < copies) await s3.putObject({Bucket, Key: keyOf(next++), Body: 'x'});
      }),
    );
  }
  assert.equal(await (await s3.getObject({Bucket, Key: keyOf(copies - 1)})).Body.transformToString(), 'x');
  return Bucket;
}

// Runs in the page, and returns the milliseconds from the navigation until 100 rows are laid out.
async function timeFirstPage(bucket) {
  const startMs = performance.now();
  const before = document.querySelector('main > div');
  await new Promise((resolve, reject) => {
    new MutationObserver((_, observer) => {
      if (before.isConnected || document.querySelector('main > [aria-busy]')) return;
      observer.disconnect();
      const complete =
        document.querySelector('h1').textContent === bucket && document.querySelectorAll('tbody tr').length === 100;
      if (complete) resolve(document.body.offsetHeight);
      else reject(new Error(document.body.innerText));
    }).observe(document.querySelector('main'), {subtree: true, childList: true, attributes: true});
    location.hash = `#/objects?bucket=${bucket}`;
  });
  return performance.now() - startMs;
}

const buckets = [];

test(`the first page of ${MANY_KEYS} keys costs as much as that of 100`, async t => {
  buckets.push(await bucketOf(100), await bucketOf(MANY_KEYS));
  await as(root, async tab => {
    await tab.open('objects', {bucket: buckets[1]});
    const requests = [];
    tab.page.on(
      'request',
      request => request.url().includes('_bucket=' + buckets[1]) && requests.push(new URL(request.url()).searchParams),
    );
    const times = [[], []];
    for (let round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
      for (const [i, bucket] of buckets.entries()) {
        const tookMs = await tab.page.evaluate(timeFirstPage, bucket);
        if (round >= 0) times[i].push(tookMs);
      }
    }
    assert.deepEqual(
      requests.map(query => query.get('max-keys')),
      Array(WARM_UP_ROUNDS + ROUNDS).fill('100'),
    );
    const [fewMs, manyMs] = times.map(median);
    const result = `medians: ${fewMs.toFixed(1)} ms for 100 keys, ${manyMs.toFixed(1)} ms for ${MANY_KEYS}`;
    t.diagnostic(result);
    if (LONG) assert.ok(manyMs <= 2 * fewMs, result);
  });
});

test(`snapshots and forks of ${MANY_KEYS} keys are usable at once`, t =>
  as(root, async tab => {
    const post = (...call) =>
      tab.page.evaluate(async (path, body) => (await import('./page.js')).post(path, body), ...call);
    const steps = [
      ...buckets.map(bucket => name => post('snapshots/create', {bucket, name})),
      Key => s3.putObject({Bucket: buckets[0], Key, Body: 'x'}),
      async name => {
        const {alias: Bucket} = await post('buckets/fork', {bucket: buckets[1], fork: `${buckets[1]}-${name}`});
        assert.equal(await read(Bucket, keyOf(MANY_KEYS - 2)), 'x');
        await s3.putObject({Bucket, Key: keyOf(0), Body: 'y'});
      },
    ];
    const times = steps.map(() => []);
    for (let round = 0; round < ROUNDS; round++) {
      for (const [i, step] of steps.entries()) {
        const startMs = performance.now();
        await step(`round${round}`);
        times[i].push(performance.now() - startMs);
      }
    }
    const [fewMs, manyMs, putMs, forkMs] = times.map(all => Number(median(all).toFixed(1)));
    const result = `medians: snapshot ${fewMs} ms for 100 keys, ${manyMs} ms for ${MANY_KEYS}; PUT ${putMs} ms; fork, GET and PUT ${forkMs} ms`;
    t.diagnostic(result);
    // The targets are for a million keys. CloneLifetimeTest checks the number of rows written.
    if (LONG) assert.ok(manyMs <= 2 * fewMs && forkMs <= 100 * putMs, result);
  }));

test(`uploads ${UPLOAD_MIB} MiB`, async t => {
  const at = {Bucket: await createBucket('large'), Key: 'large.bin'};
  const directory = mkdtempSync(join(tmpdir(), 'cyxcloud-large-'));
  t.after(async () => {
    rmSync(directory, {recursive: true});
    await s3.deleteObject(at);
  });
  const sent = createHash('sha256');
  const block = randomBytes(1 << 20);
  for (let i = 0; i < UPLOAD_MIB; i++) {
    block.writeUInt32BE(i); // Blocks differ, so that a misplaced part changes the hash.
    sent.update(block);
    appendFileSync(join(directory, at.Key), block);
  }
  await as(root, async tab => {
    await tab.open('objects', {bucket: at.Bucket});
    await (await tab.page.$('input[multiple]')).uploadFile(join(directory, at.Key));
    await tab.page.waitForFunction(() => document.querySelector('#uploads li progress')?.value > 0);
    if (env.CYX_PICTURES) await tab.screenshot('objects-progress');
    await tab.page.waitForSelector('#uploads li:not([data-state="running"])', {timeout: UPLOAD_TIMEOUT_MS});
    await tab.see('Uploaded 1 of 1 file');
  });
  const received = createHash('sha256');
  for await (const piece of (await s3.getObject(at)).Body) received.update(piece);
  assert.equal(received.digest('hex'), sent.digest('hex'));
});
