"""Round trips with command-line clients: downloads must match uploads byte for byte."""

import os
import re
import shutil

from clientchecks.harness import HOME, LONG, check, require, run, same_trees, sha256, skip
from clientchecks.system.stores import eventually
from clientchecks.system.tools import REGION, find_aws
from clientchecks.testdata import BIG_MIB, PAGE_KEYS, PART_MIB, TREE_FILES


def readme_checks(data, endpoint, tree, big, work):
    """Runs the README's quick start commands verbatim in a simulated fresh checkout."""
    with open(os.path.join(HOME, "README.md"), encoding="utf-8") as file:
        section = re.search(r"## The first five minutes\n(.*?)\n## ", file.read(), re.S)[1]
    commands = "".join(re.findall(r"```sh\n(.*?)```", section, re.S)).splitlines()
    # Each command gets its own shell, so it must follow its export on one line.
    commands = re.sub(r"(?m)^(export .*)\n", r"\1 && ", "\n".join(commands)).splitlines()
    if not find_aws():
        skip("README: aws", "not installed")
        commands = [command for command in commands if " aws " not in command]
    directory = os.path.join(work, "checkout")
    shutil.copytree(os.path.join(HOME, "docs"), os.path.join(directory, "docs"))
    os.symlink(os.path.join(HOME, "cyxcloud"), os.path.join(directory, "cyxcloud"))
    os.symlink(data, os.path.join(directory, "data"))
    path = os.path.dirname(find_aws() or "") + os.pathsep + os.environ["PATH"]

    def run_documented(command):
        here = command.replace("http://127.0.0.1:9000", endpoint).replace("~/objects", "data")
        keys = "unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY"  # as in a new terminal

        def attempt():
            run("bash", "-c", f"cd {directory} && {keys} && {here}", env={"PATH": path})

        if "cyxcloud status" in command:  # It fails while the server is too busy to respond in time.
            eventually(attempt)
        else:
            attempt()

    require(len(commands) > 4, "too few commands found in the README section")
    if not LONG:  # DocumentedCommandsIT runs the others.
        commands = [command for command in commands if " mb " in command or " aws " in command]
    for command in commands:
        check("README: " + command.partition(" #")[0].strip(), lambda: run_documented(command))


def aws_checks(aws, endpoint, tree, big, work):
    bucket = "clients-aws"

    def s3(*arguments):
        return run(aws, "--endpoint-url", endpoint, "s3", *arguments)

    def sync():
        s3("mb", f"s3://{bucket}")
        s3("sync", "--only-show-errors", tree, f"s3://{bucket}/tree")
        back = os.path.join(work, "aws-tree")
        s3("sync", "--only-show-errors", f"s3://{bucket}/tree", back, f"--page-size={PAGE_KEYS}")
        same_trees(tree, back)
        again = s3("sync", tree, f"s3://{bucket}/tree").strip()
        require("upload:" not in again, f"the second sync uploaded files: {again[:300]}")
        shutil.rmtree(back)

    def copy_big():
        s3("cp", "--only-show-errors", big, f"s3://{bucket}/big")
        back = os.path.join(work, "aws-big")
        s3("cp", "--only-show-errors", f"s3://{bucket}/big", back)
        require(sha256(back) == sha256(big), "content differs")
        os.remove(back)

    def clean():
        s3("rb", "--force", f"s3://{bucket}")
        require(bucket not in s3("ls"), "the bucket still exists")

    check(f"aws s3 sync up and down, {TREE_FILES} files", sync)
    check(f"aws s3 cp, {BIG_MIB} MiB", copy_big)
    check("aws s3 rb --force", clean)


def s3cmd_checks(s3cmd, endpoint, tree, big, work):
    bucket = "clients-s3cmd"
    host = endpoint.split("://", 1)[1]
    config = os.path.join(work, "s3cfg")
    with open(os.open(config, os.O_CREAT | os.O_WRONLY, 0o600), "w", encoding="utf-8") as file:
        file.write(
            "[default]\n"
            f"access_key = {os.environ['AWS_ACCESS_KEY_ID']}\n"
            f"secret_key = {os.environ['AWS_SECRET_ACCESS_KEY']}\n"
            f"host_base = {host}\nhost_bucket = {host}\n"
            f"bucket_location = {REGION}\n"
            f"use_https = {endpoint.startswith('https')}\n"
            f"multipart_chunk_size_mb = {PART_MIB}\nprogress_meter = False\n"
        )
    odd = os.path.join(tree, "odd")

    def s3(*arguments):
        return run(s3cmd, "-c", config, *arguments)

    def put_get():
        s3("mb", f"s3://{bucket}")
        s3("put", big, f"s3://{bucket}/big")
        back = os.path.join(work, "s3cmd-big")
        s3("get", f"s3://{bucket}/big", back)
        require(sha256(back) == sha256(big), "content differs")
        os.remove(back)
        require("/big" in s3("ls", f"s3://{bucket}/"), "not listed")

    def sync():
        s3("sync", odd + "/", f"s3://{bucket}/odd/")
        back = os.path.join(work, "s3cmd-odd")
        os.makedirs(back)
        s3("sync", f"s3://{bucket}/odd/", back + "/")
        same_trees(odd, back)
        shutil.rmtree(back)

    def delete():
        s3("del", f"s3://{bucket}/big")
        s3("del", "--recursive", "--force", f"s3://{bucket}/")
        require(not s3("ls", "--recursive", f"s3://{bucket}/").strip(), "objects remain after the delete")
        s3("rb", f"s3://{bucket}")

    check(f"s3cmd put, get, ls, {BIG_MIB} MiB", put_get)
    check("s3cmd sync up and down, odd names", sync)
    check("s3cmd del, rb", delete)


def restic_checks(restic, endpoint, tree, big, work):
    bucket = "clients-restic"
    env = {
        "RESTIC_REPOSITORY": f"s3:{endpoint}/{bucket}",
        "RESTIC_PASSWORD": "clients",
        "RESTIC_CACHE_DIR": os.path.join(work, "restic-cache"),
    }

    def call(*arguments):
        return run(restic, *arguments, env=env)

    def back_up():
        call("init")
        call("backup", tree)
        again = call("backup", tree)
        require(re.search(r"Files: +0 new, +0 changed", again), f"the second backup: {again[-500:]}")
        call("check", "--read-data")

    def restore():
        back = os.path.join(work, "restic-tree")
        call("restore", "latest", "--target", back)
        same_trees(tree, os.path.join(back, tree.lstrip("/")))
        shutil.rmtree(back)

    def forget():
        call("forget", "--keep-last", "1", "--prune")
        require(len(call("snapshots", "--compact").split("snapshots")) == 2, "unexpected snapshots remain")

    check(f"restic backup twice, check --read-data, {TREE_FILES} files", back_up)
    check("restic restore", restore)
    check("restic forget --prune", forget)
