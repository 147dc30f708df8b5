"""`mc admin`, as an init script uses it. Each change must be in effect when its command returns."""

import json
import os
import pathlib
import subprocess
import tempfile
import urllib.error
import urllib.parse
import urllib.request

from clientchecks.harness import COMMAND_SECONDS_MAX, CYXCLOUD, check, require, require_equal, run

SECRET = "secret-1"
DATA = "a/mc-admin/file"
READ = {"Effect": "Allow", "Action": ["s3:GetObject", "s3:ListBucket"], "Resource": ["arn:aws:s3:::mc-admin/*"]}


class Mc:
    """Runs mc with the alias `a` for one key pair."""

    def __init__(self, program, endpoint, key, secret):
        self.program, self.endpoint, self.key, self.secret = program, endpoint, key, secret

    def as_key(self, key, secret=SECRET):
        return Mc(self.program, self.endpoint, key, secret)

    def cyxcloud(self, *arguments):
        keys = {"AWS_ACCESS_KEY_ID": self.key, "AWS_SECRET_ACCESS_KEY": self.secret}
        return run(CYXCLOUD, *arguments, "--endpoint", self.endpoint, env=keys)

    def attempt(self, line, statements):
        """The word FILE stands for a policy with the statements."""
        url = urllib.parse.urlsplit(self.endpoint)
        with tempfile.TemporaryDirectory() as directory:
            file = pathlib.Path(directory, "policy")
            file.write_text(json.dumps({"Version": "2012-10-17", "Statement": statements}))
            return subprocess.run(
                [self.program, "--json", "-C", directory, *line.replace("FILE", str(file)).split()],
                env={**os.environ, "MC_HOST_a": f"{url.scheme}://{self.key}:{self.secret}@{url.netloc}"},
                capture_output=True,
                text=True,
                timeout=COMMAND_SECONDS_MAX,
            )

    def __call__(self, line, *statements):
        result = self.attempt(line, statements)
        require(result.returncode == 0, f"{line}: {result.stdout}{result.stderr}")
        return [json.loads(text) for text in result.stdout.splitlines()]

    def fails(self, line, reason, *statements):
        result = self.attempt(line, statements)
        require(result.returncode != 0 and reason in result.stdout, f"{line}: {result.stdout}{result.stderr}")

    def reads(self):
        return self.attempt(f"cat {DATA}", []).returncode == 0

    def writes(self):
        return self.attempt(f"cp FILE {DATA}", []).returncode == 0


def an_init_script_can_be_repeated(root):
    for _ in range(2):
        root("mb -p a/mc-admin")
        root(f"admin user add a ann {SECRET}")
        root("admin policy create a read-only FILE", READ)
        root("admin policy attach a read-only --user ann")
        root("admin group add a mc-team ann")
    ann = root.as_key("ann")
    require_equal((root.writes(), ann.reads(), ann.writes()), (True, True, False))
    ann("ls a/mc-admin")
    ann.fails("admin policy attach a readwrite --user ann", "AccessDenied")
    ann.fails(f"admin user add a eve {SECRET}", "AccessDenied")
    require_equal(root("admin policy info a read-only")[0]["policyInfo"]["Policy"]["Statement"], [READ])
    require_equal(root("admin user info a ann")[0]["policyName"], "read-only")
    entities = root("admin policy entities a --policy read-only")[0]["result"]
    require_equal(entities["policyMappings"][0]["users"], ["ann"])
    root.fails("admin policy rm a read-only", "PolicyInUse")
    root.fails("admin policy create a half FILE", "would lose", {"Effect": "Allow", "Action": ["admin:EnableUser"]})


