"""Installs current clients from conda-forge."""

import os
import shutil

from clientchecks.harness import require, run, write

# aws-cli and pyarrow need different versions of the AWS C libraries, boto3 and s3fs of botocore,
# and deltalake and pyiceberg are not available for the same Python.
ENVIRONMENTS = {
    "basic": "awscli=2.36 boto3=1.43 python-duckdb=1.5.1 duckdb-extension-httpfs=1.5.1 s5cmd=2.3",
    "extended": "pyarrow=25.0 polars=1.44 deltalake=1.5 s3fs=2026.9 minio-client=2025.08"
    " rclone=1.73 terraform=1.15 terraform-provider-aws=6.46",
    "iceberg": "pyiceberg=0.11 pyarrow=25.0 sqlalchemy",
    "sources": "minio-server=2025.01.20.14.49.07 minio-client=2025.08 seaweedfs=4.18",
    "analysts": "python-confluent-kafka=2.13 fastavro httpx attrs cachetools authlib",
    "minio-py": "minio=7.2.20",
    "actionlint": "actionlint=1.7",
    "node": "nodejs=26",
    "s3-tests": "boto3=1.43 pyyaml munch gevent isodate requests pytz httplib2 lxml pytest"
    " pytest-timeout pytest-xdist",
    "kubernetes": "kubernetes-server=1.34 kubernetes-client=1.34 kubernetes-helm=4.2 etcd=3.4",
}
CACHE = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
ROOT = os.path.abspath(os.environ.get("CYX_CONDA") or os.path.join(CACHE, "cyxcloud", "clients"))


def install(environment):
    """Installs an environment unless it is up to date, and returns its directory."""
    prefix, packages = os.path.join(ROOT, environment), ENVIRONMENTS[environment]
    marker = os.path.join(prefix, "cyxcloud-packages")
    if os.path.exists(marker):
        with open(marker, encoding="utf-8") as file:
            if file.read() == packages:
                return prefix
    require(
        shutil.which("micromamba"),
        f"micromamba is needed to install {packages} from conda-forge."
        " Install micromamba, or select other clients with CYX_CLIENTS.",
    )
    run("micromamba", "create", "-y", "-p", prefix, "-c", "conda-forge", *packages.split())
    write(marker, packages.encode())
    return prefix
