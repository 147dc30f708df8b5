"""Sends the same requests to MinIO and to a server that has imported its generated policies.

No request may succeed only here. One may fail only here if the report names its action as lost for that
caller's policies. CYX_SEED repeats a run.
"""

import base64
import collections
import contextlib
import hashlib
import http.client
import itertools
import json
import os
import random
import re
import urllib.parse
import zipfile
from concurrent.futures import ThreadPoolExecutor

from clientchecks.harness import require, write
from clientchecks.system.stores import ROOT, SECRET, eventually

USERS, PUBLIC_BUCKETS, REQUESTS_PER_CALLER = 120, 8, 45
DECISIONS_MIN = 5000
DIFFERENCES_SHOWN_MAX = 5
BUCKETS = ["pol-a", "pol-logs"]
TENANT = "pol-last"  # a user and its bucket, which no imported policy may reach
ARN = "arn:aws:s3:::"
HOME = "home"  # stands for the caller's name in a key
TAGS = {"k": "team=red", "dir/k": "team=blue", "dir/": "", "x-logs": "", f"{HOME}/k": "team=red", "%C3%A9": ""}
TAG_SET = "<Tagging><TagSet><Tag><Key>team</Key><Value>red</Value></Tag></TagSet></Tagging>"

OBJECT_ACTIONS = """* Get* Put* *Object *Object* *Tagging GetObject* GetObjectVersion* DeleteObject* GetObject GetObject
    PutObject PutObject DeleteObject GetObjectVersion DeleteObjectVersion GetObjectTagging PutObjectTagging
    DeleteObjectTagging GetObjectVersionTagging PutObjectVersionTagging GetObjectAttributes GetObjectVersionAttributes
    AbortMultipartUpload ListMultipartUploadParts GetObjectRetention GetObjectLegalHold""".split()
BUCKET_ACTIONS = """ListBucket ListBucket ListBucket* ListBucketVersions ListBucketMultipartUploads GetBucket*
    PutBucket* *BucketPolicy GetBucketPolicy PutBucketPolicy GetBucketLocation PutBucketTagging PutBucketVersioning
    CreateBucket DeleteBucket ListAllMyBuckets *Configuration HeadBucket""".split()
RESOURCES = """* * */* pol-* pol-*/* *-logs *-logs/* pol-? pol-a? pol-a* pol-*/dir/* B B B/ B/* B/* B/* B/dir/* B/dir
    B/k B/? B/?? B/*k B/${aws:username}/* B/${aws:userid}/* B/${jwt:sub}/*""".split()
PUBLIC_RESOURCES = "B* B/* B/* B/dir/* B/dir B/k B/*k B/*? B/?*?".split()
# MinIO accepts these with every action.
GLOBAL_CONDITIONS = [
    ("IpAddress", "aws:SourceIp", "127.0.0.0/8"),
    ("NotIpAddress", "aws:SourceIp", "10.0.0.0/8"),
    ("Bool", "aws:SecureTransport", "true"),
    ("DateGreaterThan", "aws:CurrentTime", "2020-01-01T00:00:00Z"),
    ("StringLike", "aws:Referer", "*"),
    ("StringEquals", "aws:Referer", "site"),
    ("StringNotEquals", "aws:Referer", ""),
    ("Null", "aws:Referer", "true"),
    ("StringLike", "aws:userid", "pol-user*"),
    ("StringNotLike", "aws:username", "*1"),
    ("StringEquals", "aws:principaltype", "User"),
    ("StringEquals", "s3:authType", "REST-HEADER"),
    ("NumericGreaterThan", "s3:signatureAge", "0"),
    ("ForAnyValue:StringLike", "aws:groups", "pol-*"),
]
# MinIO accepts these with s3:*, and with the action that is named.
CONDITIONS = {
    "ListBucket": [
        ("StringLike", "s3:prefix", "dir/*"),
        ("StringNotLike", "s3:prefix", "${aws:username}/*"),
        ("StringEquals", "s3:prefix", ""),
        ("StringLike", "s3:prefix", "??"),
        ("NumericNotEquals", "s3:max-keys", "7"),
    ],
    "GetObject": [
        ("StringEquals", "s3:ExistingObjectTag/team", "red"),
        ("StringNotEquals", "s3:ExistingObjectTag/team", "red"),
        ("StringEquals", "s3:versionid", ""),
        ("Null", "s3:versionid", "false"),
    ],
    "PutObject": [
        ("StringEquals", "s3:RequestObjectTag/team", "red"),
        ("ForAllValues:StringEquals", "s3:RequestObjectTagKeys", "team"),
        ("ForAllValues:StringNotEquals", "s3:RequestObjectTagKeys", "team"),
        ("ForAnyValue:StringNotLike", "s3:RequestObjectTagKeys", "t*"),
        ("StringNotEquals", "s3:x-amz-storage-class", "STANDARD"),
        ("StringEquals", "s3:x-amz-storage-class", "STANDARD"),
        ("Null", "s3:x-amz-server-side-encryption", "true"),
    ],
    "DeleteObject": [("StringEquals", "s3:versionid", ""), ("StringNotEquals", "s3:versionid", "")],
}

