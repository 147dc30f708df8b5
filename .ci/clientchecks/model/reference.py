"""The reference model: buckets, versions and policies as plain values."""

import functools
import hashlib
import random
from dataclasses import dataclass, field, replace

ROOT = "root"
MEMBERS = ("ann", "bob", "eve")  # Their policies change.
TENANT, READ_WRITE, RESTRICTED = "tenant", "read-write", "restricted"  # The last is a key of the first member.
USERS = (*MEMBERS, TENANT, READ_WRITE, RESTRICTED)
EVERYONE = "*"
KEYS = ("a/1", "a/2", "a/3 +ü", "b/1", "b/2", "c")
PREFIXES = ("", "a/", "b/")
S3_KEY, KMS_KEY, CUSTOMER_KEY = "AES256", "aws:kms", "customer"


@functools.lru_cache(maxsize=256)
def content(seed, size):
    return random.Random(seed).randbytes(size)


@dataclass(frozen=True)
class Version:
    """An object, or a delete marker if `upload` is 0."""

    upload: int = 0  # in the user metadata; a restore and a fork keep it
    seed: int = 0
    size: int = 0
    multipart: bool = False
    tag: str = ""
    storage_class: str = "STANDARD"
    encryption: str = S3_KEY
    retention: tuple = ()  # the mode and the year in which it ends
    hold: bool = False
    number: int = 0  # stands for the version id
    null: bool = False

    @property
    def body(self):
        return content(self.seed, self.size)

    @property
    def etag(self):
        digest = hashlib.md5(self.body)
        return hashlib.md5(digest.digest()).hexdigest() + "-1" if self.multipart else digest.hexdigest()

    def __repr__(self):
        values = [f"{name}={value}" for name, value in vars(self).items() if value != getattr(Version, name)]
        return f"({' '.join(values)})"

    def portable(self):
        """Returns what a restore or a fork keeps."""
        return replace(self, retention=(), hold=False, number=0, null=False)

    def locks(self, bypass=False):
        """Returns the guards that forbid its removal."""
        mode = self.retention[0].lower() if self.retention else None
        return {"hold"} if self.hold else {mode} - {None, "governance" if bypass else None}


@dataclass
class Point:
    """The current objects at a snapshot, or at a time in the history."""

    objects: dict
    is_snapshot: bool
    locked: bool = False
    purged: set = field(default_factory=set)


@dataclass(frozen=True)
class Statement:
    """Allows or denies rights. With a prefix, it covers only objects. Without a bucket, it covers all."""

    allows: bool
    user: str
    rights: tuple
    bucket: str = ""
    prefix: str = ""

    def covers(self, user, right, bucket, key):
        in_prefix = not self.prefix or (key or "").startswith(self.prefix)
        return self.user in (user, EVERYONE) and right in self.rights and self.bucket in ("", bucket) and in_prefix


READ_WRITE_POLICY = (Statement(True, READ_WRITE, ("list", "read", "write", "delete", "erase", "create")),)
KEY_POLICY = (
    Statement(True, RESTRICTED, ("list", "read")),
    Statement(True, RESTRICTED, ("write", "delete"), prefix="a/"),
)


