#!/usr/bin/env bash
# mc 2025-08-13 (minio-go), `replicate rm --all` against a stub that answers DeleteBucketReplication.
#
# Expected: success after 204 No Content, which is the response that S3 documents.
# Behaviour: only MinIO's 200 counts as success. After 204, mc prints an error and exits with 1.
# Output seen: "200: exit 0, 204: exit 1"
#
# Needs micromamba and python3. Uses loopback only, and ends by itself.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
micromamba create -y -p "$work/env" -c conda-forge minio-client=2025.08.13.08.35.41 >install.log 2>&1 ||
  { cat install.log; exit 1; }

python3 - <<'PYTHON'
import http.server, os, subprocess, sys, threading

RULES = b"<ReplicationConfiguration><Rule><ID>r</ID><Status>Enabled</Status></Rule></ReplicationConfiguration>"

class Stub(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response_only(200)
        self.end_headers()
        self.wfile.write(RULES if "replication" in self.path else b"<LocationConstraint/>")

    def do_DELETE(self):
        self.send_response_only(status)
        self.end_headers()

server = http.server.HTTPServer(("127.0.0.1", 0), Stub)
threading.Thread(target=server.serve_forever, daemon=True).start()
os.environ["MC_HOST_a"] = f"http://user:password@127.0.0.1:{server.server_port}"
seen = []
for status in (200, 204):
    result = subprocess.run("env/bin/mc -C config replicate rm --all --force a/bucket".split(), timeout=30)
    seen.append(f"{status}: exit {result.returncode}")
print(", ".join(seen))
sys.exit(0 if seen == ["200: exit 0", "204: exit 1"] else "The behaviour has changed.")
PYTHON
