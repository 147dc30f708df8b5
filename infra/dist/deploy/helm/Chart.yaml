apiVersion: v2
name: cyxcloud
description: S3-compatible, erasure-coded object storage whose control plane is an event log
type: application
version: 0.1.0
appVersion: 0.1.0
