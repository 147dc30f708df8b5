import assert from 'node:assert/strict';
import {test} from 'node:test';
import {as, createBucket, createUser, root, s3, s3As} from './harness.js';

test('root follows requests, and learns which statement denied one', async () => {
  const Bucket = await createBucket('traced');
  const user = await createUser('writer', [
    {Effect: 'Allow', Action: 's3:*', Resource: '*'},
    {Sid: 'NoDrafts', Effect: 'Deny', Action: 's3:PutObject', Resource: `arn:aws:s3:::${Bucket}/drafts/*`},
  ]);
  await as(root, async tab => {
    await tab.open('trace', {status: 'bad'});
    await tab.see('Invalid status bad');
    await tab.fill('Status', '');
    await tab.fill('User or access key', user.name);
    await tab.click('Filter');
    await tab.see('Following all machines');
    await s3.putObject({Bucket, Key: 'of-root', Body: 'a'});
    await s3As(user).putObject({Bucket, Key: '<b>final</b>', Body: 'a'});
    await assert.rejects(s3As(user).putObject({Bucket, Key: 'drafts/a', Body: 'a'}), {message: 'Access Denied'});
    await tab.see('Statement 2 (NoDrafts) of inline policy test denies it.');
    await tab.see('<b>final</b>');
    await tab.notSee('of-root');
    await tab.click('Pause');
    await tab.checkAccessibility('trace');

    await tab.open('events', {principal: user.name});
    await tab.find('ObjectCommitted', `${Bucket}<b>final</b>`);

    await tab.open('overview');
    await tab.see('Busiest buckets');
    await tab.page.waitForSelector('[aria-label="Busiest users"] a[href="#/trace?user=root"]');
  });
});

test('a user with admin:GetStatus sees the charts, but no names and no requests', async () =>
  as(await createUser('monitor', [{Effect: 'Allow', Action: 'admin:GetStatus', Resource: '*'}]), async tab => {
    await tab.open('overview');
    await tab.see('Requests per second');
    await tab.notSee('Busiest');
    for (const [path, status] of Object.entries({traffic: 200, 'traffic/busiest': 403, trace: 403}))
      assert.equal(await tab.page.evaluate(async to => (await fetch('api/v1/' + to)).status, path), status);
    await tab.open('trace');
    await tab.see('No access');
  }));