@dataclass
class Bucket:
    name: str
    family: str  # the bucket from which it descends by forks, or itself
    versioning: str = ""
    locking: bool = False
    owner: str = ROOT
    encryption: str = S3_KEY
    quota: tuple = (0, 0)  # bytes and objects
    policy: tuple = ()
    keys: dict = field(default_factory=dict)  # the versions of each key, oldest first
    points: dict = field(default_factory=dict)
    deleted: dict = field(default_factory=dict)  # the last object of each key whose latest change was its deletion
    source: str = ""
    ancestors: tuple = ()  # the source and its ancestors, including deleted ones
    permanent: bool = False  # whether the plan must not delete it
    restored_into: bool = False
    replica: str = ""
    version_count: int = 0

    def copy(self):
        points = {n: replace(p, objects=dict(p.objects), purged=set(p.purged)) for n, p in self.points.items()}
        return replace(self, keys=dict(self.keys), points=points, deleted=dict(self.deleted))

    def versions(self, key):
        return self.keys.get(key, [])

    def version(self, key, number):
        return next(one for one in self.versions(key) if one.number == number)

    def current(self, key):
        return next((one for one in self.versions(key)[-1:] if one.upload), None)

    def objects(self, point=None):
        if point:
            return dict(self.points[point].objects)
        return {key: self.current(key) for key in sorted(self.keys) if self.current(key)}

    def snapshots(self):
        return {name: point for name, point in self.points.items() if point.is_snapshot}

    def store(self, key, versions):
        self.keys[key] = versions
        self.deleted.pop(key, None)

    def add(self, key, version):
        """Without versioning enabled, the new version replaces the null version."""
        self.version_count += 1
        null = self.versioning != "Enabled"
        kept = [one for one in self.versions(key) if not (null and one.null)]
        self.store(key, [*kept, replace(version, number=self.version_count, null=null)])

    def write_replaces_older_version(self, key):
        return self.versioning == "Suspended" and any(one.null and one.upload for one in self.versions(key)[:-1])

    def delete(self, key):
        last = self.current(key)
        if self.versioning:
            self.add(key, Version())
        else:
            self.store(key, [])
        self.deleted[key] = last

    def remove(self, key, number):
        self.store(key, [one for one in self.versions(key) if one.number != number])

    def change(self, key, number, **attributes):
        self.store(key, [replace(one, **attributes) if one.number == number else one for one in self.keys[key]])

    def live(self):
        return [one for versions in self.keys.values() for one in versions if one.upload]

    def usage(self):
        """Returns bytes and objects. A version's bytes count once, while the bucket or a snapshot has it."""
        retained = [one for point in self.snapshots().values() for one in point.objects.values()]
        sizes = {one.number: one.size for one in self.live() + retained}
        return sum(sizes.values()), len(self.live())

    def exclusive_bytes(self, snapshot):
        others = [one for name, point in self.snapshots().items() if name != snapshot for one in point.objects.values()]
        shared = {one.number for one in self.live() + others}
        return sum(one.size for one in self.objects(snapshot).values() if one.number not in shared)

    def exceeds_quota(self, size, count=1):
        return any(0 < limit < used + more for limit, used, more in zip(self.quota, self.usage(), (size, count)))

    def fork(self, name, snapshot):
        fork = Bucket(name, self.family, owner=self.owner, encryption=self.encryption, quota=self.quota)
        fork.source, fork.policy = self.name, tuple(replace(one, bucket=name) for one in self.policy if not one.allows)
        fork.ancestors = (*self.ancestors, self.name)
        for key, version in self.objects(snapshot).items():
            fork.add(key, version.portable())
        return fork

    def purge_guards(self, key, bypass):
        guards = {guard for one in self.versions(key) for guard in one.locks(bypass)}
        return guards | {"snapshot lock" for point in self.points.values() if point.locked and key in point.objects}

    def purge(self, key):
        self.store(key, [one for one in self.versions(key) if not one.upload])
        for point in self.points.values():
            point.objects.pop(key, None)
            point.purged.add(key)  # Afterwards, nothing shows whether the point had the key.

    def expire(self, prefix, tag, noncurrent):
        """Applies a lifecycle rule under which every current, or every noncurrent, version is due."""
        for key in [key for key in self.keys if key.startswith(prefix)]:
            if noncurrent:
                for one in self.versions(key)[:-1]:
                    if tag in ("", one.tag) and not one.locks():
                        self.remove(key, one.number)
                continue
            if self.current(key) and tag in ("", self.current(key).tag):
                self.delete(key)
            if not tag and len(self.versions(key)) == 1:  # a delete marker that hides nothing
                self.store(key, [])

    def differences(self, point):
        """Returns the past and the current object of each key that a restore would change."""
        past, now = self.objects(point), self.objects()
        pairs = {key: (past.get(key), now.get(key)) for key in sorted(past | now)}
        return {key: (a, b) for key, (a, b) in pairs.items() if (a and a.portable()) != (b and b.portable())}

    def restored(self, key, past):
        """Returns the version that a restore writes. An object that was only retagged keeps its locks."""
        now = self.current(key)
        if now and now.upload == past.upload:
            return replace(past, retention=now.retention, hold=now.hold)
        return past.portable()

    def replicated(self):
        """Returns the bucket as MinIO must have it: without SSE-C, and without markers that hide nothing."""
        target = Bucket(self.replica, self.replica, "Enabled")
        for key, versions in self.keys.items():
            for one in versions:
                if one.encryption != CUSTOMER_KEY and (one.upload or target.current(key)):
                    target.add(key, replace(one, encryption=None, storage_class="STANDARD"))
        return target


