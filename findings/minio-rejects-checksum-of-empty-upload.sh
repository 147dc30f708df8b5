#!/usr/bin/env bash
# MinIO 2025-01-20, CompleteMultipartUpload with a FULL_OBJECT checksum, for an upload whose only part is empty.
#
# Expected: 200, as for a part of one byte. The last part has no minimum size, and the CRC32 of no bytes is 0.
# Behaviour: MinIO accepts the checksum for the part, and rejects the same checksum for the object.
# Output seen: "one byte: 200, empty: 400 XAmzContentChecksumMismatch"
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

element() { sed -n "s|.*<$1>\(.*\)</$1>.*|\1|p"; }
upload() {
  local content=$1 crc=$2 type='x-amz-checksum-type: FULL_OBJECT' id etag part status code
  id=$(s3 '/key?uploads=' -f -X POST -H 'x-amz-checksum-algorithm: CRC32' -H "$type" | element UploadId)
  s3 "/key?partNumber=1&uploadId=$id" -f -X PUT -d "$content" -H "x-amz-checksum-crc32: $crc" || return
  etag=$(printf %s "$content" | md5sum | cut -c1-32)
  part="<Part><PartNumber>1</PartNumber><ETag>\"$etag\"</ETag><ChecksumCRC32>$crc</ChecksumCRC32></Part>"
  status=$(s3 "/key?uploadId=$id" -o response -w '%{http_code}' -H "x-amz-checksum-crc32: $crc" -H "$type" \
    -d "<CompleteMultipartUpload>$part</CompleteMultipartUpload>")
  code=$(element Code <response)
  echo "$status${code:+ $code}"
}
seen="one byte: $(upload a 6Le+Qw==), empty: $(upload '' AAAAAA==)"
echo "$seen"
[[ $seen == 'one byte: 200, empty: 400 XAmzContentChecksumMismatch' ]] || { echo "The behaviour has changed."; exit 1; }
