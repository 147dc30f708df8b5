#!/usr/bin/env bash
# MinIO 2025-01-20 with MINIO_KMS_AUTO_ENCRYPTION=on, repeated PutObject requests with the same body.
#
# Expected: as with Amazon's default encryption, the ETag is the body's MD5, and so the same each time.
# Behaviour: each ETag is different, although it looks like an MD5. A request that asks for SSE-S3 gets the MD5.
# Output seen: "default: changes, SSE-S3: MD5"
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
  MINIO_KMS_AUTO_ENCRYPTION=on MINIO_KMS_SECRET_KEY=key:$(head -c 32 /dev/urandom | base64) \
  timeout -k 1 120 env/bin/minio server data --address 127.0.0.1:$port >server.log 2>&1 &

s3() {
  curl -s --aws-sigv4 aws:amz:us-east-1:s3 --user user:password -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' \
    -H 'Content-Type: text/plain' "${@:2}" "http://127.0.0.1:$port/bucket$1"
}
s3 '' -f -X PUT --retry 60 --retry-delay 1 --retry-all-errors

md5=$(printf content | md5sum | cut -c1-32)
etag() { s3 /a -fi -X PUT -d content "$@" | grep -oiP '^etag: "\K[0-9a-f]{32}(?=")'; }
describe() {
  local first second
  first=$(etag "$@") second=$(etag "$@")
  if [[ $first != "$second" ]]; then echo changes; elif [[ $first == "$md5" ]]; then echo MD5; else echo other; fi
}
seen="default: $(describe), SSE-S3: $(describe -H 'x-amz-server-side-encryption: AES256')"
echo "$seen"
[[ $seen == 'default: changes, SSE-S3: MD5' ]] || { echo "The behaviour has changed."; exit 1; }
