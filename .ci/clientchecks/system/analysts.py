"""Decodes the event of a PUT with the consumers that the documentation prints."""

import ast
import json
import os
import re
import shlex
import shutil
import tempfile
import uuid

from clientchecks import conda, pages
from clientchecks.harness import (
    CYXCLOUD,
    check,
    require,
    require_equal,
    run,
    running,
    skip,
    wait_until,
    write,
)
from clientchecks.system.tools import REGION

PAGE, HEADING = "operations/analytics.md", "Consume the log"
PRINTED_REGISTRY = "http://127.0.0.1:9001/registry"
EVENT_SECONDS_MAX = 120


def consumer_checks(data, endpoint, _tree, _big, work):
    bucket, config = f"analysts-{uuid.uuid4().hex[:8]}", os.path.join(work, "alice.conf")
    registry = os.environ["CYX_CONSOLE"].rstrip("/") + "/registry"
    blocks = pages.blocks(PAGE, HEADING)
    request_ids = []

    def prepare():
        issued = run(CYXCLOUD, "pki", "analyst", bucket, "--data", data, "--to", work)
        write(config, issued[issued.index("# Read-only") :].encode())
        put(f"{endpoint}/{bucket}")
        request_ids.append(put(f"{endpoint}/{bucket}/key"))
        require(f"# Schema registry: {registry}\n" in issued, f"no {registry} in {issued}")

    def consume(command, parse):
        """Runs a consumer until it prints the event."""
        with tempfile.TemporaryFile("a+b") as log, running(command, log) as process:

            def event():
                log.seek(0)
                return re.search(rf"(?m)^{{.*{bucket}.*}}\n", log.read().decode("utf-8", "replace"))

            wait_until(event, process, log, EVENT_SECONDS_MAX)
            decoded = parse(event()[0])
        origin = decoded["origin"]
        require_equal((decoded["key"], origin["bucketName"]), ("key", bucket))
        require_equal((origin["sourceAddress"], [origin["requestId"]]), ("127.0.0.1", request_ids))
        require(origin["principal"].endswith(":root"), f"unexpected principal in {origin}")

    def python():
        (script,) = [block for block in blocks if block.file]
        require(len(script.text.splitlines()) <= 10, f"{script.file} has more than ten lines")
        path = os.path.join(work, script.file)
        write(path, script.text.encode())
        interpreter = os.path.join(conda.install("analysts"), "bin", "python")
        consume([interpreter, path, config, registry], ast.literal_eval)

    def kcat():
        (line,) = re.findall(r"(?m)^kcat .*", "".join(block.text for block in blocks))
        actual = {"alice.conf": config, PRINTED_REGISTRY: registry}
        # Without -e, it waits for the event. With -u, it does not buffer its output.
        words = [actual.get(word, word) for word in shlex.split(line) if word != "-e"]
        consume([*words, "-u"], json.loads)

    check("analysts: credentials name the registry", prepare)
    check("analysts: Python decodes events", python)
    if shutil.which("kcat") and "Avro" in run("kcat", "-V"):
        check("analysts: kcat decodes events", kcat)
    else:
        skip("analysts: kcat decodes events", "no kcat with Avro support is installed")


def put(url):
    """Creates a bucket or an empty object, and returns the request id."""
    key = f"{os.environ['AWS_ACCESS_KEY_ID']}:{os.environ['AWS_SECRET_ACCESS_KEY']}"
    signing = ("--aws-sigv4", f"aws:amz:{REGION}:s3", "--user", key)
    headers = ("-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "-H", "Content-Length: 0")
    response = run("curl", "-fsSi", "-X", "PUT", *signing, *headers, url)
    return re.search(r"(?im)^x-amz-request-id: (\S+)", response)[1]
