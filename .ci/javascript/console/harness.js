// Drives the console in headless Chromium, against a running cluster.
// Environment: CYX_CONSOLE, AWS_ENDPOINT_URL, the root key in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and
// optionally CYX_LONG, CYX_CHROMIUM, CYX_TIMEOUT_MS and CYX_PICTURES (a directory for screenshots).
import assert from 'node:assert/strict';
import {randomBytes} from 'node:crypto';
import {mkdirSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {after} from 'node:test';
import {setTimeout as pause} from 'node:timers/promises';
import {IAM} from '@aws-sdk/client-iam';
import {S3} from '@aws-sdk/client-s3';
import axe from 'axe-core';
import puppeteer from 'puppeteer-core';

const TIMEOUT_MS = Number(process.env.CYX_TIMEOUT_MS ?? 60_000);
const POLL_MS = 100;
const DESKTOP = {width: 1280, height: 900};
const {env} = process;
export const LONG = Boolean(env.CYX_LONG);
export const consoleUrl = env.CYX_CONSOLE.replace(/\/?$/, '/');
export const root = {name: 'root', accessKeyId: env.AWS_ACCESS_KEY_ID, secretAccessKey: env.AWS_SECRET_ACCESS_KEY};

const settings = ({accessKeyId, secretAccessKey}) => ({
  region: 'us-east-1',
  endpoint: env.AWS_ENDPOINT_URL,
  credentials: {accessKeyId, secretAccessKey},
});

/** Returns an S3 client with methods such as `putObject`. */
export const s3As = user => new S3({...settings(user), forcePathStyle: true});
export const s3 = s3As(root);
export const iam = new IAM(settings(root));

export const unique = name => `${name}-${randomBytes(3).toString('hex')}`;

/** Repeats a check until it does not throw, and returns its result. */
export async function eventually(check, timeoutMs = TIMEOUT_MS) {
  for (const endMs = Date.now() + timeoutMs; ; await pause(POLL_MS)) {
    try {
      return await check();
    } catch (failure) {
      if (Date.now() > endMs) throw failure;
    }
  }
}

export async function createBucket(name, options = {}) {
  const Bucket = unique(name);
  await s3.createBucket({Bucket, ...options});
  return Bucket;
}

export const read = async (Bucket, Key) => (await s3.getObject({Bucket, Key})).Body.transformToString();

/** Creates a user with an inline policy of these statements, and returns its name and key pair. */
export async function createUser(name, Statement = []) {
  const UserName = unique(name);
  await iam.createUser({UserName});
  if (Statement.length) {
    const PolicyDocument = JSON.stringify({Version: '2012-10-17', Statement});
    await iam.putUserPolicy({UserName, PolicyName: 'test', PolicyDocument});
  }
  const {AccessKey} = await iam.createAccessKey({UserName});
  const user = {name: UserName, accessKeyId: AccessKey.AccessKeyId, secretAccessKey: AccessKey.SecretAccessKey};
  // The gateway and the console each learn of the key from the log.
  await eventually(() =>
    s3As(user)
      .listBuckets({})
      .catch(failure => assert.equal(failure.name, 'AccessDenied')),
  );
  return user;
}

process.on('SIGTERM', () => process.exit(143)); // Puppeteer would only close the browser.

let launching;
after(async () => (await launching)?.close());

/**
 * Runs `work` with a new Tab, signed in as `user` unless that is null. Tabs share only the browser's caches. It fails on
 * an uncaught error in the page, or on a request to another host, and then saves a screenshot.
 */
export async function as(user, work) {
  launching ??= puppeteer.launch({
    executablePath: env.CYX_CHROMIUM ?? '/usr/bin/chromium',
    args: ['--no-sandbox', '--disable-gpu', '--disable-software-rasterizer'],
  });
  const context = (await launching).defaultBrowserContext();
  const earlierPages = await context.pages();
  const tab = new Tab(await context.newPage());
  try {
    const session = await tab.page.createCDPSession();
    await session.send('Network.clearBrowserCookies');
    await session.send('Storage.clearDataForOrigin', {
      origin: new URL(consoleUrl).origin,
      storageTypes: 'local_storage',
    });
    await tab.page.setViewport(DESKTOP);
    await tab.page.goto(consoleUrl + '#/buckets');
    if (user) await tab.signIn(user);
    await work(tab);
    assert.deepEqual(tab.problems, []);
  } catch (failure) {
    for (const request of tab.unanswered) console.log('unanswered:', request.method(), request.url());
    await tab.screenshot(unique('failure')).then(
      path => console.log('screenshot:', path, tab.problems),
      () => {},
    );
    throw failure;
  } finally {
    for (const page of await context.pages()) if (!earlierPages.includes(page)) await page.close();
  }
}

/** A browser tab. Controls are found by their label or text, in the open dialog if there is one. */
class Tab {
  problems = [];
  unanswered = new Set();

  constructor(page) {
    this.page = page;
    page.setDefaultTimeout(TIMEOUT_MS);
    page.on('pageerror', error => this.problems.push(String(error)));
    for (const end of ['requestfinished', 'requestfailed']) page.on(end, request => this.unanswered.delete(request));
    page.on('request', request => {
      this.unanswered.add(request);
      const url = new URL(request.url());
      if (url.protocol.startsWith('http') && url.hostname !== new URL(consoleUrl).hostname) {
        this.problems.push(`request to ${url}`);
      }
    });
  }

  async signIn(user) {
    await this.fill('Access key', user.accessKeyId);
    await this.fill('Secret key', user.secretAccessKey);
    await this.click('Sign in');
    await this.page.waitForSelector('#bar:not([hidden])');
  }

  /** Opens a page, such as `open('objects', {bucket})`, and waits until it has loaded. */
  async open(path, parameters = {}) {
    await this.page.evaluate(
      async (to, values) => {
        const before = document.querySelector('main > div');
        (await import('./page.js')).go(to, values);
        while (before?.isConnected) await new Promise(requestAnimationFrame);
      },
      path,
      parameters,
    );
    await this.loaded();
  }

  loaded = () => this.page.waitForFunction(() => !document.querySelector('main > [aria-busy], .loading'));

  /** Waits for a text anywhere on the page, including dialogs and notices. */
  see = text => this.#until(`"${text}" did not appear`, wanted => document.body.innerText.includes(wanted), text);

  notSee = text => this.#until(`"${text}" remains`, wanted => !document.body.innerText.includes(wanted), text);

  /** Waits for a control. With `within`, it must be in the table row, list item or card that has this text. */
  find = (name, within = '') => this.#until(`found no control "${name}" ${within}`, findControl, name, within);

  /** Returns whether a control is there now. */
  has = async (name, within = '') => Boolean((await this.page.evaluateHandle(findControl, name, within)).asElement());

  /** Clicks with the mouse, until it hits. A page that loads or updates itself may move or replace the control. */
  click = (name, within) =>
    eventually(async () => {
      const control = await this.find(name, within);
      const hasHit = await control.evaluateHandle(aimAt);
      await control.click();
      // Only a hit can have left the page.
      assert.ok(await hasHit.evaluate(ask => ask()).catch(() => true), `the click missed "${name}"`);
    });

  /** Sets a text field or a select to a string, or a checkbox to a boolean. */
  async fill(label, value, within) {
    await (await this.find(label, within)).evaluate((control, to) => {
      control.focus();
      control[control.type === 'checkbox' ? 'checked' : 'value'] = to;
      for (const type of ['input', 'change']) control.dispatchEvent(new Event(type, {bubbles: true}));
    }, value);
  }

  value = async (label, within) => (await this.find(label, within)).evaluate(control => control.value);

  /** Clicks a button of the open dialog, and waits until that dialog has closed. */
  async submit(name) {
    const dialog = await (await this.find(name)).evaluateHandle(control => control.closest('dialog'));
    await this.click(name);
    const outcome = await this.page.waitForFunction(
      open => !open.open || open.querySelector('.refusal').textContent,
      {},
      dialog,
    );
    assert.equal(await outcome.jsonValue(), true);
  }

  async screenshot(name) {
    const directory = env.CYX_PICTURES ?? join(tmpdir(), 'cyxcloud-pictures');
    mkdirSync(directory, {recursive: true});
    const path = join(directory, `${name}.png`);
    // The page scrolls inside the body, which must grow to show all of it.
    await this.page.evaluate(() => (document.body.style.cssText = 'height: auto; min-height: 100dvh'));
    await this.page.screenshot({path, fullPage: true});
    await this.page.evaluate(() => (document.body.style.cssText = ''));
    return path;
  }

  /** Checks the page with axe-core, light on a desktop and dark on a phone. CYX_PICTURES gets both. */
  async checkAccessibility(name) {
    await this.loaded();
    if (!(await this.page.evaluate(() => 'axe' in window))) await this.page.evaluate(axe.source);
    for (const [theme, viewport] of [
      ['dark', {width: 390, height: 844}],
      ['light', DESKTOP],
    ]) {
      await this.page.setViewport(viewport);
      await this.page.evaluate(to => (document.documentElement.dataset.theme = to), theme);
      if (env.CYX_PICTURES) await this.screenshot(theme === 'dark' ? `${name}-phone` : name);
      const found = await this.page.evaluate(async () => {
        const runOnly = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa'];
        const {violations} = await window.axe.run({runOnly, iframes: false, resultTypes: ['violations']});
        const wide = [...document.querySelectorAll('html, #view')].some(one => one.scrollWidth > innerWidth)
          ? ['the page is wider than the screen']
          : [];
        return violations
          .flatMap(rule => rule.nodes.map(node => `${rule.id}: ${node.html.slice(0, 150)}`))
          .concat(wide);
      });
      assert.deepEqual(found, [], `accessibility of ${name} (${theme}): ${found.join('\n')}`);
    }
  }

  #until(message, predicate, ...values) {
    return this.page.waitForFunction(predicate, {polling: POLL_MS}, ...values).catch(cause => {
      throw new Error(message, {cause});
    });
  }
}

// Runs in the page. Suppresses the next click if it misses the control. The returned function reports whether it hit.
function aimAt(control) {
  let isHit = false;
  control.scrollIntoView({block: 'center'});
  window.aim?.abort();
  window.aim = new AbortController();
  const check = event => {
    isHit = control.contains(event.target);
    if (isHit) return;
    event.preventDefault();
    event.stopPropagation();
  };
  addEventListener('click', check, {capture: true, once: true, signal: window.aim.signal});
  return () => isHit;
}

// Runs in the page.
function findControl(name, within) {
  const scope = [...document.querySelectorAll('dialog[open]')].pop() ?? document;
  const names = control => [
    control.getAttribute('aria-label'),
    control.labels?.[0]?.textContent,
    control.matches('select, textarea') ? null : control.textContent,
  ];
  return (
    [...scope.querySelectorAll('button, a[href], input, select, textarea, summary')].find(
      control =>
        control.checkVisibility() &&
        !control.disabled &&
        !control.hasAttribute('aria-busy') &&
        names(control).some(text => text?.trim() === name) &&
        (!within || control.closest('tr, li, .card')?.textContent.includes(within)),
    ) ?? null
  );
}
