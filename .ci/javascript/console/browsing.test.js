// Bucket labels, views of a directory, the controls that each user gets, and the place of notices.
import assert from 'node:assert/strict';
import {test} from 'node:test';
import {fileURLToPath} from 'node:url';
import {as, createBucket, createUser, eventually, iam, root, s3, unique} from './harness.js';

const Bucket = await createBucket('browsing', {ObjectLockEnabledForBucket: true});
const arn = `arn:aws:s3:::${Bucket}`;
const FILES = {'a.csv': 20, 'b-Report.pdf': 3, 'c.png': 100, d: 1, 'report.zip': 9, 'z-report.txt': 500};
for (const [name, size] of Object.entries(FILES))
  await s3.putObject({Bucket, Key: 'home/' + name, Body: 'x'.repeat(size)});
await s3.putObject({Bucket, Key: 'top.txt', Body: 'x'});

const allow = (Action, Resource, Condition) => ({Effect: 'Allow', Action, Resource, Condition});
const texts = (tab, selector) =>
  tab.page.$$eval(selector, all => all.filter(one => one.checkVisibility()).map(one => one.textContent));
const seeNames = (tab, names) => eventually(async () => assert.deepEqual(await texts(tab, 'tbody .named'), names));

async function assertControls(tab, page, parameters, expected) {
  await tab.open(page, {bucket: Bucket, ...parameters});
  assert.equal([...new Set(await texts(tab, 'main :is(button, a.button):not(th *)'))].join(', '), expected);
}

test('the console opens on buckets, whose labels agree with anonymous requests', () =>
  as(root, async tab => {
    await tab.open('');
    await tab.find('Create bucket');
    const at = {Bucket: await createBucket('label', {ObjectOwnership: 'ObjectWriter'})};
    const block = PublicAccessBlockConfiguration => s3.putPublicAccessBlock({...at, PublicAccessBlockConfiguration});
    const Policy = JSON.stringify({
      Statement: [{...allow('s3:ListBucket', `arn:aws:s3:::${at.Bucket}`), Principal: '*'}],
    });
    for (const [change, label] of [
      [() => {}, 'May be public'],
      [() => s3.putBucketAcl({...at, ACL: 'public-read'}), 'Public'],
      [() => block({IgnorePublicAcls: true}), 'Private'],
      [() => s3.putBucketPolicy({...at, Policy}), 'Public'],
      [() => block({IgnorePublicAcls: true, RestrictPublicBuckets: true}), 'Private'],
    ]) {
      await change();
      await tab.open('buckets', {prefix: at.Bucket});
      assert.deepEqual(await texts(tab, 'tbody .badge'), [label]);
      await eventually(async () =>
        assert.equal((await fetch(`${process.env.AWS_ENDPOINT_URL}/${at.Bucket}`)).ok, label === 'Public'),
      );
    }
  }));

test('a directory has icons and local dates, and is sorted and filtered', () =>
  as(root, async tab => {
    await tab.page.emulateTimezone('Asia/Tokyo');
    await tab.page.reload();
    await tab.find('Create bucket');
    await tab.open('objects', {bucket: Bucket, prefix: 'home/'});
    const kinds = await tab.page.$$eval('tbody .icon', all => all.map(one => one.dataset.kind));
    assert.deepEqual(kinds, ['table', 'pdf', 'image', 'file', 'archive', 'text']);
    const {LastModified} = await s3.headObject({Bucket, Key: 'home/a.csv'});
    const local = await tab.page.evaluate(
      ms => new Date(ms).toLocaleTimeString([], {timeStyle: 'short'}),
      +LastModified,
    );
    assert.ok((await texts(tab, 'tbody time'))[0].endsWith(local));
    await tab.click('Sort by modified');
    await seeNames(tab, Object.keys(FILES).reverse());
    await tab.click('Sort by size');
    await (await tab.find('Filter by name')).type('rep');
    await seeNames(tab, ['z-report.txt', 'report.zip', 'b-Report.pdf']);
    assert.equal(await tab.has('Download as zip'), false);
    await tab.page.reload();
    await tab.click('Sort by size');
    await seeNames(tab, ['b-Report.pdf', 'report.zip', 'z-report.txt']);
  }));