def a_disabled_group_grants_nothing(root):
    ann = root.as_key("ann")
    root("admin policy attach a readwrite --group mc-team")
    ann("mb a/mc-admin-ann")
    root("rb a/mc-admin-ann")
    root("admin group disable a mc-team")
    require_equal((ann.reads(), ann.writes()), (True, False))
    root("admin policy create a no-reads FILE", READ | {"Effect": "Deny"})
    root("admin policy attach a no-reads --group mc-team")
    require(not ann.reads(), "the Deny of a disabled group is lifted")
    root("admin policy detach a no-reads --group mc-team")
    root("admin group enable a mc-team")
    require(ann.writes(), "the enabled group grants nothing")
    root.fails("admin group rm a mc-team", "GroupNotEmpty")


def service_accounts_keep_their_limits(root):
    ann, app = root.as_key("ann"), root.as_key("ann-app", "secret-2")
    add = f"admin accesskey create a --access-key ann-app --secret-key {SECRET}"
    ann(f"{add} --policy FILE --name app --expiry-duration 24h", READ)
    root.fails(add, "already taken")
    root.fails(f"admin user add a ann-app {SECRET}", "is taken")
    before = root("admin user svcacct info a ann-app")
    require_equal((before[0]["name"], "expiration" in before[0]), ("app", True))
    require_equal(before[0]["policy"]["Statement"][0]["Resource"], READ["Resource"])
    ann("admin accesskey edit a ann-app --secret-key secret-2")
    require_equal(root("admin user svcacct info a ann-app"), before)
    require_equal((app.reads(), app.writes(), root.as_key("ann-app").reads()), (True, False, False))
    app.fails("admin accesskey create a", "AccessDenied")
    app.fails("admin accesskey edit a ann-app --expiry-duration 48h", "AccessDenied")
    app.fails("admin user add a ann secret-2", "AccessDenied")
    require_equal([row["user"] for row in ann("admin accesskey ls a")], ["ann"])
    root("admin user disable a ann")
    require_equal((ann.reads(), app.reads()), (False, False))
    root(f"admin user add a ann {SECRET}")
    require_equal((ann.reads(), app.reads()), (True, True))


def root_has_service_accounts(root):
    root(f"admin user svcacct add a {root.key} --access-key of-root --secret-key {SECRET}")
    key = root.as_key("of-root")
    require(key.writes(), "root's service account cannot write")
    for verb in ("info", "disable", "rm"):
        root.as_key("ann").fails(f"admin accesskey {verb} a of-root", "AccessDenied")
    root("admin accesskey disable a of-root")
    require(not key.reads(), "a disabled key can read")
    root("admin accesskey rm a of-root")


def a_denied_command_changes_nothing(root, ann):
    """Each command is denied a step that is not its first."""

    def state():
        return root("admin user info a eve"), root("admin group ls a")

    def denied(line, action, resource):
        deny = {"Effect": "Deny", "Action": action, "Resource": f"arn:aws:iam::*:{resource}"}
        with tempfile.NamedTemporaryFile("w") as file:
            json.dump({"Version": "2012-10-17", "Statement": [deny]}, file)
            file.flush()
            root.cyxcloud("user", "policy", "attach", "ann", "deny", "--inline", file.name)
        # cyxcloud may return before the policy applies. A repeated mc command waits for all earlier changes.
        root("admin policy attach a mc-admin --user ann")
        before = state()
        ann.fails(line, "AccessDenied")
        require_equal(state(), before)

    denied("admin user rm a eve", "iam:RemoveUserFromGroup", "group/mc-eve")
    denied("admin group add a mc-new eve", "iam:AddUserToGroup", "group/mc-new")
    root("admin user disable a eve")
    denied("admin user add a eve other-secret", "iam:UpdateUser", "user/eve")
    root("admin user enable a eve")
    require(root.as_key("eve").reads(), "a denied command deleted or replaced the user's key")
    root.cyxcloud("user", "policy", "detach", "ann", "deny", "--inline")


