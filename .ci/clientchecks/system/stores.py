"""Runs the stores of the migration and replication checks, and describes their content for comparisons."""

import contextlib
import hashlib
import http.client
import json
import os
import random
import shutil
import threading
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor

from clientchecks import conda
from clientchecks.harness import CYXCLOUD, SERVER_ENV, free_port, running, short_lived, wait_until
from clientchecks.routes import START_SECONDS_MAX, listens

ROOT, SECRET = "rootuser", "rootsecret"
WAIT_SECONDS_MAX = 180
PROPERTIES = (
    "ETag LastModified ContentType CacheControl ContentEncoding Metadata"
    " ObjectLockMode ObjectLockRetainUntilDate ObjectLockLegalHoldStatus"
).split()
# Above the blocks that servers choose themselves, so that none takes the ports of a killed one.
FIRST_PORTS = (port for port in random.sample(range(26_000, 32_000, 64), 90) if not listens(port))


def eventually(attempt, *, errors=Exception, seconds_max=WAIT_SECONDS_MAX):
    """Repeats a function until it does not raise one of the errors, and returns its result."""
    deadline = time.monotonic() + seconds_max
    while True:
        try:
            return attempt()
        except errors:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.1)


@contextlib.contextmanager
def repeating(*steps):
    """Repeats each function on its own thread during the block, and then raises their failures."""
    done = threading.Event()

    def repeat(step):
        while not done.wait(0.1):
            step()

    with ThreadPoolExecutor(len(steps)) as threads:
        results = [threads.submit(repeat, step) for step in steps]
        try:
            yield
        finally:
            done.set()
        for result in results:
            result.result()


def program(name):
    return os.path.join(conda.install("sources"), "bin", name)


