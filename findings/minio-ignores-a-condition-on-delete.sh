#!/usr/bin/env bash
# MinIO 2025-01-20, DeleteObject with If-Match and an ETag that the object does not have.
#
# Expected: 412, as MinIO gives for a PUT with the same header, or 501.
# Behaviour: 204, and the object is deleted. A move that relies on the condition destroys an overwrite.
# Output seen: "PUT 412, DELETE 204, GET 404"
#
# Needs micromamba and curl. Uses loopback only, and ends by itself.
set -euo pipefail

work=$(mktemp -d)
port=$((12000 + RANDOM % 8000))
trap 'kill $(jobs -p) 2>/dev/null || true; wait 2>/dev/null; rm -rf "$work"' EXIT
cd "$work"
micromamba create -y -p "$work/env" -c conda-forge minio-server=2025.01.20.14.49.07 >install.log 2>&1 ||
  { cat install.log; exit 1; }
HOME=$work MINIO_ROOT_USER=user MINIO_ROOT_PASSWORD=password MINIO_CI_CD=on MINIO_UPDATE=off MINIO_BROWSER=off \
  timeout -k 1 120 env/bin/minio server data --address 127.0.0.1:$port >server.log 2>&1 &

s3() {
  curl -s --aws-sigv4 aws:amz:us-east-1:s3 --user user:password -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' \
    -H 'Content-Type: text/plain' "${@:2}" "http://127.0.0.1:$port/bucket$1"
}
s3 '' -f -X PUT --retry 60 --retry-delay 1 --retry-all-errors

status() { s3 /key -o /dev/null -w '%{http_code}' "$@"; }
condition='If-Match: "00000000000000000000000000000000"'
s3 /key -f -X PUT -d content
seen="PUT $(status -X PUT -d other -H "$condition"), DELETE $(status -X DELETE -H "$condition"), GET $(status)"
echo "$seen"
[[ $seen == 'PUT 412, DELETE 204, GET 404' ]] || { echo "The behaviour has changed."; exit 1; }
