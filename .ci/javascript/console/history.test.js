import assert from 'node:assert/strict';
import {createHash} from 'node:crypto';
import {test} from 'node:test';
import {as, createBucket, createUser, eventually, read, root, s3} from './harness.js';

const restoreFirst = 'Restore ' + createHash('md5').update('first').digest('hex');

async function overwrite(Bucket, Key) {
  await s3.putObject({Bucket, Key, Body: 'first'});
  await s3.putObject({Bucket, Key, Body: 'second'});
}

async function clickRestoreFirst(tab, bucket, key) {
  await eventually(async () => {
    await tab.open('history', {bucket, key}); // Events follow their commands.
    assert.ok(await tab.has(restoreFirst));
  });
  await tab.click(restoreFirst);
}

test('root compares moments and restores a deleted object', async () => {
  const Bucket = await createBucket('history');
  await overwrite(Bucket, 'note');
  await s3.deleteObject({Bucket, Key: 'note'});
  await as(root, async tab => {
    await clickRestoreFirst(tab, Bucket, 'note');
    await tab.see('Restored 1 key');
    assert.equal(await read(Bucket, 'note'), 'first');
    await tab.open('history', {bucket: Bucket});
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
    {Effect: 'Allow', Action: ['s3:List*', 's3:Get*', 'cyx:*'], Resource: [arn, arn + '/*']},
    {
      Effect: 'Allow',
      Action: 's3:PutObject',
      Resource: arn + '/mine',
      Condition: {StringEquals: {'s3:x-amz-server-side-encryption': 'AES256'}},
    },
  ]);
  await as(user, async tab => {
    await clickRestoreFirst(tab, Bucket, 'mine');
    await tab.submit('Restore now');
    await tab.see('Restored 1 key');
    await tab.open('history', {bucket: Bucket, key: 'other'});
    await tab.see(restoreFirst.split(' ')[1]);
    assert.equal(await tab.has(restoreFirst), false);
    await tab.open('history', {bucket: Bucket});
    await (await tab.find('From slider')).press('ArrowRight');
    await tab.click('Restore to the From moment');
    await tab.see('your policies do not allow it');
  });
  assert.equal(await read(Bucket, 'mine'), 'first');
  assert.equal(await read(Bucket, 'other'), 'second');
});

const keysOf = async Bucket => (await s3.listObjectsV2({Bucket})).Contents.map(one => one.Key);

async function administratorOf(Bucket) {
  const arn = 'arn:aws:s3:::' + Bucket;
  return createUser('alice', [{Effect: 'Allow', Action: ['s3:*', 'cyx:*'], Resource: [arn, arn + '/*']}]);
}

