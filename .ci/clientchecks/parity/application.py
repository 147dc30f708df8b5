"""Uses minio-py on the endpoint in the argument. Prints a name and a JSON result on each line."""

import datetime
import hashlib
import io
import json
import sys

import urllib3
from minio import Minio, MinioAdmin, S3Error
from minio.commonconfig import ComposeSource, CopySource, SnowballObject, Tags
from minio.credentials import AssumeRoleProvider, StaticProvider
from minio.datatypes import PostPolicy
from minio.deleteobjects import DeleteObject
from minio.retention import Retention

from clientchecks.system.stores import repeating

ENDPOINT = sys.argv[1]
HOST, FILES, LOCKED, KEY = ENDPOINT.removeprefix("http://"), "app-files", "app-locked", "py/a ü+%.hook"
PAST, FUTURE = (datetime.datetime(year, 1, 1, tzinfo=datetime.UTC) for year in (2020, 2099))
s3 = Minio(HOST, "app", "app-secret", secure=False)


def report(name, value):
    print(name, json.dumps(value, default=str), flush=True)


def outcome(function, *arguments, **options):
    try:
        function(*arguments, **options)
        return "accepted"
    except S3Error as error:
        return error.code


def put(key, data=b"content", bucket=FILES, client=s3, **options):
    return client.put_object(bucket, key, io.BytesIO(data), len(data), **options)


def digest(key, bucket=FILES, client=s3, **options):
    return hashlib.sha256(client.get_object(bucket, key, **options).data).hexdigest()


def names(prefix, **options):
    return [one.object_name for one in s3.list_objects(FILES, prefix, **options)]


def objects():
    tags = Tags.new_object_tags()
    tags["team"] = "a b"
    report("put", put(KEY, content_type="text/plain", metadata={"Color": "red"}, tags=tags).etag)
    found = s3.stat_object(FILES, KEY)
    report("stat", [found.size, found.content_type, found.metadata["x-amz-meta-color"], found.version_id])
    report("range", digest(KEY, offset=1, length=3))
    report("copy", s3.copy_object(FILES, "py/copy", CopySource(FILES, KEY)).etag)
    report("tags", s3.get_object_tags(FILES, "py/copy"))
    s3.delete_object_tags(FILES, "py/copy")
    report("no-tags", [s3.get_object_tags(FILES, "py/copy"), s3.get_bucket_tags(FILES)])
    report("multipart", put("py/large/parts", b"abc" * (2 << 20), part_size=5 << 20).etag)
    s3.compose_object(FILES, "py/large/both", [ComposeSource(FILES, key) for key in ("py/large/parts", KEY)])
    report("compose", digest("py/large/both"))
    report("list", [names("py/"), names("py/", recursive=True, use_api_v1=True)])
    listed = next(s3.list_objects(FILES, KEY, include_user_meta=True))
    report("listed", {"metadata": listed.metadata, "tags": listed.tags, "class": listed.storage_class})
    report("missing", outcome(s3.stat_object, FILES, "py/missing"))
    report("public-read", outcome(put, "py/acl", metadata={"x-amz-acl": "public-read"}))
    report("reduced", outcome(put, "py/reduced", metadata={"x-amz-storage-class": "REDUCED_REDUNDANCY"}))
    report("delete", list(s3.remove_objects(FILES, [DeleteObject(KEY), DeleteObject("py/missing")])))


def versions_and_locks():
    first = put("py", b"first", LOCKED, retention=Retention("GOVERNANCE", FUTURE)).version_id
    second = put("py", b"second", LOCKED).version_id
    report("no-lock", [s3.is_object_legal_hold_enabled(LOCKED, "py"), s3.get_object_retention(LOCKED, "py")])
    s3.enable_object_legal_hold(LOCKED, "py")
    s3.remove_object(LOCKED, "py")
    listed = list(s3.list_objects(LOCKED, "py", include_version=True))
    report("versions", [[one.is_delete_marker, one.is_latest, one.size or 0] for one in listed])
    report("old-version", digest("py", LOCKED, version_id=first))
    report("retention", s3.get_object_retention(LOCKED, "py", first).retain_until_date)
    report("hold", s3.is_object_legal_hold_enabled(LOCKED, "py", second))
    report("locked", outcome(s3.remove_object, LOCKED, "py", first))
    report("marker-tags", outcome(s3.get_object_tags, LOCKED, "py"))
    report("bypass", list(s3.remove_objects(LOCKED, [DeleteObject("py", first)], bypass_governance_mode=True)))


