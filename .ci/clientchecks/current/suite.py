"""Runs the checks of each current client in a process with a clean environment."""

import os

from clientchecks import conda, harness

# The conda environment of each client.
CLIENTS = {
    "aws": "basic",
    "boto3": "basic",
    "duckdb": "basic",
    "s5cmd": "basic",
    "pyarrow": "extended",
    "polars": "extended",
    "deltalake": "extended",
    "pyiceberg": "iceberg",
    "s3fs": "extended",
    "mc": "extended",
    "rclone": "extended",
    "terraform": "extended",
}
CLIENT_SECONDS_MAX = 900


def create_bucket(route, work):
    """Creates the bucket that the recipes expect."""
    prefix = conda.install("basic")
    command = [os.path.join(prefix, "bin", "s5cmd"), "--endpoint-url", route.endpoint]
    variables = [f"{name}={value}" for name, value in environment(prefix, work, route).items()]
    harness.run("env", "-i", *variables, *command, "mb", "s3://demo")


def run_client(name, route, work):
    """Prints and counts the outcomes of a client's checks. Raises Failed if its process fails."""
    prefix, home = conda.install(CLIENTS[name]), os.path.join(work, "current", name)
    os.makedirs(home)
    command = [os.path.join(prefix, "bin", "python"), "-m", "clientchecks.current", name, route.name]
    with harness.checking(command, environment(prefix, home, route), home, CLIENT_SECONDS_MAX) as process:
        process.wait()


def environment(prefix, home, route):
    variables = {
        "PATH": os.path.join(prefix, "bin") + os.pathsep + os.defpath,
        "HOME": home,
        "TMPDIR": os.environ.get("TMPDIR", "/tmp"),
        "LC_ALL": "C.UTF-8",
        "PYTHONPATH": os.path.join(harness.HOME, ".ci"),
        "AWS_EC2_METADATA_DISABLED": "true",  # on EC2, clients would take the machine's region
        "AWS_ENDPOINT_URL": route.endpoint,
        **route.keys,
    }
    if route.authority:
        variables["SSL_CERT_FILE"] = variables["AWS_CA_BUNDLE"] = route.authority
    return variables
