// The console in Chromium, as an operator uses it: node console.js URL CHROMIUM BUCKET KEY FOLDER
// leaves pictures of what it saw in FOLDER.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import puppeteer from 'puppeteer-core';

const [url, executablePath, bucket, key, folder] = process.argv.slice(2);
const { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY } = process.env;
const browser = await puppeteer.launch({ executablePath, args: ['--no-sandbox'] });
const page = await browser.newPage();
const faults = [];
page.on('pageerror', (error) => faults.push(String(error)));

const picture = (name) => page.screenshot({ path: join(folder, `${name}.png`), fullPage: true });
const count = (selector) => page.$$eval(selector, (found) => found.length);
const says = (text) =>
  page.waitForFunction((what) => document.querySelector('main').innerText.includes(what), {}, text);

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
  await says('not allowed to sign in');
  await signIn(AWS_SECRET_ACCESS_KEY);

  await page.waitForSelector('.node');
  assert.equal(await count('.node'), 14);
  await says('survive any 4 losses');
  await picture('overview');

  await press('g', 'b');
  await says(bucket);
  await picture('buckets');
  await page.evaluate((name) => (location.hash = `#/objects/${name}/`), bucket);
  await says(key);
  await page.evaluate((path) => (location.hash = `#/object/${path}`), `${bucket}/${key}`);
  await page.waitForSelector('.shard');
  assert.equal((await count('.shard')) % 14, 0, 'each chunk has 14 shards');
  await picture('object');
  await press('g', 'u');
  await says('Users');
  await press('g', 'e');
  await says('live');
  const s3 = new S3Client({ region: 'us-east-1', forcePathStyle: true });
  await s3.send(new PutObjectCommand({ Bucket: bucket, Key: 'seen-live', Body: 'x' }));
  await says('seen-live');
  await picture('events');

  await press('g', 'o');
  await page.waitForSelector('.node');
  await press('t', 'ArrowLeft');
  await page.waitForSelector('#moment.past');
  await says('healthy');
  await picture('a-minute-ago');
  await page.click('#moment button');
  await page.waitForSelector('#moment:not(.past)');

  const before = await page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  await page.click('#theme');
  const after = await page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  assert.notEqual(after, before);
  await page.setViewport({ width: 390, height: 844, isMobile: true, hasTouch: true });
  await page.waitForSelector('.node');
  const [needed, there] = await page.evaluate(() => [document.body.scrollWidth, innerWidth]);
  assert.ok(needed <= there, `${needed} pixels wide on a phone of ${there}`);
  await picture('phone');
  assert.deepEqual(faults, []);
} catch (failure) {
  await picture('failure');
  throw failure;
} finally {
  await browser.close();
}
