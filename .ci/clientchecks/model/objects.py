"""Operations on single objects."""

from dataclasses import replace
from urllib.parse import quote

from clientchecks.model import audit
from clientchecks.model.audit import same
from clientchecks.model.cluster import Refused, outcome, parse, xml
from clientchecks.model.operation import Operation, only_if, pick
from clientchecks.model.reference import CUSTOMER_KEY, KEYS, KMS_KEY, READ_WRITE, ROOT, Version

# Inline, packed and streamed objects are stored in different ways.
SIZES = (0, 10, 200, 3000, 3000, 40_000, 40_000, 1_100_000)
TAGS = ("", "red", "blue")
MODES = ("GOVERNANCE", "COMPLIANCE")


def new_version(chance, serial, locking):
    size = chance.choice(SIZES)
    return Version(
        upload=serial,
        seed=chance.getrandbits(32),
        size=size and size + chance.randrange(100),
        multipart=chance.random() < 0.15,
        tag=chance.choice(TAGS),
        retention=(chance.choice(MODES), 2100) if locking and chance.random() < 0.4 else (),
        hold=locking and chance.random() < 0.2,
    )


def write_headers(version):
    headers = audit.attributes(version) | {"x-amz-tagging": version.tag and f"colour={version.tag}"}
    return {name: value for name, value in headers.items() if value}


def upload(cluster, user, bucket, key, version, headers=None, store=None):
    headers = write_headers(version) | (headers or {})
    if not version.multipart:
        cluster.s3(user, "PUT", bucket, key, headers, version.body, store)
        return
    upload_id = parse(cluster.s3(user, "POST", bucket, key, headers, store=store, uploads="")[1]).findtext("UploadId")
    secret = {name: value for name, value in headers.items() if "customer" in name}
    try:
        part, _ = cluster.s3(user, "PUT", bucket, key, secret, version.body, store, uploadId=upload_id, partNumber=1)
        parts = xml(CompleteMultipartUpload=xml(Part=xml(PartNumber=1, ETag=part["ETag"])))
        cluster.s3(user, "POST", bucket, key, secret, parts, store, uploadId=upload_id)
    except Refused:
        cluster.s3(user, "DELETE", bucket, key, store=store, uploadId=upload_id)
        raise


def pick_version(chance, bucket, markers=False):
    pairs = ((key, one) for key in bucket.keys for one in bucket.versions(key))
    return pick(chance, ((key, one.number) for key, one in pairs if one.upload or markers))


def bypass_header(bypass):
    return {"x-amz-bypass-governance-retention": "true"} if bypass else {}


class Put(Operation):
    weight = 12
    goals = ("no allow", "deny", "quota", "condition", "multipart", KMS_KEY, CUSTOMER_KEY)
    goals += ("replicated", "after a purge")

    @property
    def atomic(self):
        return not self.version.multipart

    def choose(self, chance, world, bucket):
        self.key = chance.choice(KEYS)
        self.encryption = chance.choice((None, None, None, KMS_KEY, CUSTOMER_KEY))
        self.version = replace(
            new_version(chance, self.serial, bucket.locking),
            encryption=self.encryption or bucket.encryption,
            storage_class=chance.choice(("STANDARD", "STANDARD", "STANDARD_IA")),
        )
        self.if_absent = not self.version.multipart and chance.random() < 0.15

    def denials(self, world, bucket):
        return world.denials(self.user, "write lock" if self.version.locks() else "write", self.bucket, self.key)

    def guards(self, world, bucket):
        guards = {"condition"} if self.if_absent and bucket.current(self.key) else set()
        return guards | ({"quota"} if bucket.exceeds_quota(self.version.size) else set())

    def effects(self, world, bucket):
        effects = {self.version.encryption, self.version.multipart and "multipart", bucket.replica and "replicated"}
        return effects | {"after a purge" for point in bucket.points.values() if self.key in point.purged}

    def headers(self, cluster):
        return cluster.encryption(self.encryption) | ({"If-None-Match": "*"} if self.if_absent else {})

    def send(self, cluster, world, bucket):
        upload(cluster, self.user, self.bucket, self.key, self.version, self.headers(cluster))

    def apply(self, world, bucket):
        bucket.add(self.key, self.version)


