"""Runs seeds against one server and one MinIO. Seeds that run at once share the kills."""

import collections
import os
import random
import threading
import traceback
from concurrent.futures import ThreadPoolExecutor

from clientchecks.harness import Failed, check, require
from clientchecks.model.audit import Audit, same
from clientchecks.model.cluster import STALLED, WAIT_SECONDS_MAX, Cluster, InDoubt, Refused, eventually, outcome
from clientchecks.model.objects import Put
from clientchecks.model.operation import REFUSALS
from clientchecks.model.plan import GOALS, Kill, plan
from clientchecks.model.reference import ROOT, World
from clientchecks.system.stores import Store
from clientchecks.system.tools import find_boto3, isolate

SEEDS_AT_ONCE = 10
RECENT_STEPS = 25
KILL_GOALS = {"Kill: interrupts a job"}


class QuotaLag(Failed):
    """The gateway still counts bytes that are gone, or still has a quota that was raised."""


class Run:
    """One seed. `run` yields wherever it must wait for the other seeds."""

    def __init__(self, server, minio, seed):
        self.seed, self.world, self.cluster = seed, World(), Cluster(server, minio, seed)
        self.audit, self.reached = Audit(self.cluster), collections.Counter()
        self.recent, self.failure = collections.deque(maxlen=RECENT_STEPS), None
        self.phases = self.run()

    def proceed(self):
        """Runs the next phase. Returns what it yields, or None after the end or a failure."""
        try:
            return next(self.phases, None)
        except Exception as error:
            detail = error if isinstance(error, Failed) else traceback.format_exc()
            self.failure = "\n".join([f"{detail}", f"CYX_SEED={self.seed} failed at the last of:", *self.recent])
            return None

    def report(self):
        require(not self.failure, self.failure)

    def run(self):
        self.cluster.set_up()
        for step in plan(self.seed):
            if isinstance(step, Kill):
                yield from self.kill(step)
            else:
                self.recent.append(f"  {step} -> {' or '.join(sorted(step.refusals(self.world))) or 'done'}")
                self.perform(step)
        self.recent.append("  the final audit")
        self.audit.everything(self.world)
        same("the goals that were never reached", (GOALS | KILL_GOALS) - set(self.reached), set())

    def send(self, operation):
        """Sends an operation, and compares the decision."""
        refusals, bucket = operation.refusals(self.world), self.world.buckets.get(operation.bucket)
        if "quota" in refusals and isinstance(operation, Put):
            self.cluster.await_quota(bucket)
        try:
            operation.send(self.cluster, self.world, bucket)
        except Refused as refusal:
            if not any(refusal.code in REFUSALS[guard] for guard in refusals):
                lags = refusal.code == "QuotaExceeded" and not operation.denials(self.world, bucket)
                raise (QuotaLag if lags else Failed)(f"unexpected refusal {refusal}") from refusal
        else:
            require(not refusals, f"it succeeded despite {refusals}")

    def perform(self, operation):
        try:
            eventually(lambda: self.send(operation), errors=QuotaLag)
        except InDoubt:
            if not operation.atomic:
                raise
            self.settle(operation)
        else:
            self.accept(operation)

    def accept(self, operation):
        after = self.world.copy()
        operation.advance(after)
        self.audit.changes(after, operation.touched())
        self.reached.update(operation.reached(self.world))
        self.world = after

    def settle(self, operation):
        """Requires all or nothing of an operation without a response. After nothing, it is sent again."""
        try:
            self.audit.changes(self.world, operation.touched())
        except Failed as difference:
            self.recent.append(f"  it must have been applied, because of {difference}")
            self.reached["In doubt: applied"] += 1
            self.accept(operation)
        else:
            self.reached["In doubt: absent"] += 1
            self.perform(operation)

    def kill(self, kill):
        cluster, buckets = self.cluster, self.world.buckets
        self.recent.extend(f"  before the kill: {one}" for one in kill.jobs + kill.writes)
        for job in kill.jobs:
            job.prepare(cluster, self.world, buckets.get(job.bucket))
        yield kill
        with cluster.stall_upload(kill.stalled_bytes).sock:
            started = [job.start(cluster, buckets.get(job.bucket)) for job in kill.jobs]
            writes = [Write(self, one) for one in kill.writes]
            yield writes
        cluster.await_service()
        same("the stalled upload", outcome(lambda: cluster.s3(ROOT, "GET", cluster.probe_bucket, STALLED)), "NoSuchKey")
        for job in filter(None, started):
            if cluster.get("jobs/show", id=job["id"])["state"] == "RUNNING":
                self.reached["Kill: interrupts a job"] += 1
        for write in writes:
            self.recent.append(f"  after the kill: {write.operation} -> {write.error!r}")
            if isinstance(write.error, InDoubt):
                self.settle(write.operation)
            elif isinstance(write.error, QuotaLag):
                self.perform(write.operation)
            elif write.error:
                raise write.error
            else:
                self.accept(write.operation)
        for job, handle in zip(kill.jobs, started):
            self.recent.append(f"  after the kill: {job}")
            job.finish(cluster, self.world, self.world.buckets.get(job.bucket), handle)
            self.accept(job)
        self.recent.append("  the audit after the kill")
        self.audit.everything(self.world)


class Write:
    """An operation that races with a kill."""

    def __init__(self, run, operation):
        self.run, self.operation, self.error = run, operation, None

    def send(self, responses):
        try:
            self.run.send(self.operation)
        except Exception as error:
            self.error = error
        responses.release()


def run_together(server, runs):
    with ThreadPoolExecutor(len(runs)) as threads:
        while kills := list(filter(None, threads.map(Run.proceed, runs))):
            writes = [write for some in threads.map(Run.proceed, runs) for write in some or ()]
            responses = threading.Semaphore(0)
            with ThreadPoolExecutor(len(writes) + 1) as senders:
                for write in writes:
                    senders.submit(write.send, responses)
                for _ in range(min(len(writes), sum(kill.responses for kill in kills))):
                    responses.acquire(timeout=WAIT_SECONDS_MAX)
                server.kill()
            server.start()


def model_checks(work):
    boto3 = find_boto3()
    require(boto3, "boto3 is not installed")
    isolate(work)
    first = int(os.environ.get("CYX_SEED") or random.getrandbits(32))
    seeds = range(first, first + int(os.environ.get("CYX_SEED_COUNT") or 1))
    print(f"     model: CYX_SEED={first} CYX_SEED_COUNT={len(seeds)}", flush=True)
    reached = collections.Counter()
    with Store(boto3, "cyxcloud", work, "--set=metadata.lifecycleDay=2s") as server:
        with Store(boto3, "minio", work) as minio:
            server.launch()
            minio.start()
            server.start()
            for start in range(0, len(seeds), SEEDS_AT_ONCE):
                runs = [Run(server, minio, seed) for seed in seeds[start : start + SEEDS_AT_ONCE]]
                run_together(server, runs)
                for run in runs:
                    check(f"model: seed {run.seed}", run.report)
                    reached += run.reached
        server.kill()
    print("     model: " + ", ".join(f"{goal} {count}" for goal, count in sorted(reached.items())), flush=True)
