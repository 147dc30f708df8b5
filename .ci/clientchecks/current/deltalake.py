"""delta-rs, whose writers compete for each log entry with If-None-Match."""

import concurrent.futures
import multiprocessing
import os

import pyarrow
from deltalake import DeltaTable, write_deltalake

from clientchecks.current.shared import BUCKET
from clientchecks.harness import CYXCLOUD, require, require_equal, run

RECIPE = "deltalake 1.5"
TABLE = f"s3://{BUCKET}/deltalake/concurrent"
OPTIONS = {"allow_http": "true"}
# Writers start each round together, so that their commits conflict.
WRITERS = 4
COMMITS = 4


def append(value):
    write_deltalake(TABLE, pyarrow.table({"id": [value]}), mode="append", storage_options=OPTIONS)


def write(writer, barrier):
    for commit in range(COMMITS):
        barrier.wait(120)
        append(1 + writer * COMMITS + commit)


def require_every_row():
    stored = DeltaTable(TABLE, storage_options=OPTIONS).to_pyarrow_table()["id"].to_pylist()
    require_equal(sorted(stored), list(range(1 + WRITERS * COMMITS)))


def concurrent_writers_lose_no_commit():
    append(0)
    context = multiprocessing.get_context("spawn")  # the library's threads do not survive a fork
    with context.Manager() as manager:
        with concurrent.futures.ProcessPoolExecutor(WRITERS, context) as pool:
            list(pool.map(write, range(WRITERS), [manager.Barrier(WRITERS)] * WRITERS))
    require_equal(DeltaTable(TABLE, storage_options=OPTIONS).version(), WRITERS * COMMITS)
    require_every_row()


def compact_checkpoint_and_vacuum():
    table = DeltaTable(TABLE, storage_options=OPTIONS)
    table.optimize.compact()
    table.create_checkpoint()
    removed = table.vacuum(retention_hours=0, enforce_retention_duration=False, dry_run=False)
    require(removed, "vacuum removed no file")
    require_every_row()


def a_forked_table_changes_alone():
    run(CYXCLOUD, "bucket", "fork", BUCKET, f"{BUCKET}-fork", "--endpoint", os.environ["AWS_ENDPOINT_URL"])
    forked = DeltaTable(TABLE.replace(BUCKET, f"{BUCKET}-fork", 1), storage_options=OPTIONS)
    forked.delete("id > 2")
    write_deltalake(forked, pyarrow.table({"id": [-1]}), mode="append")
    require(forked.vacuum(retention_hours=0, enforce_retention_duration=False, dry_run=False), "no file was removed")
    require_equal(sorted(forked.to_pyarrow_table()["id"].to_pylist()), [-1, 0, 1, 2])
    require_every_row()


CHECKS = [concurrent_writers_lose_no_commit, compact_checkpoint_and_vacuum, a_forked_table_changes_alone]
