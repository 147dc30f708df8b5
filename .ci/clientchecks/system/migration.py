"""Migrates a real MinIO and a real SeaweedFS into a server, which is killed along the way."""

import datetime
import hashlib
import json
import os
import random
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

from clientchecks.harness import (
    COMMAND_SECONDS_MAX,
    CYXCLOUD,
    LONG,
    check,
    raises,
    require,
    require_equal,
    run,
    write,
)
from clientchecks.system.large import large_object_checks
from clientchecks.system.mc_admin import mc_admin_checks
from clientchecks.system.policies import PolicyComparison, PolicySweep
from clientchecks.system.replication import replication_checks
from clientchecks.system.stores import ROOT, SECRET, Store, eventually, program, repeating
from clientchecks.system.tools import find_boto3, isolate

MIB = 1 << 20
PLAIN_KEYS = ["a b+c%d&ü", "empty", "directory/", "directory/file", "parts"]
VERSIONED_KEYS = ["old", "deleted", "revived", "parts"]
LOCKED_KEYS = ["unlocked", "held", "retained"]
EXIT_PROBLEMS = 3
KILLS = 2 if LONG else 1
RESTORED_KEYS = 300 if LONG else 100


def migration_checks(work):
    boto3 = find_boto3()
    require(boto3, "boto3 is not installed")
    isolate(work)
    os.environ.pop("AWS_CA_BUNDLE", None)  # rclone fails to start if this is set
    with Store(boto3, "cyxcloud", work) as target:
        check("migration: start a server", target.start)
        # With this flag, ETags look like MD5s but need not be.
        with Store(boto3, "minio", work, "--no-compat") as source:
            moving = FromMinio(source, target)
            check("migration: a dry run changes nothing", moving.dry_run)
            check("migration: versions, locks and settings of MinIO", moving.copy)
            check("migration: a bucket reads through before anything is copied", moving.read_through)
            check("migration: a client works through kills and an outage of the source", moving.interrupted)
            check("snapshots: a throttled restore survives the same kills", moving.resume_restore)
            check("migration: differences are found, and only they are copied", moving.differences)
            check("migration: MinIO's keys work, with their restrictions", moving.identities)
            check("snapshots: the resumed restore finishes", moving.finish_restore)
        if LONG:
            with Store(boto3, "minio", work) as source:
                comparison = PolicyComparison(FromMinio(source, target))
                check("migration: generated policies decide as in MinIO", comparison.run)
        mc_admin_checks(program("mc"), target.endpoint, ROOT, SECRET)
        replication_checks(boto3, target, work)
        if LONG:
            with Store(boto3, "seaweedfs", work) as source:
                check("migration: SeaweedFS", FromSeaweed(source, target).copy)
            with Store(boto3, "minio", work) as source:
                check("migration: at least as fast as rclone", FromMinio(source, target).speed)
        target.kill()
    if LONG:
        with Store(boto3, "cyxcloud", work) as target, Store(boto3, "minio", work) as source:
            check("migration: each policy element decides as in MinIO", PolicySweep(FromMinio(source, target)).run)
        large_object_checks(boto3, work)


class Migration:
    def __init__(self, source, target):
        self.source, self.target, self.old, self.new = source, target, source.s3, target.s3

    def cli(self, *arguments, status=0):
        command = [CYXCLOUD, "migrate", *arguments, "--endpoint", self.target.endpoint]
        if arguments[0] in ("start", "verify"):
            command += ["--source-endpoint", self.source.endpoint]
        env = {**os.environ, **self.target.command_env}
        result = subprocess.run(command, env=env, capture_output=True, text=True, timeout=COMMAND_SECONDS_MAX)
        require(result.returncode == status, f"exit {result.returncode}: {result.stdout[-2500:]}{result.stderr[-500:]}")
        return result.stdout

    def bucket(self, name, versioned=False, **options):
        self.old.create_bucket(Bucket=name, **options)
        if versioned:
            self.versioning(name, "Enabled")

    def versioning(self, bucket, status):
        self.old.put_bucket_versioning(Bucket=bucket, VersioningConfiguration={"Status": status})

    def put(self, bucket, key, size=100, **options):
        return self.old.put_object(Bucket=bucket, Key=key, Body=os.urandom(size), ContentType="text/x", **options)

    def put_all(self, bucket, sizes):
        with ThreadPoolExecutor(4) as threads:
            list(threads.map(lambda key: self.put(bucket, key, sizes[key]), sizes))

    def put_parts(self, bucket, key, sizes):
        where = {"Bucket": bucket, "Key": key}
        where["UploadId"] = self.old.create_multipart_upload(Tagging="t=1", ContentType="text/x", **where)["UploadId"]
        parts = [
            {"PartNumber": n, "ETag": self.old.upload_part(PartNumber=n, Body=os.urandom(size), **where)["ETag"]}
            for n, size in enumerate(sizes, 1)
        ]
        self.old.complete_multipart_upload(MultipartUpload={"Parts": parts}, **where)

    def fill_versions(self, bucket):
        self.bucket(bucket)
        self.put(bucket, "old")
        self.versioning(bucket, "Enabled")
        for key in VERSIONED_KEYS * 2:
            self.put(bucket, key, 70_000, Tagging="a%20b=c%2Bd", Metadata={"colour": "blue"}, CacheControl="no-store")
        for key in ("deleted", "revived"):
            self.old.delete_object(Bucket=bucket, Key=key)
        self.put(bucket, "revived")
        self.put_parts(bucket, "parts", [6 * MIB, 5 * MIB, 7])

    def require_same(self, bucket, keys):
        for key in keys:
            expected, actual = self.source.history(bucket, key), self.target.history(bucket, key)
            require(expected[0] and actual == expected, f"{bucket}/{key}: expected {expected}, got {actual}")


