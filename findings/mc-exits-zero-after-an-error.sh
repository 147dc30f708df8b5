#!/usr/bin/env bash
# mc 2025-08-13 against MinIO 2025-01-20: three valid commands that the server rejects.
#
# Expected: a nonzero exit status, as for `ilm tier info` without --json.
# Behaviour: `sql`, `ilm restore` and `ilm tier info --json` print the error and exit with 0.
# Output seen: "sql 0, restore 0, tier --json 0, tier 1"
#
# Needs micromamba and curl. Uses loopback only, and ends by itself.
set -euo pipefail

work=$(mktemp -d)
port=$((12000 + RANDOM % 8000))
trap 'kill $(jobs -p) 2>/dev/null || true; wait 2>/dev/null; rm -rf "$work"' EXIT
cd "$work"
micromamba create -y -p "$work/env" -c conda-forge minio-server=2025.01.20.14.49.07 \
  minio-client=2025.08.13.08.35.41 >install.log 2>&1 ||
  { cat install.log; exit 1; }
HOME=$work MINIO_ROOT_USER=user MINIO_ROOT_PASSWORD=password MINIO_CI_CD=on MINIO_UPDATE=off MINIO_BROWSER=off \
  timeout -k 1 120 env/bin/minio server data --address 127.0.0.1:$port >server.log 2>&1 &

s3() {
  curl -s --aws-sigv4 aws:amz:us-east-1:s3 --user user:password -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' \
    -H 'Content-Type: text/plain' "${@:2}" "http://127.0.0.1:$port/bucket$1"
}
s3 '' -f -X PUT --retry 60 --retry-delay 1 --retry-all-errors
s3 /file.csv -f -X PUT -d 'a,b'
s3 '?policy=' -f -X PUT -d '{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":"*",
  "Action":["s3:ListBucket","s3:GetBucketLocation"],"Resource":"arn:aws:s3:::bucket"}]}'
export MC_HOST_anonymous=http://127.0.0.1:$port

status() {
  local code=0
  timeout 30 env/bin/mc -C config "$@" >output 2>&1 || code=$?
  if grep -q 'Access Denied' output; then echo "$code"; else cat output; fi
}
seen="sql $(status sql --recursive --query 'select * from S3Object' anonymous/bucket/)"
seen+=", restore $(status ilm restore anonymous/bucket/file.csv)"
seen+=", tier --json $(status ilm tier info anonymous --json), tier $(status ilm tier info anonymous)"
echo "$seen"
[[ $seen == 'sql 0, restore 0, tier --json 0, tier 1' ]] || { echo "The behaviour has changed."; exit 1; }
