"""Round trips with the SDKs for Python and JavaScript, and with Hadoop."""

import os
import shutil
import urllib.error
import urllib.request

from clientchecks import pages
from clientchecks.harness import CYXCLOUD, HOME, LONG, SERVER_ENV, Failed, check, checking, require, run, sha256, skip
from clientchecks.system.tools import REGION, can_mount, make_bucket, mounted, rclone_settings
from clientchecks.testdata import BIG_MIB, PART_MIB


def boto3_checks(boto3, endpoint, tree, big, work):
    from boto3.s3.transfer import TransferConfig
    from botocore.client import Config
    from botocore.exceptions import ClientError

    client = boto3.client(
        "s3",
        endpoint_url=endpoint,
        region_name=REGION,
        config=Config(signature_version="s3v4", s3={"addressing_style": "path"}),
    )
    bucket = "clients-boto3"
    parts = TransferConfig(multipart_threshold=PART_MIB << 20, multipart_chunksize=PART_MIB << 20)
    small = os.path.join(tree, "odd", "grüße")

    def transfer():
        client.create_bucket(Bucket=bucket)
        for name, source in (("small file+ü", small), ("big", big)):
            client.upload_file(source, bucket, name, Config=parts)
            back = os.path.join(work, "boto3-file")
            client.download_file(bucket, name, back, Config=parts)
            require(sha256(back) == sha256(source), f"content differs in {name}")
            os.remove(back)
        require("-" in client.head_object(Bucket=bucket, Key="big")["ETag"], "no multipart ETag")

    def multipart():
        first, last = os.urandom(5 << 20), os.urandom(100)
        upload = client.create_multipart_upload(
            Bucket=bucket, Key="parts", Metadata={"colour": "blue"}
        )["UploadId"]
        where = {"Bucket": bucket, "Key": "parts", "UploadId": upload}
        client.upload_part(PartNumber=1, Body=os.urandom(5 << 20), **where)  # sent again below
        tags = {n: client.upload_part(PartNumber=n, Body=b, **where)["ETag"]
                for n, b in ((2, last), (1, first))}  # fmt: skip
        listed = [p["PartNumber"] for p in client.list_parts(**where)["Parts"]]
        require(listed == [1, 2], f"parts {listed}")
        client.complete_multipart_upload(
            MultipartUpload={"Parts": [{"PartNumber": n, "ETag": tags[n]} for n in (1, 2)]}, **where
        )
        got = client.get_object(Bucket=bucket, Key="parts")
        require(got["Body"].read() == first + last, "content differs")
        require(got["Metadata"] == {"colour": "blue"}, f"metadata {got['Metadata']}")
        part = client.get_object(Bucket=bucket, Key="parts", Range="bytes=5242870-5242889")
        require(part["Body"].read() == (first + last)[5242870:5242890], "content differs in the range")
        gone = client.create_multipart_upload(Bucket=bucket, Key="gone")["UploadId"]
        client.abort_multipart_upload(Bucket=bucket, Key="gone", UploadId=gone)
        require("Uploads" not in client.list_multipart_uploads(Bucket=bucket), "uploads remain after the abort")

    def paging():
        names = [f"list/{'x' if i % 2 else 'y'}/{i:04d} ü+%" for i in range(250 if LONG else 40)]
        for name in names:
            client.put_object(Bucket=bucket, Key=name, Body=b"1")
        for kind in ("list_objects_v2", "list_objects"):
            pages = client.get_paginator(kind).paginate(
                Bucket=bucket, Prefix="list/", PaginationConfig={"PageSize": 17}
            )
            found = [o["Key"] for page in pages for o in page.get("Contents", ())]
            require(found == sorted(names, key=str.encode), f"{kind}: {len(found)} of {len(names)}")
        grouped = client.list_objects_v2(Bucket=bucket, Prefix="list/", Delimiter="/")
        prefixes = [p["Prefix"] for p in grouped["CommonPrefixes"]]
        require(prefixes == ["list/x/", "list/y/"], f"common prefixes {prefixes}")

    def presigned():
        where = {"Bucket": bucket, "Key": "presigned ü+%&"}
        url = client.generate_presigned_url("put_object", Params=where, ExpiresIn=300)
        kind = {"Content-Type": "application/octet-stream"}  # urllib defaults to a form type
        request = urllib.request.Request(url, data=b"presigned body", method="PUT", headers=kind)
        urllib.request.urlopen(request, timeout=60).close()
        url = client.generate_presigned_url("get_object", Params=where, ExpiresIn=300)
        with urllib.request.urlopen(url, timeout=60) as response:
            require(response.read() == b"presigned body", "content differs")
        try:
            urllib.request.urlopen(url.replace("Signature=", "Signature=0"), timeout=60).close()
        except urllib.error.HTTPError as error:
            require(error.code == 403, f"wrong signature: HTTP {error.code}")
        else:
            raise Failed("a wrong signature was accepted")

    def form():
        size = ["content-length-range", 1, 4 << 20]
        text = "body of a form\r\n--lim" * 150_000  # too large to inline in the event log
        post = client.generate_presigned_post(
            bucket, "form ü/${filename}", Conditions=[["starts-with", "$key", "form "], size]
        )
        part = '--%s\r\nContent-Disposition: form-data; name="%s"%s\r\n\r\n%s\r\n'
        fields = [part % ("limit", name, "", value) for name, value in post["fields"].items()]
        fields.append(part % ("limit", "file", '; filename="a.txt"', text))
        body = ("".join(fields) + "--limit--\r\n").encode()
        kind = {"Content-Type": "multipart/form-data; boundary=limit"}
        request = urllib.request.Request(post["url"], data=body, method="POST", headers=kind)
        with urllib.request.urlopen(request, timeout=60) as response:
            require(response.status == 204, f"HTTP {response.status}")
        stored = client.get_object(Bucket=bucket, Key="form ü/a.txt")["Body"].read()
        require(stored == text.encode(), f"content differs ({len(stored)} bytes stored)")

    def copy_and_delete():
        client.copy_object(
            Bucket=bucket, Key="copy ü", CopySource={"Bucket": bucket, "Key": "small file+ü"}
        )
        with open(small, "rb") as file:
            body = client.get_object(Bucket=bucket, Key="copy ü")["Body"].read()
            require(body == file.read(), "content differs in the copy")
        pages = client.get_paginator("list_objects_v2").paginate(Bucket=bucket)
        keys = [{"Key": o["Key"]} for page in pages for o in page["Contents"]]
        response = client.delete_objects(Bucket=bucket, Delete={"Objects": keys})
        require(len(response["Deleted"]) == len(keys) and "Errors" not in response, f"{response}"[:300])
        try:
            client.head_object(Bucket=bucket, Key="big")
        except ClientError as error:
            require(error.response["Error"]["Code"] == "404", f"{error}")
        else:
            raise Failed("a deleted object still exists")
        client.delete_bucket(Bucket=bucket)

    check(f"boto3 upload_file, download_file, {BIG_MIB} MiB", transfer)
    check("boto3 multipart, parts out of order and re-sent, range, abort", multipart)
    check("boto3 list paginators", paging)
    check("boto3 presigned GET and PUT", presigned)
    check("boto3 presigned POST form", form)
    check("boto3 copy_object, delete_objects, delete_bucket", copy_and_delete)


