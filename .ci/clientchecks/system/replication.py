"""Replicates a server to MinIO and to a second server, while each of the three is killed."""

import os
import random
import time

from clientchecks.harness import CYXCLOUD, LONG, check, require, require_equal, run
from clientchecks.system.stores import Store, eventually, repeating

KEYS = ["a", "b/c", "d e+ü"]


def replication_checks(boto3, primary, work):
    with Store(boto3, "cyxcloud", work) as standby, Store(boto3, "minio", work) as minio:
        test = Replication(primary, standby, minio)
        check("replication: existing versions, tags and locks", test.existing)
        check("replication: kills of all sides, failover and failback", test.kills)
        check("replication: a resync keeps the newest version current", test.resync)
        standby.kill()
        check("replication: back to the MinIO of a migration, which cannot hold everything", test.way_back)
        check("mv: from MinIO with versioning, and refused without", lambda: move(minio, primary))


def move(minio, server):
    """MinIO ignores the condition on a deletion, so only versioning protects an overwrite."""
    where = {"Bucket": "moved", "Key": "k"}
    for store in (minio, server):
        store.s3.create_bucket(Bucket="moved")
    minio.s3.put_object(Body=b"1", Metadata={"colour": "blue"}, **where)
    endpoints = ["--source-endpoint", minio.endpoint, "--endpoint", server.endpoint]
    command = [CYXCLOUD, "mv", "s3://moved/k", "s3://moved/copy", *endpoints]
    output = run(*command, env=server.command_env, check=False)
    require("use --accept-loss" in " ".join(output.split()), output)
    require_equal([one[0] for one in versions(minio, "moved")], ["k"])
    require_equal(versions(server, "moved"), [])

    minio.s3.put_bucket_versioning(Bucket="moved", VersioningConfiguration={"Status": "Enabled"})
    run(*command, env=server.command_env)
    copy = server.s3.get_object(Bucket="moved", Key="copy")
    require_equal((copy["Body"].read(), copy["Metadata"]), (b"1", {"colour": "blue"}))
    require_equal(minio.s3.list_objects_v2(Bucket="moved").get("Contents", []), [])
    require_equal([one[0] for one in versions(minio, "moved")], ["k", "k"])


def cli(store, *arguments):
    return run(CYXCLOUD, "replication", *arguments, "--endpoint", store.endpoint, env=store.command_env)


def recovery_points(store):
    jobs = store.admin("jobs?prefix=replication")["jobs"]
    return {job["result"]["bucket"]: job["result"]["recoveryPointMs"] for job in jobs}


def exceptions(store):
    jobs = store.admin("jobs?prefix=replication")["jobs"]
    return [one["key"] for job in jobs for one in job["result"]["exceptions"]]


def catch_up(store):
    now_ms = time.time() * 1000
    eventually(lambda: require(min(recovery_points(store).values()) > now_ms, f"{store.admin('jobs')}"))


def versions(store, bucket, *fields):
    pages = list(store.s3.get_paginator("list_object_versions").paginate(Bucket=bucket))
    entries = [one for kind in ("Versions", "DeleteMarkers") for page in pages for one in page.get(kind, [])]
    return [[one.get(name) for name in ("Key", "ETag", "IsLatest", *fields)] for one in entries]


