"""Runs the checks of the system's clients."""

import itertools
import os
import shutil
from concurrent.futures import ThreadPoolExecutor

from clientchecks.harness import LONG, short_lived, skip
from clientchecks.system import analysts, commands, mounts, sdks
from clientchecks.system.tools import can_mount, find_aws, find_boto3, isolate
from clientchecks.testdata import make_big, make_tree

# For each client: a function that finds it, given the route, and its checks.
CLIENTS = {
    "readme": (lambda route: route.data, commands.readme_checks),
    "analysts": (lambda route: route.data, analysts.consumer_checks),
    "system-aws": (lambda _: find_aws(), commands.aws_checks),
    "system-boto3": (lambda _: find_boto3(), sdks.boto3_checks),
    "s3cmd": (lambda _: shutil.which("s3cmd"), commands.s3cmd_checks),
    "system-rclone": (lambda _: shutil.which("rclone"), mounts.rclone_checks),
    "restic": (lambda _: shutil.which("restic"), commands.restic_checks),
    "s3fs-fuse": (lambda _: can_mount() and shutil.which("s3fs"), mounts.s3fs_checks),
    "javascript": (lambda _: shutil.which("npm"), sdks.javascript_checks),
    "hadoop": (lambda _: shutil.which("mvn"), sdks.hadoop_checks),
}
# These mostly wait for one request after another, each in a bucket of its own.
CONCURRENT = {"system-aws", "system-boto3", "s3cmd", "system-rclone", "restic", "s3fs-fuse"}
CONCURRENCY = 3
# The conda environment of each client that needs one.
ENVIRONMENTS = {"analysts": "analysts", "migration": "sources", "model": "sources", "parity": "minio-py"}


def run_clients(names, route, work):
    isolate(work)
    export(route)
    tree, big = os.path.join(work, "tree"), os.path.join(work, "big")
    make_tree(tree)
    make_big(big)

    def run_client(name):
        find, checks = CLIENTS[name]
        if tool := find(route):
            checks(tool, route.endpoint, tree, big, work)
        else:
            skip(name, "not installed")

    for is_concurrent, group in itertools.groupby(names, CONCURRENT.__contains__):
        with ThreadPoolExecutor(CONCURRENCY) as threads:
            list((threads.map if is_concurrent else map)(run_client, group))


def export(route):
    """Exports the route's keys and addresses."""
    if route.endpoint.startswith("http:"):
        os.environ.pop("AWS_CA_BUNDLE", None)  # rclone fails to start if this is set
    if route.console:
        os.environ["CYX_CONSOLE"] = route.console
    if route.data and LONG:
        os.environ["CYX_DATA"] = route.data  # for the bucket with a million keys
    os.environ.update(route.keys)
    os.environ.update(short_lived("-Xshare:auto"))  # No command runs often enough for a CDS archive.
