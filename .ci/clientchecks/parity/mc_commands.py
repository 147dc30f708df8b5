"""Runs the table in mc_commands.txt, which must cover every command in mc's help."""

import os
import pathlib
import re
import subprocess

from clientchecks.harness import check, require, require_equal, run, write
from clientchecks.system.stores import ROOT, SECRET, program

SECONDS_MAX = 60
FILES = {
    "file": "one\ntwo\n",
    "folder/inner": "inner",
    "policy": '{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"s3:*","Resource":"arn:aws:s3:::*"}]}',
    "cors": "<CORSConfiguration><CORSRule><AllowedOrigin>http://site</AllowedOrigin>"
    "<AllowedMethod>GET</AllowedMethod></CORSRule></CORSConfiguration>",
    "rules": '{"Rules":[{"ID":"r","Status":"Enabled","Priority":1,"DeleteMarkerReplication":{"Status":"Disabled"},'
    '"SourceSelectionCriteria":{"ReplicaModifications":{"Status":"Disabled"}},'
    '"DeleteReplication":{"Status":"Disabled"},"Destination":{"Bucket":"arn:aws:s3:::other"}}]}',
    "empty.zip": "PK\5\6" + "\0" * 18,
}


def rows():
    """Yields each row's command line, outcome and pattern."""
    for text in pathlib.Path(__file__).with_suffix(".txt").read_text("utf-8").splitlines():
        if text and not text.startswith("#"):
            line, outcome, pattern = re.fullmatch(r"(.+?) +=> (works|warns|fails|501|unused) ?(.*)", text).groups()
            choice = re.search(r"\{([\w ,-]+)}", line)
            for one in [line.replace(choice[0], word) for word in choice[1].split(",")] if choice else [line]:
                yield one, outcome, pattern


def leaves(env, *words):
    section = re.search(r"(?ms)^COMMANDS:\n(.*?)\n\s*\n", run("mc", *words, "--help", env=env, check=False))
    if not section:
        return [" ".join(words)]
    names = [name for name in re.findall(r"(?m)^  ([\w-]+)", section[1]) if name != "help"]
    return [leaf for name in names for leaf in leaves(env, *words, name)]


def mc_command_checks(endpoint, work):
    home = os.path.join(work, "mc")
    for name, content in FILES.items():
        write(os.path.join(home, name), content.encode())
    env = os.environ | {"URL": endpoint, "KEY": ROOT, "SECRET": SECRET, "MC_CONFIG_DIR": f"{home}/config"}
    env["PATH"] = os.path.dirname(program("mc")) + os.pathsep + env["PATH"]

    def is_complete():
        commands, lines = leaves(env), [f"{line} " for line, _, _ in rows()]
        require("admin user add" in commands, "mc's help has another format")
        require_equal([one for one in commands if not any(line.startswith(f"{one} ") for line in lines)], [])

    def attempt(line, outcome, pattern):
        command = ["timeout", str(SECONDS_MAX), "sh", "-c", f"exec 2>&1; mc {line}"]
        result = subprocess.run(command, cwd=home, env=env, input="", stdout=subprocess.PIPE, errors="replace")
        if outcome == "501":
            pattern = f"CyxCloud does not implement .* Use .*{pattern}"
        found = re.search(pattern, result.stdout, re.S) and ("<ERROR>" not in result.stdout or outcome != "works")
        status = 0 if outcome in ("works", "warns") else 1
        require(found and result.returncode == status, f"{result.returncode}: {result.stdout[-500:]}")

    for line, outcome, pattern in rows():
        if outcome != "unused":
            check(f"mc {line}", lambda: attempt(line, outcome, pattern))
    check("mc: every command has a row", is_complete)
