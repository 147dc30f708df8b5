import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { as, createBucket, createUser, read, root, s3 } from './harness.js';

const restoreFirst = 'Restore ' + createHash('md5').update('first').digest('hex');

async function overwrite(Bucket, Key) {
  await s3.putObject({ Bucket, Key, Body: 'first' });
  await s3.putObject({ Bucket, Key, Body: 'second' });
}

test('root compares moments and restores a deleted object', async () => {
  const Bucket = await createBucket('history');
  await overwrite(Bucket, 'note');
  await s3.deleteObject({ Bucket, Key: 'note' });
  await as(root, async (tab) => {
    await tab.open('history', { bucket: Bucket, key: 'note' });
    await tab.click(restoreFirst);
    await tab.see('Restored 1 key');
    assert.equal(await read(Bucket, 'note'), 'first');
    await tab.open('history', { bucket: Bucket });
    await tab.see('added');
    await tab.checkAccessibility('history');
  });
});

test('a user restores only the keys that it may write', async () => {
  const Bucket = await createBucket('history');
  await overwrite(Bucket, 'mine');
  await overwrite(Bucket, 'other');
  const arn = 'arn:aws:s3:::' + Bucket;
  const user = await createUser('history', [
    { Effect: 'Allow', Action: ['s3:List*', 's3:Get*', 'cyx:*'], Resource: [arn, arn + '/*'] },
    { Effect: 'Allow', Action: 's3:PutObject', Resource: arn + '/mine' }]);
  await as(user, async (tab) => {
    await tab.open('history', { bucket: Bucket, key: 'mine' });
    await tab.click(restoreFirst);
    await tab.submit('Restore now');
    await tab.see('Restored 1 key');
    await tab.open('history', { bucket: Bucket, key: 'other' });
    await tab.click(restoreFirst);
    await tab.see('your policies do not allow it');
  });
  assert.equal(await read(Bucket, 'mine'), 'first');
  assert.equal(await read(Bucket, 'other'), 'second');
});
