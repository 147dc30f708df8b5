"""Runs commands and checks, and counts their outcomes. Uses only the standard library."""

import contextlib
import filecmp
import hashlib
import os
import signal
import socket
import subprocess
import time

HOME = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
CYXCLOUD = os.path.join(HOME, "cyxcloud")
COMMAND_SECONDS_MAX = 1800
STOP_SECONDS_MAX = 30

passed, failed, skipped = [], [], []


class Failed(Exception):
    pass


def run(*command, env=None, check=True):
    """Runs a command and returns its output. Raises Failed with the output's tail on failure."""
    result = subprocess.run(
        command,
        env={**os.environ, **(env or {})},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        timeout=COMMAND_SECONDS_MAX,
    )
    output = result.stdout.decode("utf-8", "replace")
    if check and result.returncode != 0:
        raise Failed(f"{command[0]} exited with {result.returncode}: {output[-1500:].strip()}")
    return output


def sha256(path):
    digest = hashlib.sha256()
    with open(path, "rb") as file:
        while block := file.read(1 << 20):
            digest.update(block)
    return digest.hexdigest()


def require(condition, message):
    if not condition:
        raise Failed(message)


def check(name, function):
    start = time.monotonic()
    try:
        function()
        outcome, detail = "ok  ", ""
        passed.append(name)
    except Exception as error:  # any client exception fails the check
        outcome, detail = "FAIL", f": {type(error).__name__}: {error}"
        failed.append(name)
    print(f"{outcome} {name} ({time.monotonic() - start:.1f} s){detail}\n", end="", flush=True)


def skip(name, reason):
    skipped.append(name)
    print(f"skip {name}: {reason}", flush=True)


def same_trees(left, right):
    def listing(root):
        found = {}
        for directory, _, files in os.walk(root):
            for file in files:
                path = os.path.join(directory, file)
                found[os.path.relpath(path, root)] = path
        return found

    ours, theirs = listing(left), listing(right)
    missing, extra = ours.keys() - theirs.keys(), theirs.keys() - ours.keys()
    require(not missing and not extra, f"missing {sorted(missing)[:5]}, extra {sorted(extra)[:5]}")
    differing = [n for n, p in ours.items() if not filecmp.cmp(p, theirs[n], shallow=False)]
    require(not differing, f"content differs in {sorted(differing)[:5]}")
    return len(ours)


def write(path, content):
    os.makedirs(os.path.dirname(os.path.abspath(path)), exist_ok=True)
    with open(path, "wb") as file:
        file.write(content)


def free_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def require_equal(actual, expected):
    require(actual == expected, f"expected {repr(expected)[:300]}, got {repr(actual)[:300]}")


@contextlib.contextmanager
def raises(kind):
    """Requires that the block raises an exception of this type. Yields a list that receives it."""
    caught = []
    try:
        yield caught
    except kind as error:
        caught.append(error)
    require(caught, f"{kind.__name__} was not raised")


@contextlib.contextmanager
def running(command, log, env=None):
    """Runs a server with its output in the open file `log`, and stops it on exit."""
    process = subprocess.Popen(
        command,
        env={**os.environ, **(env or {})},
        stdin=subprocess.DEVNULL,
        stdout=log,
        stderr=subprocess.STDOUT,
        start_new_session=True,
    )
    try:
        yield process
    finally:
        process.send_signal(signal.SIGTERM)
        try:
            process.wait(STOP_SECONDS_MAX)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()


def wait_until(condition, process, log, seconds_max):
    """Waits for a server to get ready. Raises Failed with its log if it exits or takes too long."""
    deadline = time.monotonic() + seconds_max
    while not condition():
        if process.poll() is not None or time.monotonic() > deadline:
            log.seek(0)
            output = log.read()[-3000:].decode("utf-8", "replace")
            raise Failed(f"{process.args[0]} did not start:\n{output}")
        time.sleep(0.1)
