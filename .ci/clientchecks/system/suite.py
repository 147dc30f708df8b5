"""Runs the checks of the system's clients."""

import itertools
import os
import shutil
import sys
from concurrent.futures import ThreadPoolExecutor

from clientchecks.harness import skip
from clientchecks.system import analysts, commands, migration, mounts, sdks
from clientchecks.system.tools import REGION, can_mount, find_aws
from clientchecks.testdata import make_big, make_tree


def find_boto3():
    sys.path.append("/usr/lib/python3/dist-packages")  # location of Debian's boto3
    try:
        import boto3
    except ImportError:
        return None
    return boto3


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
    "migration": (lambda route: route.data and find_boto3(), migration.migration_checks),
    "hadoop": (lambda _: shutil.which("mvn"), sdks.hadoop_checks),
}
# These mostly wait for one request after another, each in a bucket of its own.
CONCURRENT = {"system-aws", "system-boto3", "s3cmd", "system-rclone", "restic", "s3fs-fuse"}
CONCURRENCY = 3
# The conda environment of each client that needs one.
ENVIRONMENTS = {"analysts": "analysts", "migration": "sources"}


def run_clients(names, route, work):
    isolate(route, work)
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


def isolate(route, work):
    """Exports the route's keys, and prevents clients from reading the user's configuration."""
    if route.endpoint.startswith("http:"):
        os.environ.pop("AWS_CA_BUNDLE", None)  # rclone fails to start if this is set
    if route.console:
        os.environ["CYX_CONSOLE"] = route.console
    if route.data and os.environ.get("CYX_LONG"):
        os.environ["CYX_DATA"] = route.data  # for the bucket with a million keys
    os.environ.update(route.keys)
    os.environ["AWS_DEFAULT_REGION"] = REGION
    os.environ["AWS_CONFIG_FILE"] = os.path.join(work, "aws-config")
    os.environ["AWS_SHARED_CREDENTIALS_FILE"] = os.path.join(work, "aws-credentials")
    os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
    os.environ["NO_PROXY"] = os.environ["no_proxy"] = "*"
    os.environ["LC_ALL"] = "C.UTF-8"
