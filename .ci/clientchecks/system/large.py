"""Migrates objects above 5 GiB from MinIO and replicates them to it, with TLS on both sides."""

import hashlib
import os
import ssl
import tempfile
import urllib.request

from clientchecks.harness import CYXCLOUD, check, require, require_equal, run
from clientchecks.routes import issue_certificate
from clientchecks.system.stores import Store, eventually

MIB, GIB = 1 << 20, 1 << 30
RESPONSE_SECONDS_MAX = 300
PART_SIZES = {
    # The size of the first part does not fit into 32 bits.
    "a multipart object": [4 * GIB + 1] + [16 * MIB] * 65,
    # MinIO accepts it, although S3 allows at most 5 GiB in one request.
    "an object of one PUT": [5 * GIB + MIB + 1],
}
WHERE = {"Bucket": "large", "Key": "object"}


def large_object_checks(boto3, work):
    tls = issue_certificate(work)
    for name, sizes in PART_SIZES.items():
        with (
            tempfile.TemporaryDirectory(dir=work) as data,
            Store(boto3, "minio", data, tls=tls) as minio,
            Store(boto3, "cyxcloud", data, tls=tls) as server,
        ):
            test = LargeObject(minio, server, sizes)
            check(f"migration: MinIO stores {name} with {sum(sizes):,} bytes", test.store)
            check(f"migration: {name} above 5 GiB over TLS", test.migrate)
            check(f"replication: {name} above 5 GiB over TLS", test.replicate)


class LargeObject:
    def __init__(self, minio, server, sizes):
        self.minio, self.server, self.sizes = minio, server, sizes
        self.digest = hashlib.sha256()

    def content(self, size):
        """Yields blocks that all differ, and adds them to the digest."""
        filler = os.urandom(MIB)
        for offset in range(0, size, MIB):
            block = (os.urandom(16) + filler)[: min(MIB, size - offset)]
            self.digest.update(block)
            yield block

    def put(self, operation, size, **parameters):
        """Streams new content and returns its ETag. boto3 would need a body that it can read twice."""
        url = self.minio.s3.generate_presigned_url(operation, WHERE | parameters)
        headers = {"Content-Length": str(size), "Content-Type": "text/x"}
        request = urllib.request.Request(url, self.content(size), headers, method="PUT")
        trust = ssl.create_default_context(cafile=self.minio.authority)
        with urllib.request.urlopen(request, context=trust, timeout=RESPONSE_SECONDS_MAX) as response:
            return response.headers["ETag"]

    def store(self):
        s3 = self.minio.s3
        self.server.launch()
        self.minio.start()
        for bucket in ("large", "replica"):
            eventually(lambda: s3.create_bucket(Bucket=bucket))
            s3.put_bucket_versioning(Bucket=bucket, VersioningConfiguration={"Status": "Enabled"})
        if len(self.sizes) == 1:
            self.put("put_object", self.sizes[0])
        else:
            upload = s3.create_multipart_upload(**WHERE)["UploadId"]
            parts = [
                {"PartNumber": n, "ETag": self.put("upload_part", size, UploadId=upload, PartNumber=n)}
                for n, size in enumerate(self.sizes, 1)
            ]
            s3.complete_multipart_upload(UploadId=upload, MultipartUpload={"Parts": parts}, **WHERE)
        self.server.start()

    def cli(self, *arguments):
        own = ["--endpoint", self.server.endpoint, "--ca-bundle", self.server.authority]
        return run(CYXCLOUD, *arguments, *own, env=self.server.command_env)

    def require_copy(self, store, bucket):
        """Requires that a bucket has the object in one version, and no incomplete upload."""
        got, digest = store.s3.get_object(Bucket=bucket, Key=WHERE["Key"]), hashlib.sha256()
        for block in got["Body"].iter_chunks(MIB):
            digest.update(block)
        require_equal((got["ContentLength"], digest.hexdigest()), (sum(self.sizes), self.digest.hexdigest()))
        require_equal(len(store.etags(bucket)), 1)
        require_equal(store.s3.list_multipart_uploads(Bucket=bucket, Prefix=WHERE["Key"]).get("Uploads", []), [])

    def migrate(self):
        source = ["--source-endpoint", self.minio.endpoint, "--source-ca-bundle", self.minio.authority]
        output = self.cli("migrate", "start", "large", *source)
        require("1 version verified" in output, output[-2500:])
        self.require_copy(self.server, "large")
        require_equal(self.server.etags("large"), self.minio.etags("large"))

    def replicate(self):
        target = ["--target-endpoint", self.minio.endpoint, "--target-ca-bundle", self.minio.authority]
        self.cli("replication", "add", "large", "--target-bucket", "replica", *target)
        self.cli("replication", "wait", "large")
        self.require_copy(self.minio, "replica")