@dataclass
class World:
    buckets: dict = field(default_factory=dict)
    policies: dict = field(default_factory=lambda: {READ_WRITE: READ_WRITE_POLICY})  # the statements of each user

    def copy(self):
        return World({name: bucket.copy() for name, bucket in self.buckets.items()}, dict(self.policies))

    def denials(self, user, rights, bucket, key=None, owner=ROOT):
        """Returns the guards that withhold any of the rights, which are separated by spaces.

        `owner` is that of a bucket that does not exist yet.
        """
        if user == RESTRICTED:
            allowed = all(any(one.covers(user, right, bucket, key) for one in KEY_POLICY) for right in rights.split())
            return self.denials(MEMBERS[0], rights, bucket, key, owner) | (set() if allowed else {"key policy"})
        statements = self.policies.get(user, ())
        if bucket in self.buckets:
            statements, owner = statements + self.buckets[bucket].policy, self.buckets[bucket].owner
        guards = set()
        for right in rights.split():
            matches = [one for one in statements if one.covers(user, right, bucket, key)]
            allows = [one for one in matches if one.allows]
            is_owner = user == ROOT or (user == owner and right != "admin")
            if len(allows) < len(matches) or self.is_denied_in_ancestor(user, right, bucket, key):
                guards.add("root is denied" if user == ROOT else "deny")
            if not is_owner and not allows:
                guards.add("no allow")
            elif not is_owner and owner != ROOT and not any(one.bucket for one in allows):
                guards.add("other account")
        return guards

    def is_denied_in_ancestor(self, user, right, bucket, key):
        """A user's Deny binds forks, unless it is for a whole bucket and an Allow names the fork."""
        if bucket not in self.buckets or right in ("admin", "create"):
            return False
        statements = self.policies.get(user, ())
        is_named = any(one.allows and one.bucket and one.covers(user, right, bucket, key) for one in statements)
        denies = [one for one in statements if not one.allows and (one.prefix or not is_named)]
        return any(one.covers(user, right, name, key) for one in denies for name in self.buckets[bucket].ancestors)

    def restore_guards(self, user, bucket, point, key):
        """Returns the guards for which a restore skips a key."""
        past, now = bucket.objects(point).get(key), bucket.current(key)
        guards = {"purge"} if key in bucket.points[point].purged else set()
        if bucket.write_replaces_older_version(key):
            guards.add("null version")
        if not past:
            return guards | self.denials(user, "delete", bucket.name, key)
        keeps_lock = now and now.locks() and now.upload == past.upload
        guards |= self.denials(user, "read history write" + (" lock" if keeps_lock else ""), bucket.name, key)
        frees = now and not bucket.versioning and not bucket.snapshots()
        growth = (past.size - now.size, 0) if frees else (past.size, 1)
        return guards | ({"quota"} if bucket.exceeds_quota(*growth) else set())
