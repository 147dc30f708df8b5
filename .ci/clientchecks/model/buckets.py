"""Operations on buckets, their settings and their history, and on policies."""

from clientchecks.model import audit
from clientchecks.model.audit import same
from clientchecks.model.cluster import ACTIONS, PROBER, eventually, xml
from clientchecks.model.operation import Operation, only_if, pick
from clientchecks.model.reference import (
    EVERYONE,
    KEYS,
    KMS_KEY,
    MEMBERS,
    PREFIXES,
    ROOT,
    S3_KEY,
    TENANT,
    Bucket,
    Point,
    Statement,
)

BUCKETS_MAX = 12
POINTS_MAX = 3
OBJECT_RIGHTS = ("read", "write", "delete", "erase")
YEAR_2100_MS = 4_102_444_800_000


def create_bucket(cluster, bucket, store=None, user=ROOT):
    headers = {"x-amz-bucket-object-lock-enabled": "true"} if bucket.locking else {}
    cluster.s3(user, "PUT", bucket.name, headers=headers, store=store)
    if bucket.versioning and not bucket.locking:
        set_versioning(cluster, bucket.name, bucket.versioning, store)


def set_versioning(cluster, name, status, store=None):
    cluster.s3(ROOT, "PUT", name, body=xml(VersioningConfiguration=xml(Status=status)), store=store, versioning="")


class CreateBucket(Operation):
    weight = 0
    goals = ("no allow", "by a member", "by a tenant")

    def choose(self, chance, world, bucket):
        only_if(len(world.buckets) < BUCKETS_MAX)
        self.bucket = f"new{self.serial}"
        # The first three have one kind each.
        self.kind = len(world.buckets) if len(world.buckets) < 3 else chance.randrange(3)
        only_if(self.user == ROOT or (len(world.buckets) >= 3 and self.kind != 2))
        self.owner = TENANT if self.user == TENANT else ROOT

    def denials(self, world, bucket):
        return world.denials(self.user, "create", self.bucket, owner=self.owner)

    def effects(self, world, bucket):
        return {"by a tenant" if self.user == TENANT else self.user != ROOT and "by a member"}

    def created(self):
        return Bucket(self.bucket, self.bucket, "Enabled" if self.kind else "", self.kind == 2, self.owner)

    def send(self, cluster, world, bucket):
        create_bucket(cluster, self.created(), user=self.user)

    def apply(self, world, bucket):
        world.buckets[self.bucket] = self.created()


class RemoveBucket(Operation):
    """Deletes a bucket. With `force`, it first deletes every version."""

    by_members = False
    goals = ("done", "not empty")

    def choose(self, chance, world, bucket):
        self.force = chance.random() < 0.5
        only_if(len(world.buckets) > 4)
        only_if(not (bucket.replica or bucket.snapshots() or bucket.locking or bucket.permanent))
        only_if(not any(one.user == EVERYONE for one in bucket.policy))

    def guards(self, world, bucket):
        return {"not empty"} if any(bucket.keys.values()) and not self.force else set()

    def send(self, cluster, world, bucket):
        for key, versions in bucket.keys.items() if self.force else ():
            for one in versions:
                cluster.s3(ROOT, "DELETE", self.bucket, key, versionId=cluster.version_id(self.bucket, one))
        cluster.s3(ROOT, "DELETE", self.bucket)

    def apply(self, world, bucket):
        del world.buckets[self.bucket]


class UndeleteBucket(RemoveBucket):
    """Deletes a bucket with every version, and undoes that. The versions keep their ids."""

    goals = ("unversioned", "versioned")

    def choose(self, chance, world, bucket):
        super().choose(chance, world, bucket)
        only_if(self.force and bucket.live() and not bucket.exceeds_quota(0, 0))

    def effects(self, world, bucket):
        return {"versioned" if bucket.versioning else "unversioned"}

    def send(self, cluster, world, bucket):
        since_ms = cluster.pass_time() + 1
        super().send(cluster, world, bucket)
        started = cluster.post("history/undelete", bucket=cluster.name(self.bucket), sinceMs=since_ms)
        result = cluster.finish(started["job"])
        counts = started["undeletesBucket"], result["changed"], result["skipped"]
        same(f"the undelete {result}", counts, (True, sum(map(len, bucket.keys.values())), 0))
        audit.versions(cluster, bucket)
        audit.settings(cluster, bucket)

    def apply(self, world, bucket):
        bucket.deleted.clear()
        bucket.restored_into = True


class SetVersioning(Operation):
    by_members = False
    goals = ("Enabled", "Suspended", "state")

    def choose(self, chance, world, bucket):
        self.status = "Suspended" if bucket.versioning == "Enabled" else "Enabled"

    def guards(self, world, bucket):
        return {"state"} if bucket.locking or bucket.replica else set()

    def effects(self, world, bucket):
        return {self.status}

    def send(self, cluster, world, bucket):
        set_versioning(cluster, self.bucket, self.status)

    def apply(self, world, bucket):
        bucket.versioning = self.status