test('a view that does not cover a directory says so, and still finds names by their start', () =>
  as(root, async tab => {
    await Promise.all([...'0123456789', 'x1'].map(name => s3.putObject({Bucket, Key: `large/${name}`, Body: name})));
    await tab.page.setRequestInterception(true);
    tab.page.on('request', request => request.continue({url: request.url().replace('max-keys=1000', 'max-keys=1')}));
    await tab.open('objects', {bucket: Bucket, prefix: 'large/', sort: '-sizeBytes'});
    await tab.see('cover only its first 10 names');
    await tab.fill('Filter by name', 'x');
    await seeNames(tab, ['x1']);
    await tab.see('all that start with exactly "x"');
  }));

test('a read-only user is offered no change', async () =>
  as(await createUser('reader', [allow(['s3:Get*', 's3:List*'], [arn, arn + '/*'])]), async tab => {
    await assertControls(tab, 'buckets', {}, 'Filter, Open by name, Settings');
    await tab.see('Private');
    await assertControls(tab, 'objects', {}, 'Refresh, Show deleted, Settings, Download as zip, Download');
    assert.deepEqual(await texts(tab, '[type=checkbox]'), []);
    await assertControls(tab, 'object', {key: 'top.txt'}, 'Download, Share');
    await assertControls(tab, 'bucket', {}, 'Objects');
    assert.equal(await tab.has('History'), false);
  }));

test('a user with one prefix keeps its actions there, and only there', async () => {
  const user = await createUser('home', [
    allow(['s3:GetObject', 's3:PutObject', 's3:DeleteObject'], arn + '/home/*'),
    allow('s3:ListBucket', arn, {StringLike: {'s3:prefix': 'home/*'}}),
  ]);
  await as(user, async tab => {
    await assertControls(tab, 'buckets', {}, 'Filter, Open by name');
    await tab.see('Unknown');
    await assertControls(tab, 'objects', {}, 'Refresh');
    await assertControls(
      tab,
      'objects',
      {prefix: 'home/'},
      'Refresh, Show deleted, Upload files, Upload directory, Create directory, Download as zip, Delete selected, Download',
    );
    await assertControls(tab, 'object', {key: 'home/a.csv'}, 'Download, Share, Delete, Edit metadata');
    assert.deepEqual(await texts(tab, '.crumbs [href]'), ['Buckets', 'home']);
  });
});

test('admin actions are offered only on the resources that a policy names', async () => {
  const [other, managed] = await Promise.all([createBucket('other'), createUser('managed')]);
  const user = await createUser('deputy', [
    allow(['admin:ListSnapshots', 'iam:GetUser'], '*'),
    allow(['admin:CreateSnapshot', 'iam:DeleteUser'], [arn, `arn:aws:iam::*:user/${managed.name}`]),
    {Effect: 'Deny', Action: 'iam:CreateAccessKey', Resource: '*'},
  ]);
  await as(user, async tab => {
    await assertControls(tab, 'snapshots', {}, 'Take a snapshot, Show snapshots');
    await assertControls(tab, 'snapshots', {bucket: other}, 'Show snapshots');
    await assertControls(tab, 'user', {name: managed.name}, 'Delete user');
    await assertControls(tab, 'user', {name: user.name}, '');
    await assertControls(tab, 'keys', {}, 'Disable, Delete');
    for (const query of ['actions=s3:Typo', 'names=role:x', Array(129).fill('names=x').join('&')])
      assert.equal(
        await tab.page.evaluate(async to => (await fetch(to)).status, 'api/v1/own-permissions?' + query),
        400,
      );
  });
});

