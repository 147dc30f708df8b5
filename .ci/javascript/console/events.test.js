import {test} from 'node:test';
import {as, createUser, root, s3, unique} from './harness.js';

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
