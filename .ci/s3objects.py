"""Writes test objects through S3 and verifies them, for the CI scripts."""

import configparser
import hashlib
import random

import boto3
from botocore.config import Config

MIB = 1 << 20
SIZES = (0, 700, 100_000, 3 * MIB)  # inline in the event log; one stripe; several stripes
PART_SIZES = (5 * MIB, 100_000)


def credentials(file):
    """Returns the key pair from an AWS credentials file."""
    parser = configparser.ConfigParser()
    parser.read(file)
    return parser[parser.sections()[0]]


def client(endpoint, credentials_file):
    """Returns an S3 client that retries long enough to outlast a process failure."""
    pair = credentials(credentials_file)
    return boto3.client(
        "s3",
        endpoint_url=endpoint,
        region_name="us-east-1",
        aws_access_key_id=pair["aws_access_key_id"],
        aws_secret_access_key=pair["aws_secret_access_key"],
        config=Config(
            s3={"addressing_style": "path"},
            connect_timeout=5,
            read_timeout=30,
            retries={"mode": "standard", "total_max_attempts": 12},
        ),
    )


class Objects:
    """Tracks a bucket's expected objects. Each round writes, overwrites and deletes."""

    def __init__(self, bucket, storage_class, seed=1):
        self.bucket = bucket
        self.storage_class = storage_class
        self.random = random.Random(seed)
        self.digests = {}

    def write(self, s3, name):
        """Performs one round of writes."""
        for size in SIZES:
            self._put(s3, f"{name}/{size}", size)
        self._put_in_parts(s3, f"{name}/parts")
        self._put(s3, "overwritten", 200_000)
        self._put(s3, f"{name}/deleted", 50_000)
        s3.delete_object(Bucket=self.bucket, Key=f"{name}/deleted")
        del self.digests[f"{name}/deleted"]

    def check(self, s3):
        """Reads all objects and returns their count. Raises AssertionError on a mismatch."""
        pages = s3.get_paginator("list_objects_v2").paginate(Bucket=self.bucket)
        listed = {entry["Key"] for page in pages for entry in page.get("Contents", [])}
        missing, extra = self.digests.keys() - listed, listed - self.digests.keys()
        assert not missing and not extra, f"listing differs: missing {missing}, extra {extra}"
        for key, digest in self.digests.items():
            body = s3.get_object(Bucket=self.bucket, Key=key)["Body"].read()
            assert hashlib.sha256(body).hexdigest() == digest, f"content of {key} differs"
        return len(listed)

    def _put(self, s3, key, size):
        body = self.random.randbytes(size)
        s3.put_object(Bucket=self.bucket, Key=key, Body=body, StorageClass=self.storage_class)
        self.digests[key] = hashlib.sha256(body).hexdigest()

    def _put_in_parts(self, s3, key):
        at = {"Bucket": self.bucket, "Key": key}
        bodies = [self.random.randbytes(size) for size in PART_SIZES]
        upload = s3.create_multipart_upload(**at, StorageClass=self.storage_class)["UploadId"]
        parts = [
            {
                "PartNumber": number,
                "ETag": s3.upload_part(**at, UploadId=upload, PartNumber=number, Body=body)["ETag"],
            }
            for number, body in enumerate(bodies, 1)
        ]
        s3.complete_multipart_upload(**at, UploadId=upload, MultipartUpload={"Parts": parts})
        self.digests[key] = hashlib.sha256(b"".join(bodies)).hexdigest()