def javascript_checks(npm, endpoint, tree, big, work):
    home = os.path.join(work, "javascript")
    shutil.copytree(os.path.join(HOME, ".ci", "javascript"), home)

    def install():
        run(npm, "install", "--prefix", home, "--no-audit", "--no-fund")

    def sdk():
        run("node", os.path.join(home, "s3.js"), endpoint, "clients-javascript", big)

    def parquet():
        file = os.path.join(work, "parquet", "rows.parquet")
        os.makedirs(os.path.dirname(file))
        run("node", os.path.join(home, "parquet.js"), "write", file)
        rclone, env = "rclone", rclone_settings(endpoint, work)
        run(rclone, "copy", os.path.dirname(file), "cyx:clients-parquet", env=env)
        command = (rclone, "mount", "--read-only", "cyx:clients-parquet")
        directory = os.path.join(work, "parquet-mounted")
        with mounted(directory, *command, directory, env=env):
            run("node", os.path.join(home, "parquet.js"), "read", os.path.join(directory, "rows.parquet"))

    def console(file):
        env = {"AWS_ENDPOINT_URL": endpoint, "CYX_CHROMIUM": shutil.which("chromium"), "CYX_CLI": CYXCLOUD}
        command = ["node", "--no-warnings", "--test-reporter=./reporter.js", file]
        with checking(command, {**os.environ, **SERVER_ENV, **env}, os.path.join(home, "console")) as process:
            process.wait()

    def admin_api():
        script = pages.blocks("operations/admin-api.md", "Call it directly")[0].text
        output = run("sh", "-c", script.replace("http://127.0.0.1:9001", os.environ["CYX_CONSOLE"]))
        require('"state"' in output, f"unexpected status: {output[-300:]}")

    check("npm install", install)
    check(f"AWS SDK for JavaScript, {BIG_MIB} MiB", sdk)
    if shutil.which("rclone") and can_mount():
        check("DuckDB reads Parquet from a mounted bucket", parquet)
    else:
        skip("DuckDB", "rclone or FUSE is unavailable")
    if "CYX_CONSOLE" in os.environ:
        check("the admin API with curl", admin_api)
    if shutil.which("chromium") and "CYX_CONSOLE" in os.environ:
        if "CYX_DATA" in os.environ:  # Otherwise the first `bench fill` would take minutes to start.
            check("console: build the benchmarks", lambda: run(CYXCLOUD, "bench", "--help"))
        check("console: shared.js reports its outcomes", lambda: console("shared.js"))
        if LONG:
            check("console: server.test.js reports its outcomes", lambda: console("server.test.js"))
        else:
            skip("console: server.test.js", "set CYX_LONG=1")
    else:
        skip("console", "Chromium or the console is unavailable")


def hadoop_checks(maven, endpoint, tree, big, work):
    """Runs the S3A contract tests. Reports are in .ci/hadoop/target/surefire-reports."""

    def contract():
        make_bucket(endpoint, "clients-hadoop")
        pom = os.path.join(HOME, ".ci", "hadoop", "pom.xml")
        jdk = run(os.path.join(HOME, "cyxcloud"), "--jdk").strip()
        environment = {"CYX_ENDPOINT": endpoint, "JAVA_HOME": jdk}
        run(maven, "-B", "-ntp", "-f", pom, "test", env=environment)

    check("Hadoop's contract tests with S3A", contract)