# actions: what the request needs here.
# equivalent: what MinIO is asked in place of an operation that it lacks; that must not be a right here either.
Request = collections.namedtuple("Request", "line actions headers body equivalent", defaults=[{}, "", None])
INVALID = "<a></b>"  # A body that changes nothing. If the request is authorized, it gets 400, or 500 from MinIO.
SETTINGS = {"policy": "BucketPolicy", "tagging": "BucketTagging", "versioning": "BucketVersioning"}
SETTINGS |= {"lifecycle": "LifecycleConfiguration", "notification": "BucketNotification", "acl": "BucketAcl"}
BATCH = "<Delete><Object><Key>KEY</Key><VersionId>VERSION</VersionId></Object></Delete>"
COPY = {"x-amz-copy-source": "BUCKET/SOURCE"}
COPY_ACTIONS = "CopyObject PutObject GetObject GetObjectTagging PutObjectTagging"
BUCKET_REQUESTS = [
    Request("HEAD ", "ListBucket"),
    Request("PUT ", "CreateBucket"),  # The bucket exists, but both stores authorize first.
    Request("DELETE ", "DeleteBucket"),
    *(Request(f"GET ?{query}", "ListBucket") for query in ("list-type=2", "prefix=dir%2F", "max-keys=5&prefix=")),
    *(Request(f"GET ?prefix={prefix}", "ListBucket") for prefix in (f"{HOME}%2F", "%C3%A9")),
    *(Request(f"GET ?{query}versions=", "ListBucketVersions") for query in ("", "prefix=dir%2F&")),
    Request("GET ?uploads=", "ListBucketMultipartUploads"),
    Request("GET ?location=", "GetBucketLocation"),
    Request("GET ?website=", "GetBucketWebsite"),
    *(Request(f"GET ?{name}=", f"Get{action}") for name, action in SETTINGS.items()),
    *(Request(f"PUT ?{name}=", f"Put{action}", body=INVALID) for name, action in SETTINGS.items()),
    *(
        Request(f"PUT ?{name}=", "", body=INVALID, equivalent="PUT ?policy=")
        for name in ("website", "logging", "publicAccessBlock", "ownershipControls")
    ),
]
OBJECT_REQUESTS = [
    Request("GET ", "GetObject"),
    Request("HEAD ", "GetObject"),
    Request("GET ?versionId=VERSION", "GetObjectVersion"),
    Request("PUT ", "PutObject"),
    Request("PUT ", "PutObject", {"x-amz-storage-class": "STANDARD"}),
    Request("PUT ", "PutObject PutObjectTagging", {"x-amz-tagging": "team=red"}),
    Request("PUT ", "PutObject PutObjectTagging", {"x-amz-tagging": "team=blue&other=1"}),
    Request("PUT ", "PutObject PutObjectAcl", {"x-amz-acl": "private"}),
    Request("PUT ", COPY_ACTIONS, COPY),
    Request("PUT ", COPY_ACTIONS, COPY | {"x-amz-tagging-directive": "REPLACE", "x-amz-tagging": "team=red"}),
    Request("POST ?delete=", "DeleteObjects DeleteObjectVersion", body=BATCH),
    Request("DELETE ", "DeleteObject"),
    Request("DELETE ?versionId=VERSION", "DeleteObjectVersion"),
    Request("POST ?uploads=", "CreateMultipartUpload PutObject PutObjectTagging", {"x-amz-tagging": "team=red"}),
    Request("PUT ?partNumber=1&uploadId=UPLOAD", "UploadPart PutObject", body="x"),
    Request("PUT ?partNumber=1&uploadId=UPLOAD", "UploadPartCopy PutObject GetObject", COPY),
    Request("GET ?uploadId=UPLOAD", "ListMultipartUploadParts"),
    Request("DELETE ?uploadId=UPLOAD", "AbortMultipartUpload"),
    Request("GET ?acl=", "GetObjectAcl"),
    Request("GET ?retention=", "GetObjectRetention"),
    Request("GET ?legal-hold=", "GetObjectLegalHold"),
    Request("GET ?annotation=", "", equivalent="GET "),
]
for version, query in (("", ""), ("Version", "&versionId=VERSION")):
    OBJECT_REQUESTS += [
        Request(f"GET ?tagging={query}", f"GetObject{version}Tagging"),
        Request(f"PUT ?tagging={query}", f"PutObject{version}Tagging", body=TAG_SET),
        Request(f"DELETE ?tagging={query}", f"DeleteObject{version}Tagging"),
        Request(
            f"GET ?attributes={query}",
            f"GetObjectAttributes GetObject{version} GetObject{version}Attributes",
            {"x-amz-object-attributes": "ETag"},
        ),
    ]

