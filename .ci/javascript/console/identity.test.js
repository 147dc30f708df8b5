import assert from 'node:assert/strict';
import {test} from 'node:test';
import {as, createBucket, createUser, eventually, iam, root, s3, s3As, unique} from './harness.js';

async function copyKey(tab) {
  await tab.see('Copy the secret now');
  const key = {accessKeyId: await tab.value('Access key'), secretAccessKey: await tab.value('Secret key')};
  await tab.click('Close');
  return key;
}

test('root creates a user, and changes its policies', async () => {
  const Bucket = await createBucket('identity');
  await s3.putObject({Bucket, Key: 'k', Body: 'text'});
  const name = unique('reader');
  await as(root, async tab => {
    await tab.open('users');
    await tab.click('Create user');
    await tab.find('Separate tenant account');
    await tab.fill('User name', name);
    await tab.fill('Policy', 'read-only');
    await tab.fill('Limit to bucket', Bucket);
    await tab.submit('Create');
    const client = s3As(await copyKey(tab));
    await eventually(() => client.headObject({Bucket, Key: 'k'}));
    await assert.rejects(client.deleteObject({Bucket, Key: 'k'}), {name: 'AccessDenied'});
    await assert.rejects(client.createBucket({Bucket: unique('other')}), {name: 'AccessDenied'});
    await tab.fill('Bucket', Bucket);
    await tab.click('Check access');
    await tab.see('Allowed. A policy of the user');
    await tab.checkAccessibility('user');

    await tab.click('Add inline policy');
    await tab.fill('Policy name', 'no-buckets');
    await tab.fill('Template', 'Deny creating buckets');
    await tab.see('The policy is valid.');
    await tab.page.locator('.CodeMirror').click();
    await tab.page.keyboard.press('Tab');
    assert.equal(await tab.page.$('.CodeMirror :focus'), null);
    await tab.checkAccessibility('policy-editor');
    await tab.submit('Save');
    assert.deepEqual((await iam.listUserPolicies({UserName: name})).PolicyNames, ['no-buckets']);

    await tab.click('Disable user');
    await tab.submit('Disable');
    await eventually(() => assert.rejects(client.listObjectsV2({Bucket}), {name: 'InvalidAccessKeyId'}));
    await tab.click('Enable user');
    await tab.submit('Enable');
    await eventually(() => client.listObjectsV2({Bucket}));

    await tab.click('Detach');
    await tab.submit('Detach');
    await eventually(() => assert.rejects(client.listObjectsV2({Bucket}), {name: 'AccessDenied'}));
  });
});

test('a group grants its policies to its members', async () => {
  const [Bucket, member] = await Promise.all([createBucket('shared'), createUser('member')]);
  await as(root, async tab => {
    await tab.open('policies');
    await tab.see('read-write');
    await tab.open('groups');
    await tab.click('Create group');
    await tab.fill('Group name', unique('staff'));
    await tab.submit('Create');
    await tab.click('Attach policy');
    await tab.fill('Policy', 'read-write');
    await tab.fill('Limit to bucket', Bucket);
    await tab.submit('Attach');
    await tab.click('Add member');
    await tab.fill('User name', member.name);
    await tab.submit('Add');
    await eventually(() => s3As(member).putObject({Bucket, Key: 'k', Body: 'text'}));
    await tab.click('Disable group');
    await tab.submit('Disable');
    await eventually(() => assert.rejects(s3As(member).listObjectsV2({Bucket}), {name: 'AccessDenied'}));
  });
});

test('a restricted user manages only its own keys', async () => {
  await as(await createUser('own'), async tab => {
    await tab.open('users');
    await tab.see('No access');
    await tab.open('keys');
    await tab.click('Create access key');
    const key = await copyKey(tab);
    await eventually(() => s3As(key).listBuckets({}));
    await tab.click('Delete', key.accessKeyId);
    await tab.submit('Delete');
    await eventually(() => assert.rejects(s3As(key).listBuckets({}), {name: 'InvalidAccessKeyId'}));
  });
});