class Replication:
    def __init__(self, primary, standby, minio):
        self.primary, self.standby, self.minio = primary, standby, minio
        self.targets = {"to-standby": standby, "to-minio": minio}
        self.acknowledged = []
        self.audited = 0

    def existing(self):
        s3 = self.primary.s3
        for bucket, target in self.targets.items():
            target.start()
            for store in (self.primary, target):
                eventually(lambda: store.s3.create_bucket(Bucket=bucket, ObjectLockEnabledForBucket=True))
            s3.delete_object(Bucket=bucket, Key=KEYS[0])
            where = {"Bucket": bucket, "Key": "existing"}
            first = s3.put_object(Body=b"1", Metadata={"colour": "blue"}, ObjectLockLegalHoldStatus="ON", **where)
            s3.delete_object(**where)
            upload = where | {"UploadId": s3.create_multipart_upload(**where)["UploadId"]}
            part = s3.upload_part(PartNumber=1, Body=os.urandom(2 << 20), **upload)
            s3.complete_multipart_upload(MultipartUpload={"Parts": [{"PartNumber": 1, "ETag": part["ETag"]}]}, **upload)
            cli(self.primary, "add", bucket, "--target-endpoint", target.endpoint)
            catch_up(self.primary)
            where["VersionId"] = first["VersionId"]
            s3.put_object_tagging(Tagging={"TagSet": [{"Key": "later", "Value": "1"}]}, **where)
            s3.put_object_retention(Retention={"Mode": "GOVERNANCE", "RetainUntilDate": "2100-01-01"}, **where)
        cli(self.standby, "add", "to-standby", "--target-endpoint", self.primary.endpoint)
        self.require_converged()
        for bucket, target in self.targets.items():
            # The properties after the ETag and the time.
            histories = (store.history(bucket, "existing")[0] for store in (target, self.primary))
            require_equal(*([(content, tags, more[2:]) for content, tags, more in one] for one in histories))

    def require_converged(self):
        catch_up(self.primary)
        catch_up(self.standby)
        for bucket, target in self.targets.items():
            fields = ("VersionId", "LastModified") if target is self.standby else ()
            both = [versions(store, bucket, *fields) for store in (target, self.primary)]
            if target is self.minio:  # It omits a marker that hides nothing, which the writer can create.
                both = [[one for one in listed if one[1] or one[0] not in KEYS] for listed in both]
            require_equal(*both)

    def write(self, chance):
        where = {"Bucket": chance.choice(list(self.targets)), "Key": chance.choice(KEYS)}
        size = chance.choice([20, 20, 100_000])
        if chance.randrange(5) == 0:
            eventually(lambda: self.primary.s3.delete_object(**where))
        etag = eventually(lambda: self.primary.s3.put_object(Body=os.urandom(size), **where))["ETag"]
        self.acknowledged.append((time.time() * 1000, where["Bucket"], etag))

    def audit(self):
        """Checks that each target has every write from before its recovery point."""
        for bucket, point_ms in eventually(lambda: recovery_points(self.primary)).items():
            due = {etag for at_ms, name, etag in list(self.acknowledged) if name == bucket and at_ms < point_ms}
            require_equal(due - {etag for _, etag in eventually(lambda: self.targets[bucket].etags(bucket))}, set())
            self.audited += len(due)

    def await_writes(self):
        count = len(self.acknowledged) + 20
        eventually(lambda: require(len(self.acknowledged) > count, "the writer is stuck"))

    def kills(self):
        seed = random.getrandbits(32)
        print(f"     seed {seed}", flush=True)
        chance = random.Random(seed)
        with repeating(lambda: self.write(chance), self.audit):
            self.await_writes()
            self.minio.kill()
            self.standby.kill()
            first_missing = len(self.acknowledged) + 1
            self.await_writes()
            if LONG:  # Both queues have versions, which must move with their keys.
                run(CYXCLOUD, "topics", "grow", "4", "--yes", "--data", self.primary.directory)
            points = recovery_points(self.primary)
            require(all(0 < points[name] <= at for at, name, _ in self.acknowledged[first_missing:]), f"{points}")
            self.minio.start()
            self.await_writes()
            self.primary.kill()
            self.standby.start()
            # After the failover, both sides have versions of these keys that the other lacks.
            for key in KEYS:
                eventually(lambda: self.standby.s3.put_object(Bucket="to-standby", Key=key, Body=b"after the failover"))
            self.primary.start()
            self.await_writes()
            cli(self.standby, "wait", "to-standby")
        self.require_converged()
        require(self.audited > 0, "no recovery point was checked")

    def resync(self):
        s3, where = self.primary.s3, {"Bucket": "to-minio", "Key": "lost"}
        old, new = (s3.put_object(Body=body, **where)["ETag"] for body in (b"old", b"new"))
        catch_up(self.primary)
        listed = self.minio.s3.list_object_versions(Bucket="to-minio", Prefix="lost")["Versions"]
        self.minio.s3.delete_object(VersionId=listed[1]["VersionId"], **where)
        others = [one for one in versions(self.minio, "to-minio") if one[0] != "lost"]
        cli(self.primary, "resync", "to-minio")
        catch_up(self.primary)
        require_equal([etag for key, etag in self.minio.etags("to-minio") if key == "lost"], [new, old, new])
        require_equal([one for one in versions(self.minio, "to-minio") if one[0] != "lost"], others)
        require_equal(exceptions(self.primary), [])
        for bucket in self.targets:
            self.primary.admin("replication/remove", bucket=bucket)

    def way_back(self):
        primary, bucket = self.primary, "way-back"
        new, old = primary.s3, self.minio.s3
        old.create_bucket(Bucket=bucket)
        old.put_bucket_versioning(Bucket=bucket, VersioningConfiguration={"Status": "Enabled"})
        for body in (b"1", b"2", b"2"):
            old.put_object(Bucket=bucket, Key="migrated", Body=body)
        migrate = ["migrate", "start", bucket, "--source-endpoint", self.minio.endpoint, "--endpoint", primary.endpoint]
        run(CYXCLOUD, *migrate, env=primary.command_env)
        before = versions(self.minio, bucket, "VersionId")
        cli(primary, "add", bucket, "--target-endpoint", self.minio.endpoint)
        catch_up(primary)
        require_equal(versions(self.minio, bucket, "VersionId"), before)

        for key in ("folder/", "folder/", "a//b", "/migrated", "undeleted", "deleted"):
            new.put_object(Bucket=bucket, Key=key)
        upload = {"Bucket": bucket, "Key": "empty"}
        upload["UploadId"] = new.create_multipart_upload(**upload)["UploadId"]
        part = {"PartNumber": 1, "ETag": new.upload_part(PartNumber=1, Body=b"", **upload)["ETag"]}
        new.complete_multipart_upload(MultipartUpload={"Parts": [part]}, **upload)
        new.put_object(Bucket=bucket, Key="cold", StorageClass="STANDARD_IA")
        new.put_object(Bucket=bucket, Key="secret", SSECustomerAlgorithm="AES256", SSECustomerKey="k" * 32)
        new.put_object(Bucket=bucket, Key="secret")
        marker = new.delete_object(Bucket=bucket, Key="undeleted")["VersionId"]
        catch_up(primary)
        new.delete_object(Bucket=bucket, Key="undeleted", VersionId=marker)
        catch_up(primary)
        old.delete_object(Bucket=bucket, Key="deleted")
        primary.admin("replication/resync", bucket=bucket, replicas=False)
        catch_up(primary)
        require_equal(exceptions(primary), ["/migrated", "a//b", "deleted", "secret"])
        current = {one["Key"] for one in old.list_objects_v2(Bucket=bucket)["Contents"]}
        require_equal(current, {"cold", "empty", "folder/", "migrated", "secret", "undeleted"})
        require_equal([one for one in versions(self.minio, bucket, "VersionId") if one[0] == "migrated"], before)
        eventually(lambda: require("replication_exceptions" in str(primary.admin("status")["alerts"]), "no alert"))
        primary.admin("replication/remove", bucket=bucket)