# key: None for an anonymous caller. subjects: those of its lines in the report. text: all of its policies.
Caller = collections.namedtuple("Caller", "key name buckets subjects text")


def statement(chance, effect, bucket=None):
    """Returns a statement that MinIO accepts: for a user, or for the policy of the given bucket."""
    result, conditions = {"Effect": effect}, []
    names = chance.sample(OBJECT_ACTIONS + BUCKET_ACTIONS, chance.randint(1, 5 if effect == "Allow" else 2))
    kind = chance.random()
    if kind < 0.2:
        action = chance.choice(list(CONDITIONS))
        names, conditions = [chance.choice([action, "*"])], [chance.choice(CONDITIONS[action])]
    elif kind < 0.4:
        conditions = chance.sample(GLOBAL_CONDITIONS, chance.randint(1, 2))
    for operator, key, value in conditions:
        result.setdefault("Condition", {}).setdefault(operator, {})[key] = [value]
    # This MinIO cannot store NotAction (see findings/), so only MinioPolicyTest covers it.
    result["Action"] = sorted({f"s3:{name}" for name in names})
    patterns = chance.sample(PUBLIC_RESOURCES if bucket else RESOURCES, chance.randint(1, 2))
    if bucket:
        result["Principal"] = {"AWS": ["*" if chance.random() < 0.9 else "pol-user0"]}
        patterns += ["B"] if set(names) & set(BUCKET_ACTIONS) or chance.random() < 0.5 else []
    arns = {ARN + pattern.replace("B", bucket or chance.choice(BUCKETS)) for pattern in patterns}
    result["NotResource" if not bucket and chance.random() < 0.15 else "Resource"] = sorted(arns)
    return result


def allow_all(bucket):
    wide = {"Effect": "Allow", "Action": ["s3:*"], "Resource": [f"{ARN}{bucket or ''}*"]}
    return wide | ({"Principal": {"AWS": ["*"]}} if bucket else {})


def policy(chance, bucket=None):
    statements = [statement(chance, "Allow", bucket) for _ in range(chance.randint(1, 3))]
    if chance.random() < 0.5:  # so that the Denies decide
        statements.append(allow_all(bucket))
    statements += [statement(chance, "Deny", bucket) for _ in range(chance.randint(0, 2))]
    return {"Version": "2012-10-17", "Statement": statements}


def is_comparable(caller, key, request):
    """As on AWS, no policy lets an anonymous caller create a bucket. MinIO has no versions of a directory's key."""
    return (caller.key or request.actions != "CreateBucket") and (key != "dir/" or "=" not in request.line)


def lost_actions(report):
    """Returns the actions that the report names as lost, by the subject of the line."""
    lost = collections.defaultdict(set)
    for subject, actions in re.findall(r"^note +(\S+): (?:the policy )?loses (.*?): ", report, re.MULTILINE):
        lost[subject] |= {action.removeprefix("s3:") for action in actions.split(", ")}
    return lost


