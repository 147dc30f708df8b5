"""Compares what the stores show with the reference."""

import hashlib

from clientchecks.harness import require
from clientchecks.model.cluster import outcome, parse
from clientchecks.model.reference import CUSTOMER_KEY, KMS_KEY, ROOT


def same(what, actual, expected):
    require(actual == expected, f"{what}:\n  expected {expected}\n  got      {actual}")


def attributes(version):
    """Returns the headers that write a version's attributes, and that a GET returns."""
    mode, year = version.retention or (None, None)
    return {
        "Content-Type": f"text/upload-{version.upload}",
        "x-amz-meta-upload": str(version.upload),
        "x-amz-storage-class": None if version.storage_class == "STANDARD" else version.storage_class,
        "x-amz-object-lock-mode": mode,
        "x-amz-object-lock-retain-until-date": year and f"{year}-01-01T00:00:00Z",
        "x-amz-object-lock-legal-hold": "ON" if version.hold else None,
    }


def read(cluster, user, bucket, key, version, store=None, with_locks=True, **query):
    """Reads a version, and compares its content and attributes."""
    secret = cluster.encryption(CUSTOMER_KEY) if version.encryption == CUSTOMER_KEY else {}
    headers, body = cluster.s3(user, "GET", bucket, key, secret, store=store, **query)
    tags = parse(cluster.s3(user, "GET", bucket, key, store=store, tagging="", **query)[1])
    expected = {name: value for name, value in attributes(version).items() if with_locks or "lock" not in name}
    expected["ETag"] = f'"{version.etag}"'
    expected["x-amz-server-side-encryption"] = None if secret else version.encryption
    actual = {name: headers[name] and headers[name].replace(".000Z", "Z") for name in expected}
    actual = {name: None if value in ("OFF", "STANDARD") else value for name, value in actual.items()}
    what = f"{bucket}/{key} {query}"
    same(f"the attributes of {what}", actual, expected)
    same(f"the content of {what}", hashlib.md5(body).hexdigest(), hashlib.md5(version.body).hexdigest())
    same(f"the tags of {what}", [one.text for one in tags.iter("Value")], [version.tag] if version.tag else [])


def entry(element):
    return element.findtext("Key"), element.findtext("ETag", "").strip('"'), int(element.findtext("Size", "0"))


def listing(cluster, user, bucket, point=None):
    """Compares the listing of a point, or of the present."""
    name, query = cluster.locate(bucket.name, point)
    listed = parse(cluster.s3(user, "GET", name, list_type=2, **query)[1]).iter("Contents")
    expected = [(key, one.etag, one.size) for key, one in sorted(bucket.objects(point).items())]
    same(f"the listing of {name} {query}", list(map(entry, listed)), expected)


def versions(cluster, bucket, seen=frozenset(), store=None):
    """Compares the list of versions, and reads those that are not in `seen`. Returns the ids by number."""
    page = parse(cluster.s3(ROOT, "GET", bucket.name, store=store, versions="")[1])
    listed = [one for one in page if one.tag in ("Version", "DeleteMarker")]
    expected = [(key, one) for key in sorted(bucket.keys) for one in reversed(bucket.keys[key])]
    same(
        f"the versions of {bucket.name}",
        [(*entry(one), one.findtext("VersionId") == "null", one.findtext("IsLatest") == "true") for one in listed],
        [(k, one.etag if one.upload else "", one.size, one.null, one == bucket.keys[k][-1]) for k, one in expected],
    )
    ids = {one.number: element.findtext("VersionId") for (_, one), element in zip(expected, listed)}
    for key, one in expected:
        if one.upload and (bucket.name, one) not in seen:
            read(cluster, ROOT, bucket.name, key, one, store, versionId=ids[one.number])
    return ids


