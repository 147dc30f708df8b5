#!/usr/bin/env bash
# SeaweedFS 4.18, ListObjectVersions of a key that was written before and after versioning was enabled.
#
# Expected: one version of the key has IsLatest.
# Behaviour: the old null version keeps it too, so a tool that orders versions by it gets them wrong.
# Output seen: "true false true"
#
# Needs micromamba and curl. Uses loopback only, and ends by itself.
set -euo pipefail

work=$(mktemp -d)
port=$((12000 + RANDOM % 8000))
trap 'kill $(jobs -p) 2>/dev/null || true; wait 2>/dev/null; rm -rf "$work"' EXIT
cd "$work"
micromamba create -y -p "$work/env" -c conda-forge seaweedfs=4.18 >install.log 2>&1 ||
  { cat install.log; exit 1; }
mkdir data
AWS_ACCESS_KEY_ID=user AWS_SECRET_ACCESS_KEY=password timeout -k 1 120 env/bin/weed server -dir=data -ip=127.0.0.1 \
  -master.volumeSizeLimitMB=64 -master.port=$((port + 1)) -volume.port=$((port + 2)) -filer.port=$((port + 3)) \
  -s3 -s3.port=$port -s3.port.iceberg=0 >server.log 2>&1 &

s3() {
  curl -s --aws-sigv4 aws:amz:us-east-1:s3 --user user:password -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' \
    -H 'Content-Type: text/plain' "${@:2}" "http://127.0.0.1:$port/bucket$1"
}
s3 '' -f -X PUT --retry 60 --retry-delay 1 --retry-all-errors

s3 /key -f -X PUT -d first
s3 '?versioning=' -f -X PUT -d '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>'
s3 /key -f -X PUT -d second
s3 /key -f -X PUT -d third
seen=$(s3 '?versions=' | grep -oP '<IsLatest>\K\w+' | xargs)
echo "$seen"
[[ $seen == 'true false true' ]] || { echo "The behaviour has changed."; exit 1; }
