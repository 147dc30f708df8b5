import assert from 'node:assert/strict';
import {once} from 'node:events';
import {createServer} from 'node:http';
import {json} from 'node:stream/consumers';
import {test} from 'node:test';
import {as, createBucket, createUser, eventually, root, s3, unique} from './harness.js';

test('root adds, tests, uses and removes a notification target', async context => {
  const received = [];
  let isDown = false;
  const hook = createServer(async (request, response) => {
    if (isDown) return response.writeHead(503, {connection: 'close'}).end();
    received.push({token: request.headers.authorization, ...(await json(request))});
    response.writeHead(received.length === 1 ? 401 : 200, {connection: 'close'}).end();
  });
  await once(hook.listen(0, '127.0.0.1'), 'listening');
  context.after(() => hook.close());
  const name = unique('hook');
  const Bucket = await createBucket('targets');
  await as(root, async tab => {
    await tab.open('targets');
    await tab.see('read-only');
    await tab.click('Add target');
    await tab.fill('Name', name);
    await tab.fill('Address', `http://127.0.0.1:${hook.address().port}/secret-path`);
    await tab.fill('Token', 'secret-token');
    await tab.submit('Add');
    await tab.see(name);
    await tab.notSee('secret-');
    await tab.checkAccessibility('targets');
    await tab.click('Test', name);
    await tab.see('HTTP 401');
    await tab.click('Test', name);
    await tab.see('accepted a test event');

    const QueueConfigurations = [{QueueArn: `arn:minio:sqs::${name}:webhook`, Events: ['s3:ObjectCreated:*']}];
    const subscribe = () =>
      s3.putBucketNotificationConfiguration({Bucket, NotificationConfiguration: {QueueConfigurations}});
    await subscribe();
    await s3.putObject({Bucket, Key: 'k', Body: 'text'});
    await eventually(() => assert.equal(received.at(-1).Key, `${Bucket}/k`));
    assert.equal(received.at(-1).token, 'Bearer secret-token');

    // The last event is delivered only after its bucket is gone.
    isDown = true;
    await s3.putObject({Bucket, Key: 'last', Body: 'text'});
    for (const Key of ['k', 'last']) await s3.deleteObject({Bucket, Key});
    await s3.deleteBucket({Bucket});
    isDown = false;
    await eventually(() => assert.equal(received.at(-1).Key, `${Bucket}/last`));
    await s3.createBucket({Bucket});

    await tab.click('Remove', name);
    await tab.submit('Remove');
    await tab.notSee(`:::${name}`);
    await assert.rejects(subscribe(), {name: 'InvalidArgument'});
  });
});

test('a restricted user sees only the names of notification targets', async () => {
  await as(await createUser('target-reader'), async tab => {
    await tab.open('targets');
    await tab.see('arn:aws:sqs:::uploads');
    assert.equal(await tab.page.$('tbody button, .heading button'), null);
    const listed = await tab.page.evaluate(async () => (await import('./page.js')).get('notification-targets'));
    assert.ok(listed.targets.every(target => !target.destination));
  });
});
