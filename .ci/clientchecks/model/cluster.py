"""Sends one seed's requests to the server and to MinIO.

It signs plain HTTP requests, because boto3 loses the order between versions and delete markers.
"""

import base64
import contextlib
import functools
import hashlib
import http.client
import json
import threading
from urllib.parse import quote, urlencode, urlsplit
from xml.etree import ElementTree

from clientchecks.harness import Failed, require
from clientchecks.model.reference import (
    CUSTOMER_KEY,
    KEY_POLICY,
    KMS_KEY,
    MEMBERS,
    READ_WRITE,
    RESTRICTED,
    ROOT,
    TENANT,
)
from clientchecks.system import stores

WAIT_SECONDS_MAX = 120
KEY_FILE = threading.Lock()  # The server refuses concurrent changes of it.
PROBER = "prober"
STALLED, STALLED_BYTES = "stalled", 3_000_000
# The actions of each of the reference's rights.
ACTIONS = {
    "create": ["s3:CreateBucket"],
    "list": ["s3:ListBucket", "s3:ListBucketVersions"],
    "read": ["s3:GetObject*"],
    "write": ["s3:PutObject", "s3:PutObject*Tagging", "s3:AbortMultipartUpload"],
    "delete": ["s3:DeleteObject"],
    "erase": ["s3:DeleteObjectVersion"],
    "lock": ["s3:PutObjectRetention", "s3:PutObjectLegalHold"],
    "bypass": ["s3:BypassGovernanceRetention"],
    "history": ["cyx:*AsOf"],
    "admin": ["admin:*Snapshot*", "admin:ForkBucket", "admin:PurgeObject", "admin:SetBucketQuota"],
}


class Refused(Failed):
    """An error response. The code is S3's, or the admin API's status."""

    def __init__(self, code, text):
        super().__init__(f"{code}: {text}")
        self.code = code


class InDoubt(Failed):
    """The request got no response, or 503, and may have taken effect."""


class TooManyJobs(Failed):
    """Nothing was started, because the seeds that run at once share root's limit on jobs."""


eventually = functools.partial(stores.eventually, errors=Failed, seconds_max=WAIT_SECONDS_MAX)


def outcome(attempt):
    """Returns the code with which a request is refused, or None."""
    try:
        attempt()
    except Refused as refusal:
        return refusal.code
    return None


def md5(data):
    return base64.b64encode(hashlib.md5(data).digest()).decode()


def xml(**elements):
    return "".join(f"<{name}>{text}</{name}>" for name, text in elements.items())


def parse(body):
    root = ElementTree.fromstring(body.strip())
    for element in root.iter():
        element.tag = element.tag.rpartition("}")[2]
    return root


def begin(port, keys, service, method, path, query, headers, body):
    """Sends the head of a request, and returns the connection."""
    from botocore.auth import S3SigV4Auth
    from botocore.awsrequest import AWSRequest
    from botocore.credentials import Credentials

    target = quote(path) + ("?" + urlencode(query, quote_via=quote) if query else "")
    request = AWSRequest(method, f"http://127.0.0.1:{port}{target}", headers, body)
    S3SigV4Auth(Credentials(*keys), service, "us-east-1").add_auth(request)
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=WAIT_SECONDS_MAX)
    connection.request(method, target, headers={**request.headers, "Content-Length": len(body)})
    return connection


def exchange(port, keys, service, method, path, query, headers, body):
    """Returns the headers and the body of a successful response. Only a GET is repeated when in doubt."""

    def attempt():
        try:
            with contextlib.closing(begin(port, keys, service, method, path, query, headers, body)) as connection:
                with contextlib.suppress(ConnectionError):  # A refusal can precede the end of the body.
                    connection.send(body)
                response = connection.getresponse()
                status, data = response.status, response.read()
        except (OSError, http.client.HTTPException) as error:
            raise InDoubt(f"{method} {path}: {error!r}") from error
        if status < 300 and (method == "GET" or b"<Error>" not in data):  # A slow copy fails after its 200.
            return response.headers, data
        text = f"{method} {path} {query}: {data.decode()}"
        if status == 503:
            raise InDoubt(text)
        if status == 429:
            raise TooManyJobs(text)
        raise Refused(parse(data).findtext("Code") if service == "s3" else status, text)

    return eventually(attempt, errors=InDoubt if method == "GET" else TooManyJobs)