test('controls that need a second permission are offered only with it', async () => {
  const [managed, own, other] = [await createUser('seen'), unique('own'), unique('other')];
  for (const GroupName of [own, other]) await iam.createGroup({GroupName});
  const user = await createUser('seen', [
    allow(['s3:*', 'cyx:*'], [arn, arn + '/*']),
    allow(['admin:ListSnapshots', 'admin:CreateSnapshot', 'admin:DeleteSnapshot', 'admin:ForkBucket'], '*'),
    allow(['admin:PurgeObject', 'iam:List*', 'iam:CreateUser'], '*'),
    allow(
      ['iam:GetUser', 'iam:AddUserToGroup'],
      [`arn:aws:iam::*:user/${managed.name}`, `arn:aws:iam::*:group/${own}`],
    ),
    {Effect: 'Deny', Action: ['admin:ListNotificationTargets', 'admin:ListPolicyTemplates'], Resource: '*'},
    {Effect: 'Deny', Action: 's3:DeleteObject', Resource: arn + '/top.txt'},
    {Effect: 'Deny', Action: 's3:AbortMultipartUpload', Resource: '*'},
  ]);
  await as(user, async tab => {
    const assertFields = async (control, selector, expected) => {
      await tab.click(control);
      await tab.find('Cancel');
      assert.deepEqual(await texts(tab, 'dialog ' + selector), expected);
      await tab.click('Cancel');
    };
    await assertControls(tab, 'snapshots', {}, 'Take a snapshot, Set a schedule, Show snapshots');
    await assertFields('Set a schedule', 'label', ['Interval in hours', 'Snapshots to keep']);
    await tab.open('users', {search: 'seen-'});
    assert.deepEqual(await texts(tab, 'tbody a'), [managed.name]);
    await assertFields('Create user', 'label', ['User name']);
    await tab.open('user', {name: managed.name});
    await assertFields('Add to group', 'select', [own]);
    await tab.open('bucket', {bucket: Bucket});
    assert.deepEqual([await tab.has('Add CORS rule'), await tab.has('Add notification')], [true, false]);
    await assertFields('Add lifecycle rule', '.field:has([type=number]) label', [
      'Delete objects after days',
      'Delete old versions after days',
    ]);
    await assertFields('Edit policy', 'select', []);
    for (const key of ['top.txt', 'home/d']) {
      await tab.open('history', {bucket: Bucket, key});
      assert.equal(await tab.has('Purge'), key !== 'top.txt');
    }
  });
});

test('no link or form leads to a certain denial', async () => {
  const deny = (Action, Resource, Condition) => ({...allow(Action, Resource, Condition), Effect: 'Deny'});
  const user = await createUser('lister', [
    allow(['s3:ListBucket', 's3:DeleteObject'], [arn, arn + '/*']),
    allow(['admin:StartMigration', 'admin:SetReplicationTarget', 'admin:*Snapshot*'], '*'),
    deny('s3:ListBucket', arn, {StringLike: {'s3:prefix': '?*'}}),
    deny(['cyx:*', 'iam:ListAccessKeys'], '*'),
  ]);
  await as(user, async tab => {
    assert.deepEqual(await texts(tab, '[href="#/keys"]'), []);
    await assertControls(tab, 'objects', {}, 'Refresh, Settings, Delete selected');
    assert.deepEqual(await texts(tab, 'tbody [href]'), []);
    assert.deepEqual([await tab.has('Select top.txt'), await tab.has('Select home/')], [true, false]);
    await assertControls(tab, 'jobs', {prefix: 'none'}, '');
    await tab.open('snapshots', {bucket: await createBucket('unread')});
    await tab.click('Take a snapshot');
    await tab.fill('Name', 'closed');
    await tab.submit('Create');
    await tab.find('Delete closed');
    assert.equal(await tab.has('closed'), false);
  });
});

test('uploads and errors cover nothing, and do not follow the user', () =>
  as(root, async tab => {
    await tab.open('objects', {bucket: Bucket, prefix: unique('uploads') + '/'});
    await (await tab.page.$('input[multiple]')).uploadFile(fileURLToPath(import.meta.url));
    await tab.see('Uploaded 1 of 1 file');
    await tab.page.evaluate(async () => {
      for (let i = 0; i < 20; i++) (await import('./ui.js')).toast(new Error('Failure ' + i));
    });
    for (const width of [1280, 390]) {
      await tab.page.setViewport({width, height: 700});
      const [view, toasts, uploads] = await tab.page.$$eval('#view, #toasts, #uploads', all =>
        all.map(one => one.getBoundingClientRect().toJSON()),
      );
      assert.ok(view.height > 300 && view.bottom <= toasts.top && toasts.bottom <= uploads.top && uploads.bottom < 701);
    }
    await tab.open('users');
    await tab.notSee('Failure');
    await tab.notSee('Uploaded');
  }));