for (const [name, userOf] of [
  ['root', () => root],
  ['a user', administratorOf],
]) {
  test(`${name} finds a mistake on the timeline, and restores a prefix and then the bucket`, async () => {
    const Bucket = await createBucket('reports');
    const user = await userOf(Bucket);
    const keys = ['2026/q1.pdf', '2026/q2.pdf', '2026/q3.pdf', 'budget.xlsx', 'notes.txt'];
    for (const Key of keys) await s3.putObject({Bucket, Key, Body: Key.repeat(300)});
    await as(user, async tab => {
      await s3.deleteObjects({Bucket, Delete: {Objects: keys.slice(0, 4).map(Key => ({Key}))}});
      await s3.putObject({Bucket, Key: 'notes.txt', Body: 'overwritten'});
      await s3.putObject({Bucket, Key: 'summary.txt', Body: 'new'});
      await eventually(async () => {
        await tab.open('history', {bucket: Bucket}); // Events follow their commands.
        assert.ok(await tab.has('Compare', 'deleted 4 objects'));
      });
      assert.equal(await tab.has('Compare', 'another user'), user !== root);
      await tab.click('Compare', 'deleted 4 objects');
      await tab.find('Restore budget.xlsx', 'deleted');
      assert.equal(await tab.has('summary.txt'), false);
      const before = await tab.value('From');
      await (await tab.find('To slider')).press('End');
      await tab.find('summary.txt', 'added');
      await tab.find('notes.txt', 'changed');
      if (user === root) await tab.checkAccessibility('history-diff');

      const {x, y, width} = await (await tab.page.$('.u-over')).boundingBox();
      await tab.page.mouse.move(x + 2, y + 20);
      await tab.page.mouse.down();
      await tab.page.mouse.move(x + width - 2, y + 20, {steps: 4});
      await tab.page.mouse.up();
      await tab.find('notes.txt', 'added');

      await s3.putObject({Bucket, Key: '2026/q4.pdf', Body: 'uploaded since'});
      await tab.open('history', {bucket: Bucket, prefix: '2026/'});
      await tab.click('Restore to before', 'deleted 3 objects');
      await tab.see('3 keys to change');
      assert.deepEqual(await keysOf(Bucket), ['2026/q4.pdf', 'notes.txt', 'summary.txt']);
      await tab.submit('Restore now');
      await tab.see('Restored 3 keys');
      assert.deepEqual(await keysOf(Bucket), [...keys.slice(0, 3), '2026/q4.pdf', 'notes.txt', 'summary.txt']);

      await tab.open('history', {bucket: Bucket});
      await tab.find('Undelete since the From moment');
      assert.equal(await tab.has('Restore to the From moment'), false); // The default is the bucket's creation.
      await tab.click('Undelete since the From moment');
      await tab.see('1 key to change');
      await tab.click('Cancel');
      await tab.fill('From', before);
      await tab.click('Restore to the From moment');
      await tab.submit('Restore now');
      await tab.open('jobs');
      await eventually(async () => assert.deepEqual(await keysOf(Bucket), keys));
      for (const key of keys) await eventually(async () => assert.equal(await read(Bucket, key), key.repeat(300)));
      await tab.see(`Undelete ${Bucket}/2026/`);
      if (user === root) await tab.checkAccessibility('jobs');
    });
  });

  test(`${name} restores a version of a deleted object with one click`, async () => {
    const Bucket = await createBucket('versions');
    await s3.putBucketVersioning({Bucket, VersioningConfiguration: {Status: 'Enabled'}});
    const {VersionId} = await s3.putObject({Bucket, Key: 'a b', Body: 'first', StorageClass: 'STANDARD_IA'});
    await s3.deleteObject({Bucket, Key: 'a b'});
    await as(await userOf(Bucket), async tab => {
      await tab.open('object', {bucket: Bucket, key: 'a b'});
      await tab.click('Restore version ' + VersionId);
      await tab.see('Restored the version');
    });
    assert.equal(await read(Bucket, 'a b'), 'first');
    assert.equal((await s3.headObject({Bucket, Key: 'a b'})).StorageClass, 'STANDARD_IA');
  });
}

test('a user without history actions undoes its deletion and that of another user', async () => {
  const Bucket = await createBucket('undo');
  for (const Key of ['earlier', 'later', 'mine', 'ours', 'theirs']) await s3.putObject({Bucket, Key, Body: Key});
  await s3.deleteObject({Bucket, Key: 'earlier'});
  const arn = 'arn:aws:s3:::' + Bucket;
  const Action = ['s3:ListBucket', 's3:GetObject', 's3:PutObject', 's3:DeleteObject'];
  await as(await createUser('undo', [{Effect: 'Allow', Action, Resource: [arn, arn + '/*']}]), async tab => {
    await s3.deleteObject({Bucket, Key: 'theirs'});
    await tab.open('objects', {bucket: Bucket});
    await tab.fill('Select mine', true);
    await tab.fill('Select ours', true);
    await tab.click('Delete selected');
    await tab.submit('Delete');
    await tab.find('Undo');
    await s3.deleteObject({Bucket, Key: 'later'});
    await tab.click('Undo');
    await tab.see('Undeleted 2 objects.');
    assert.deepEqual(await keysOf(Bucket), ['mine', 'ours']);
    await s3.putObject({Bucket, Key: 'later', Body: 'again'});
    await tab.open('objects', {bucket: Bucket});
    await tab.click('Show deleted');
    await tab.find('Undelete theirs');
    await tab.notSee('earlier');
    await tab.click('Undelete theirs');
    await tab.see('Nothing is deleted here.');
  });
  assert.equal(await read(Bucket, 'theirs'), 'theirs');
});

