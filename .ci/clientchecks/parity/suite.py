"""Starts both servers alike, and compares what applications see."""

import http.server
import json
import os
import pathlib
import re
import shutil
import threading
from concurrent.futures import ThreadPoolExecutor

from clientchecks import conda
from clientchecks.harness import CYXCLOUD, HOME, LONG, SERVER_ENV, check, free_port, require, require_equal, run
from clientchecks.parity.mc_commands import mc_command_checks
from clientchecks.system.stores import ROOT, SECRET, WAIT_SECONDS_MAX, Store, eventually, program
from clientchecks.system.tools import find_boto3, isolate

CI = os.path.join(HOME, ".ci")
PAGE = pathlib.Path(HOME, "docs/getting-started/replace-minio.md")
ABSENT = "<absent>"
# A row of the page, and patterns for a result's path, MinIO's value and ours. Each must occur.
DIFFERENCES = [
    ("`x-amz-acl: public-read`", "py.public-read", "accepted", "AccessControlListNotSupported"),
    ("Deleting a locked version", r"\w+.locked", "InvalidRequest", "AccessDenied"),
    ("Tags of a delete marker", "py.marker-tags", "NoSuchKey", "MethodNotAllowed"),
    ("A forbidden upload with a wrong secret", "py.wrong-secret.3", "AccessDenied", "SignatureDoesNotMatch"),
    ("Encryption", "js.stat.metaData.x-amz-server-side-encryption", ABSENT, "AES256"),
    ("A space in listed tags", "js.listed.tags.team", r"a\+b", "a%20b"),
    ("Snowball uploads", "py.snowball-keeps-time", "True", "False"),
    ("Snowball uploads", "py.snowball-denied.0", "accepted", "AccessDenied"),
    ("Snowball uploads", "py.snowball-denied.1", "1", "0"),
    ("Names in events", "webhook.*(awsRegion|region)", "", "us-east-1"),
    ("Names in events", "webhook.*(userIdentity|requestParameters).principalId", "app", r"arn:aws:iam::\d+:user/app"),
    ("Names in events", "webhook.*ownerIdentity.principalId", "app", "cyxcloud-root"),
    ("Names in events", "webhook.*configurationId", "Config", "[0-9a-f-]+"),
    ("Requests in events", "webhook.*userAgent", "MinIO .*", ""),
    ("Requests in events", "webhook.*responseElements.(x-amz-id-2|x-minio-.*|content-length)", ".+", ABSENT),
]
# Only the types of these results are compared.
VARYING = re.compile(r".*\.(eventTime|sequencer|x-amz-request-id)")


class Service(Store):
    """A server as a compose file starts it, with a webhook. Only ports and directories differ."""

    def __init__(self, kind, work):
        super().__init__(find_boto3(), kind, work)
        self.messages = messages = {}

        class Webhook(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                messages[body.get("EventName")] = body | {"token": self.headers["Authorization"]}
                self.send_response_only(204)
                self.end_headers()

        webhook = self.enter_context(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Webhook))
        threading.Thread(target=webhook.serve_forever, daemon=True).start()
        self.callback(webhook.shutdown)
        self.arguments = ["server", self.directory + "/d{1...4}", "--address", f"127.0.0.1:{self.port}"]
        self.arguments += ["--console-address", f"127.0.0.1:{free_port()}"]
        self.env = SERVER_ENV | {
            "MINIO_ROOT_USER": ROOT,
            "MINIO_ROOT_PASSWORD": SECRET,
            "MINIO_NOTIFY_WEBHOOK_ENABLE_PRIMARY": "on",
            "MINIO_NOTIFY_WEBHOOK_ENDPOINT_PRIMARY": f"http://127.0.0.1:{webhook.server_port}/",
            "MINIO_NOTIFY_WEBHOOK_AUTH_TOKEN_PRIMARY": "token",
            "MINIO_CI_CD": "on",  # allows directories on the root file system
            "MINIO_UPDATE": "off",
        }

    def _cyxcloud(self):
        return [CYXCLOUD, *self.arguments], self.env

    def _minio(self):
        return [program("minio"), *self.arguments], self.env

    def set_up(self):
        self.start()
        path = os.path.dirname(program("mc")) + os.pathsep + os.environ["PATH"]
        env = self.env | {"PATH": path, "MC_CONFIG_DIR": self.directory + ".mc"}
        for _ in range(2):
            run("sh", f"{CI}/clientchecks/parity/init.sh", self.endpoint, env=env)

    def results(self, command):
        output = run("timeout", str(WAIT_SECONDS_MAX), *command, self.endpoint, env={"PYTHONPATH": CI})
        return {name: json.loads(value) for name, value in re.findall(r"(?m)^([a-z-]+) (.*)$", output)}

    def webhook_messages(self):
        """Returns the messages that minio-py caused."""
        names = {"put": "s3:ObjectCreated:Put", "delete": "s3:ObjectRemoved:Delete"}
        eventually(lambda: require_equal(set(self.messages), set(names.values())), seconds_max=60)
        return {name: self.messages[event] for name, event in names.items()}


