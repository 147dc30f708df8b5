import assert from 'node:assert/strict';
import {test} from 'node:test';
import {as, createUser, eventually, root, s3, unique} from './harness.js';

test('past events are found, and new ones appear', async () => {
  const Bucket = unique('events');
  await s3.createBucket({Bucket});
  await s3.putObject({Bucket, Key: 'before.txt', Body: 'a'});
  await as(root, async tab => {
    await tab.open('events');
    await tab.fill('Bucket', Bucket);
    await tab.click('Search');
    await tab.see('before.txt');
    await s3.putObject({Bucket, Key: 'after.txt', Body: 'b'});
    await tab.see('after.txt');
    await tab.click('Pause');
    await tab.see('Paused.');
    await tab.checkAccessibility('events');
  });
});

test('the events of a bucket name their user', async () => {
  const Bucket = unique('named');
  await s3.createBucket({Bucket});
  await s3.putBucketTagging({Bucket, Tagging: {TagSet: [{Key: 'a', Value: 'b'}]}});
  await s3.putBucketVersioning({Bucket, VersioningConfiguration: {Status: 'Enabled'}});
  await s3.deleteBucket({Bucket});
  await as(root, async tab => {
    await tab.open('events', {bucket: Bucket});
    await eventually(async () => {
      const text = await tab.page.$eval('tbody', rows => rows.innerText);
      for (const change of ['Created', 'Configured', 'RulesChanged', 'Deleted'])
        assert.match(text, new RegExp(`root\\s+Bucket${change}`));
    });
  });
});

test('a user with admin:ListEvents sees who created that user', async () => {
  const actions = ['admin:ListEvents', 'admin:AccessAllAccounts'];
  const user = await createUser(unique('auditor'), [{Effect: 'Allow', Action: actions, Resource: '*'}]);
  await as(user, async tab => {
    await tab.open('audit', {text: user.name});
    await tab.see('CreateAccessKey');
    await tab.see('Succeeded');
    await tab.checkAccessibility('audit');
  });
});
