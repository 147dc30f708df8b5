#!/usr/bin/env bash
# MinIO 2025-01-20, repeated GetBucketPolicy of an unchanged policy.
#
# Expected: the same document each time.
# Behaviour: the order of the actions varies, so comparing the text or the parsed JSON reports a change.
# Output seen: "several documents"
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

s3 '?policy=' -f -X PUT -d '{"Version":"2012-10-17","Statement":[{"Effect":"Deny","Principal":"*",
  "Action":["s3:GetObject","s3:PutObject","s3:DeleteObject"],"Resource":"arn:aws:s3:::bucket/*"}]}'
count=$(for _ in {1..80}; do s3 '?policy=' -f -w '\n'; done | sort -u | wc -l)
seen=$( ((count > 1)) && echo 'several documents' || echo 'one document')
echo "$seen"
[[ $seen == 'several documents' ]] || { echo "The behaviour has changed."; exit 1; }
