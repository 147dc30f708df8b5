"""MinIO's client, with the alias that the recipe creates."""

import json
import os
import shutil
import tempfile

from clientchecks.current.shared import BUCKET, MIB, fetch, make_file
from clientchecks.harness import require_equal, run, running, same_trees, sha256, wait_until

RECIPE = "mc 2025-08"
ROOT = f"cyx/{BUCKET}/mc"


def mc(*arguments):
    return [json.loads(line) for line in run("mc", "--json", *arguments).splitlines()]


def rename_and_mirror_back():
    mc("mv", "--recursive", f"{ROOT}/photos/", f"{ROOT}/renamed/")
    mc("mirror", f"{ROOT}/renamed", "back")
    same_trees("photos", "back")


def multipart_upload_with_tags_and_a_share():
    mc("cp", "--tags", "team=finance", make_file("big", 70 * MIB), f"{ROOT}/big")
    mc("cp", f"{ROOT}/big", f"{ROOT}/copy")
    mc("cp", f"{ROOT}/copy", "big-back")
    require_equal(sha256("big-back"), sha256("big"))
    require_equal(mc("tag", "list", f"{ROOT}/big")[0]["tagset"], {"team": "finance"})
    url = mc("share", "download", f"{ROOT}/big")[0]["share"]
    require_equal(fetch(url, headers={"Range": "bytes=0-9"})[0], 206)


def versions_and_undo():
    bucket = "cyx/mc-versions"
    mc("mb", "--with-versioning", bucket)
    for name in ("cat.jpg", "a b"):
        mc("cp", f"photos/{name}", f"{bucket}/file")
    mc("undo", f"{bucket}/file")
    require_equal(run("mc", "cat", f"{bucket}/file"), "cat.jpg" * 7)
    mc("rb", "--force", bucket)


def mirror_follows_changes():
    mc("cp", "photos/cat.jpg", f"{ROOT}/watched/first")
    os.mkdir("watched")
    command = ["mc", "mirror", "--watch", "--remove", f"{ROOT}/watched", "watched"]
    with tempfile.TemporaryFile("a+b") as log, running(command, log) as process:

        def receives_upload():  # mc starts to listen and to list at once, so it can miss the first ones.
            mc("cp", "photos/cat.jpg", f"{ROOT}/watched/a b+c")
            return os.path.exists("watched/a b+c")

        wait_until(lambda: os.path.exists("watched/first"), process, log, 60)
        wait_until(receives_upload, process, log, 60)
        mc("rm", f"{ROOT}/watched/first")
        wait_until(lambda: not os.path.exists("watched/first"), process, log, 60)


def unpack_an_archive_and_find_by_tags_and_metadata():
    bucket = "cyx/mc-snowball"
    mc("mb", "-p", bucket)
    mc("cp", "--attr", "snowball-auto-extract=true", shutil.make_archive("archive", "gztar", "photos"), bucket)
    require_equal(run("mc", "cat", f"{bucket}/cat.jpg"), "cat.jpg" * 7)
    mc("cp", "--tags", "team=red", "--attr", "team=red", "photos/cat.jpg", f"{bucket}/marked")
    for option in ("--tags", "--metadata"):
        require_equal([one["key"] for one in mc("find", bucket, option, "team=red")], [f"{bucket}/marked"])
    mc("rb", "--force", bucket)


CHECKS = [
    rename_and_mirror_back,
    multipart_upload_with_tags_and_a_share,
    versions_and_undo,
    mirror_follows_changes,
    unpack_an_archive_and_find_by_tags_and_metadata,
]
