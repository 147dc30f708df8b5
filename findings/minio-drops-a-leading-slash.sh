#!/usr/bin/env bash
# MinIO 2025-01-20, PutObject of the key "/name" while the key "name" exists.
#
# Expected: two objects, because S3 keys are opaque, or a rejection, as MinIO gives for "a//b".
# Behaviour: 200, and the write replaces "name". A copy of a bucket with both keys loses one.
# Output seen: "PUT 200, name has: second, keys: name"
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

s3 /name -f -X PUT -d first
status=$(s3 //name -X PUT -d second -o /dev/null -w '%{http_code}')
keys=$(s3 '' | grep -oP '(?<=<Key>)[^<]*' | paste -sd,)
seen="PUT $status, name has: $(s3 /name), keys: $keys"
echo "$seen"
[[ $seen == 'PUT 200, name has: second, keys: name' ]] || { echo "The behaviour has changed."; exit 1; }
