"""What all operations share."""

from clientchecks.model.reference import MEMBERS, ROOT, USERS

DENIED = {"AccessDenied", 403}
LOCKED = {"AccessDenied", 409}
# The responses with which each guard refuses: S3's error code, and the admin API's status.
REFUSALS = {
    "no allow": DENIED,
    "deny": DENIED,
    "root is denied": DENIED,
    "other account": DENIED,
    "key policy": DENIED,
    "hold": LOCKED,
    "governance": LOCKED,
    "compliance": LOCKED,
    "snapshot lock": {409},
    "quota": {"QuotaExceeded", 403},
    "condition": {"PreconditionFailed"},
    "missing": {"NoSuchKey"},
    "customer key": {"InvalidRequest"},
    "not empty": {"BucketNotEmpty"},
    "state": {"InvalidBucketState"},
}


class Inapplicable(Exception):
    """The world has nothing for this operation to work on."""


def pick(chance, candidates):
    candidates = list(candidates)
    if not candidates:
        raise Inapplicable
    return chance.choice(candidates)


def only_if(condition):
    if not condition:
        raise Inapplicable


class Operation:
    """One step. Its attributes are plain values, so that it can be planned on one world and applied to another.

    A subclass defines `choose(chance, world, bucket)`, which sets them, and `send(cluster, world, bucket)`, which
    makes the requests and compares the responses. Only `apply` changes the world, and it is called last.
    """

    weight = 1  # With 0, it is chosen only for a goal.
    by_members = True
    atomic = False  # whether it is one request, whose effect an audit sees, so that a kill may interrupt it
    killed = False  # whether the plan has a kill during it
    goals = ("done",)  # the effects and guards that every seed must reach

    def __init__(self, chance, world, serial):
        self.serial = serial
        self.user = chance.choice((ROOT, ROOT, ROOT, *MEMBERS, *USERS)) if self.by_members else ROOT
        self.bucket = chance.choice(list(world.buckets) or [None])
        self.choose(chance, world, world.buckets.get(self.bucket))

    def __repr__(self):
        values = (f"{name}={value!r}" for name, value in vars(self).items() if value and name != "serial")
        return f"{self.serial} {type(self).__name__} {' '.join(values)}"

    def choose(self, chance, world, bucket):
        pass

    def denials(self, world, bucket):
        """Returns the guards of access control that refuse it. They come before all others."""
        return set()

    def guards(self, world, bucket):
        """Returns the other guards that refuse it. The response may be that of any."""
        return set()

    def effects(self, world, bucket):
        """Returns the goals that it reaches if it is not refused, besides "done"."""
        return set()

    def apply(self, world, bucket):
        pass

    def touched(self):
        return [self.bucket]

    def refusals(self, world):
        bucket = world.buckets.get(self.bucket)
        return self.denials(world, bucket) or self.guards(world, bucket)

    def reached(self, world):
        """Returns its goals. A guard counts only if it is the sole reason for the refusal."""
        if refusals := self.refusals(world):
            goals = refusals if len(refusals) == 1 else ()
        else:
            goals = {"done", *self.effects(world, world.buckets.get(self.bucket))}
        return {f"{type(self).__name__}: {goal}" for goal in goals if goal}

    def advance(self, world):
        if not self.refusals(world):
            self.apply(world, world.buckets.get(self.bucket))