class Cluster:
    """One seed's view of the stores. Its buckets, users and encryption key have a prefix of their own."""

    def __init__(self, server, minio, seed):
        self.server, self.minio, self.prefix = server, minio, f"m{seed}-"
        self.kms_key, self.probe_bucket = self.prefix + "key", f"probe-{seed}"
        self.console_port, self.arns = None, {}
        self.version_ids, self.times_ms = {}, {}  # by bucket and the reference's name
        self.fork_sources = set()  # An interrupted fork shares bytes too.

    def keys(self, user):
        return (stores.ROOT, stores.SECRET) if user == ROOT else (self.prefix + user, f"secret-of-{user}")

    def s3(self, user, method, bucket, key="", headers=None, body=b"", store=None, **query):
        body = body.encode() if isinstance(body, str) else body
        headers = {**(headers or {}), **({"Content-MD5": md5(body)} if body else {})}
        path = f"/{self.name(bucket)}/{key}" if key else f"/{self.name(bucket)}"
        query = {name.replace("_", "-"): value for name, value in query.items()}
        return exchange((store or self.server).port, self.keys(user), "s3", method, path, query, headers, body)

    def name(self, bucket):
        return bucket if bucket == self.probe_bucket else self.prefix + bucket

    def get(self, path, user=ROOT, **query):
        return self._admin(user, "GET", path, query, b"")

    def post(self, path, user=ROOT, **body):
        return self._admin(user, "POST", path, {}, json.dumps(body).encode())

    def _admin(self, user, method, path, query, body):
        headers = {"Content-Type": "application/json"}
        _, data = exchange(self.console_port, self.keys(user), "admin", method, f"/api/v1/{path}", query, headers, body)
        return json.loads(data or "null")

    def find_console(self):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.server.port, timeout=60)) as gateway:
            gateway.request("GET", "/_cyx/admin")
            self.console_port = urlsplit(gateway.getresponse().headers["Location"]).port
        self.get("jobs")

    def set_up(self):
        eventually(self.find_console, errors=Exception)
        self.s3(ROOT, "PUT", self.probe_bucket)
        self.change_key("create")
        for user in (*MEMBERS, TENANT, READ_WRITE, PROBER):
            name, secret = self.keys(user)
            self.post("users/create", name=name, tenant=user == TENANT)
            self.post("access-keys/create", name=name, accessKey=name, secret=secret)
            self.arns[user] = self.get("users/show", name=name)["arn"]
        self.post("users/policies/attach", name=self.keys(READ_WRITE)[0], policy="read-write")
        key, secret = self.keys(RESTRICTED)
        policy = self.document(KEY_POLICY, 0)
        self.post("access-keys/create", name=self.keys(MEMBERS[0])[0], accessKey=key, secret=secret, policy=policy)
        self.await_service()

    def change_key(self, verb, **more):
        with KEY_FILE:
            self.post(f"encryption-keys/{verb}", name=self.kms_key, thisCopyOnly=True, **more)

    def await_service(self):
        """Waits until the disks take writes, and the gateway and the console know the users and the key."""
        eventually(self.find_console, errors=Exception)
        eventually(lambda: self.s3(ROOT, "PUT", self.probe_bucket, "k", self.encryption(KMS_KEY), bytes(1_100_000)))
        eventually(lambda: self.s3(ROOT, "GET", self.probe_bucket, "k"))
        eventually(lambda: self.get("history/window", PROBER))

    def stall_upload(self, sent_bytes):
        """Begins an upload, and returns the connection with a part of the body sent."""
        body, path = bytes(STALLED_BYTES), f"/{self.probe_bucket}/{STALLED}"
        connection = begin(self.server.port, self.keys(ROOT), "s3", "PUT", path, {}, {}, body)
        connection.send(body[:sent_bytes])
        return connection

    def encryption(self, kind):
        """Returns the headers that request a kind of encryption."""
        name = "x-amz-server-side-encryption"
        if kind == CUSTOMER_KEY:
            key = b"k" * 32
            values = {"algorithm": "AES256", "key": base64.b64encode(key).decode(), "key-MD5": md5(key)}
            return {f"{name}-customer-{part}": value for part, value in values.items()}
        return {name: kind, f"{name}-aws-kms-key-id": self.kms_key} if kind == KMS_KEY else {}

    def version_id(self, bucket, version):
        return "null" if version.null else self.version_ids[bucket, version.number]

    def pass_time(self):
        """Returns a time that precedes all later changes, and no earlier one."""
        now_ms = self.get("history/window")["nowMs"]
        eventually(lambda: require(self.get("history/window")["nowMs"] > now_ms, "the clock stands still"))
        return now_ms

    def point(self, bucket, name):
        """Returns a point as the admin API takes it."""
        return str(self.times_ms.get((bucket, name), name))

    def locate(self, bucket, point):
        """Returns the bucket and the query with which S3 reads a point, or the present."""
        if (bucket, point) in self.times_ms:
            return bucket, {"asOf": self.times_ms[bucket, point]}
        return f"{bucket}--at--{point}" if point else bucket, {}

    def source(self):
        return {
            "endpoint": self.minio.endpoint,
            "region": "us-east-1",
            "accessKey": stores.ROOT,
            "secret": stores.SECRET,
        }

    def finish(self, job, user=ROOT):
        """Waits for a job to end, and returns its result."""

        def ended():
            now = self.get("jobs/show", user, id=job["id"])
            require(now["state"] != "RUNNING", f"the job does not end: {now}")
            return now

        job = eventually(ended)
        require(job["state"] == "FINISHED", f"{job}")
        return job["result"]

    def document(self, statements, revision, bucket=None):
        """Returns a user's or a bucket's policy, with a statement by which `await_policy` recognizes it."""

        def render(one):
            arn = f"arn:aws:s3:::{self.name(one.bucket or '*')}"
            return {
                "Effect": "Allow" if one.allows else "Deny",
                "Action": [action for right in one.rights for action in ACTIONS[right]],
                "Resource": [f"{arn}/{one.prefix}*"] + ([] if one.prefix or bucket else [arn]),
            } | ({"Principal": {"AWS": self.arns.get(one.user, one.user)}} if bucket else {})

        marker = {
            "Effect": "Allow",
            "Action": [*ACTIONS["list"], "cyx:ListBucketAsOf"],
            "Resource": f"arn:aws:s3:::{self.name(bucket or self.probe_bucket)}",
            "Condition": {"StringEquals": {"s3:prefix": str(revision)}},
        } | ({"Principal": {"AWS": self.arns[PROBER]}} if bucket else {})
        return json.dumps({"Version": "2012-10-17", "Statement": [*map(render, statements), marker]})

    def await_policy(self, user, bucket, revision):
        """Waits until the gateway and the console apply a policy."""
        eventually(lambda: self.s3(user, "GET", bucket, prefix=revision))
        query = {"bucket": self.name(bucket), "prefix": revision}
        eventually(lambda: self.get("history/diff", user, **query, **{"from": self.get("history/window")["nowMs"]}))

    def await_quota(self, bucket):
        """Waits until the gateway enforces the reference's quota and usage, which its refusals state."""
        amounts = (bucket.quota, bucket.usage())
        allowed, used = ((size, f"{count:,} object{'s' * (count != 1)}") for size, count in amounts)
        limit = "may hold {} bytes and {}.".format(*allowed)
        usage = "usage is {} bytes in {}".format(*used)

        def probe():
            try:  # The condition fails, so nothing is written under an earlier quota.
                self.s3(ROOT, "PUT", bucket.name, "probe", {"If-Match": '"0"'}, bytes(bucket.quota[0] + 1))
            except Refused as refusal:
                require(limit in str(refusal) and usage in str(refusal), f"expected '{limit} {usage}', got {refusal}")

        eventually(probe)
