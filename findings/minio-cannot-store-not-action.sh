#!/usr/bin/env bash
# MinIO 2025-01-20, PutBucketPolicy with a statement that has NotAction instead of Action.
#
# Expected: 204. The policy is valid, and MinIO's parser and evaluator know NotAction.
# Behaviour: 500 InternalError, because MinIO cannot write a statement without Action back as JSON.
# Output seen: "Action 204, NotAction 500"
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

put() {
  s3 '?policy=' -X PUT -o /dev/null -w '%{http_code}' -d '{"Version":"2012-10-17","Statement":[{"Effect":"Deny",
    "Principal":"*","'"$1"'":"s3:GetObject","Resource":"arn:aws:s3:::bucket/*"}]}'
}
seen="Action $(put Action), NotAction $(put NotAction)"
echo "$seen"
[[ $seen == 'Action 204, NotAction 500' ]] || { echo "The behaviour has changed."; exit 1; }