def settings(cluster, bucket):
    def setting(name, element):
        return parse(cluster.s3(ROOT, "GET", bucket.name, **{name: ""})[1]).findtext(f".//{element}", "")

    same(f"the versioning of {bucket.name}", setting("versioning", "Status"), bucket.versioning)
    same(f"the encryption of {bucket.name}", setting("encryption", "SSEAlgorithm"), bucket.encryption)
    locking = outcome(lambda: setting("object-lock", "ObjectLockEnabled")) is None
    same(f"Object Lock of {bucket.name}", locking, bucket.locking)


def reports(cluster, world, bucket):
    """Compares the usage, the quota, and the list of snapshots and forks."""
    (usage,) = cluster.get("buckets/usage", names=cluster.name(bucket.name))["buckets"]
    actual = [usage[name] for name in ("sizeBytes", "objects", "quotaBytes", "quotaObjects")]
    same(f"the usage and quota of {bucket.name}", actual, [*bucket.usage(), *bucket.quota])

    entries = cluster.get("snapshots", bucket=cluster.name(bucket.name))["entries"]
    forks = {cluster.name(one.name) for one in world.buckets.values() if one.source == bucket.name}
    same(f"the forks of {bucket.name}", {one["name"] for one in entries if one["fork"]}, forks)
    snapshots = {one["name"]: one for one in entries if not one["fork"]}
    same(f"the snapshots of {bucket.name}", list(snapshots), list(bucket.snapshots()))
    for name, point in bucket.snapshots().items():
        got, what = snapshots[name], f"the snapshot {bucket.name}@{name}"
        size = sum(one.size for one in point.objects.values())
        actual = got["objects"], got["sizeBytes"], got["lockedUntilMs"] > 0
        same(what, actual, (len(point.objects), size, point.locked))
        if not bucket.source and bucket.name not in cluster.fork_sources:  # Forks may share them.
            same(f"the exclusive bytes of {what}", got["exclusiveBytes"], bucket.exclusive_bytes(name))


def point(cluster, bucket, name):
    listing(cluster, ROOT, bucket, name)
    where, query = cluster.locate(bucket.name, name)
    for key, version in bucket.objects(name).items():
        read(cluster, ROOT, where, key, version, with_locks=False, **query)


def disabled_key(cluster, bucket):
    """Requires that exactly the objects under the disabled key are unreadable, at every point."""
    for name in (None, *bucket.points):
        where, query = cluster.locate(bucket.name, name)
        for key, version in bucket.objects(name).items():
            if version.encryption != CUSTOMER_KEY:
                code = outcome(lambda: cluster.s3(ROOT, "GET", where, key, {"Range": "bytes=-1"}, **query))
                same(f"{where}/{key} {query}", code, "KMS.DisabledException" if version.encryption == KMS_KEY else None)


class Audit:
    """Remembers the versions that it has read, so that a comparison after each step stays cheap."""

    def __init__(self, cluster):
        self.cluster, self.seen = cluster, set()

    def changes(self, world, names):
        cluster, ids = self.cluster, {}
        for name in names:
            if bucket := world.buckets.get(name):
                ids |= {(name, number): one for number, one in versions(cluster, bucket, self.seen).items()}
                if (name, bucket.versioning, bucket.encryption) not in self.seen:
                    settings(cluster, bucket)
                    self.seen.add((name, bucket.versioning, bucket.encryption))
                reports(cluster, world, bucket)
            else:
                same(f"the bucket {name}", outcome(lambda: cluster.s3(ROOT, "GET", name)), "NoSuchBucket")
        for version, one in ids.items():
            same(f"the id of the version {version}", one, cluster.version_ids.setdefault(version, one))
        self.seen |= {(name, one) for name in names if name in world.buckets for one in world.buckets[name].live()}

    def everything(self, world):
        self.seen.clear()
        self.changes(world, list(world.buckets))
        for bucket in world.buckets.values():
            listing(self.cluster, ROOT, bucket)
            for name in bucket.points:
                point(self.cluster, bucket, name)