class Side:
    """Asks one store. Before each request, the objects that it uses are as TAGS says."""

    def __init__(self, store):
        self.store, self.versions, self.uploads = store, {}, {}

    def send(self, key, method, target, headers=None, body=""):
        from botocore.auth import S3SigV4Auth
        from botocore.awsrequest import AWSRequest
        from botocore.credentials import Credentials

        data = body.encode()
        digest = {"Content-MD5": base64.b64encode(hashlib.md5(data).digest()).decode()} if data else {}
        request = AWSRequest(method, self.store.endpoint + target, (headers or {}) | digest, data)
        if key:
            S3SigV4Auth(Credentials(key, SECRET), "s3", "us-east-1").add_auth(request)
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.store.port, timeout=60)) as connection:
            connection.request(method, target, data or None, dict(request.headers))
            response = connection.getresponse()
            text = response.read().decode()
        is_answer = response.status < 500 or (body == INVALID and self.store.kind == "minio")
        require(is_answer and "SignatureDoesNotMatch" not in text, f"{method} {target}: {text}")
        require(key != ROOT or response.status == 200, f"{method} {target}: {text}")
        return response, text

    def version(self, path, tags):
        if path not in self.versions:
            response, _ = self.send(ROOT, "PUT", path, {"x-amz-tagging": tags} if tags else {})
            self.versions[path] = response.headers.get("x-amz-version-id", "null")
        return self.versions[path]

    def upload(self, path):
        if path not in self.uploads:
            self.uploads[path] = re.search("<UploadId>(.*?)<", self.send(ROOT, "POST", f"{path}?uploads=")[1])[1]
        return self.uploads[path]

    def allows(self, caller, bucket, key, request, headers):
        is_minio = self.store.kind == "minio"
        method, query = (is_minio and request.equivalent or request.line).replace(HOME, caller.name).split(" ")
        path = f"/{bucket}/{key}".replace(HOME, caller.name) if key else f"/{bucket}"
        self.version(f"/{bucket}/source", "team=red")  # It also keeps the bucket from being deleted.
        if key:
            query = query.replace("VERSION", self.version(path, TAGS[key]))
        if "UPLOAD" in query:
            query = query.replace("UPLOAD", self.upload(path))
        headers = {name: value.replace("BUCKET/SOURCE", f"{bucket}/source") for name, value in headers.items()}
        target, body = path + query, request.body
        if body == BATCH:
            name = urllib.parse.unquote(path.split("/", 2)[2])
            target, body = f"/{bucket}{query}", body.replace("KEY", name).replace("VERSION", self.versions[path])
        response, text = self.send(caller.key, method, target, headers, body)
        allowed = response.status != 403 and "<Code>AccessDenied<" not in text
        if allowed and (method in ("PUT", "DELETE") or request.body == BATCH):
            (self.uploads if "uploadId" in query else self.versions).pop(path, None)
        return allowed