def python(_work):
    return [f"{conda.install('minio-py')}/bin/python", "-m", "clientchecks.parity.application"]


def javascript(work):
    home = shutil.copytree(f"{CI}/javascript/minio", f"{work}/javascript")
    run("npm", "install", "--prefix", home, "--prefer-offline", "--no-audit", "--no-fund")
    return ["node", f"{home}/application.js"]


def java(work):
    jdk, jars = run(CYXCLOUD, "--jdk").strip(), pathlib.Path(work, "classpath")
    resolve = ["dependency:build-classpath", f"-Dmdep.outputFile={jars}"]
    run("mvn", "-B", "-q", "-f", f"{CI}/minio-java/pom.xml", *resolve, env={"JAVA_HOME": jdk})
    return [f"{jdk}/bin/java", "-XX:TieredStopAtLevel=1", "-cp", jars.read_text(), f"{CI}/minio-java/Application.java"]


def flatten(path, value):
    """Yields the leaves of a JSON value with their paths."""
    if value and isinstance(value, (dict, list)):
        for key, child in value.items() if isinstance(value, dict) else enumerate(value):
            yield from flatten(f"{path}.{key}", child)
    else:
        yield path, type(value).__name__ if VARYING.fullmatch(path) else value


def compare(name, results, seen):
    """Adds the expected differences that occur to `seen`, and fails if there are others."""
    require(all(results), "a server has no results")
    theirs, ours = (dict(flatten(name, one)) for one in results)
    unexpected = []
    for path in theirs | ours:
        found = (path, theirs.get(path, ABSENT), ours.get(path, ABSENT))
        if found[1] != found[2]:
            rows = [row for row in DIFFERENCES if all(map(re.fullmatch, row[1:], map(str, found)))]
            seen.update(rows)
            if not rows:
                unexpected.append(found)
    require(not unexpected, f"unexpected (path, MinIO's, ours): {unexpected}")


def differences_are_current(seen):
    require_equal([row for row in DIFFERENCES if row not in seen], [])
    require_equal([row for row, *_ in DIFFERENCES if f"\n| {row} |" not in PAGE.read_text("utf-8")], [])


def parity_checks(work):
    require(find_boto3(), "boto3 is not installed")
    isolate(work)
    conda.install("sources")  # before two threads need it
    seen = set()
    with ThreadPoolExecutor(2) as threads, Service("minio", work) as theirs, Service("cyxcloud", work) as ours:

        def on_both(method, *arguments):
            return list(threads.map(lambda service: method(service, *arguments), (theirs, ours)))

        check("parity: both servers start, and the init script runs twice", lambda: on_both(Service.set_up))
        for name, install in {"py": python, "js": javascript, "java": java}.items():
            check(f"parity: minio-{name}", lambda: compare(name, on_both(Service.results, install(work)), seen))
        check("parity: webhook messages", lambda: compare("webhook", on_both(Service.webhook_messages), seen))
        check("parity: each difference occurs and is documented", lambda: differences_are_current(seen))
        if LONG:
            mc_command_checks(ours.endpoint, work)
