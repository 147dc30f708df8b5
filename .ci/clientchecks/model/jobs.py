"""Operations that the server carries out in the background."""

from dataclasses import replace

from clientchecks.harness import require
from clientchecks.model import audit
from clientchecks.model.audit import same
from clientchecks.model.buckets import BUCKETS_MAX, create_bucket
from clientchecks.model.cluster import eventually, xml
from clientchecks.model.objects import TAGS, new_version, upload
from clientchecks.model.operation import Operation, only_if, pick
from clientchecks.model.reference import CUSTOMER_KEY, KEYS, PREFIXES, READ_WRITE, ROOT, TENANT, Bucket

RATE_MIN = 256 << 10


class Job(Operation):
    """Work that goes on after a kill between `start` and `finish`."""

    def prepare(self, cluster, world, bucket):
        pass

    def send(self, cluster, world, bucket):
        self.prepare(cluster, world, bucket)
        self.finish(cluster, world, bucket, self.start(cluster, bucket))


class Restore(Job):
    weight = 3
    goals = ("restore", "replace", "delete", "snapshot", "time", "no allow")
    goals += ("skips: deny", "skips: quota", "skips: purge")

    def choose(self, chance, world, bucket):
        self.point = pick(chance, bucket.points)
        self.prefix, self.key = chance.choice(("", *PREFIXES)), None
        if any(bucket.quota):  # It is undefined which of several keys gets the remaining room.
            self.prefix, self.key = None, pick(chance, bucket.differences(self.point))
        only_if(self.steps(world, bucket))

    def steps(self, world, bucket):
        """Returns the action for each key, and the guards that prevent it."""
        return {
            key: (
                "delete" if not past else "replace" if now else "restore",
                world.restore_guards(self.user, bucket, self.point, key),
            )
            for key, (past, now) in bucket.differences(self.point).items()
            if (key == self.key if self.key else key.startswith(self.prefix))
        }

    def denials(self, world, bucket):
        rights = "list history admin" if bucket.points[self.point].is_snapshot else "list history"
        return world.denials(self.user, rights, self.bucket)

    def effects(self, world, bucket):
        steps = self.steps(world, bucket).values()
        effects = {"skips: " + " and ".join(sorted(guards)) if guards else action for action, guards in steps}
        return effects | {"snapshot" if bucket.points[self.point].is_snapshot else "time"}

    def request(self, cluster, **more):
        where = {"bucket": cluster.name(self.bucket), "prefix": self.prefix, "key": self.key}
        return cluster.post("history/restore", self.user, to=cluster.point(self.bucket, self.point), **where, **more)

    def compare(self, what, result, world, bucket):
        steps = self.steps(world, bucket)
        for kind, is_skipped in (("Changed", False), ("Skipped", True)):
            expected = [(key, action) for key, (action, guards) in steps.items() if bool(guards) == is_skipped]
            actual = [(one["key"], one["action"]) for one in result["first" + kind]]
            same(f"{kind.lower()} in {what} {result}", (result[kind.lower()], actual), (len(expected), expected))

    def prepare(self, cluster, world, bucket):
        self.compare("the preview", cluster.finish(self.request(cluster, dryRun=True), self.user), world, bucket)

    def start(self, cluster, bucket):
        return self.request(cluster, rate=1 if self.killed else 0)

    def finish(self, cluster, world, bucket, job):
        result = cluster.finish(job, self.user)
        if not self.killed:  # A crash loses the last changes from the counts.
            self.compare("the restore", result, world, bucket)

    def apply(self, world, bucket):
        past, bucket.restored_into = bucket.objects(self.point), True
        for key in [key for key, (_, guards) in self.steps(world, bucket).items() if not guards]:
            if key in past:
                bucket.add(key, bucket.restored(key, past[key]))
            else:
                bucket.delete(key)


class Undelete(Operation):
    """Brings back a deleted key. For that, `read-write` needs no right to the history."""

    goals = ("done", "marker", f"by {READ_WRITE}")

    def choose(self, chance, world, bucket):
        self.key = pick(chance, bucket.deleted)
        only_if(self.user in (ROOT, TENANT, READ_WRITE))

    def denials(self, world, bucket):
        return world.denials(self.user, "list", self.bucket)

    def is_skipped(self, world, bucket):
        denials = world.denials(self.user, "read write", self.bucket, self.key)
        is_full = bucket.exceeds_quota(bucket.deleted[self.key].size)
        return bool(denials) or is_full or bucket.write_replaces_older_version(self.key)

    def effects(self, world, bucket):
        return set() if self.is_skipped(world, bucket) else {f"by {self.user}", bucket.versioning and "marker"}

    def send(self, cluster, world, bucket):
        started = cluster.post("history/undelete", self.user, bucket=cluster.name(self.bucket), key=self.key)
        result, skipped = cluster.finish(started["job"], self.user), int(self.is_skipped(world, bucket))
        same(f"the undelete {result}", (result["changed"], result["skipped"]), (1 - skipped, skipped))

    def apply(self, world, bucket):
        bucket.restored_into = True
        if not self.is_skipped(world, bucket):
            bucket.add(self.key, bucket.deleted[self.key].portable())


