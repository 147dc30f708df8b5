"""Runs commands and checks, and counts their outcomes. Uses only the standard library."""

import contextlib
import filecmp
import hashlib
import itertools
import os
import random
import signal
import socket
import subprocess
import threading
import time

HOME = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
CYXCLOUD = os.path.join(HOME, "cyxcloud")
COMMAND_SECONDS_MAX = 1800
STOP_SECONDS_MAX = 30
LONG = bool(os.environ.get("CYX_LONG"))
JAVA_OPTIONS = os.environ.get("CYXCLOUD_JAVA_OPTS", "")
JIT_DIRECTIVES = os.path.join(HOME, "infra/e2e/src/test/resources/io/cyxcloud/e2e/support/kernels-only.json")
# Below the servers' internal ports, and the ephemeral ones, which any outgoing connection could take meanwhile.
PORTS = range(11000, 14000)

passed, failed, skipped = [], [], []
port_indexes = itertools.count(random.SystemRandom().randrange(len(PORTS)))  # Other processes start elsewhere.


class Failed(Exception):
    pass


def short_lived(*options):
    """Returns the launcher's environment for JVM options that only the default profile uses."""
    return {} if LONG else {"CYXCLOUD_JAVA_OPTS": " ".join([*options, JAVA_OPTIONS])}


# The optimizing compiler does not pay off within minutes, except for the SIMD kernels on bulk data.
QUICK_START = "-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote"
SERVER_ENV = short_lived(QUICK_START, "-XX:TieredStopAtLevel=1")
BULK_SERVER_ENV = short_lived(QUICK_START, f"-XX:CompilerDirectivesFile={JIT_DIRECTIVES}")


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
    print(f"skip {name}: {reason}\n", end="", flush=True)


@contextlib.contextmanager
def checking(command, env, cwd=None, seconds_max=COMMAND_SECONDS_MAX):
    """Runs a process during the block, and waits for it. Prints and counts its checks' outcomes.

    Raises Failed if the process reports no check, or fails without reporting a failed one.
    """
    outcomes, seen = {"ok   ": passed, "FAIL ": failed, "skip ": skipped}, set()

    def count(lines):
        for line in lines:
            if not line.startswith("clients: "):  # the summary of a nested run
                print(line, end="", flush=True)
            if line[:5] in outcomes:
                outcomes[line[:5]].append(line)
                seen.add(line[:5])

    with subprocess.Popen(
        ["timeout", str(seconds_max), *command],
        cwd=cwd,
        env=env,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        encoding="utf-8",
        errors="replace",
    ) as process:
        counter = threading.Thread(target=count, args=[process.stdout])
        counter.start()
        try:
            yield process
            process.wait()
        finally:
            process.terminate()  # if interrupted; `timeout` passes it on to all descendants
            counter.join()
    require(process.returncode == 0 or "FAIL " in seen, f"the process exited with {process.returncode}")
    require(seen, "the process reported no check")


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
    """Returns a port for a listener that starts later. No two calls return the same until all are used."""
    for _ in PORTS:
        port = PORTS[next(port_indexes) % len(PORTS)]
        with contextlib.suppress(OSError), socket.socket() as probe:
            probe.bind(("", port))
            return port
    raise Failed(f"no free port in {PORTS}")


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
