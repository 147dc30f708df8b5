"""The ways in which clients reach a cluster. Each route starts a cluster of its own."""

import configparser
import contextlib
import dataclasses
import os
import re
import shutil
import socket
import tempfile

from clientchecks import pages
from clientchecks.harness import BULK_SERVER_ENV, CYXCLOUD, free_port, require, run, running, wait_until, write

START_SECONDS_MAX = 300  # the first start builds
KEY_NAMES = ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")
DOMAIN = "s3.localhost"  # one of the default gateway.domains
NGINX_PAGE = "operations/reverse-proxy.md"


@dataclasses.dataclass(frozen=True)
class Route:
    name: str
    endpoint: str
    keys: dict  # the values of KEY_NAMES
    authority: str = ""  # the CA certificate that clients must trust
    data: str = ""  # the server's first disk
    console: str = ""


@contextlib.contextmanager
def external(_work):
    for name in KEY_NAMES:
        require(os.environ.get(name), f"{name} is not set")
    keys = {name: os.environ[name] for name in KEY_NAMES}
    endpoint = os.environ["CYX_ENDPOINT"].rstrip("/")
    yield Route("external", endpoint, keys, os.environ.get("AWS_CA_BUNDLE", ""))


@contextlib.contextmanager
def http(work, *options):
    """Starts ./cyxcloud server on four directories and a free port."""
    disks, port = [os.path.join(work, f"d{number}") for number in range(1, 5)], free_port()
    command = [CYXCLOUD, "server", "--address=127.0.0.1", f"--port={port}", *disks, *options]
    command.append("--set=notifications.targets=uploads=kafka:uploads")  # for the console's tests
    with tempfile.TemporaryFile("a+b") as log, running(command, log, BULK_SERVER_ENV) as process:

        def console():
            log.seek(0)
            output = log.read().decode("utf-8", "replace")
            return "Ready in" in output and re.search(r"(?m)^  console +(http\S+:(\d+))", output)

        wait_until(console, process, log, START_SECONDS_MAX)
        require(listens(int(console()[2])), "the server was ready before its console listened")
        endpoint = f"http://127.0.0.1:{port}"
        yield Route("http", endpoint, read_keys(disks[0]), data=disks[0], console=console()[1])


@contextlib.contextmanager
def tls(work, *options):
    authority, certificate, key = issue_certificate(work)
    settings = (f"--tls-cert={certificate}", f"--tls-key={key}")
    with http(work, *options, *settings) as route:
        endpoint = route.endpoint.replace("http:", "https:")
        # The console uses TLS too, and Chromium does not trust the test CA.
        changes = {"endpoint": endpoint, "authority": authority, "console": ""}
        yield dataclasses.replace(route, name="tls", **changes)


@contextlib.contextmanager
def nginx(work):
    """Starts a server, and nginx for its gateway and its console, as the documentation describes."""
    program = shutil.which("nginx", path=os.environ["PATH"] + ":/usr/sbin")
    require(program, "nginx is not installed")
    authority, _, _ = issue_certificate(work)
    settings = os.path.join(work, "gateway.yaml")
    printed = pages.blocks(NGINX_PAGE, "Configure the gateway")[0].text
    write(settings, printed.replace("s3.example.com", DOMAIN).encode())
    port, console_port, config = free_port(), free_port(), os.path.join(work, "nginx.conf")
    redirect = f"--set=gateway.console=https://127.0.0.1:{console_port}"
    with http(work, "--config", settings, redirect) as route, tempfile.TemporaryFile("a+b") as log:
        sites = nginx_site(work, port, route.endpoint) + nginx_site(work, console_port, route.console)
        write(config, nginx_config(work, sites).encode())
        with running([program, "-e", "stderr", "-c", config], log) as process:
            wait_until(lambda: listens(port), process, log, START_SECONDS_MAX)
            endpoint = f"https://127.0.0.1:{port}"
            yield dataclasses.replace(route, name="nginx", endpoint=endpoint, authority=authority)


ROUTES = {"http": http, "tls": tls, "nginx": nginx}


def nginx_site(work, port, upstream):
    site = pages.blocks(NGINX_PAGE, "Configure nginx")[0].text
    for printed, actual in (
        ("listen 443", f"listen 127.0.0.1:{port}"),
        ("127.0.0.1:9000", upstream.removeprefix("http://").rstrip("/")),
        ("cyxcloud", f"cyxcloud{port}"),
        ("s3.example.com", DOMAIN),
        ("/etc/nginx", work),
    ):
        require(printed in site, f"{NGINX_PAGE} no longer contains {printed}")
        site = site.replace(printed, actual)
    return site


def nginx_config(work, sites):
    modules = ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
    paths = "".join(f"{module}_temp_path {work}/nginx-{module};\n" for module in modules)
    # Without a master process, nginx keeps this user and can write to the private directory.
    main = f"daemon off;\nmaster_process off;\npid {work}/nginx.pid;\n"
    main += "events { worker_connections 4096; }\n"
    return f"{main}http {{\naccess_log off;\n{paths}{sites}}}\n"


def issue_certificate(work):
    """Returns the files of a new CA's certificate, a server certificate and the server's key.

    Some clients reject a self-signed server certificate even if they are told to trust it.
    """

    def create(name, extensions, *options):
        files = [os.path.join(work, f"{name}.{suffix}") for suffix in ("crt", "key")]
        command = ["openssl", "req", "-x509", "-newkey", "ec", "-nodes", "-days", "2"]
        command += ["-pkeyopt", "ec_paramgen_curve:P-256", "-subj", f"/CN={name}"]
        command += [word for extension in extensions for word in ("-addext", extension)]
        run(*command, *options, "-out", files[0], "-keyout", files[1])
        return files

    authority, authority_key = create("ca", ["keyUsage=critical,keyCertSign"])
    names = f"subjectAltName=IP:127.0.0.1,DNS:localhost,DNS:{DOMAIN},DNS:*.{DOMAIN}"
    extensions = [names, "basicConstraints=critical,CA:FALSE"]
    return authority, *create("s3", extensions, "-CA", authority, "-CAkey", authority_key)


def read_keys(data):
    profiles = configparser.ConfigParser(interpolation=None)
    profiles.read(os.path.join(data, "cluster", "credentials"))
    return {name: profiles["default"][name] for name in KEY_NAMES}


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0