class Expire(Job):
    """Sets a lifecycle rule, waits for its effect, and removes it."""

    weight = 0
    by_members = False
    goals = ("current", "noncurrent", "spares a lock")

    def choose(self, chance, world, bucket):
        self.prefix, self.tag, self.noncurrent = chance.choice(PREFIXES), chance.choice(TAGS), chance.random() < 0.5
        only_if(not bucket.replica and self.result(bucket).keys != bucket.keys)

    def result(self, bucket):
        after = bucket.copy()
        self.apply(None, after)
        return after

    def effects(self, world, bucket):
        after = self.result(bucket)
        left = [one for key in after.keys if key.startswith(self.prefix) for one in after.versions(key)[:-1]]
        spares = self.noncurrent and any(self.tag in ("", one.tag) for one in left)
        return {"noncurrent" if self.noncurrent else "current", spares and "spares a lock"}

    def start(self, cluster, bucket):
        prefix = xml(Prefix=self.prefix)
        rule = xml(Filter=xml(And=prefix + xml(Tag=xml(Key="colour", Value=self.tag))) if self.tag else prefix)
        if self.noncurrent:
            rule += xml(NoncurrentVersionExpiration=xml(NoncurrentDays=1))
        else:
            rule += xml(Expiration=xml(Date="2020-01-01T00:00:00Z"))
        body = xml(LifecycleConfiguration=xml(Rule=xml(ID="model", Status="Enabled") + rule))
        cluster.s3(ROOT, "PUT", self.bucket, body=body, lifecycle="")

    def finish(self, cluster, world, bucket, job):
        seen, expected = {(self.bucket, one) for one in bucket.live()}, self.result(bucket)
        eventually(lambda: audit.versions(cluster, expected, seen))
        cluster.s3(ROOT, "DELETE", self.bucket, lifecycle="")

    def apply(self, world, bucket):
        bucket.expire(self.prefix, self.tag, self.noncurrent)