class SetEncryption(Operation):
    by_members = False

    def choose(self, chance, world, bucket):
        self.kind = KMS_KEY if bucket.encryption == S3_KEY else S3_KEY

    def send(self, cluster, world, bucket):
        default = xml(SSEAlgorithm=self.kind) + (xml(KMSMasterKeyID=cluster.kms_key) if self.kind == KMS_KEY else "")
        body = xml(ServerSideEncryptionConfiguration=xml(Rule=xml(ApplyServerSideEncryptionByDefault=default)))
        cluster.s3(ROOT, "PUT", self.bucket, body=body, encryption="")

    def apply(self, world, bucket):
        bucket.encryption = self.kind


class DisableKey(Operation):
    """Disables the encryption key for a moment, and then rotates it."""

    weight = 0
    by_members = False

    def choose(self, chance, world, bucket):
        only_if(any(one.encryption == KMS_KEY for one in bucket.objects().values()) and bucket.points)
        only_if(not any(one.replica for one in world.buckets.values()))

    def send(self, cluster, world, bucket):
        cluster.change_key("disable")
        eventually(lambda: audit.disabled_key(cluster, bucket))
        cluster.change_key("enable")
        cluster.change_key("rotate", delayMs=0)
        cluster.await_service()


class SetQuota(Operation):
    """Sets a quota near the usage, or removes it."""

    weight = 2

    def choose(self, chance, world, bucket):
        size, count = bucket.usage()
        quota = max(1, size + chance.choice((-100, 1000, 50_000))), count + chance.choice((1, 3, 50))
        self.quota = (0, 0) if any(bucket.quota) else quota

    def denials(self, world, bucket):
        return world.denials(self.user, "admin", self.bucket)

    def send(self, cluster, world, bucket):
        size, count = self.quota
        cluster.post("buckets/quota", self.user, bucket=cluster.name(self.bucket), sizeBytes=size, objects=count)

    def apply(self, world, bucket):
        bucket.quota = self.quota


class SetUserPolicy(Operation):
    weight = 2
    by_members = False

    def choose(self, chance, world, bucket):
        self.member = chance.choice([one for one in MEMBERS if one not in world.policies] or MEMBERS)

        def statement(allows, count, *where):
            return Statement(allows, self.member, tuple(chance.sample(list(ACTIONS), count)), *where)

        self.statements = (
            statement(True, len(ACTIONS) - chance.choice((0, 1, 2, 5))),
            statement(True, 3, self.bucket, chance.choice(PREFIXES)),
            statement(False, 3, chance.choice(("", self.bucket)), chance.choice(PREFIXES[1:])),
        )

    def send(self, cluster, world, bucket):
        document = cluster.document(self.statements, self.serial)
        cluster.post("users/policies/put", name=cluster.keys(self.member)[0], policy="model", document=document)
        cluster.await_policy(self.member, cluster.probe_bucket, self.serial)

    def apply(self, world, bucket):
        world.policies[self.member] = self.statements


class SetBucketPolicy(Operation):
    weight = 3
    by_members = False

    def choose(self, chance, world, bucket):
        only_if(not bucket.restored_into)  # No request shows when the worker drops a policy from its cache.
        only_if(bucket.owner == ROOT)
        self.statements = tuple(
            Statement(allows, user, tuple(chance.sample(OBJECT_RIGHTS, 2)), self.bucket, chance.choice(PREFIXES))
            for allows, user in zip((True, False, False), chance.choices(MEMBERS, k=3))
        )
        if chance.random() < 0.5:  # Root must still be able to read, for the audits.
            rights = (chance.choice(OBJECT_RIGHTS[1:]),)
            self.statements += (Statement(False, EVERYONE, rights, self.bucket, chance.choice(PREFIXES[1:])),)

    def send(self, cluster, world, bucket):
        document = cluster.document(self.statements, self.serial, self.bucket)
        cluster.s3(ROOT, "PUT", self.bucket, body=document, policy="")
        cluster.await_policy(PROBER, self.bucket, self.serial)

    def apply(self, world, bucket):
        bucket.policy = self.statements
        bucket.deleted.clear()  # Without the right to the history, only later deletions can be undone.


class List(Operation):
    weight = 2
    goals = ("done", "no allow")

    def choose(self, chance, world, bucket):
        self.point = chance.choice((None, *bucket.points))

    def denials(self, world, bucket):
        return world.denials(self.user, "list history" if self.point else "list", self.bucket)

    def send(self, cluster, world, bucket):
        audit.listing(cluster, self.user, bucket, self.point)

    def touched(self):
        return []


class NoteTime(Operation):
    """Notes a time between two steps, for later reads and restores."""

    weight = 2
    by_members = False

    def choose(self, chance, world, bucket):
        only_if(bucket.objects() and len(bucket.points) - len(bucket.snapshots()) < POINTS_MAX)

    def send(self, cluster, world, bucket):
        cluster.times_ms[self.bucket, f"time{self.serial}"] = cluster.pass_time()

    def apply(self, world, bucket):
        bucket.points[f"time{self.serial}"] = Point(bucket.objects(), is_snapshot=False)

    def touched(self):
        return []


