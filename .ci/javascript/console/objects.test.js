// The object pages. Every task runs as a user who is limited to one prefix. Root repeats those that
// check accessibility, or all with CYX_LONG.
import assert from 'node:assert/strict';
import {execFileSync} from 'node:child_process';
import {randomBytes} from 'node:crypto';
import {mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {dirname, join} from 'node:path';
import {after, test} from 'node:test';
import {as, createBucket, createUser, eventually, LONG, read, root, s3} from './harness.js';

const HOSTILE = ['..', '.', '100%25', 'a+b c', '#?&=', '<b id=markup>x', ' é ', 'line\r\nend', 'bell\u0007'];
const PDF =
  '%PDF-1.1\n1 0 obj<</Type/Catalog/Pages 2 0 R>>endobj\n2 0 obj<</Type/Pages/Kids[3 0 R]/Count 1>>endobj\n' +
  '3 0 obj<</Type/Page/Parent 2 0 R/MediaBox[0 0 200 200]>>endobj\ntrailer<</Root 1 0 R>>\n%%EOF\n';

const local = mkdtempSync(join(tmpdir(), 'cyxcloud-objects-'));
after(() => rmSync(local, {recursive: true}));

function file(path, content) {
  mkdirSync(dirname(join(local, path)), {recursive: true});
  writeFileSync(join(local, path), content);
  return join(local, path);
}

const Bucket = await createBucket('objects', {
  ObjectLockEnabledForBucket: true,
  ObjectOwnership: 'BucketOwnerPreferred',
});
const arn = `arn:aws:s3:::${Bucket}`;
const limited = await createUser('objects', [
  {Effect: 'Allow', Action: 's3:*', Resource: `${arn}/limited/*`},
  {
    Effect: 'Allow',
    Action: ['s3:ListBucket', 's3:ListBucketVersions'],
    Resource: arn,
    Condition: {StringLike: {'s3:prefix': 'limited/*'}},
  },
  {Effect: 'Deny', Action: ['s3:DeleteObject', 's3:PutObject'], Resource: `${arn}/limited/guarded/kept*`},
]);
const put = (Key, Body, more) => s3.putObject({Bucket, Key, Body, ...more});
const keys = async Prefix =>
  ((await s3.listObjectsV2({Bucket, Prefix, EncodingType: 'url'})).Contents ?? []).map(object =>
    decodeURIComponent(object.Key.replaceAll('+', ' ')).slice(Prefix.length),
  );
const names = tab => tab.page.$$eval('tbody .object-key', links => links.map(link => link.textContent));
const pick = async (tab, path, control = 'input[multiple]') => (await tab.page.$(control)).uploadFile(path);

async function download(tab, control, name) {
  const downloadPath = mkdtempSync(join(local, 'download-'));
  const session = await tab.page.browser().target().createCDPSession();
  await session.send('Browser.setDownloadBehavior', {
    behavior: 'allow',
    downloadPath,
  });
  await tab.click(control);
  await eventually(() => readFileSync(join(downloadPath, name)));
  await session.detach();
  return join(downloadPath, name);
}

/** Passes each upload of a part to `intercept`, which returns true if it has handled the request. */
async function withParts(tab, intercept, work) {
  const listener = request => (request.url().includes('partNumber=') && intercept(request)) || request.continue();
  await tab.page.setRequestInterception(true);
  tab.page.on('request', listener);
  await work().finally(() => tab.page.off('request', listener).setRequestInterception(false));
}

const TASKS = {
  async 'pages, filters and deletes a directory'(tab, prefix, check) {
    await Promise.all(Array.from({length: 102}, (_, i) => put(`${prefix}many/k${String(i).padStart(3, '0')}`, 'x')));
    await tab.open('objects', {bucket: Bucket, prefix: `${prefix}many/`});
    assert.equal((await names(tab)).length, 100);
    await tab.click('Next');
    await tab.see('Page 2');
    assert.deepEqual(await names(tab), ['k100', 'k101']);
    await tab.click('Sort by name');
    await tab.see('Page 1, 102 items');
    assert.deepEqual((await names(tab)).slice(0, 3), ['k101', 'k100', 'k099']);
    await tab.fill('Filter by name', '10');
    await eventually(async () => assert.deepEqual(await names(tab), ['k101', 'k100', 'k010']));
    await tab.fill('Filter by name', 'k05');
    await tab.see('k059');
    assert.equal((await names(tab)).length, 10);
    await check('objects');
    await tab.fill('Select k050', true);
    await tab.click('Delete selected');
    await tab.submit('Delete');
    await tab.see('Deleted 1 object.');
    assert.equal((await keys(prefix)).length, 101);
    await tab.open('objects', {bucket: Bucket, prefix});
    await tab.fill('Select many/', true);
    await tab.click('Delete selected');
    await tab.fill('Type delete to confirm', 'delete');
    await tab.submit('Delete');
    await tab.see('Deleted 101 objects.');
    assert.deepEqual(await keys(prefix), []);
  },

  async 'uploads by drop and by picker, asks before replacing, and downloads'(tab, prefix, check) {
    await tab.open('objects', {bucket: Bucket, prefix});
    await tab.click('Create directory');
    await tab.fill('Name', 'new');
    await tab.submit('Create');
    await tab.see('Nothing is here yet');
    file('tree/inner/b.txt', 'inner');
    mkdirSync(join(local, 'tree/empty'), {recursive: true});
    const data = {items: [], files: [join(local, 'tree'), file('a.txt', 'first')], dragOperationsMask: 1};
    const session = await tab.page.createCDPSession();
    for (const type of ['dragEnter', 'dragOver', 'drop'])
      await session.send('Input.dispatchDragEvent', {type, x: 400, y: 300, data});
    await tab.see('Uploaded 3 of 3 files');
    await pick(tab, join(local, 'tree/inner'), 'input[webkitdirectory]');
    await tab.see('Uploaded 1 of 1 file');
    assert.deepEqual(await keys(`${prefix}new/`), ['', 'a.txt', 'inner/b.txt', 'tree/empty/', 'tree/inner/b.txt']);
    await pick(tab, file('a.txt', 'second'));
    await tab.see('An object with this key exists.');
    assert.equal(await read(Bucket, `${prefix}new/a.txt`), 'first');
    await check('objects-upload');
    await tab.click('Replace a.txt');
    await tab.click('Close uploads');
    assert.equal(await read(Bucket, `${prefix}new/a.txt`), 'second');
    assert.equal(readFileSync(await download(tab, 'Download a.txt', 'a.txt'), 'utf8'), 'second');
    const zip = await download(tab, 'Download as zip', 'new.zip');
    const script =
      'import sys, zipfile; z = zipfile.ZipFile(sys.argv[1]); print(*(z.read(n).decode() for n in z.namelist() if n[-1] != "/"))';
    assert.equal(execFileSync('python3', ['-c', script, zip], {encoding: 'utf8'}).trim(), 'second inner inner');
  },

  async 'retries a part during navigation, and aborts a canceled upload'(tab, prefix) {
    const content = randomBytes(17 << 20);
    const held = [];
    await tab.open('objects', {bucket: Bucket, prefix});
    await withParts(
      tab,
      request => !held.length && request.url().includes('partNumber=2') && held.push(request),
      async () => {
        await pick(tab, file('parts.bin', content));
        await eventually(() => assert.equal(held.length, 1));
        await tab.open('buckets');
        await held[0].abort();
        await tab.see('Uploaded 1 of 1 file');
      },
    );
    const stored = await s3.getObject({Bucket, Key: `${prefix}parts.bin`});
    assert.match(stored.ETag, /-2"$/);
    assert.ok(content.equals(await stored.Body.transformToByteArray()));
    const open = async () => (await s3.listMultipartUploads({Bucket, Prefix: prefix})).Uploads?.length ?? 0;
    await tab.open('objects', {bucket: Bucket, prefix});
    await withParts(
      tab,
      () => true,
      async () => {
        await pick(tab, file('canceled.bin', content));
        await eventually(async () => assert.equal(await open(), 1));
        await tab.click('Cancel canceled.bin');
        await tab.see('Not uploaded');
      },
    );
    await tab.click('Close uploads');
    assert.equal(await open(), 0);
    assert.deepEqual(await keys(prefix), ['parts.bin']);
  },

  async 'previews text, images, PDF and video'(tab, prefix) {
    const [image, video] = await tab.page.evaluate(recordMedia);
    const show = async (name, body, ContentType) => {
      await put(prefix + name, body, {ContentType});
      await tab.open('object', {bucket: Bucket, key: prefix + name});
    };
    await show('page.html', '<b id=markup>start</b>\n' + 'a line of text\n'.repeat(20_000) + 'the end', 'text/html');
    await tab.see('<b id=markup>start</b>');
    assert.equal(await tab.page.$eval('.object-preview pre', text => text.textContent.length), 256 << 10);
    await show('untyped.png', Buffer.from(image));
    await tab.page.waitForFunction(() => document.querySelector('.object-preview img').naturalWidth === 64);
    await show('clip', Buffer.from(video), 'video/webm');
    await tab.page.waitForFunction(() => document.querySelector('video').videoWidth === 64);
    const loaded = tab.page.waitForResponse(response => response.url().includes('paper.pdf&_preview=1'));
    await show('paper.pdf', PDF, 'application/pdf');
    assert.equal((await loaded).headers()['content-type'], 'application/pdf');
    await tab.page.waitForFrame(frame => frame.url().startsWith('chrome-extension:'));
  },

  async 'edits tags, locks and metadata, shares, and deletes a version'(tab, prefix, check) {
    const at = {Bucket, Key: `${prefix}report.txt`};
    const first = await put(at.Key, 'draft');
    await put(at.Key, 'final', {
      ContentType: 'text/plain',
      CacheControl: 'max-age=60',
      Metadata: {kept: 'yes'},
      StorageClass: 'STANDARD_IA',
      WebsiteRedirectLocation: '/other',
      GrantRead: 'uri="http://acs.amazonaws.com/groups/s3/LogDelivery"',
    });
    await tab.open('object', {bucket: Bucket, key: at.Key});
    await tab.click('Edit tags');
    await tab.click('Add tag');
    await tab.fill('Name of tag 1', 'team');
    await tab.fill('Value of tag 1', 'a b');
    await tab.submit('Save');
    await tab.click('Edit retention');
    await tab.fill('Retain until (UTC)', '2099-01-02T03:04:05');
    await tab.submit('Save');
    await tab.see('governance until 2099-01-02 03:04:05Z');
    await tab.click('Place legal hold');
    await tab.find('Release legal hold');
    await tab.click('Edit metadata');
    await tab.fill('Content-Language', 'de');
    await tab.click('Add entry');
    await tab.fill('Name of entry 2', 'City');
    await tab.fill('Value of entry 2', 'Köln');
    await check('object-metadata');
    await tab.submit('Save');
    await tab.see('Köln');
    await check('object');
    const head = await s3.headObject(at);
    assert.deepEqual(head.Metadata, {kept: 'yes', city: `=?UTF-8?B?${Buffer.from('Köln').toString('base64')}?=`});
    assert.deepEqual(
      [head.ContentLanguage, head.ContentType, head.CacheControl, head.StorageClass, head.WebsiteRedirectLocation],
      ['de', 'text/plain', 'max-age=60', 'STANDARD_IA', '/other'],
    );
    assert.deepEqual(
      [head.ObjectLockMode, head.ObjectLockRetainUntilDate, head.ObjectLockLegalHoldStatus],
      ['GOVERNANCE', new Date('2099-01-02T03:04:05Z'), 'ON'],
    );
    assert.deepEqual((await s3.getObjectTagging(at)).TagSet, [{Key: 'team', Value: 'a b'}]);
    assert.ok((await s3.getObjectAcl(at)).Grants.some(grant => grant.Grantee.URI?.endsWith('/LogDelivery')));
    await tab.click('Share');
    await tab.submit('Create link');
    assert.equal(await (await fetch(await tab.value('Link'))).text(), 'final');
    await tab.click('Close');
    await tab.open('object', {bucket: Bucket, key: at.Key, version: first.VersionId});
    await tab.see('draft');
    await tab.click(`Delete version ${first.VersionId}`);
    await tab.submit('Delete');
    await assert.rejects(s3.getObject({...at, VersionId: first.VersionId}), {name: 'NoSuchVersion'});
  },

  async 'opens and deletes keys with hostile names'(tab, prefix) {
    const directory = `${prefix}/../`;
    await Promise.all(HOSTILE.map((name, i) => put(directory + name, `content ${i}`, {ContentType: 'text/plain'})));
    await tab.open('objects', {bucket: Bucket, prefix});
    await tab.click('/');
    await tab.click('../');
    await tab.see('bell\\u0007');
    assert.equal(await tab.page.$('#markup'), null);
    const links = await tab.page.$$eval('tbody .object-key', all => all.map(link => link.hash));
    assert.equal(links.length, HOSTILE.length);
    for (const [i, name] of [...HOSTILE].sort().entries()) {
      await tab.page.evaluate(hash => (location.hash = hash), links[i]);
      await tab.see(`content ${HOSTILE.indexOf(name)}`);
    }
    await tab.open('objects', {bucket: Bucket, prefix: directory});
    await tab.fill('Select all on this page', true);
    await tab.click('Delete selected');
    await tab.submit('Delete');
    await tab.see(`Deleted ${HOSTILE.length} objects.`);
    assert.deepEqual(await keys(prefix), []);
  },
};

// Runs in the page, and returns the bytes of a PNG and of a WebM file.
async function recordMedia() {
  const canvas = Object.assign(document.createElement('canvas'), {width: 64, height: 64});
  const paint = setInterval(() => canvas.getContext('2d').fillRect(0, 0, 64 * Math.random(), 64), 20);
  const recorder = new MediaRecorder(canvas.captureStream(), {mimeType: 'video/webm;codecs=vp8'});
  const pieces = [];
  await new Promise(resolve => {
    recorder.ondataavailable = ({data}) => data.size && pieces.push(data) === 3 && recorder.stop();
    recorder.onstop = resolve;
    recorder.start(50);
  });
  clearInterval(paint);
  const blobs = [await new Promise(resolve => canvas.toBlob(resolve)), new Blob(pieces)];
  return Promise.all(blobs.map(async blob => [...new Uint8Array(await blob.arrayBuffer())]));
}

for (const [name, user] of Object.entries({root, limited})) {
  for (const [i, [title, task]] of Object.entries(TASKS).entries()) {
    const takesCheck = task.length === 3;
    if (user === root && !takesCheck && !LONG) continue;
    test(`${name} ${title}`, () =>
      as(user, tab => task(tab, `${name}/task-${i}/`, picture => user === root && tab.checkAccessibility(picture))));
  }
}

test('root opens a key with a leading slash, and sees its shards', () =>
  as(root, async tab => {
    await put('/sharded', randomBytes(2 << 20));
    await tab.open('objects', {bucket: Bucket});
    await tab.click('/');
    await tab.click('sharded');
    await tab.see('Chunk 0');
    await tab.checkAccessibility('object-shards');
  }));

test('a denial is explained, per key in a bulk deletion', () =>
  as(limited, async tab => {
    const prefix = 'limited/guarded/';
    await Promise.all(['kept', 'other'].map(name => put(prefix + name, name)));
    await tab.open('objects', {bucket: Bucket});
    await tab.see('Your policies do not allow listing here.');
    await (await tab.find('Filter by name')).type(prefix + '\n');
    await tab.find('Select other');
    assert.equal(await tab.has('Select kept'), false);
    await tab.open('objects', {bucket: Bucket, prefix: 'limited/'});
    await tab.fill('Select guarded/', true);
    await tab.click('Delete selected');
    await tab.fill('Type delete to confirm', 'delete');
    await tab.submit('Delete');
    await tab.see('Deleted 1 object. 1 object could not be deleted.');
    await tab.see(`${prefix}kept`);
    await tab.click('Close');
    await tab.open('objects', {bucket: Bucket, prefix});
    await pick(tab, file('kept.txt', 'denied'));
    await tab.see('1 failed');
    assert.deepEqual(await keys(prefix), ['kept']);
    await tab.open('object', {bucket: Bucket, key: `${prefix}kept`});
    await tab.notSee('Shard locations');
  }));