def require_all(text, *parts):
    require(all(part in text for part in parts), f"expected {parts} in {text[-2500:]}")


def problems(output):
    return {line.split()[1] for line in output.splitlines() if line.startswith("problem")}


def policy(*statements):
    return json.dumps({"Version": "2012-10-17", "Statement": statements})


def allow(action, path, **more):
    return {"Effect": "Allow", "Action": action, "Resource": f"arn:aws:s3:::{path}", **more}


class FromMinio(Migration):
    def mc(self, *arguments):
        env = {"MC_HOST_old": self.source.endpoint.replace("//", f"//{ROOT}:{SECRET}@")}
        return run(program("mc"), "--config-dir", self.source.directory + ".mc", *arguments, env=env)

    def dry_run(self):
        self.source.start()
        self.bucket("plain")
        self.put_all("plain", dict(zip(PLAIN_KEYS, [2 * MIB, 0, 0, 10])))
        self.put_parts("plain", "parts", [5 * MIB, 1])
        self.mc("cp", "--attr", "greeting=grüße", __file__, "old/plain/metadata")
        self.mc("anonymous", "set", "download", "old/plain/directory")
        self.mc("quota", "set", "old/plain", "--size", "1GiB")
        self.fill_versions("versioned")
        self.mc("ilm", "rule", "add", "--expire-days", "300", "--noncurrent-expire-days", "20", "old/versioned")
        self.versioning("versioned", "Suspended")
        self.bucket("locked", ObjectLockEnabledForBucket=True)
        until = datetime.datetime.now(datetime.timezone.utc).replace(microsecond=0) + datetime.timedelta(days=9)
        self.put("locked", "unlocked")
        self.put("locked", "held", ObjectLockLegalHoldStatus="ON")
        self.put("locked", "retained", ObjectLockMode="COMPLIANCE", ObjectLockRetainUntilDate=until)
        self.mc("retention", "set", "--default", "governance", "30d", "old/locked")

        eventually(lambda: self.target.admin("jobs"))
        output = self.cli("start", "--dry-run")
        require_all(output, "versioned: 4 keys, 13 versions to copy", "copy the lifecycle setting", "does not list a/b")
        require_all(output, "plain: copy the quota setting")
        require_equal(self.new.list_buckets()["Buckets"], [])

    def copy(self):
        report = self.source.directory + ".report"
        require_all(self.cli("start", "--report", report), "13 versions copied", "13 versions verified")
        with open(report, encoding="utf-8") as lines:
            require_equal([line["totals"]["problems"] for line in map(json.loads, lines) if "totals" in line], [0] * 3)
        for bucket, keys in {"plain": PLAIN_KEYS, "versioned": VERSIONED_KEYS, "locked": LOCKED_KEYS}.items():
            self.require_same(bucket, keys)
        require_equal(self.new.head_object(Bucket="versioned", Key="parts", PartNumber=2)["ContentLength"], 5 * MIB)
        require_equal(self.new.get_bucket_versioning(Bucket="versioned")["Status"], "Suspended")
        require_all(str(self.new.get_bucket_lifecycle_configuration(Bucket="versioned")), "'Days': 300")
        require_all(str(self.new.get_object_lock_configuration(Bucket="locked")), "'Days': 30")
        run("curl", "--fail", f"{self.target.endpoint}/plain/directory/file")

    def await_status(self, condition, bucket="many"):
        def read():
            status = self.target.admin(f"jobs/show?id=migration%2F{bucket}")
            require(condition(status), f"{status}")
            return status

        return eventually(read)

    def detach(self, bucket, **options):
        """Returns whether the bucket was detached."""
        job = self.target.admin("migrations/detach", bucket=bucket, quick=True, **options)
        while job["state"] == "RUNNING":
            job = self.target.admin(f"jobs/show?id={job['id']}")  # It waits for up to a second.
        require(job["state"] == "FINISHED", f"{job}")
        return job["result"]["detached"]

    def keys(self, bucket, **options):
        pages = self.new.get_paginator("list_objects_v2").paginate(Bucket=bucket, **options)
        entries = [one for page in pages for one in page.get("Contents", []) + page.get("CommonPrefixes", [])]
        return sorted(one.get("Key") or one["Prefix"] for one in entries)

    def read_through(self):
        self.bucket("live")
        # These occupy all of the backfill's threads for minutes.
        self.put_all("live", {f"0/{i}": 2 * MIB for i in range(16)})
        self.put_all("live", {"gone/1": 1, "gone/2": 1, "kept/1": 1, "kept/2": 0, "replaced": 1})
        self.put("live", "read", 300_000, Metadata={"colour": "blue"})
        self.put_all("live", {"refused": 1, "tagged": 1})
        self.mc("anonymous", "set", "download", "old/live")
        self.cli("start", "live", "--read-through", "--no-wait", "--rate", "256KiB")
        self.target.admin("jobs/update", id="migration/live", paused=True)
        where = {"Bucket": "live", "Key": "read"}
        require_equal(*(s3.get_object(Range="bytes=7-99999", **where)["Body"].read() for s3 in (self.old, self.new)))
        require_equal(self.target.describe(**where), self.source.describe(**where))
        self.new.delete_objects(Bucket="live", Delete={"Objects": [{"Key": k} for k in ("gone/1", "gone/2", "kept/1")]})
        self.new.copy_object(Bucket="live", Key="replaced", CopySource="live/kept/2")
        run("curl", "--fail", f"{self.target.endpoint}/live/kept/2")
        self.new.delete_bucket_policy(Bucket="live")
        with raises(self.new.exceptions.ClientError):
            self.new.put_object(Bucket="live", Key="refused", IfNoneMatch="*")
        self.new.put_object_tagging(Bucket="live", Key="tagged", Tagging={"TagSet": [{"Key": "a", "Value": "b"}]})
        self.new.put_object(Bucket="live", Key="kept//new")  # MinIO rejects this name.
        require_equal(self.keys("live", Prefix="kept//"), ["kept//new"])
        expected = ["0/", "kept/", "read", "refused", "replaced", "tagged"]
        require_equal(self.keys("live", Delimiter="/", MaxKeys=1), expected)
        with raises(self.new.exceptions.ClientError):
            self.new.list_object_versions(Bucket="live")
        with raises(OSError):
            self.target.admin("migrations/detach", bucket="live")

        self.target.admin("jobs/update", id="migration/live", paused=False, rate=0)
        self.await_status(lambda status: status["state"] == "FINISHED", "live")
        with raises(self.new.exceptions.ClientError):
            self.new.get_bucket_policy(Bucket="live")
        self.cli("verify", "live", "--no-wait")
        totals = self.await_status(lambda status: status["state"] == "FINISHED", "live")["result"]["progress"]["totals"]
        require_equal((totals["versions"], totals["problems"]), (19, 0))
        etag = self.put("live", "refused", 2)["ETag"]
        require_equal(self.new.head_object(Bucket="live", Key="refused")["ETag"], etag)
        self.put("live", "tagged", 2)
        output = self.cli("detach", "live", "--quick", status=EXIT_PROBLEMS)
        require_all(output, "problem live/refused:", "live/tagged: it has changed on both sides", "not detached")
        self.cli("start", "live", "--no-wait")
        totals = self.await_status(lambda status: status["state"] == "FINISHED", "live")["result"]["progress"]["totals"]
        require_equal((totals["versions"], totals["problems"]), (1, 1))
        require_equal(self.detach("live", acceptedProblems=2), False)
        require_equal(self.detach("live", acceptedProblems=1), True)
        self.old.delete_object(Bucket="live", Key="tagged")
        self.new.delete_object(Bucket="live", Key="tagged")
        expected.remove("tagged")
        require_all(self.cli("start", "live", "--quick"), "0 versions copied", "clients have changed")
        require_equal(self.keys("live", Delimiter="/"), expected)
        require_equal(self.new.head_object(Bucket="live", Key="replaced")["ContentLength"], 0)

    def use(self, model, changed, chance):
        """Makes one random request to a key that the backfill reaches first or last."""
        key = f"{chance.choice('az')}/1{chance.randrange(70):02}"
        where, action = {"Bucket": "many", "Key": key}, chance.randrange(10)

        def read():
            try:
                return '"' + hashlib.md5(self.new.get_object(**where)["Body"].read()).hexdigest() + '"'
            except self.new.exceptions.NoSuchKey:
                return None

        if action == 0:
            model[key] = eventually(lambda: self.new.put_object(Body=os.urandom(10), **where))["ETag"]
            changed.add(key)
        elif action == 1:
            eventually(lambda: self.new.delete_object(**where))
            model.pop(key, None)
            changed.add(key)
        elif action == 2:
            listed = eventually(lambda: self.keys("many", Prefix=key[:3], MaxKeys=40))
            require_equal(listed, sorted(one for one in model if one.startswith(key[:3])))
        else:
            require_equal((key, eventually(read)), (key, model.get(key)))

    def begin_restore(self):
        """The restore of a snapshot shares the migration's kills."""
        self.new.create_bucket(Bucket="restored")
        keys = [{"Key": f"{i:03}"} for i in range(RESTORED_KEYS)]
        with ThreadPoolExecutor(8) as threads:
            list(threads.map(lambda key: self.new.put_object(Bucket="restored", Body=key["Key"], **key), keys))
        self.target.admin("snapshots/create", bucket="restored", name="full")
        self.new.delete_objects(Bucket="restored", Delete={"Objects": keys})
        self.restore_id = self.target.admin("history/restore", bucket="restored", to="full", rate=1)["id"]

    def restore_job(self):
        return self.target.admin("jobs/show?id=" + self.restore_id.replace("/", "%2F"))

    def resume_restore(self):
        paused = self.restore_job()
        require(paused["state"] == "PAUSED" and 0 < paused["result"]["changed"] < RESTORED_KEYS, f"{paused}")
        with raises(OSError):
            self.target.admin("snapshots/delete", bucket="restored", name="full")
        self.new.put_object(Bucket="restored", Key=str(RESTORED_KEYS))  # A write after the start stays.
        self.target.admin("jobs/update", id=self.restore_id, paused=False, rate=0)

    def finish_restore(self):
        eventually(lambda: require_equal(self.restore_job()["state"], "FINISHED"))
        require_equal(self.keys("restored"), [f"{i:03}" for i in range(RESTORED_KEYS + 1)])
        last = f"{RESTORED_KEYS - 1:03}"
        require_equal(self.new.get_object(Bucket="restored", Key=last)["Body"].read(), last.encode())

    def interrupted(self):
        self.bucket("many", ObjectLockEnabledForBucket=True)
        self.put_all("many", {f"a/{i}": 10 for i in range(100, 200)} | {f"z/{i}": 10 for i in range(100, 160)})
        model = {
            key: '"' + hashlib.md5(self.old.get_object(Bucket="many", Key=key)["Body"].read()).hexdigest() + '"'
            for key, _ in self.source.etags("many")
        }
        self.put_all("many", {f"ab/{i}": 10 for i in range(890)})
        for _ in range(60):  # spans two pages of the listing
            self.put("many", "b", 100_000, ObjectLockLegalHoldStatus="ON")
        self.put_parts("many", "c", [16 * MIB] * (4 if LONG else 2))  # takes minutes at this rate
        self.begin_restore()
        self.cli("start", "many", "--read-through", "--no-wait", "--rate", "256KiB")
        seed, changed = random.getrandbits(32), set()
        print(f"     seed {seed}", flush=True)
        chance = random.Random(seed)
        with repeating(lambda: self.use(model, changed, chance)):
            eventually(lambda: require(self.restore_job()["result"]["changed"], "nothing was restored"))
            for _ in range(KILLS):
                since_ms = time.time() * 1000
                self.await_status(lambda status: status["worker"] and status["updatedMs"] > since_ms + 3000)
                self.target.kill()
                self.target.start()
            eventually(lambda: self.target.admin("jobs/update", id="migration/many", paused=True))
            self.target.admin("jobs/update", id=self.restore_id, paused=True)
            self.source.kill()
            self.target.admin("jobs/update", id="migration/many", paused=False, rate=0)
            self.await_status(lambda status: "retrying" in status["message"])
            self.source.start()
            totals = self.await_status(lambda status: status["state"] == "FINISHED")["result"]["progress"]["totals"]
            require_equal((totals["keys"], totals["problems"]), (1052, 0))
            require(self.detach("many"), "the bucket was not detached")
        require_equal([key for key in self.keys("many") if key[1:2] == "/"], sorted(model))
        original, copied = self.source.etags("many"), self.target.etags("many")
        require_equal([one for one in copied if one[0] not in changed or one in original], original)
        newest, oldest = dict(reversed(copied)), dict(copied)
        require(changed and all(newest[key] == model[key] for key in changed & model.keys()), "a write was lost")
        require(dict(original).items() <= oldest.items(), "a copied version follows a new one")
        self.require_same("many", ["b", "c"])

    def differences(self):
        self.put("plain", "empty", 5)
        self.old.delete_object(Bucket="plain", Key="metadata")
        self.old.put_object_tagging(Bucket="plain", Key="parts", Tagging={"TagSet": [{"Key": "new", "Value": "1"}]})
        self.put("locked", "held")
        second = int(time.time())
        eventually(lambda: require(int(time.time()) > second, "times are compared in seconds"))
        self.new.put_object(Bucket="plain", Key="directory/file", Body=b"newer")
        self.new.delete_object(Bucket="locked", Key="held")  # as a lifecycle rule would
        self.old.delete_bucket_policy(Bucket="plain")
        self.mc("ilm", "rule", "add", "--expire-days", "400", "--expire-all-object-versions", "old/plain")
        output = self.cli("verify", "plain", "locked", status=EXIT_PROBLEMS)
        require_all(output, "the policy setting exists only here", "ExpiredObjectAllVersions is not copied")
        self.new.delete_bucket_policy(Bucket="plain")
        require_all(output, *(f"problem {key}:" for key in ("plain/empty", "plain/metadata", "plain/parts", "locked/held")))
        output = self.cli("start", "plain", "locked", "versioned", "--delete", "--yes", status=EXIT_PROBLEMS)
        require_all(output, "5 keys, 1 version copied", "3 keys, 1 version copied", "4 keys, 0 versions copied")
        require_equal(problems(output), {"plain/directory/file:", "plain:"})
        require_all(str(self.new.get_bucket_lifecycle_configuration(Bucket="plain")), "'Days': 400")
        require_equal(self.new.get_object(Bucket="plain", Key="directory/file")["Body"].read(), b"newer")
        require_equal(sorted(key for key, _ in self.target.etags("plain")), sorted(PLAIN_KEYS))
        self.require_same("plain", ["empty", "parts"])
        self.require_same("locked", LOCKED_KEYS)

    def identities(self):
        home, reader, export = (f"{self.source.directory}.{name}" for name in ("home", "reader", "zip"))
        deny = allow("s3:GetObject", "plain/parts", Effect="Deny")
        write(home, policy(allow("s3:PutObject", "plain/${aws:username}/*"), deny).encode())
        write(reader, policy(allow("s3:GetObject", "plain/*")).encode())
        steps = [f"user add old {name} {name}-secret" for name in ("alice", "bob", "carol")]
        steps += [f"policy create old home {home}", "group add old team bob carol", "policy attach old home --user bob"]
        steps += ["policy attach old readonly --group team", "policy attach old consoleAdmin --user alice"]
        limited = f"--policy {reader}"
        expiry = (datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(days=30)).replace(microsecond=0)
        accounts = [("bob", "app", ""), ("alice", "viewer", limited), (ROOT, "backup", ""), (ROOT, "audit", limited)]
        accounts += [("bob", "both", f"{limited} --expiry {expiry:%Y-%m-%dT%H:%M:%SZ}"), ("bob", "off", "")]
        for parent, name, more in accounts:
            steps.append(f"user svcacct add old {parent} --access-key {name} --secret-key {name}-secret {more}")
        steps += ["user disable old carol", "user svcacct disable old off"]
        for step in [*steps, f"cluster iam export old --output {export}"]:
            self.mc("admin", *step.split())

        require_all(self.cli("iam", export, "--root-user", ROOT), "9 accounts imported")
        for name in ("backup", "audit", "viewer", "app", "both", "off", "alice", "bob", "carol"):
            expected = self.permissions(self.source, name)
            require_equal(any(expected), name not in ("carol", "off"))
            eventually(lambda: require_equal((name, self.permissions(self.target, name)), (name, expected)))
        expiries = {key["accessKey"]: key["expiresMs"] for key in self.target.admin("access-keys?name=bob")["keys"]}
        require_equal(expiries, {"bob": 0, "app": 0, "off": 0, "both": int(expiry.timestamp()) * 1000})

        self.target.admin("access-keys/delete", accessKey="app")
        output = self.cli("iam", export, "--root-user", ROOT, status=EXIT_PROBLEMS)
        require_all(output, "8 accounts imported", "problem key/app")  # A second run does not undo a revocation.

    def permissions(self, store, name):
        s3 = store.client(name, f"{name}-secret")

        def allowed(call, bucket, key, **more):
            try:
                return bool(call(Bucket=bucket, Key=key, **more))
            except s3.exceptions.ClientError as error:
                require_equal(error.response["ResponseMetadata"]["HTTPStatusCode"], 403)
                return False

        reads = [allowed(s3.head_object, "plain", "empty"), allowed(s3.head_object, "locked", "held")]
        reads += [allowed(s3.head_object, "plain", key, VersionId="null") for key in ("empty", "parts")]
        return reads + [allowed(s3.put_object, "plain", key) for key in ("bob/k", "app/k")]

    def speed(self):
        """The second of two rounds counts, so that neither tool pays for the server's warm-up."""
        self.source.start()
        sizes = dict(zip(map(str, range(2000)), ([4096] * 120 + [65536] * 60 + [MIB] * 19 + [32 * MIB]) * 10))
        env = {}
        for name, store in (("OLD", self.source), ("NEW", self.target)):
            remote = {"TYPE": "s3", "PROVIDER": "Other", "ENDPOINT": store.endpoint}
            remote |= {"ACCESS_KEY_ID": ROOT, "SECRET_ACCESS_KEY": SECRET}
            env |= {f"RCLONE_CONFIG_{name}_{key}": value for key, value in remote.items()}
        for bucket in ("warm-up", "mixed"):
            self.bucket(bucket)
            self.put_all(bucket, sizes)
            start = time.monotonic()
            run("rclone", "copy", f"old:{bucket}", f"new:{bucket}-rclone", env=env)
            middle = time.monotonic()
            self.cli("start", bucket, "--no-wait")
            for key in sorted(sizes, key=lambda key: (sizes[key], key))[-10:] + [max(sizes)]:
                eventually(lambda: self.new.head_object(Bucket=bucket, Key=key))
            eventually(lambda: require_equal(len(self.target.etags(bucket)), len(sizes)))
            rclone, migrate = middle - start, time.monotonic() - middle
            print(f"     {bucket}: rclone copy {rclone:.1f} s, migrate {migrate:.1f} s", flush=True)
        require(migrate <= rclone, "rclone was faster")