class PolicyComparison:
    def __init__(self, migration):
        self.migration, self.source, self.target = migration, migration.source, migration.target
        self.seed = int(os.environ.get("CYX_SEED") or random.getrandbits(32))
        self.chance = random.Random(self.seed)

    def run(self):
        print(f"     seed {self.seed}", flush=True)
        self.source.start()
        self.target.start()
        public = self.create_buckets()
        callers = self.create_users(public)
        callers += [Caller(None, "nobody", [bucket], [bucket], text) for bucket, text in public.items()]
        cases = [case for caller in callers for case in self.cases(caller)]
        export = self.source.directory + ".export.zip"
        self.migration.mc("admin", "cluster", "iam", "export", "old", "--output", export)
        with ThreadPoolExecutor(2) as threads:
            imported = threads.submit(self.migration.cli, "iam", export)
            report = self.migration.cli("start", *public, "--quick")
            expected = threads.submit(self.decisions, self.source, cases)
            report += imported.result()
            self.await_import()
            actual = self.decisions(self.target, cases)
            self.compare(cases, expected.result(), actual, lost_actions(report))
        for caller in callers:
            if caller.key:
                self.compare_listings(caller)

    def bucket_policies(self):
        return {f"pol-open{i}": policy(self.chance, f"pol-open{i}") for i in range(PUBLIC_BUCKETS)}

    def create_buckets(self):
        """Returns the policies of the buckets that have one."""
        public = {name: json.dumps(document) for name, document in self.bucket_policies().items()}
        for bucket in [*BUCKETS, *public]:
            self.migration.bucket(bucket, versioned=True)
        for bucket in BUCKETS:  # Only the others need a migration, which is slower.
            self.target.s3.create_bucket(Bucket=bucket)
            self.target.s3.put_bucket_versioning(Bucket=bucket, VersioningConfiguration={"Status": "Enabled"})
        for bucket, text in public.items():
            self.source.s3.put_bucket_policy(Bucket=bucket, Policy=text)
        return public

    def create_users(self, public):
        """Gives each user a policy. Every third also gets a group's, and every fourth a service account.

        Every second service account has its own policy.
        """
        assets, callers, own = collections.defaultdict(dict), [], {}
        for i in range(USERS):
            user, group, service = f"pol-user{i}", f"pol-group{i}", f"pol-service{i}"
            assets["users"][user] = {"secretKey": SECRET, "status": "enabled"}
            assets["user_mappings"][user] = {"version": 1, "policy": user}
            holders = [user]
            if i % 3 == 0:
                assets["groups"][group] = {"version": 1, "status": "enabled", "members": [user]}
                assets["group_mappings"][group] = {"version": 1, "policy": group}
                holders.append(group)
            policies = {holder: policy(self.chance) for holder in holders}
            assets["policies"] |= policies
            buckets = BUCKETS * 3 + [self.chance.choice(list(public))]
            callers.append(Caller(user, user, buckets, [f"policy/{one}" for one in holders], json.dumps(policies)))
            if i % 4 == 0:
                subjects = [*callers[-1].subjects, f"service-account/{service}", f"user/{user}+services"]
                own[service] = json.dumps(policy(self.chance)) if i % 8 == 0 else ""
                text = callers[-1].text + own[service]
                callers.append(callers[-1]._replace(key=service, subjects=subjects, text=text))
        self.import_into_minio(assets)
        path = self.source.directory + ".service.json"
        for caller in callers:
            if caller.key != caller.name:
                keys = ["--access-key", caller.key, "--secret-key", SECRET]
                if own[caller.key]:
                    write(path, own[caller.key].encode())
                    keys += ["--policy", path]
                self.migration.mc("admin", "user", "svcacct", "add", "old", caller.name, *keys)
        return callers

    def import_into_minio(self, assets):
        path = self.source.directory + ".import.zip"
        with zipfile.ZipFile(path, "w") as archive:
            for name, content in assets.items():
                archive.writestr(f"iam-assets/{name}.json", json.dumps(content))
        self.migration.mc("admin", "cluster", "iam", "import", "old", path)

    def cases(self, caller):
        """Yields the arguments of Side.allows."""
        for _ in range(REQUESTS_PER_CALLER):
            on_object = self.chance.random() < 0.65
            requests = OBJECT_REQUESTS if on_object else BUCKET_REQUESTS
            request = self.chance.choice([one for one in requests if is_comparable(caller, None, one)])
            keys = [key for key in TAGS if is_comparable(caller, key, request)]
            headers = request.headers | self.chance.choice([{}, {"Referer": "site"}])
            bucket = self.chance.choice(caller.buckets)
            yield caller, bucket, self.chance.choice(keys) if on_object else None, request, headers

    def await_import(self):
        """Identity changes reach the gateway in order, so a newer key works only after the import."""
        self.target.admin("users/create", name=TENANT, tenant=True)
        self.target.admin("access-keys/create", name=TENANT, accessKey=TENANT, secret=SECRET)
        side = Side(self.target)
        eventually(lambda: require(side.send(TENANT, "PUT", f"/{TENANT}")[0].status == 200, "unknown key"))

    def decisions(self, store, cases):
        side = Side(store)
        return [side.allows(*case) for case in cases]

    def compare_listings(self, caller):
        """ListBuckets shows what a user may use, as the report says. That must include what it lists in both stores."""
        source, target = Side(self.source), Side(self.target)
        (_, there), (response, here) = source.send(caller.key, "GET", "/"), target.send(caller.key, "GET", "/")
        for bucket in BUCKETS:
            name = f"<Name>{bucket}</Name>"
            if response.status == 200 and name in there and name not in here:
                status = target.send(caller.key, "GET", f"/{bucket}?prefix=")[0].status
                require(status == 403, f"seed {self.seed}: {caller.key} is not shown {bucket}: {caller.text}")
        require(TENANT not in here, f"seed {self.seed}: {caller.key} is shown a tenant's bucket: {caller.text}")

    def compare(self, cases, expected, actual, lost):
        counts, wrong = collections.Counter(), []
        for (caller, bucket, key, request, headers), there, here in zip(cases, expected, actual):
            reported = any(set(request.actions.split()) & lost[subject] for subject in caller.subjects)
            if here == there:
                counts["allowed" if here else "denied"] += 1
            elif there and (reported or request.equivalent):
                counts["reported as lost" if reported else "not extended"] += 1
            else:
                change = "gains" if here else "silently loses"
                wrong.append(f"{caller.key} {change} {request.line} on {bucket}/{key} {headers}: {caller.text}")
        print(f"     {len(cases)} decisions: {dict(counts)}", flush=True)
        require(not wrong, f"seed {self.seed}: {len(wrong)} differences\n" + "\n".join(wrong[:DIFFERENCES_SHOWN_MAX]))
        require(len(cases) >= DECISIONS_MIN and counts["allowed"] and counts["denied"], "too few decisions")


