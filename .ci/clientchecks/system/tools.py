"""Finds and sets up the tools that several checks share."""

import contextlib
import os
import shutil
import subprocess
import sys
import tempfile

from clientchecks.harness import CYXCLOUD, run, running, wait_until, write
from clientchecks.testdata import PAGE_KEYS, PART_MIB

REGION = "us-east-1"
MOUNT_SECONDS_MAX = 30


def find_aws():
    """Returns the first working `aws`. Version managers can leave broken shims."""
    for path in ("/usr/bin/aws", shutil.which("aws"), "/usr/local/bin/aws"):
        if path and os.path.exists(path):
            if subprocess.run([path, "--version"], capture_output=True, check=False).returncode == 0:
                return path
    return None


def find_boto3():
    sys.path.append("/usr/lib/python3/dist-packages")  # location of Debian's boto3
    try:
        import boto3
    except ImportError:
        return None
    return boto3


def isolate(work):
    """Prevents clients from reading the user's configuration."""
    os.environ["AWS_DEFAULT_REGION"] = REGION
    os.environ["AWS_CONFIG_FILE"] = os.path.join(work, "aws-config")
    os.environ["AWS_SHARED_CREDENTIALS_FILE"] = os.path.join(work, "aws-credentials")
    os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
    os.environ["NO_PROXY"] = os.environ["no_proxy"] = "*"
    os.environ["LC_ALL"] = "C.UTF-8"


def rclone_settings(endpoint, work):
    """Returns environment variables that define the rclone remote "cyx"."""
    env = {
        "RCLONE_CONFIG": os.path.join(work, "rclone.conf"),
        "RCLONE_CONFIG_CYX_TYPE": "s3",
        "RCLONE_CONFIG_CYX_PROVIDER": "Other",
        "RCLONE_CONFIG_CYX_ENDPOINT": endpoint,
        "RCLONE_CONFIG_CYX_REGION": REGION,
        "RCLONE_CONFIG_CYX_ACCESS_KEY_ID": os.environ["AWS_ACCESS_KEY_ID"],
        "RCLONE_CONFIG_CYX_SECRET_ACCESS_KEY": os.environ["AWS_SECRET_ACCESS_KEY"],
        "RCLONE_CONFIG_CYX_CHUNK_SIZE": f"{PART_MIB}Mi",
        "RCLONE_CONFIG_CYX_LIST_CHUNK": str(PAGE_KEYS),
        "RCLONE_CONFIG_CYX_FORCE_PATH_STYLE": "true",
    }
    write(env["RCLONE_CONFIG"], b"")
    return env


@contextlib.contextmanager
def mounted(directory, *command, env=None):
    """Mounts a file system with a foreground command, and unmounts it on exit."""
    os.makedirs(directory, exist_ok=True)
    with tempfile.TemporaryFile("a+b") as log, running(command, log, env) as process:
        wait_until(lambda: os.path.ismount(directory), process, log, MOUNT_SECONDS_MAX)
        try:
            yield directory
        finally:
            # Lazily, because a command that another thread is starting may still hold a file open.
            run("fusermount", "-uz", directory)
            process.wait(MOUNT_SECONDS_MAX)


def can_mount():
    return os.path.exists("/dev/fuse") and shutil.which("fusermount")


def make_bucket(endpoint, bucket):
    run(CYXCLOUD, "mb", "--endpoint", endpoint, f"s3://{bucket}")