class Migrate(Job):
    """Fills a bucket in MinIO and migrates it. A key that arrives late must be reported, and then copied."""

    weight = 0
    by_members = False
    goals = ("copy first", "read-through")
    LATE_KEY = KEYS[-1]

    def choose(self, chance, world, bucket):
        only_if(len(world.buckets) <= BUCKETS_MAX)
        self.bucket, self.kind, self.read_through = f"old{self.serial}", chance.randrange(3), chance.random() < 0.5
        versions = [new_version(chance, 1000 * self.serial + i, self.kind == 2) for i in range(8)]
        self.late = versions.pop()
        self.writes = [(chance.choice(KEYS[:-1]), one if chance.random() < 0.8 else None) for one in versions]
        self.writes.append((KEYS[0], replace(versions[0], size=8 * RATE_MIN)))  # is being copied at a kill

    def __repr__(self):
        return f"{self.serial} Migrate bucket={self.bucket} kind={self.kind} read_through={self.read_through}"

    def effects(self, world, bucket):
        return {"read-through" if self.read_through else "copy first"}

    def history(self):
        """Yields each write that has an effect, with the source after it."""
        source = Bucket(self.bucket, self.bucket, "Enabled" if self.kind else "", locking=self.kind == 2)
        for key, version in self.writes:
            if version:
                source.add(key, version)
            elif source.current(key):
                source.delete(key)
            else:
                continue
            yield key, version, source

    def source(self):
        return list(self.history())[-1][2]

    def totals(self, problems=0):
        keys = [versions for versions in self.source().keys.values() if versions]
        size = self.source().usage()[0]
        return {"keys": len(keys), "versions": sum(map(len, keys)), "bytes": size, "problems": problems}

    def request(self, cluster, verb, **more):
        return cluster.post(f"migrations/{verb}", source=cluster.source(), bucket=cluster.name(self.bucket), **more)

    def prepare(self, cluster, world, bucket):
        create_bucket(cluster, self.source(), cluster.minio)
        for key, version, _ in self.history():
            if version:
                upload(cluster, ROOT, self.bucket, key, version, store=cluster.minio)
            else:
                cluster.s3(ROOT, "DELETE", self.bucket, key, store=cluster.minio)
        result = cluster.finish(self.request(cluster, "check", mode="DRY_RUN"))
        same(f"the dry run {result}", result["totals"], self.totals())

    def start(self, cluster, bucket):
        job = self.request(cluster, "start", readThrough=self.read_through, rate=RATE_MIN if self.killed else 0)

        def has_begun():  # The worker copies one bucket at a time, which may be another seed's.
            jobs = cluster.get("jobs", prefix="migration")["jobs"]
            running = [one for one in jobs if one["state"] == "RUNNING"]
            require(not running or any(one["worker"] for one in running), f"no worker begins {running}")

        if self.killed:
            eventually(has_begun)
        return job

    def finish(self, cluster, world, bucket, job):
        if self.read_through:
            audit.listing(cluster, ROOT, self.source())
        if self.killed:
            eventually(lambda: cluster.post("jobs/update", id=job["id"], rate=0))
        progress = cluster.finish(job)["progress"]
        if self.killed or self.read_through:  # A crash loses counts, and a read can copy a key first.
            same(f"the problems of {progress}", progress["totals"]["problems"], 0)
        else:
            same(f"the copy {progress}", progress["totals"], self.totals())
        result = cluster.finish(self.request(cluster, "check", mode="VERIFY_CONTENT"))
        same(f"the verification {result}", result["totals"], self.totals())

        upload(cluster, ROOT, self.bucket, self.LATE_KEY, self.late, store=cluster.minio)
        if self.read_through:
            same("detached despite the late key", self.detach(cluster), False)
        else:
            findings = cluster.finish(self.request(cluster, "check", mode="VERIFY_METADATA"))["findings"]
            same("the problems", [one["key"] for one in findings if one["level"] == "PROBLEM"], [self.LATE_KEY])
        totals = cluster.finish(self.request(cluster, "start", readThrough=self.read_through))["progress"]["totals"]
        same("the second run", [totals[name] for name in ("versions", "bytes", "problems")], [1, self.late.size, 0])
        if self.read_through:
            same("detached", self.detach(cluster), True)

    def detach(self, cluster):
        return cluster.finish(cluster.post("migrations/detach", bucket=cluster.name(self.bucket)))["detached"]

    def apply(self, world, bucket):
        world.buckets[self.bucket] = self.source()
        world.buckets[self.bucket].add(self.LATE_KEY, self.late)
        world.buckets[self.bucket].deleted.clear()  # Those deletions happened in MinIO.


class Replicate(Operation):
    """Replicates a bucket to MinIO until `EndReplication`.

    Meanwhile no step removes a version from it, because it is undefined whether that version was sent before.
    """

    by_members = False

    def choose(self, chance, world, bucket):
        only_if(bucket.versioning == "Enabled" and not any(one.replica for one in world.buckets.values()))
        self.target = f"replica{self.serial}"

    def send(self, cluster, world, bucket):
        create_bucket(cluster, replace(bucket, name=self.target), cluster.minio)
        names = {"bucket": cluster.name(self.bucket), "targetBucket": cluster.name(self.target)}
        cluster.post("replication/add", store=cluster.source(), **names)

    def apply(self, world, bucket):
        bucket.replica = self.target


class EndReplication(Operation):
    """Compares the target as soon as the recovery point says that it is complete."""

    by_members = False
    goals = ("done", "exception")

    def choose(self, chance, world, bucket):
        only_if(bucket.replica)

    def exceptions(self, bucket):
        return sorted(key for key in bucket.keys for one in bucket.versions(key) if one.encryption == CUSTOMER_KEY)

    def effects(self, world, bucket):
        return {bool(self.exceptions(bucket)) and "exception"}

    def send(self, cluster, world, bucket):
        now_ms = cluster.get("history/window")["nowMs"]

        def caught_up():
            job = cluster.get("jobs/show", id=f"replication/{cluster.name(self.bucket)}")
            require(job["result"]["recoveryPointMs"] > now_ms, f"the recovery point does not advance: {job}")
            return job["result"]

        result = eventually(caught_up)
        same(f"the exceptions in {result}", sorted(one["key"] for one in result["exceptions"]), self.exceptions(bucket))
        audit.versions(cluster, bucket.replicated(), store=cluster.minio)
        cluster.post("replication/remove", bucket=cluster.name(self.bucket))

    def apply(self, world, bucket):
        bucket.replica = ""


OPERATIONS = (Restore, Undelete, Expire, Migrate, Replicate, EndReplication)
