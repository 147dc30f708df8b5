// Manages the disks and machines of a `cyxcloud server` that this test starts with the launcher CYX_CLI.
import assert from 'node:assert/strict';
import {spawn} from 'node:child_process';
import {randomBytes} from 'node:crypto';
import {once} from 'node:events';
import {mkdirSync, mkdtempSync, openSync, renameSync, rmSync, writeFileSync} from 'node:fs';
import {createServer} from 'node:net';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {after, before, test} from 'node:test';
import {S3} from '@aws-sdk/client-s3';
import {startProvider} from './provider.js';

// Below the ephemeral ports, which any outgoing connection could take before the server listens.
let nextPort = 14000;

async function freePort() {
  const port = nextPort++;
  const probe = createServer().listen(port);
  try {
    await once(probe, 'listening');
  } catch (error) {
    if (error.code !== 'EADDRINUSE') throw error;
    return freePort();
  }
  await once(probe.close(), 'close');
  return port;
}

const {env} = process;
const [port, consolePort] = [await freePort(), await freePort()];
const otherCluster = env.AWS_ENDPOINT_URL;
const provider = await startProvider();
Object.assign(env, {AWS_ENDPOINT_URL: `http://127.0.0.1:${port}`, CYX_CONSOLE: `http://127.0.0.1:${consolePort}`});
env.CYX_TIMEOUT_MS ??= '180000';
const {as, createBucket, createUser, eventually, LONG, read, root, s3} = await import('./harness.js');

const directory = mkdtempSync(join(tmpdir(), 'cyxcloud-server-'));
const disk = name => join(directory, name);
const servers = [];
const Body = randomBytes(1 << 20).toString('hex');
let Bucket;

function startServer(options, disks, variables) {
  disks.forEach(name => mkdirSync(disk(name)));
  const log = openSync(disk(`server-${servers.length}.log`), 'w');
  const inherited = Object.fromEntries(Object.entries(env).filter(([name]) => !/^(CYXCLOUD|AWS)_/.test(name)));
  const server = spawn(env.CYX_CLI, ['server', '--address', '127.0.0.1', ...options, ...disks.map(disk)], {
    env: {...inherited, ...variables},
    stdio: ['ignore', log, log],
  });
  server.unref();
  servers.push(server);
}

before(async () => {
  const oidc = {Issuer: provider.url, ClientId: 'console', Policies: 'staff=read-only'};
  startServer(
    [
      '--port',
      port,
      '--console-port',
      consolePort,
      `--set=gateway.console=${env.CYX_CONSOLE}`,
      ...Object.entries(oidc).map(([key, value]) => `--set=console.oidc${key}=${value}`),
    ],
    ['d1', 'd2', 'd3', 'd4'],
    {CYXCLOUD_ROOT_ACCESS_KEY: root.accessKeyId, CYXCLOUD_ROOT_SECRET_KEY: root.secretAccessKey},
  );
  Bucket = await eventually(() => createBucket('kept'));
  await eventually(() => s3.putObject({Bucket, Key: 'kept.txt', Body}));
  await eventually(() => fetch(env.CYX_CONSOLE));
});

after(async () => {
  for (const server of servers.filter(one => one.exitCode === null && one.signalCode === null)) {
    server.ref();
    server.kill('SIGKILL');
    await once(server, 'exit');
  }
  rmSync(directory, {recursive: true, maxRetries: 10});
});

const assertIntact = async () => assert.ok((await eventually(() => read(Bucket, 'kept.txt'))) === Body);

test("single sign-on grants the policies of the user's groups", () =>
  as(null, async tab => {
    async function signIn(groups) {
      provider.claims = {sub: '1', preferred_username: 'carol', groups};
      for (const link of ['Sign in with single sign-on', 'Continue'])
        await Promise.all([tab.page.waitForNavigation(), tab.click(link)]);
    }
    await signIn(['visitors']);
    await tab.page.waitForSelector('.sign-in .reason');
    await signIn(['staff']);
    await tab.see('carol');
    await tab.open('object', {bucket: Bucket, key: 'kept.txt'});
    await tab.see('2.00 MiB');
    const deletion = bucket =>
      import('./s3.js')
        .then(({s3: send}) => send('DELETE', {bucket, key: 'kept.txt'}))
        .catch(failure => failure.status);
    assert.equal(await tab.page.evaluate(deletion, Bucket), 403);
    await assertIntact();
    tab.problems = tab.problems.filter(problem => !problem.startsWith('request to ' + provider.url));
  }));