class Copy(Put):
    """Copies from the present or a snapshot of any bucket. It keeps the content and the tags."""

    weight = 4
    goals = ("done", "no allow", "quota", "from a snapshot")

    def choose(self, chance, world, bucket):
        super().choose(chance, world, bucket)
        source = pick(chance, world.buckets.values())
        self.source, self.snapshot = source.name, chance.choice((None, *source.snapshots()))
        self.source_key, old = pick(chance, source.objects(self.snapshot).items())
        only_if(not old.multipart and old.encryption != CUSTOMER_KEY)
        self.version = replace(self.version, seed=old.seed, size=old.size, tag=old.tag, multipart=False)

    def denials(self, world, bucket):
        rights = "read history" if self.snapshot else "read"
        return super().denials(world, bucket) | world.denials(self.user, rights, self.source, self.source_key)

    def effects(self, world, bucket):
        return {self.snapshot and "from a snapshot"}

    def send(self, cluster, world, bucket):
        source = f"{cluster.name(cluster.locate(self.source, self.snapshot)[0])}/{self.source_key}"
        headers = write_headers(replace(self.version, tag="")) | self.headers(cluster)
        headers |= {"x-amz-copy-source": quote(source), "x-amz-metadata-directive": "REPLACE"}
        cluster.s3(self.user, "PUT", self.bucket, self.key, headers)


class Get(Operation):
    weight = 6
    goals = ("done", "no allow", "deny", "missing", "customer key", "past", f"isolated from {READ_WRITE}")

    def choose(self, chance, world, bucket):
        self.point = chance.choice((None, None, *bucket.points))
        self.key = pick(chance, bucket.objects(self.point) if self.point else KEYS)
        self.without_key = chance.random() < 0.3

    def denials(self, world, bucket):
        denials = world.denials(self.user, "read history" if self.point else "read", self.bucket, self.key)
        exists = self.key in bucket.objects(self.point)
        return denials if exists else denials | world.denials(self.user, "list", self.bucket)

    def guards(self, world, bucket):
        if not (version := bucket.objects(self.point).get(self.key)):
            return {"missing"}
        return {"customer key"} if self.without_key and version.encryption == CUSTOMER_KEY else set()

    def effects(self, world, bucket):
        return {self.point and "past"}

    def reached(self, world):
        if self.user == READ_WRITE and self.refusals(world) == {"other account"}:
            return {f"Get: isolated from {READ_WRITE}"}
        return super().reached(world)

    def send(self, cluster, world, bucket):
        where, query = cluster.locate(self.bucket, self.point)
        version = bucket.objects(self.point).get(self.key)
        if self.guards(world, bucket):
            cluster.s3(self.user, "GET", where, self.key, **query)
        else:
            audit.read(cluster, self.user, where, self.key, version, with_locks=not self.point, **query)

    def touched(self):
        return []


class Delete(Operation):
    weight = 4
    atomic = True
    goals = ("done", "no allow", "deny", "root is denied", "key policy", "marker")

    def choose(self, chance, world, bucket):
        self.key = pick(chance, bucket.objects())

    def denials(self, world, bucket):
        return world.denials(self.user, "delete", self.bucket, self.key)

    def effects(self, world, bucket):
        return {bucket.versioning and "marker"}

    def send(self, cluster, world, bucket):
        cluster.s3(self.user, "DELETE", self.bucket, self.key)

    def apply(self, world, bucket):
        bucket.delete(self.key)


class OnVersion(Operation):
    """An operation that names a version."""

    atomic = True
    rights = ""

    def denials(self, world, bucket):
        return world.denials(self.user, self.rights, self.bucket, self.key)

    def target(self, bucket):
        return bucket.version(self.key, self.number)

    def request(self, cluster, bucket, method, headers=None, body=b"", **query):
        version_id = cluster.version_id(self.bucket, self.target(bucket))
        cluster.s3(self.user, method, self.bucket, self.key, headers, body, versionId=version_id, **query)


class DeleteVersion(OnVersion):
    weight = 3
    goals = ("done", "no allow", "hold", "governance", "compliance", "bypass", "marker")

    def choose(self, chance, world, bucket):
        only_if(bucket.versioning and not bucket.replica)
        self.key, self.number = pick_version(chance, bucket, markers=True)
        self.bypass = bool(self.target(bucket).retention) and chance.random() < 0.5
        self.rights = "erase bypass" if self.bypass else "erase"

    def guards(self, world, bucket):
        return self.target(bucket).locks(self.bypass)

    def effects(self, world, bucket):
        return {self.bypass and "bypass", not self.target(bucket).upload and "marker"}

    def send(self, cluster, world, bucket):
        self.request(cluster, bucket, "DELETE", bypass_header(self.bypass))

    def apply(self, world, bucket):
        bucket.remove(self.key, self.number)


