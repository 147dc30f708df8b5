// Tests round trips with the AWS SDK for JavaScript. Usage: node s3.js ENDPOINT BUCKET BIG_FILE
import assert from 'node:assert/strict';
import {createHash} from 'node:crypto';
import {createReadStream, statSync} from 'node:fs';
import {Readable} from 'node:stream';
import * as s3 from '@aws-sdk/client-s3';
import {Upload} from '@aws-sdk/lib-storage';

const [endpoint, Bucket, bigFile] = process.argv.slice(2);
const client = new s3.S3Client({endpoint, region: 'us-east-1', forcePathStyle: true});

const send = (operation, input) => client.send(new s3[`${operation}Command`]({Bucket, ...input}));

async function assertRejected(name, response) {
  await assert.rejects(response, error => error.name === name || assert.fail(`${error}`));
}

async function digest(stream) {
  const hash = createHash('sha256');
  for await (const block of stream) hash.update(block);
  return hash.digest('hex');
}

await send('CreateBucket');

// Upload a large file as a multipart upload, and as a single stream with a trailing checksum.
const expectedDigest = await digest(createReadStream(bigFile));
const parts = {Bucket, Key: 'parts ü+', Body: createReadStream(bigFile), Metadata: {colour: 'blue'}};
await new Upload({client, params: parts, partSize: 8 << 20, queueSize: 4}).done();
await send('PutObject', {
  Key: 'stream',
  Body: createReadStream(bigFile),
  ContentLength: statSync(bigFile).size,
});
for (const Key of ['parts ü+', 'stream']) {
  const got = await send('GetObject', {Key}); // the SDK also verifies the checksum
  assert.equal(await digest(got.Body), expectedDigest, `content mismatch in ${Key}`);
}
assert.deepEqual((await send('HeadObject', {Key: 'parts ü+'})).Metadata, {colour: 'blue'});

// Upload a stream of unknown length.
const words = ['some', ' ', 'words'];
await new Upload({client, params: {Bucket, Key: 'words', Body: Readable.from(words)}}).done();
const range = await send('GetObject', {Key: 'words', Range: 'bytes=5-'});
assert.equal(await range.Body.transformToString(), 'words');

for (const ChecksumAlgorithm of ['CRC32', 'CRC32C', 'SHA1', 'SHA256']) {
  const put = await send('PutObject', {Key: 'sum', Body: 'x', ChecksumAlgorithm});
  const head = await send('HeadObject', {Key: 'sum', ChecksumMode: 'ENABLED'});
  assert.equal(head[`Checksum${ChecksumAlgorithm}`], put[`Checksum${ChecksumAlgorithm}`]);
}

await assertRejected('PreconditionFailed', send('PutObject', {Key: 'sum', Body: 'y', IfNoneMatch: '*'}));
await assertRejected('NoSuchKey', send('GetObject', {Key: 'none'}));
await send('CopyObject', {Key: 'copy', CopySource: `${Bucket}/${encodeURIComponent('parts ü+')}`});

const keys = [];
for await (const page of s3.paginateListObjectsV2({client, pageSize: 2}, {Bucket})) {
  keys.push(...page.Contents.map(object => object.Key));
}
assert.deepEqual(keys, ['copy', 'parts ü+', 'stream', 'sum', 'words']);
const deleted = await send('DeleteObjects', {Delete: {Objects: keys.map(Key => ({Key}))}});
assert.equal(deleted.Deleted.length, keys.length);
await send('DeleteBucket');