test('root migrates a bucket from another cluster, and verifies it', () =>
  as(root, async tab => {
    const source = new S3({region: 'us-east-1', endpoint: otherCluster, forcePathStyle: true});
    const moved = `${Bucket}-moved`;
    await source.createBucket({Bucket: moved});
    await source.putObject({Bucket: moved, Key: 'key', Body: 'content'});
    await tab.open('jobs');
    for (const [Step, outcome] of [
      ['DRY_RUN', 'to copy'],
      ['COPY', 'copied'],
      ['VERIFY_CONTENT', 'verified'],
    ]) {
      await tab.click('Migrate buckets');
      const values = {
        'Source endpoint': otherCluster,
        'Source access key': root.accessKeyId,
        'Source secret key': root.secretAccessKey,
        Buckets: moved,
        Step,
      };
      for (const [label, value] of Object.entries(values)) await tab.fill(label, value);
      await tab.submit('Start');
      await tab.see(`${outcome} (7 ${Step === 'COPY' ? 'bytes' : 'B'}), 0 problems`);
    }
    assert.equal(await read(moved, 'key'), 'content');
    await tab.checkAccessibility('migrations');
    const audit = await tab.page.evaluate(() =>
      fetch('api/v1/events?topics=cyx.audit').then(response => response.text()),
    );
    assert.ok(audit.includes(otherCluster) && !audit.includes(root.secretAccessKey));
  }));

test('root writes a checkpoint', () =>
  as(root, async tab => {
    await tab.open('background');
    await tab.click('Write a checkpoint');
    await tab.page.waitForFunction(() => /Newest checkpoint\s+number/.test(document.body.innerText));
  }));

test('a lost disk raises an alert with a runbook, and is replaced as the page says', () =>
  as(root, async tab => {
    await tab.open('disks');
    await tab.see('It is safe to replace one disk now');
    await tab.checkAccessibility('disks');
    await tab.click('Replace m1-d4');
    await tab.see(`mount an empty file system at ${disk('d4')}`);
    await tab.click('Close');
    renameSync(disk('d4'), disk('pulled'));
    writeFileSync(disk('d4'), ''); // Otherwise the server creates the directory again.
    await tab.open('overview');
    await tab.see('Active alerts');
    await tab.see('Do not pull a working disk now');
    await tab.page.waitForSelector('.alert p');
    await tab.checkAccessibility('alerts');
    rmSync(disk('d4'));
    mkdirSync(disk('d4'), {recursive: true});
    await tab.open('disks');
    await tab.find('Drain m1-d5', 'healthy');
    await tab.see('It is safe to replace one disk now');
    await assertIntact();
  }));

const LONG_ONLY = {skip: !LONG && 'takes 90 s; set CYX_LONG=1'};

test('root adds a machine, and a user with those actions drains and removes it', LONG_ONLY, async () => {
  const user = await createUser('operator', [
    {Effect: 'Allow', Action: ['admin:GetStatus', 'admin:DrainMachine', 'admin:RemoveMachine'], Resource: '*'},
  ]);
  await as(root, async tab => {
    await tab.open('disks');
    await tab.click('Add a machine');
    await tab.submit('Create token');
    const [, token] = (await tab.value('Command')).match(/^cyxcloud server --join (\S+) DIR/);
    startServer(['--join', token, '--port', await freePort()], ['e1']);
    await tab.click('Close');
    await tab.find('Drain m2-d1', 'healthy');
  });
  await as(user, async tab => {
    await tab.open('disks');
    assert.equal(await tab.has('Add a machine'), false);
    await tab.click('Drain m2');
    await tab.submit('Drain');
    await tab.see('drained');
    await tab.click('Remove m2');
    await tab.fill('Type m2 to confirm', 'm2');
    await eventually(() => tab.submit('Remove')); // Its log replica may still be moving.
    await tab.see('Machine m1');
    await tab.notSee('Machine m2');
  });
  await assertIntact();
});

test('root trims the history', () =>
  as(root, async tab => {
    await tab.open('capacity');
    await tab.click('Trim the history');
    await tab.fill('History to keep', '0s');
    await tab.fill('Type trim to confirm', 'trim');
    await tab.submit('Trim');
    await tab.see('The history now starts at');
    await assertIntact();
  }));