class FromSeaweed(Migration):
    def copy(self):
        self.source.start()
        self.bucket("weed")
        # Its listings have d/0 before d.0, and the object "file" becomes a directory.
        keys = ["file", "file/below", "d.0", "d-0", "a b+c%d&ü"]
        for key in keys:
            eventually(lambda: self.put("weed", key))
        below = {f"d/{i}": 10 for i in range(1005)}  # A page has 1,000 keys.
        self.put_all("weed", below)
        self.fill_versions("weed-versions")
        rule = {"AllowedOrigins": ["https://example.com"], "AllowedMethods": ["GET"], "MaxAgeSeconds": 60}
        self.old.put_bucket_cors(Bucket="weed", CORSConfiguration={"CORSRules": [rule]})
        output = self.cli("start", status=EXIT_PROBLEMS)
        require_all(output, "SeaweedFS renames")
        require(problems(output) == {"weed/file/:"}, output[-3000:])
        keys.remove("file")
        require_equal({key for key, _ in self.target.etags("weed")} ^ {*keys, *below}, set())
        for key in keys:
            require_equal(self.target.describe(Bucket="weed", Key=key), self.source.describe(Bucket="weed", Key=key))
        self.require_same("weed-versions", VERSIONED_KEYS)
        require_equal(self.new.get_bucket_cors(Bucket="weed")["CORSRules"], [rule])
        self.source.kill()  # Its orderly shutdown takes a long time.
