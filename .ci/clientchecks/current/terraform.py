"""Terraform with the AWS provider, which also calls STS, IAM and S3 Control."""

import contextlib
import os
import shutil
import sys

from clientchecks.current import wildcard_dns
from clientchecks.current.shared import ENDPOINT, fetch
from clientchecks.harness import require, require_equal, run, write
from clientchecks.routes import DOMAIN

RECIPE = "Terraform with the AWS provider 6.46"


@contextlib.contextmanager
def prepared():
    """Points Terraform at conda-forge's provider, and gives a local endpoint a domain name."""
    os.mkdir(".terraform.d")  # in the home directory, where Terraform looks before it downloads
    os.symlink(os.path.join(sys.prefix, "plugins"), ".terraform.d/plugins")
    os.environ["CHECKPOINT_DISABLE"] = "1"  # no version check
    os.environ["TF_CLI_ARGS"] = "-no-color"
    with wildcard_dns.proxy() as proxy:
        if ENDPOINT.hostname == "127.0.0.1":
            os.environ["AWS_ENDPOINT_URL"] = ENDPOINT.geturl().replace("127.0.0.1", DOMAIN)
            os.environ["HTTP_PROXY"] = os.environ["HTTPS_PROXY"] = proxy
        yield


def apply_and_require_an_empty_plan():
    run("terraform", "apply", "-auto-approve")
    run("terraform", "plan", "-detailed-exitcode")  # exits with 2 if the plan has changes


def lifecycle_policy_cors_and_encryption():
    shutil.copy(os.path.join(os.path.dirname(__file__), "terraform.tf"), "more.tf")
    apply_and_require_an_empty_plan()


def changed_tags_and_role():
    for name, old, new in (
        ("main.tf", 'team = "finance"', '"cost centre" = "42"'),
        ("more.tf", "Reads reports", "Audits reports"),
        ("more.tf", "7200", "43200"),
        ("more.tf", "aws_iam_user.robot.arn", "aws_iam_user.auditor.arn"),
        ("more.tf", "s3:ListBucket", "s3:ListBucketVersions"),
    ):
        with open(name, encoding="utf-8") as file:
            text = file.read()
        require(old in text, f"{name} no longer contains {old}")
        write(name, text.replace(old, new).encode())
    apply_and_require_an_empty_plan()


def destroy():
    bucket = f"{ENDPOINT.geturl()}/terraform-reports"
    require_equal(fetch(bucket)[0], 403)
    run("terraform", "destroy", "-auto-approve")
    require_equal(fetch(bucket)[0], 404)


CHECKS = [lifecycle_policy_cors_and_encryption, changed_tags_and_role, destroy]