class Tag(OnVersion):
    weight = 3
    rights = "write"

    def choose(self, chance, world, bucket):
        self.key, self.number = pick_version(chance, bucket)
        self.tag = pick(chance, (tag for tag in TAGS if tag and tag != self.target(bucket).tag))

    def send(self, cluster, world, bucket):
        body = xml(Tagging=xml(TagSet=xml(Tag=xml(Key="colour", Value=self.tag))))
        self.request(cluster, bucket, "PUT", body=body, tagging="")

    def apply(self, world, bucket):
        bucket.change(self.key, self.number, tag=self.tag)


class Hold(OnVersion):
    weight = 2
    rights = "lock"

    def choose(self, chance, world, bucket):
        only_if(bucket.locking)
        self.key, self.number = pick_version(chance, bucket)
        self.hold = not self.target(bucket).hold

    def send(self, cluster, world, bucket):
        body = xml(LegalHold=xml(Status="ON" if self.hold else "OFF"))
        self.request(cluster, bucket, "PUT", body=body, legal_hold="")

    def apply(self, world, bucket):
        bucket.change(self.key, self.number, hold=self.hold)


class Retain(OnVersion):
    """Sets, extends or tries to shorten a retention."""

    weight = 3
    rights = "lock"
    goals = ("done", "compliance")

    def choose(self, chance, world, bucket):
        only_if(bucket.locking)
        self.key, self.number = pick_version(chance, bucket)
        mode, year = self.target(bucket).retention or (chance.choice(MODES), 2100)
        self.retention = mode, year + chance.choice((-1, 1))

    def guards(self, world, bucket):
        old = self.target(bucket).retention
        return {old[0].lower()} if self.retention < old else set()

    def send(self, cluster, world, bucket):
        mode, year = self.retention
        body = xml(Retention=xml(Mode=mode, RetainUntilDate=f"{year}-01-01T00:00:00Z"))
        self.request(cluster, bucket, "PUT", body=body, retention="")

    def apply(self, world, bucket):
        bucket.change(self.key, self.number, retention=self.retention)


class Purge(Operation):
    weight = 2
    goals = ("done", "no allow", "hold", "compliance", "snapshot lock", "in a snapshot", "in the history", "forked")

    def choose(self, chance, world, bucket):
        only_if(not bucket.replica)
        past = [key for point in bucket.points.values() for key in point.objects]
        self.key = pick(chance, past + [key for key in bucket.keys for one in bucket.versions(key) if one.upload])
        self.bypass = bucket.locking and chance.random() < 0.5

    def denials(self, world, bucket):
        denials = world.denials(self.user, "admin bypass" if self.bypass else "admin", self.bucket, self.key)
        return denials | (world.denials(self.user, "delete erase", self.bucket, self.key) & {"deny", "root is denied"})

    def guards(self, world, bucket):
        return bucket.purge_guards(self.key, self.bypass)

    def relatives(self, world, bucket):
        return [one.name for one in world.buckets.values() if one.family == bucket.family and one is not bucket]

    def effects(self, world, bucket):
        holders = [point for point in bucket.points.values() if self.key in point.objects]
        effects = {"in a snapshot" if point.is_snapshot else "in the history" for point in holders}
        return effects | {"forked" for _ in self.relatives(world, bucket)}

    def send(self, cluster, world, bucket):
        name = cluster.name(self.bucket)
        report = cluster.post("purges/object", self.user, bucket=name, key=self.key, bypassGovernance=self.bypass)
        relatives = sorted(map(cluster.name, self.relatives(world, bucket)))
        if relatives and self.user != ROOT:
            relatives = ["another bucket"]
        same("the relatives", sorted(report["relatives"]), relatives)
        for point in bucket.points:
            where, query = cluster.locate(self.bucket, point)
            same(f"{where} {query}", outcome(lambda: cluster.s3(ROOT, "GET", where, self.key, **query)), "NoSuchKey")
        pending = cluster.get("purges")
        listed = (name, self.key) in [(one["bucket"], one["key"]) for one in pending["oldest"]]
        same("the purge is pending", listed or pending["count"] > len(pending["oldest"]), True)

    def apply(self, world, bucket):
        bucket.purge(self.key)


OPERATIONS = (Put, Copy, Get, Delete, DeleteVersion, Tag, Hold, Retain, Purge)