test('root undeletes a bucket from the list of deleted ones', () =>
  as(root, async tab => {
    const Bucket = await createBucket('undo');
    await s3.putObject({Bucket, Key: 'key', Body: 'kept'});
    await s3.deleteObject({Bucket, Key: 'key'});
    await s3.deleteBucket({Bucket});
    await tab.open('buckets', {prefix: Bucket, deleted: 'true'});
    await tab.click('Undelete ' + Bucket);
    await tab.see(`Undeleted ${Bucket} with 1 object.`);
    assert.equal(await read(Bucket, 'key'), 'kept');
  }));

test('root purges a key, which a user without the action cannot', async () => {
  const Bucket = await createBucket('people');
  await overwrite(Bucket, 'passport');
  await as(await administratorOf(Bucket), async tab => {
    await tab.open('history', {bucket: Bucket, key: 'passport'});
    assert.equal(await tab.has('Purge'), false);
  });
  await as(root, async tab => {
    await tab.open('history', {bucket: Bucket, key: 'passport'});
    await tab.click('Purge');
    await tab.fill('Reason', 'case 92');
    await tab.fill('Type purge to confirm', 'purge');
    await tab.submit('Purge');
    await assert.rejects(read(Bucket, 'passport'), {name: 'NoSuchKey'});
    await tab.open('purges');
    await tab.see(`${Bucket}/passport`);
    await tab.see('case 92 (root)');
    await tab.checkAccessibility('purges');
  });
});

test('root takes, compares, restores, forks, locks and schedules snapshots', () =>
  as(root, async tab => {
    const Bucket = await createBucket('tables');
    await s3.putObject({Bucket, Key: 'orders.csv', Body: 'first'});
    const use = async (control, values, action) => {
      await tab.open('snapshots', {bucket: Bucket});
      await tab.click(control);
      for (const [label, value] of Object.entries(values)) await tab.fill(label, value);
      await tab.submit(action);
    };
    for (const Name of ['monday', 'spare']) await use('Take a snapshot', {Name}, 'Create');
    await s3.putObject({Bucket, Key: 'orders.csv', Body: 'second'});
    await use('Delete spare', {}, 'Delete');
    await assert.rejects(read(`${Bucket}--at--spare`, 'orders.csv'), {name: 'NoSuchBucket'});
    await use('Fork monday', {'New bucket': `${Bucket}-test`}, 'Create');
    assert.equal(await read(`${Bucket}-test`, 'orders.csv'), 'first');
    await use('Lock monday', {Days: '1'}, 'Lock');
    await use('Set a schedule', {}, 'Save');
    await tab.see('Every 24 hours, keeping 30');
    assert.equal(await tab.has('Delete monday'), false);
    await tab.checkAccessibility('snapshots');
    await tab.click('Changes monday');
    await tab.see('orders.csv');
    await tab.submit('Close');
    await use('Restore monday', {}, 'Restore now');
    await tab.see('Restored 1 key');
    assert.equal(await read(Bucket, 'orders.csv'), 'first');
    await tab.open('objects', {bucket: `${Bucket}--at--monday`});
    await tab.see('orders.csv');
  }));

test('root replicates a bucket, pauses it and removes its target', () =>
  as(root, async tab => {
    const [Bucket, copy] = [await createBucket('primary'), await createBucket('standby')];
    for (const name of [Bucket, copy])
      await s3.putBucketVersioning({Bucket: name, VersioningConfiguration: {Status: 'Enabled'}});
    await overwrite(Bucket, 'key');
    await tab.open('jobs');
    await tab.click('Replicate a bucket');
    const values = {
      Bucket,
      'Target bucket': copy,
      'Target endpoint': process.env.AWS_ENDPOINT_URL,
      'Target access key': root.accessKeyId,
      'Target secret key': root.secretAccessKey,
    };
    for (const [label, value] of Object.entries(values)) await tab.fill(label, value);
    await tab.submit('Replicate');
    await tab.see('up to date');
    assert.equal(await read(copy, 'key'), 'second');
    await tab.checkAccessibility('replication');
    await tab.click(`Pause replication/${Bucket}`);
    await tab.see('paused');
    await tab.click(`Remove replication/${Bucket}`);
    await tab.submit('Remove');
    await assert.rejects(s3.getBucketReplication({Bucket}), {name: 'ReplicationConfigurationNotFoundError'});
  }));
