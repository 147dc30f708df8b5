// Uses minio-js on the endpoint in the argument. Prints a name and a JSON result on each line.
import {createHash} from 'node:crypto';
import {Readable} from 'node:stream';
import {buffer} from 'node:stream/consumers';
import {Client} from 'minio';
import {AssumeRoleProvider} from 'minio/dist/esm/AssumeRoleProvider.mjs';

const [FILES, LOCKED, KEY] = ['app-files', 'app-locked', 'js/a ü+%'];
const url = new URL(process.argv[2]);
const server = {endPoint: url.hostname, port: Number(url.port), useSSL: false, partSize: 5 << 20};
const keys = {accessKey: 'app', secretKey: 'app-secret'};
const s3 = new Client({...server, ...keys});
const report = (name, value) => console.log(name, JSON.stringify(value));
const outcome = call => call.then(() => 'accepted').catch(error => error.code ?? Promise.reject(error));
const digest = async stream =>
  createHash('sha256')
    .update(await buffer(await stream))
    .digest('hex');

report('put', await s3.putObject(FILES, KEY, 'content', 7, {'Content-Type': 'text/plain', color: 'red'}));
report('stat', {...(await s3.statObject(FILES, KEY)), lastModified: null});
report('range', await digest(s3.getPartialObject(FILES, KEY, 1, 3)));
await s3.putObject(FILES, 'js/large/parts', Readable.from([Buffer.alloc(6 << 20, 'abc')]));
await s3.copyObject(FILES, 'js/copy', `/${FILES}/js/large/parts`);
report('multipart', await digest(s3.getObject(FILES, 'js/copy')));
await s3.setObjectTagging(FILES, KEY, {team: 'a b'});
report('tags', await s3.getObjectTagging(FILES, KEY));
report(
  'list',
  await s3
    .listObjectsV2(FILES, 'js/')
    .map(one => [one.name ?? one.prefix, one.size])
    .toArray(),
);
const [listed] = await s3.extensions.listObjectsV2WithMetadata(FILES, 'js/a').toArray();
report('listed', {...listed, lastModified: null});

const {versionId} = await s3.putObject(LOCKED, 'js', 'first');
await s3.putObjectRetention(LOCKED, 'js', {versionId, mode: 'GOVERNANCE', retainUntilDate: '2099-01-01T00:00:00.000Z'});
report('retention', await s3.getObjectRetention(LOCKED, 'js', {versionId}));
await s3.setObjectLegalHold(LOCKED, 'js', {versionId, status: 'ON'});
report('hold', await s3.getObjectLegalHold(LOCKED, 'js', {versionId}));
report('locked', await outcome(s3.removeObject(LOCKED, 'js', {versionId})));
await s3.removeObject(LOCKED, 'js');
const versions = await s3.listObjects(LOCKED, 'js', true, {IncludeVersion: true}).toArray();
report(
  'versions',
  versions.map(one => [one.isDeleteMarker, one.isLatest]),
);

const link = await s3.presignedPutObject(FILES, 'js/link');
report('presigned-put', (await fetch(link, {method: 'PUT', body: 'link'})).status);
report('presigned-get', await (await fetch(await s3.presignedGetObject(FILES, 'js/link'))).text());

// The client does not tell when it has connected, so write until it hears something.
let record;
s3.listenBucketNotification(FILES, 'js/heard', '', ['s3:ObjectRemoved:*', 's3:ObjectCreated:*']).on(
  'notification',
  heard => {
    record = heard;
  },
);
while (!record) await s3.putObject(FILES, 'js/heard', 'content');
report('listen', {...record.s3.object, sequencer: null, event: record.eventName});

const session = new Client({
  ...server,
  credentialsProvider: new AssumeRoleProvider({stsEndpoint: url.origin, ...keys}),
});
report('session', await digest(session.getObject(FILES, KEY)));
report('denied', await Promise.all([s3, session].map(client => outcome(client.putObject(FILES, 'denied/js', 'x')))));
report('delete', await s3.removeObjects(FILES, [KEY, 'js/copy']));
report('missing', await outcome(s3.getObject(FILES, KEY)));
process.exit(); // The listener cannot be closed until its next message.
