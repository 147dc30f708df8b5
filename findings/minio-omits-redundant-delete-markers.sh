#!/usr/bin/env bash
# MinIO 2025-01-20, DeleteObject without a version id in a versioned bucket.
#
# Expected: each request adds a delete marker, as in S3, so replaying a key's history reproduces it.
# Behaviour: a key without versions gets no marker, and a second delete returns the id of the existing one.
# Output seen: "missing key: no id; second delete: same id; markers: 1"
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

s3 '?versioning=' -f -X PUT -d '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>'
delete() { s3 /key -f -X DELETE -w '%header{x-amz-version-id}'; }
missing=$(delete)
s3 /key -f -X PUT -d content
first=$(delete)
[[ -n $first && $(delete) == "$first" ]] && second=same || second=new
markers=$(s3 '?versions=' | grep -o '<DeleteMarker>' | wc -l)
seen="missing key: ${missing:-no id}; second delete: $second id; markers: $markers"
echo "$seen"
[[ $seen == 'missing key: no id; second delete: same id; markers: 1' ]] || { echo "The behaviour has changed."; exit 1; }
