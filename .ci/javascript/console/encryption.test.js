import assert from 'node:assert/strict';
import {test} from 'node:test';
import {as, createBucket, createUser, eventually, read, root, s3, unique} from './harness.js';

test('root creates, disables and enables a key', async () => {
  const Bucket = await createBucket('encryption');
  const name = unique('key');
  await as(root, async tab => {
    await tab.open('encryption');
    await tab.click('Create key');
    await tab.fill('Key name', name);
    await tab.submit('Create');
    await tab.see(name);
    await eventually(() =>
      s3.putObject({Bucket, Key: 'k', Body: 'text', ServerSideEncryption: 'aws:kms', SSEKMSKeyId: name}),
    );
    await tab.checkAccessibility('encryption');

    // The newest key is in the last row.
    await tab.page.locator('tbody tr:last-child button:last-child').click();
    await tab.submit('Disable');
    await tab.see('Disabled');
    await eventually(() => assert.rejects(read(Bucket, 'k')));
    await tab.page.locator('tbody tr:last-child button:last-child').click();
    await tab.submit('Enable');
    assert.equal(await eventually(() => read(Bucket, 'k')), 'text');
  });
});

test('a user who may only list keys gets no controls', async () => {
  const user = await createUser('key-reader', [{Effect: 'Allow', Action: 'admin:ListEncryptionKeys', Resource: '*'}]);
  await as(user, async tab => {
    await tab.open('encryption');
    await tab.see('master');
    assert.equal(await tab.page.$('tbody button, .heading button'), null);
  });
});
