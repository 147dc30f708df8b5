import assert from 'node:assert/strict';
import {test} from 'node:test';
import {as, createBucket, createUser, root, s3, unique} from './harness.js';

async function configure(tab, Bucket) {
  await tab.open('buckets');
  await tab.click('Create bucket');
  await tab.fill('Name', 'Not Valid');
  await tab.click('Create');
  await tab.see('not valid');
  await tab.fill('Name', Bucket);
  await tab.submit('Create');
  await s3.headBucket({Bucket});

  await tab.open('bucket', {bucket: Bucket});
  await tab.click('Enable versioning');
  await tab.find('Suspend versioning');
  assert.equal((await s3.getBucketVersioning({Bucket})).Status, 'Enabled');

  await tab.click('Configure Object Lock');
  await tab.fill('Default retention', 'GOVERNANCE');
  await tab.fill('Period', '3');
  await tab.submit('Save');
  await tab.see('governance, 3 days');
  await tab.loaded();
  const {ObjectLockConfiguration} = await s3.getObjectLockConfiguration({Bucket});
  assert.deepEqual(ObjectLockConfiguration.Rule.DefaultRetention, {Mode: 'GOVERNANCE', Days: 3});

  // The form cannot express this rule, which must survive.
  const tagged = {ID: 'tagged', Status: 'Enabled', Filter: {Tag: {Key: 'a', Value: 'b'}}, Expiration: {Days: 9}};
  await s3.putBucketLifecycleConfiguration({Bucket, LifecycleConfiguration: {Rules: [tagged]}});
  await tab.open('bucket', {bucket: Bucket});
  await tab.click('Add lifecycle rule');
  await tab.fill('Name', 'logs');
  await tab.fill('Prefix', 'logs/');
  await tab.fill('Delete objects after days', '30');
  await tab.submit('Add');
  await tab.see('delete after 30 days');
  assert.deepEqual((await s3.getBucketLifecycleConfiguration({Bucket})).Rules, [
    tagged,
    {ID: 'logs', Status: 'Enabled', Filter: {Prefix: 'logs/'}, Expiration: {Days: 30}},
  ]);

  await tab.click('Add CORS rule');
  await tab.fill('Origins', 'https://a.example');
  await tab.submit('Add');
  await tab.see('https://a.example');
  assert.deepEqual((await s3.getBucketCors({Bucket})).CORSRules[0].AllowedMethods, ['GET', 'HEAD']);
  await tab.click('Remove', 'a.example');
  await tab.submit('Remove');
  await tab.notSee('a.example');
  await assert.rejects(s3.getBucketCors({Bucket}), {name: 'NoSuchCORSConfiguration'});

  await tab.click('Add notification');
  await tab.fill('Suffix', '.jpg');
  await tab.submit('Add');
  await tab.see('s3:ObjectCreated:*');
  assert.equal((await s3.getBucketNotificationConfiguration({Bucket})).QueueConfigurations.length, 1);

  await tab.click('Edit policy');
  const template = await tab.find('Template');
  await tab.fill(
    'Template',
    await template.evaluate(select => [...select.options].find(one => /public/i.test(one.text)).value),
  );
  await tab.submit('Save');
  await tab.find('Delete policy');
  assert.match((await s3.getBucketPolicy({Bucket})).Policy, new RegExp(Bucket));
}

async function remove(tab, Bucket) {
  await tab.open('buckets', {prefix: Bucket});
  await tab.click('Delete', Bucket);
  await tab.fill(`Type ${Bucket} to confirm`, Bucket);
  await tab.click('Delete bucket');
}

test('root creates, configures and deletes a bucket', () =>
  as(root, async tab => {
    const Bucket = unique('photos');
    await configure(tab, Bucket);
    await tab.click('Set quota');
    await tab.fill('Number of objects', '1000');
    await tab.submit('Save');
    await tab.see('0 of 1,000');
    await tab.checkAccessibility('bucket-settings');
    await remove(tab, Bucket);
    await tab.see(`Deleted ${Bucket}`);
    await assert.rejects(s3.headBucket({Bucket}), {name: 'NotFound'});
    await tab.click('Undo');
    await tab.see(`Undeleted ${Bucket}`);
    assert.equal((await s3.getBucketVersioning({Bucket})).Status, 'Enabled');
  }));

test('a user creates and manages one bucket, and only reads a shared one', async () => {
  const shared = await createBucket('shared');
  const hidden = await createBucket('hidden');
  await s3.putObject({Bucket: shared, Key: 'a', Body: Buffer.alloc(2048)});
  const Bucket = unique('own');
  const user = await createUser('reader', [
    {Effect: 'Allow', Action: 's3:*', Resource: [`arn:aws:s3:::${Bucket}`, `arn:aws:s3:::${Bucket}/*`]},
    {Effect: 'Allow', Action: 's3:ListBucket', Resource: `arn:aws:s3:::${shared}`},
  ]);
  await as(user, async tab => {
    await configure(tab, Bucket);
    assert.equal(await tab.has('Set quota'), false);
    await tab.open('buckets');
    await tab.see('2.00 KiB');
    await tab.notSee(hidden);
    await tab.checkAccessibility('buckets');
    await tab.open('bucket', {bucket: shared});
    await tab.see('do not allow you to see this setting');
    await tab.open('buckets');
    assert.equal(await tab.has('Delete', shared), false);
    await remove(tab, Bucket);
    await tab.see(`Deleted ${Bucket}`);
  });
});

test('signing in and out works by keyboard', () =>
  as(null, async tab => {
    const {keyboard} = tab.page;
    await tab.find('Access key');
    await keyboard.type(root.accessKeyId);
    await keyboard.press('Tab');
    await keyboard.type('wrong\n');
    await tab.see('secret key is wrong');
    await tab.checkAccessibility('sign-in');
    await tab.fill('Secret key', root.secretAccessKey);
    await keyboard.press('Enter');
    await tab.find('Create bucket');
    await keyboard.type('go');
    await tab.page.waitForFunction(() => location.hash === '#/overview');
    await tab.click('Sign out');
    await tab.find('Access key');
  }));
