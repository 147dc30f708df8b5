#!/bin/sh
# What the init container of a compose file runs at every start. The argument is the endpoint.
set -eu

mc alias set store "$1" "$MINIO_ROOT_USER" "$MINIO_ROOT_PASSWORD"
mc ready store
mc mb --ignore-existing store/app-files store/app-public store/private
mc mb --ignore-existing --with-lock store/app-locked
mc anonymous set download store/app-public
mc quota set store/app-files --size 1GiB
mc ilm rule add store/app-files --prefix tmp/ --expire-days 7
mc event add --ignore-existing store/app-files arn:minio:sqs::PRIMARY:webhook --event put,delete --suffix .hook
mc admin policy create store app /dev/stdin <<'POLICY'
{"Version": "2012-10-17", "Statement": [
  {"Effect": "Allow", "Action": ["s3:*"], "Resource": ["arn:aws:s3:::app-*"]},
  {"Effect": "Deny", "Action": ["s3:PutObject"], "Resource": ["arn:aws:s3:::app-files/denied/*"]}]}
POLICY
mc admin user add store app app-secret
mc admin group add store apps app
mc admin policy attach store app --group apps
mc admin user svcacct info store app-key ||
  mc admin user svcacct add store app --access-key app-key --secret-key app-secret