class OnSnapshot(Operation):
    atomic = True

    def denials(self, world, bucket):
        return world.denials(self.user, "admin", self.bucket)

    def post(self, cluster, verb, **more):
        cluster.post(f"snapshots/{verb}", self.user, bucket=cluster.name(self.bucket), name=self.name, **more)


class Snapshot(OnSnapshot):
    weight = 3

    def choose(self, chance, world, bucket):
        only_if(bucket.objects() and len(bucket.snapshots()) < POINTS_MAX)
        self.name = f"snap{self.serial}"

    def send(self, cluster, world, bucket):
        self.post(cluster, "create")

    def apply(self, world, bucket):
        bucket.points[self.name] = Point(bucket.objects(), is_snapshot=True)


class LockSnapshot(OnSnapshot):
    weight = 0

    def choose(self, chance, world, bucket):
        self.name = pick(chance, (name for name, point in bucket.snapshots().items() if not point.locked))

    def send(self, cluster, world, bucket):
        self.post(cluster, "lock", lockedUntilMs=YEAR_2100_MS)

    def apply(self, world, bucket):
        bucket.points[self.name].locked = True


class DeleteSnapshot(OnSnapshot):
    atomic = False  # After a kill, the usage follows within a minute.
    goals = ("done", "snapshot lock")

    def choose(self, chance, world, bucket):
        self.name = pick(chance, bucket.snapshots())

    def guards(self, world, bucket):
        return {"snapshot lock"} if bucket.points[self.name].locked else set()

    def send(self, cluster, world, bucket):
        self.post(cluster, "delete")

    def apply(self, world, bucket):
        del bucket.points[self.name]


class Fork(Operation):
    weight = 0
    atomic = True
    goals = ("done", "no allow", "deny", "of a snapshot", "with a quota", "with a Deny")

    def choose(self, chance, world, bucket):
        self.name, self.snapshot = f"fork{self.serial}", chance.choice((None, *bucket.snapshots()))
        only_if(len(world.buckets) < BUCKETS_MAX and bucket.objects(self.snapshot))

    def denials(self, world, bucket):
        denials = world.denials(self.user, "admin list history", self.bucket)
        denials |= world.denials(self.user, "admin create", self.name)
        for key in KEYS:  # It needs the right to copy every key, whether or not that exists.
            denials |= world.denials(self.user, "read history" if self.snapshot else "read", self.bucket, key)
            denials |= world.denials(self.user, "write", self.name, key, bucket.owner)
        return denials

    def guards(self, world, bucket):
        return {"quota"} if bucket.fork(self.name, self.snapshot).exceeds_quota(0, 0) else set()

    def effects(self, world, bucket):
        effects = {self.snapshot and "of a snapshot", any(bucket.quota) and "with a quota"}
        return effects | {"with a Deny" for one in bucket.policy if not one.allows}

    def send(self, cluster, world, bucket):
        names = {"bucket": cluster.name(self.bucket), "fork": cluster.name(self.name)}
        cluster.fork_sources.add(self.bucket)
        cluster.post("buckets/fork", self.user, snapshot=self.snapshot, **names)

    def apply(self, world, bucket):
        world.buckets[self.name] = bucket.fork(self.name, self.snapshot)
        # For ten minutes, a purge may name an interrupted fork although its bucket has been deleted.
        world.buckets[self.name].permanent = self.killed

    def touched(self):
        return [self.bucket, self.name]


class Diff(Operation):
    def choose(self, chance, world, bucket):
        self.point = pick(chance, (name for name in bucket.points if bucket.differences(name)))

    def denials(self, world, bucket):
        rights = "list history admin" if bucket.points[self.point].is_snapshot else "list history"
        return world.denials(self.user, rights, self.bucket)

    def send(self, cluster, world, bucket):
        query = {"bucket": cluster.name(self.bucket), "from": cluster.point(self.bucket, self.point)}
        changes = cluster.get("history/diff", self.user, **query)["changes"]
        actual = {one["key"]: [(one.get(side) or {}).get("etag") for side in ("before", "after")] for one in changes}
        # A key that was changed and changed back may be listed too.
        past, now = bucket.objects(self.point), bucket.objects()
        keys = {*actual, *bucket.differences(self.point)}
        expected = {key: [side[key].etag if key in side else None for side in (past, now)] for key in keys}
        same("the differences", actual, expected)

    def touched(self):
        return []


OPERATIONS = (
    *(CreateBucket, RemoveBucket, SetVersioning, SetEncryption, DisableKey, SetQuota, SetUserPolicy, SetBucketPolicy),
    *(UndeleteBucket, List, NoteTime, Snapshot, LockSnapshot, DeleteSnapshot, Fork, Diff),
)
