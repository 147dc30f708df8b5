// Stored content cannot run script in the console's origin, and other sites cannot use a session.
import assert from 'node:assert/strict';
import {once} from 'node:events';
import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {createServer} from 'node:http';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {test} from 'node:test';
import {as, consoleUrl, createBucket, createUser, eventually, iam, read, root, s3} from './harness.js';

// Harmless, and visible to every page of the console's origin.
const MARK = "localStorage.setItem('ran','yes')";
const MARKUP = `<img src=x onerror="${MARK}">`;
const XHTML = `<html xmlns="http://www.w3.org/1999/xhtml"><script>${MARK}</script></html>`;
const STORED = [
  ['page.html', 'text/html', `<script>${MARK}</script><img src="http://example.invalid/a.png">`],
  [
    'image.svg',
    'image/svg+xml',
    `<svg xmlns="http://www.w3.org/2000/svg" onload="${MARK}"><script>${MARK}</script></svg>`,
  ],
  ['script.js', 'text/javascript', MARK],
  ['document.xml', 'application/xml', XHTML],
  ['disguised.png', 'image/png', `<script>${MARK}</script>`],
];

const Bucket = await createBucket('security');
for (const [Key, ContentType, Body] of STORED) {
  await s3.putObject({Bucket, Key, ContentType, Body, ContentDisposition: 'inline'});
}

const url = (key, query = {}) => `${consoleUrl}s3?${new URLSearchParams({_bucket: Bucket, _key: key, ...query})}`;
const assertNothingRan = async tab => assert.equal(await tab.page.evaluate(() => localStorage.getItem('ran')), null);

test('stored content does not run as a page or as a script', () =>
  as(root, async tab => {
    const other = await tab.page.browserContext().newPage();
    for (const [key] of STORED) {
      for (const type of [null, 'text/html', 'image/svg+xml', 'text/javascript']) {
        const override = type ? {'response-content-type': type} : {};
        assert.equal((await other.goto(url(key, {_preview: 1, ...override}))).status(), 200);
        assert.equal(await other.evaluate(() => origin), 'null', `${key} as ${type} is not sandboxed`);
      }
    }
    await other.close();
    for (const query of [{}, {_preview: 1}, {'response-content-type': 'text/javascript'}]) {
      const outcome = await tab.page.evaluate(
        src =>
          new Promise(resolve => {
            const settle = event => resolve(event.type);
            document.head.append(
              Object.assign(document.createElement('script'), {src, onload: settle, onerror: settle}),
            );
          }),
        url('script.js', query),
      );
      assert.equal(outcome, 'error');
    }
    await assertNothingRan(tab);
  }));

test('without a preview, stored HTML is downloaded', () =>
  as(root, async tab => {
    const downloadPath = mkdtempSync(join(tmpdir(), 'cyxcloud-download-'));
    try {
      const session = await tab.page.browser().target().createCDPSession();
      await session.send('Browser.setDownloadBehavior', {behavior: 'allow', downloadPath});
      await tab.page.evaluate(to => location.assign(to), url('page.html', {'response-content-disposition': 'inline'}));
      await eventually(() => assert.equal(readFileSync(join(downloadPath, 'page.html'), 'utf8'), STORED[0][2]));
      await assertNothingRan(tab);
    } finally {
      rmSync(downloadPath, {recursive: true});
    }
  }));

test('names, metadata and previews are shown as text', () =>
  as(root, async tab => {
    await s3.putObject({Bucket, Key: MARKUP, Body: 'x', ContentType: MARKUP, Metadata: {note: `note ${MARKUP}`}});
    const assertNoMarkup = async () => assert.equal(await tab.page.$('[onerror], [onload], main script'), null);
    await tab.open('objects', {bucket: Bucket});
    await tab.see(MARKUP);
    await assertNoMarkup();
    await tab.open('object', {bucket: Bucket, key: MARKUP});
    await tab.see(`note ${MARKUP}`);
    await assertNoMarkup();
    for (const [key] of STORED) {
      await tab.open('object', {bucket: Bucket, key});
      await assertNoMarkup();
    }
    await assertNothingRan(tab);
  }));

test('a page on another port of the same host cannot use the session', () =>
  as(root, async tab => {
    // Browsers send the cookie with such a page's requests, despite SameSite.
    const site = createServer((_, response) => response.setHeader('Content-Type', 'text/html').end('<body>'));
    const {hostname} = new URL(consoleUrl);
    await once(site.listen(0, hostname), 'listening');
    try {
      const other = await tab.page.browserContext().newPage();
      await other.goto(`http://${hostname}:${site.address().port}/`);
      const outcomes = await other.evaluate(
        (object, api) => {
          const attempt = (to, options) =>
            fetch(to, {credentials: 'include', ...options}).then(
              () => 'allowed',
              () => 'blocked',
            );
          return Promise.all([
            attempt(object),
            attempt(object, {mode: 'no-cors'}),
            attempt(object, {method: 'DELETE'}),
            attempt(object, {method: 'PUT', body: 'changed', headers: {'X-Cyx-Csrf': 'guess'}}),
            attempt(api + 'session'),
          ]);
        },
        url('script.js'),
        consoleUrl,
      );
      assert.deepEqual(outcomes, Array(5).fill('blocked'));
      for (const action of [url('script.js', {uploads: ''}), consoleUrl + 'api/v1/share-links']) {
        await other.goto(`http://${hostname}:${site.address().port}/`);
        const [response] = await Promise.all([
          other.waitForNavigation(),
          other.evaluate(to => {
            document.body
              .appendChild(
                Object.assign(document.createElement('form'), {method: 'POST', enctype: 'text/plain', action: to}),
              )
              .submit();
          }, action),
        ]);
        assert.equal(response.status(), 403);
        assert.match(await response.text(), /X-Cyx-Csrf/);
      }
      assert.equal(await read(Bucket, 'script.js'), MARK);
      assert.equal((await s3.listMultipartUploads({Bucket})).Uploads, undefined);
    } finally {
      site.close().closeAllConnections();
    }
  }));

test('a user has only its own permissions, until its key is revoked', async () => {
  const user = await createUser('revoked', [
    {Effect: 'Allow', Action: 's3:GetObject', Resource: `arn:aws:s3:::${Bucket}/script.js`},
  ]);
  await as(user, async tab => {
    const status = to => tab.page.evaluate(async from => (await fetch(from)).status, to);
    await eventually(async () => assert.equal(await status(url('script.js')), 200));
    assert.equal(await status(url('page.html')), 403);
    assert.equal(await status(`${consoleUrl}s3/zip?bucket=${Bucket}`), 403);
    await iam.deleteAccessKey({UserName: user.name, AccessKeyId: user.accessKeyId});
    await eventually(async () => assert.equal(await status(url('script.js')), 401));
    await tab.page.reload();
    await tab.find('Sign in');
  });
});