class PolicySweep(PolicyComparison):
    """Tries each action, condition and resource alone, as an Allow and as a Deny, and samples nothing.

    A generated policy rarely meets the one request in which its condition matters.
    """

    def __init__(self, migration):
        super().__init__(migration)
        self.elements = {}  # by the name of the user or the bucket

    def policies(self, prefix, is_public):
        elements = [{"Action": [f"s3:{name}"]} for name in sorted({*OBJECT_ACTIONS, *BUCKET_ACTIONS})]
        for action, conditions in ({"*": GLOBAL_CONDITIONS} | CONDITIONS).items():
            for name, (operator, key, value) in itertools.product(sorted({action, "*"}), conditions):
                elements.append({"Action": [f"s3:{name}"], "Condition": {operator: {key: [value]}}})
        for field in ["Resource"] if is_public else ["Resource", "NotResource"]:
            elements += [{field: pattern} for pattern in sorted({*(PUBLIC_RESOURCES if is_public else RESOURCES)})]
        policies = {}
        for i, (element, effect) in enumerate(itertools.product(elements, ["Allow", "Deny"])):
            name = f"{prefix}{i}"
            wide = allow_all(name if is_public else None)
            tested = wide | element | {"Effect": effect}
            for field in element.keys() & {"Resource", "NotResource"}:
                del tested["Resource"]
                tested[field] = [ARN + element[field].replace("B", name if is_public else BUCKETS[0])]
            others = [wide] if effect == "Deny" else []
            if effect == "Allow" and tested["Action"] == ["s3:PutObject"] and "Condition" in element:
                others = [wide | {"Action": ["s3:GetObject"]}]  # a copy must read its source
            policies[name] = {"Version": "2012-10-17", "Statement": [tested, *others]}
            self.elements[name] = element
        return policies

    def bucket_policies(self):
        return self.policies("pol-open", is_public=True)

    def create_users(self, public):
        policies = self.policies("pol-user", is_public=False)
        users = {user: {"secretKey": SECRET, "status": "enabled"} for user in policies}
        mappings = {user: {"version": 1, "policy": user} for user in policies}
        self.import_into_minio({"users": users, "user_mappings": mappings, "policies": policies})
        return [Caller(user, user, BUCKETS, [f"policy/{user}"], json.dumps(one)) for user, one in policies.items()]

    def cases(self, caller):
        element = self.elements[caller.key or caller.buckets[0]]
        condition = str(element.get("Condition"))
        targets = [(None, request) for request in BUCKET_REQUESTS]
        keys = ["k", "dir/k", "x-logs"] if "ObjectTag" in condition else ["k"]
        targets += itertools.product(keys, OBJECT_REQUESTS)
        targets = [(caller.buckets[0], *target) for target in targets]
        if "Action" not in element:
            reads = [one for one in OBJECT_REQUESTS if one.line in ("GET ", "GET ?acl=")]
            targets += itertools.product(caller.buckets, TAGS, reads)
            targets += itertools.product(caller.buckets[1:], [None], BUCKET_REQUESTS[:1])
        for headers in [{}, {"Referer": "site"}] if "Referer" in condition else [{}]:
            for bucket, key, request in targets:
                if is_comparable(caller, key, request):
                    yield caller, bucket, key, request, request.headers | headers
