#!/usr/bin/env bash
# MinIO 2025-01-20, a truncated ListObjectVersions.
#
# Expected: NextKeyMarker is a key, so it shows which key's versions continue on the next page.
# Behaviour: it has a suffix with the server's own state, and equals no key.
# Output seen: "a[minio_cache:v2,return:]"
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

for key in a b; do s3 /$key -f -X PUT -d content; done
seen=$(s3 '?max-keys=1&versions=' | grep -oP '<NextKeyMarker>\K[^<]+')
echo "$seen"
[[ $seen == 'a[minio_cache:v2,return:]' ]] || { echo "The behaviour has changed."; exit 1; }
