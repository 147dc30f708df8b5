// Tests the web console in Chromium. Usage: node console.js URL CHROMIUM BUCKET KEY DIRECTORY
// Saves screenshots in DIRECTORY.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import puppeteer from 'puppeteer-core';

const [url, executablePath, bucket, key, directory] = process.argv.slice(2);
const { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY } = process.env;
const browser = await puppeteer.launch({ executablePath, args: ['--no-sandbox'] });
const page = await browser.newPage();
const pageErrors = [];
page.on('pageerror', (error) => pageErrors.push(String(error)));

const screenshot = (name) => page.screenshot({ path: join(directory, `${name}.png`), fullPage: true });
const count = (selector) => page.$$eval(selector, (found) => found.length);
const waitForText = (text) =>
  page.waitForFunction((expected) => document.querySelector('main').innerText.includes(expected), {}, text);

async function press(...keys) {
  for (const one of keys) await page.keyboard.press(one);
}

async function signIn(secret) {
  await page.$eval('#secret', (field) => (field.value = ''));
  await page.type('#secret', secret);
  await page.click('button.primary');
}

try {
  await page.setViewport({ width: 1280, height: 900 });
  await page.goto(url);
  await page.waitForSelector('#key');
  await page.type('#key', AWS_ACCESS_KEY_ID);
  await signIn('wrong');
  await waitForText('not allowed to sign in');
  await signIn(AWS_SECRET_ACCESS_KEY);

  await page.waitForSelector('.node');
  assert.equal(await count('.node'), 14);
  await waitForText('survive any 4 losses');
  await screenshot('overview');

  await press('g', 'b');
  await waitForText(bucket);
  await screenshot('buckets');
  await page.evaluate((name) => (location.hash = `#/objects/${name}/`), bucket);
  await waitForText(key);
  await page.evaluate((path) => (location.hash = `#/object/${path}`), `${bucket}/${key}`);
  await page.waitForSelector('.shard');
  assert.equal((await count('.shard')) % 14, 0, 'each chunk has 14 shards');
  await screenshot('object');
  await press('g', 'u');
  await waitForText('Users');
  await press('g', 'e');
  await waitForText('live');
  const s3 = new S3Client({ region: 'us-east-1', forcePathStyle: true });
  await s3.send(new PutObjectCommand({ Bucket: bucket, Key: 'seen-live', Body: 'x' }));
  await waitForText('seen-live');
  await screenshot('events');

  await press('g', 'o');
  await page.waitForSelector('.node');
  await press('t', 'ArrowLeft');
  await page.waitForSelector('#moment.past');
  await waitForText('healthy');
  await screenshot('a-minute-ago');
  await page.click('#moment button');
  await page.waitForSelector('#moment:not(.past)');

  const before = await page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  await page.click('#theme');
  const after = await page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  assert.notEqual(after, before);
  await page.setViewport({ width: 390, height: 844, isMobile: true, hasTouch: true });
  await page.waitForSelector('.node');
  const [contentWidth, viewportWidth] = await page.evaluate(() => [document.body.scrollWidth, innerWidth]);
  assert.ok(contentWidth <= viewportWidth, `page width ${contentWidth} px exceeds the ${viewportWidth} px viewport`);
  await screenshot('phone');
  assert.deepEqual(pageErrors, []);
} catch (failure) {
  await screenshot('failure');
  throw failure;
} finally {
  await browser.close();
}