def a_deny_binds_an_administrator(root):
    deny = {"Effect": "Deny", "Action": ["admin:CreateUser"]}
    root("admin policy create a mc-admin FILE", {"Effect": "Allow", "Action": ["admin:*"]}, deny)
    root("admin policy attach a mc-admin --user ann")
    ann = root.as_key("ann")
    require("ann" in [row["accessKey"] for row in ann("admin user ls a")], "ann is not listed")
    ann.fails(f"admin user add a eve {SECRET}", "AccessDenied")
    keyless = {"Effect": "Deny", "Action": ["admin:CreateServiceAccount"]}
    root("admin policy create a mc-admin FILE", {"Effect": "Allow", "Action": ["admin:*"]}, keyless)
    ann.fails(f"admin user add a eve {SECRET}", "AccessDenied")
    require("eve" not in [row["accessKey"] for row in root("admin user ls a")], "a denial left a user without a key")
    root(f"admin user add a eve {SECRET}")
    root("admin group add a mc-eve eve")
    root("admin policy attach a readonly --user eve")
    for denied in ("admin:RemoveUserFromGroup", "admin:UpdatePolicyAssociation"):
        deny = {"Effect": "Deny", "Action": [denied]}
        root("admin policy create a mc-admin FILE", {"Effect": "Allow", "Action": ["admin:*"]}, deny)
        ann.fails("admin user rm a eve", "AccessDenied")
        require(root.as_key("eve").reads(), "a denied removal deleted the user's key")
    root("admin policy create a mc-admin FILE", {"Effect": "Allow", "Action": ["admin:*"]})
    a_denied_command_changes_nothing(root, ann)
    root("admin user rm a eve")
    root("admin group rm a mc-eve")
    ann("admin policy detach a mc-admin --user ann")
    ann.fails("admin user ls a", "AccessDenied")


def quotas_information_and_other_calls(root):
    root("quota set a/mc-admin --size 1GB")
    require_equal(root("quota info a/mc-admin")[0]["quota"], 10**9)
    root.as_key("ann").fails("quota clear a/mc-admin", "AccessDenied")
    quota = ("bucket", "quota", "mc-admin")
    unlimited = root.cyxcloud(*quota, "--size", "0")
    require(root.cyxcloud(*quota, "--size", "1GiB", "--objects", "1") != unlimited, "the limits are not shown")
    root("quota clear a/mc-admin")
    require_equal(root.cyxcloud(*quota), unlimited)
    require_equal(root("quota info a/mc-admin")[0].get("quota"), None)
    require_equal(root("stat a/mc-admin")[0]["Usage"]["objectsCount"], 1)
    require_equal(root("admin info a")[0]["info"]["servers"][0]["state"], "online")
    root("mb a/minio")
    root.fails("admin config set a region name=x", "cyxcloud config")
    root.fails("admin kms key create a key", "cyxcloud keys")
    root("rb a/minio")
    for path in ("v2/metrics/cluster", "metrics/v3/cluster/config"):
        scrape = urllib.request.Request(f"{root.endpoint}/minio/{path}", headers={"Authorization": "Bearer x"})
        try:
            urllib.request.urlopen(scrape, timeout=COMMAND_SECONDS_MAX).close()
            require(False, f"{path} is served")
        except urllib.error.HTTPError as error:
            require_equal((error.code, b"/metrics on the monitoring port" in error.read()), (501, True))


def removing_a_user_removes_its_keys(root):
    root("admin user rm a ann")
    require(not root.as_key("ann-app", "secret-2").reads(), "the key of a removed user can read")
    root.fails("admin user rm a ann", "NoSuchUser")
    root("admin group rm a mc-team")
    root("admin policy rm a read-only")
    root.fails("admin policy info a read-only", "NoSuchPolicy")
    root("rb --force a/mc-admin")


# In this order: each builds on the earlier ones.
CHECKS = [
    an_init_script_can_be_repeated,
    a_disabled_group_grants_nothing,
    service_accounts_keep_their_limits,
    root_has_service_accounts,
    a_deny_binds_an_administrator,
    quotas_information_and_other_calls,
    removing_a_user_removes_its_keys,
]


def mc_admin_checks(program, endpoint, key, secret):
    root = Mc(program, endpoint, key, secret)
    for function in CHECKS:
        check("mc admin: " + function.__name__.replace("_", " "), lambda: function(root))
