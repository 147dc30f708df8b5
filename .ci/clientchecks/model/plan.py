"""Derives the steps of a seed from the reference alone, so that no timing can change them."""

import contextlib
import itertools
import random
from dataclasses import dataclass

from clientchecks.model import buckets, jobs, objects
from clientchecks.model.cluster import STALLED_BYTES
from clientchecks.model.operation import Inapplicable
from clientchecks.model.reference import CUSTOMER_KEY, MEMBERS, ROOT, World

OPERATIONS = (*objects.OPERATIONS, *buckets.OPERATIONS, *jobs.OPERATIONS)
GOALS = {f"{kind.__name__}: {goal}" for kind in OPERATIONS for goal in kind.goals}
ROUND_STEPS = 60
STEPS_MAX = 260
DRAWS_MAX = 100


@dataclass
class Kill:
    """Starts the jobs, sends the writes at once, and kills the server at a response. Each has its own bucket."""

    jobs: list
    writes: list
    responses: int
    stalled_bytes: int


class Planner:
    def __init__(self, chance):
        self.chance, self.world, self.serials = chance, World(), itertools.count(1)
        self.steps, self.reached = [], set()

    def draw(self, kinds, accepts=lambda _: True, weights=None):
        """Returns a random operation that applies to the world and is accepted, or None."""
        serial = next(self.serials)
        for kind in self.chance.choices(kinds, weights, k=DRAWS_MAX):
            with contextlib.suppress(Inapplicable):
                if accepts(operation := kind(self.chance, self.world, serial)):
                    return operation
        return None

    def add(self, operation):
        if operation:
            self.steps.append(operation)
            self.reached |= operation.reached(self.world)
            operation.advance(self.world)

    def add_random(self):
        """Every other step looks for a goal that has not been reached."""
        missing = {goal for goal in GOALS - self.reached if not goal.startswith("Migrate")}  # `run` adds those.
        kinds = [kind for kind in OPERATIONS if any(goal.startswith(kind.__name__ + ":") for goal in missing)]
        aims = kinds and self.chance.random() < 0.5
        aimed = aims and self.draw([self.chance.choice(kinds)], lambda one: one.reached(self.world) & missing)
        self.add(aimed or self.draw(OPERATIONS, weights=[kind.weight for kind in OPERATIONS]))

    def add_kill(self, job_kinds):
        busy = set()

        def draw(kinds, accepts):
            def fits(one):
                used = {one.bucket, getattr(one, "source", one.bucket)}
                return not used & busy and not one.refusals(self.world) and accepts(one)

            if operation := self.draw(kinds, fits):
                operation.killed = True
                busy.update((operation.bucket, getattr(operation, "source", operation.bucket)))
            return operation

        started = [
            draw([kind], lambda one: one.reached(self.world) - self.reached) or draw([kind], lambda _: True)
            for kind in job_kinds
        ]
        writes = [draw([kind], lambda one: one.atomic) for kind in (objects.Put, buckets.Fork)]
        writes += [draw(objects.OPERATIONS + buckets.OPERATIONS, lambda one: one.atomic) for _ in self.world.buckets]
        started, writes = list(filter(None, started)), list(filter(None, writes))
        responses = self.chance.randrange(1, max(2, len(writes)))
        self.steps.append(Kill(started, writes, min(responses, len(writes)), self.chance.randrange(STALLED_BYTES)))
        for operation in started + writes:
            self.reached |= operation.reached(self.world)
            operation.advance(self.world)
        return len(started) == len(job_kinds)

    def is_exception(self, put):
        return put.encryption == CUSTOMER_KEY and "Put: replicated" in put.reached(self.world)

    def is_replicating(self):
        return any(bucket.replica for bucket in self.world.buckets.values())

    def end_replication(self):
        if self.is_replicating():
            self.add(self.draw([jobs.EndReplication]))

    def run(self):
        """Returns whether the steps reach every goal, and have a kill during every kind of job."""
        for kind in [buckets.CreateBucket] * 3 + [buckets.SetUserPolicy] * len(MEMBERS) + [jobs.Migrate]:
            self.add(self.draw([kind]))
        for _ in range(8):
            self.add(self.draw([objects.Put], lambda one: not one.refusals(self.world)))
        for lock in ("hold", "governance", "compliance"):
            self.add(self.draw([objects.Put], lambda one: one.user == ROOT and one.version.locks() == {lock}))
        # Only one kill interrupts jobs, because a worker takes them over after 15 seconds.
        for job_kinds in ([], [jobs.Migrate, jobs.Restore, jobs.Expire]):
            for _ in range(ROUND_STEPS):
                self.add_random()
            if not job_kinds:
                self.end_replication()
            elif not self.is_replicating():
                self.add(self.draw([jobs.Replicate]))
            if job_kinds:
                self.add(self.draw([objects.Put], self.is_exception))
            if not self.add_kill(job_kinds) or self.is_replicating() != bool(job_kinds):
                return False
        end = len(self.steps) + ROUND_STEPS // 2
        while len(self.steps) < end or (GOALS - self.reached and len(self.steps) < STEPS_MAX):
            self.add_random()
        self.end_replication()
        return GOALS <= self.reached


def plan(seed):
    """Returns the first sequence of the seed that reaches every goal."""
    chance = random.Random(seed)
    for _ in range(1000):
        planner = Planner(chance)
        if planner.run():
            return planner.steps
    raise AssertionError(f"no plan reaches {sorted(GOALS - planner.reached)}")
