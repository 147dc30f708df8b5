"""Migrates a real MinIO and a real SeaweedFS into a server, which is killed along the way."""

import datetime
import json
import os
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

from clientchecks.harness import COMMAND_SECONDS_MAX, CYXCLOUD, check, raises, require, require_equal, run, write
from clientchecks.system.stores import ROOT, SECRET, Store, eventually, program

MIB = 1 << 20
PLAIN_KEYS = ["a b+c%d&ü", "empty", "directory/", "directory/file", "parts"]
VERSIONED_KEYS = ["old", "deleted", "revived", "parts"]
LOCKED_KEYS = ["unlocked", "held", "retained"]
EXIT_PROBLEMS = 3


def migration_checks(boto3, _endpoint, _tree, _big, work):
    with Store(boto3, "cyxcloud", work) as target:
        check("migration: start a server", target.start)
        # With this flag, ETags look like MD5s but need not be.
        with Store(boto3, "minio", work, "--no-compat") as source:
            moving = FromMinio(source, target)
            check("migration: a dry run changes nothing", moving.dry_run)
            check("migration: versions, locks and settings of MinIO", moving.copy)
            check("migration: pause, two kills and an outage of the source", moving.interrupted)
            check("migration: differences are found, and only they are copied", moving.differences)
            check("migration: MinIO's keys work, with their restrictions", moving.identities)
        if os.environ.get("CYX_LONG"):
            with Store(boto3, "minio", work) as source:
                check("migration: at least as fast as rclone", FromMinio(source, target).speed)
        with Store(boto3, "seaweedfs", work) as source:
            check("migration: SeaweedFS", FromSeaweed(source, target).copy)


class Migration:
    def __init__(self, source, target):
        self.source, self.target, self.old, self.new = source, target, source.s3, target.s3

    def cli(self, *arguments, status=0):
        command = [CYXCLOUD, "migrate", *arguments, "--endpoint", self.target.endpoint]
        if arguments[0] in ("start", "verify"):
            command += ["--source-endpoint", self.source.endpoint]
        env = {**os.environ, "AWS_ACCESS_KEY_ID": ROOT, "AWS_SECRET_ACCESS_KEY": SECRET}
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
        self.fill_versions("versioned")
        self.mc("ilm", "rule", "add", "--expire-days", "300", "--noncurrent-expire-days", "20", "old/versioned")
        self.versioning("versioned", "Suspended")
        self.bucket("locked", ObjectLockEnabledForBucket=True)
        until = datetime.datetime.now(datetime.timezone.utc).replace(microsecond=0) + datetime.timedelta(days=9)
        self.put("locked", "unlocked")
        self.put("locked", "held", ObjectLockLegalHoldStatus="ON")
        self.put("locked", "retained", ObjectLockMode="COMPLIANCE", ObjectLockRetainUntilDate=until)
        self.mc("retention", "set", "--default", "governance", "30d", "old/locked")

        output = eventually(lambda: self.cli("status")) + self.cli("start", "--dry-run")
        require_all(output, "versioned: 4 keys, 13 versions to copy", "copy the lifecycle setting", "does not list a/b")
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

    def await_status(self, condition):
        def read():
            lines = [line for line in self.cli("status", "--json").splitlines() if '"bucket":"many"' in line]
            status = json.loads(lines[0])
            require(condition(status), f"{status}")
            return status

        return eventually(read)

    def await_copied(self, count):
        eventually(lambda: require(len(self.target.etags("many")) >= count, f"fewer than {count} versions"))

    def interrupted(self):
        self.bucket("many", versioned=True)
        self.put_all("many", {f"a/{i}": 10 for i in range(990)})
        for _ in range(60):  # spans two pages of the listing
            self.put("many", "b", 100_000)
        self.put_parts("many", "c", [16 * MIB] * 4)  # takes minutes at this rate
        self.cli("start", "many", "--no-wait", "--rate", "256KiB")
        for _ in range(2):
            self.await_copied(min(1050, max(990, len(self.target.etags("many"))) + 2))
            self.target.kill()
            self.target.start()
            eventually(lambda: self.target.etags("many"))
        eventually(lambda: self.cli("pause", "many"))
        self.await_status(lambda status: status["state"] == "PAUSED" and not status["active"])
        self.source.kill()
        self.cli("throttle", "many", "0")
        self.cli("resume", "many")
        self.await_status(lambda status: "retrying" in status["message"])
        self.source.start()
        totals = self.await_status(lambda status: status["state"] == "FINISHED")["summary"]["totals"]
        require_equal((totals["keys"], totals["problems"]), (992, 0))
        require_equal(self.target.etags("many"), self.source.etags("many"))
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
        output = self.cli("verify", "plain", "locked", status=EXIT_PROBLEMS)
        require_all(output, "the policy setting exists only here")
        self.new.delete_bucket_policy(Bucket="plain")
        require_all(output, *(f"problem {key}:" for key in ("plain/empty", "plain/metadata", "plain/parts", "locked/held")))
        output = self.cli("start", "plain", "locked", "versioned", "--delete", "--yes", status=EXIT_PROBLEMS)
        require_all(output, "5 keys, 1 versions copied", "3 keys, 1 versions copied", "4 keys, 0 versions copied")
        require_equal(problems(output), {"plain/directory/file:"})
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
        for parent, name, more in [("bob", "app", ""), ("alice", "viewer", limited), (ROOT, "backup", ""), ("bob", "both", limited)]:
            steps.append(f"user svcacct add old {parent} --access-key {name} --secret-key {name}-secret {more}")
        for step in [*steps, "user disable old carol", f"cluster iam export old --output {export}"]:
            self.mc("admin", *step.split())

        for _ in range(2):
            output = self.cli("iam", export, "--root-user", ROOT, status=EXIT_PROBLEMS)
            require_all(output, "6 accounts imported", "problem service-account/both")
        for name in ("backup", "viewer", "app", "alice", "bob", "carol"):
            expected = self.permissions(self.source, name)
            require_equal(any(expected), name != "carol")
            eventually(lambda: require_equal((name, self.permissions(self.target, name)), (name, expected)))
        with raises(self.new.exceptions.ClientError):
            self.target.client("both", "both-secret").list_buckets()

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
        self.put_all("weed", {f"d/{i}": 10 for i in range(1005)})
        self.fill_versions("weed-versions")
        rule = {"AllowedOrigins": ["https://example.com"], "AllowedMethods": ["GET"], "MaxAgeSeconds": 60}
        self.old.put_bucket_cors(Bucket="weed", CORSConfiguration={"CORSRules": [rule]})
        output = self.cli("start", status=EXIT_PROBLEMS)
        require_all(output, "SeaweedFS renames")
        require(problems(output) == {"weed/file/:"}, output[-3000:])
        keys.remove("file")
        require_equal({key for key, _ in self.target.etags("weed")} ^ {*keys, *(f"d/{i}" for i in range(1005))}, set())
        for key in keys:
            require_equal(self.target.describe(Bucket="weed", Key=key), self.source.describe(Bucket="weed", Key=key))
        self.require_same("weed-versions", VERSIONED_KEYS)
        require_equal(self.new.get_bucket_cors(Bucket="weed")["CORSRules"], [rule])
        self.source.kill()  # Its orderly shutdown takes a long time.