def links():
    report("presigned-put", urllib3.request("PUT", s3.presigned_put_object(FILES, "py/link"), body=b"link").status)
    report("presigned-get", urllib3.request("GET", s3.presigned_get_object(FILES, "py/link")).data)
    policy = PostPolicy(FILES, FUTURE)
    policy.add_equals_condition("key", "py/form")
    fields = s3.presigned_post_policy(policy) | {"key": "py/form", "file": ("name", b"form")}
    report("form", [urllib3.request("POST", f"{ENDPOINT}/{FILES}", fields=fields).status, digest("py/form")])
    put("py/link", bucket="app-public")
    paths = ("app-public/py/link", "app-public", "app-files/py/link")
    report("anonymous", [urllib3.request("GET", f"{ENDPOINT}/{path}").status for path in paths])


def snowball():
    def upload(*keys, **options):
        entries = [SnowballObject(key, data=io.BytesIO(b"snow"), length=4, mod_time=PAST) for key in keys]
        s3.upload_snowball_objects(FILES, entries, **options)

    upload("py/snow/a", "py/snow/ü/" + "b" * 120)
    upload("py/snow/c", compression=True)
    report("snowball", [[key, digest(key)] for key in names("py/snow/", recursive=True)])
    report("snowball-keeps-time", s3.stat_object(FILES, "py/snow/a").last_modified == PAST)
    report("snowball-denied", [outcome(upload, "denied/snow"), len(names("denied/"))])


def listen():
    # The client does not tell when it has connected.
    with repeating(lambda: put("py/heard", metadata={"Color": "red"})):
        with s3.listen_bucket_notification(FILES, "py/heard") as events:
            record = next(events)["Records"][0]
    report("listen", record["s3"]["object"] | {"sequencer": None, "event": record["eventName"]})


def permissions():
    report("buckets", [bucket.name for bucket in s3.list_buckets()])
    report("denied", [outcome(put, "denied/py"), outcome(put, "py", bucket="private"), outcome(s3.make_bucket, "other")])
    report("own-bucket", [outcome(step, "app-new") for step in (s3.make_bucket, s3.make_bucket, s3.remove_bucket)])
    read = {"Effect": "Allow", "Action": ["s3:GetObject"], "Resource": ["arn:aws:s3:::*"]}
    policy = json.dumps({"Version": "2012-10-17", "Statement": [read]})
    user = {"sts_endpoint": ENDPOINT, "access_key": "app", "secret_key": "app-secret"}
    for name, keys in {
        "service-account": StaticProvider("app-key", "app-secret"),
        "wrong-secret": StaticProvider("app", "wrong-secret"),
        "unknown-key": StaticProvider("nobody", "app-secret"),
        "session": AssumeRoleProvider(**user),
        "reading-session": AssumeRoleProvider(**user, policy=policy),
    }.items():
        client = Minio(HOST, credentials=keys, secure=False, region="us-east-1")
        reads = [outcome(digest, "py/link", bucket, client) for bucket in (FILES, "private")]
        report(name, reads + [outcome(put, key, client=client) for key in ("py/session", "denied/py")])
    admin = MinioAdmin(endpoint=HOST, credentials=StaticProvider("app", "app-secret"), secure=False)
    report("own-keys", [one["accessKey"] for one in json.loads(admin.list_service_account("app"))["accounts"]])


for part in (objects, versions_and_locks, links, snowball, listen, permissions):
    part()