class Store(contextlib.ExitStack):
    """A server on loopback: "cyxcloud", "minio" or "seaweedfs". It stops on exit.

    The first two use TLS if `tls` is a result of `issue_certificate`. `admin` then does not work.
    """

    def __init__(self, boto3, kind, work, *flags, tls=(None, None, None)):
        super().__init__()
        self.flags = flags
        self.authority, self.certificate, self.key = tls
        self.boto3, self.kind, self.port = boto3, kind, free_port()
        self.endpoint = f"{'https' if self.authority else 'http'}://127.0.0.1:{self.port}"
        self.directory = os.path.join(work, f"{kind}-{self.port}")
        os.makedirs(self.directory)
        self.s3 = self.client(ROOT, SECRET)
        self.first_port, self.process = next(FIRST_PORTS), None
        # The commands run one at a time, and start from a CDS archive that the first one writes.
        self.command_env = short_lived("-XX:+AutoCreateSharedArchive", f"-XX:SharedArchiveFile={work}/commands.jsa")
        self.command_env |= {"AWS_ACCESS_KEY_ID": ROOT, "AWS_SECRET_ACCESS_KEY": SECRET}

    def client(self, key, secret):
        from botocore.client import Config
        from botocore.handlers import add_expect_header

        s3 = self.boto3.client(
            "s3",
            "us-east-1",
            endpoint_url=self.endpoint,
            verify=self.authority,
            aws_access_key_id=key,
            aws_secret_access_key=secret,
            config=Config(signature_version="s3v4", retries={"max_attempts": 0}),
        )
        s3.meta.events.unregister("before-call.s3", add_expect_header)  # unreliable with these sources
        return s3

    def launch(self):
        """Begins a start, which `start` completes."""
        command, env = getattr(self, "_" + self.kind)()
        self.log = self.enter_context(open(self.directory + ".log", "a+b"))
        self.process = self.enter_context(running(command, self.log, env))

    def start(self):
        if not self.process:
            self.launch()
        wait_until(lambda: listens(self.port), self.process, self.log, START_SECONDS_MAX)
        eventually(self.s3.list_buckets)

    def admin(self, path, **body):
        """Calls CyxCloud's admin API, which is much faster than a command. A body makes it a POST."""
        from botocore.auth import S3SigV4Auth
        from botocore.awsrequest import AWSRequest
        from botocore.credentials import Credentials

        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=60)) as gateway:
            gateway.request("GET", "/_cyx/admin")
            console = gateway.getresponse().headers["Location"].rstrip("/")
        url, data = f"{console}/api/v1/{path}", json.dumps(body).encode() if body else None
        request = AWSRequest("POST" if body else "GET", url, {"Content-Type": "application/json"}, data)
        S3SigV4Auth(Credentials(ROOT, SECRET), "admin", "us-east-1").add_auth(request)
        with urllib.request.urlopen(urllib.request.Request(url, data, dict(request.headers)), timeout=60) as response:
            return json.loads(response.read() or "null")

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()
            self.process = None

    def _cyxcloud(self):
        env = {"CYXCLOUD_ROOT_ACCESS_KEY": ROOT, "CYXCLOUD_ROOT_SECRET_KEY": SECRET}
        options = ["--address=127.0.0.1", f"--port={self.port}", f"--set=machine.port={self.first_port}", self.directory]
        if self.authority:
            options += [f"--set=gateway.tlsCertificate={self.certificate}", f"--set=gateway.tlsKey={self.key}"]
        return [CYXCLOUD, "server", *self.flags, *options], env | SERVER_ENV

    def _minio(self):
        env = {"ROOT_USER": ROOT, "ROOT_PASSWORD": SECRET, "CI_CD": "on", "UPDATE": "off", "BROWSER": "off"}
        command = [program("minio"), *self.flags, "server", f"--address=127.0.0.1:{self.port}"]
        if self.authority:
            certificates = self.directory + ".certs"
            os.makedirs(certificates, exist_ok=True)
            shutil.copy(self.certificate, os.path.join(certificates, "public.crt"))
            shutil.copy(self.key, os.path.join(certificates, "private.key"))
            command.append(f"--certs-dir={certificates}")
        return [*command, self.directory], {f"MINIO_{name}": value for name, value in env.items()}

    def _seaweedfs(self):
        command = [program("weed"), "server", f"-dir={self.directory}", "-ip=127.0.0.1", "-s3"]
        command += [f"-s3.port={self.port}", f"-s3.port.grpc={free_port()}", "-s3.port.iceberg=0"]
        command += ["-master.volumeSizeLimitMB=64", "-volume.max=100", "-master.raftHashicorp"]
        for role in ("master", "volume", "filer"):
            command += [f"-{role}.port={free_port()}", f"-{role}.port.grpc={free_port()}"]
        return command, {"AWS_ACCESS_KEY_ID": ROOT, "AWS_SECRET_ACCESS_KEY": SECRET}

    def describe(self, **where):
        """Returns what a client can see of one version."""
        got = self.s3.get_object(**where)
        tags = {tag["Key"]: tag["Value"] for tag in self.s3.get_object_tagging(**where)["TagSet"]}
        got["Metadata"] = {name.lower(): value for name, value in got["Metadata"].items()}
        return hashlib.sha256(got["Body"].read()).hexdigest(), tags, [got.get(name) for name in PROPERTIES]

    def history(self, bucket, key):
        """Describes the versions and the delete markers of a key, each newest first."""
        page = self.s3.list_object_versions(Bucket=bucket, Prefix=key)
        versions, markers = (
            [one for one in page.get(kind, []) if one["Key"] == key] for kind in ("Versions", "DeleteMarkers")
        )
        return (
            [self.describe(Bucket=bucket, Key=key, VersionId=one["VersionId"]) for one in versions],
            [(one["IsLatest"], one["LastModified"].replace(microsecond=0)) for one in markers],
        )

    def etags(self, bucket):
        """Returns the key and the ETag of every version, as listed."""
        pages = self.s3.get_paginator("list_object_versions").paginate(Bucket=bucket)
        return [(one["Key"], one["ETag"]) for page in pages for one in page.get("Versions", [])]
