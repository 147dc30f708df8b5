# Defaults. Override them with `helm install --set` or a values file. Any setting listed by
# `cyxcloud config` can be passed to all processes through `environment`.
image:
  repository: cyxcloud
  tag: "" # the chart's appVersion
  pullPolicy: IfNotPresent

# Whether `helm install` begins a new cluster. Without it, empty brokers are taken for brokers that
# lost their data, and the cluster waits for `cyxcloud recover`.
newCluster: false

environment: {} # CYXCLOUD_INGEST_BYTES_IN_FLIGHT_MAX: 1GiB, for all processes
storageClassName: "" # the cluster's default
clusterDomain: cluster.local

# Whether processes of a role may share a machine (ScheduleAnyway) or not (DoNotSchedule).
spread: ScheduleAnyway

kafka:
  bootstrapServers: "" # external Kafka cluster; use with broker.replicas: 0, and CYXCLOUD_KAFKA_PROPERTIES in environment

broker:
  replicas: 3
  storage: 50Gi
  resources: {requests: {cpu: 500m, memory: 1Gi}, limits: {memory: 1Gi}}

metadata:
  replicas: 3
  storage: 20Gi
  resources: {requests: {cpu: 500m, memory: 1536Mi}, limits: {memory: 1536Mi}}

disk:
  # A chunk's shards are spread across these datacenters. Setting a zone pins the datacenter's disks
  # to that zone. Each disk uses its machine as its rack.
  datacenters:
    - {name: dc1, replicas: 4, zone: ""}
    - {name: dc2, replicas: 4, zone: ""}
    - {name: dc3, replicas: 3, zone: ""}
    - {name: dc4, replicas: 3, zone: ""}
  storage: 1Ti
  resources: {requests: {cpu: 250m, memory: 768Mi}, limits: {memory: 768Mi}}

repair:
  replicas: 1
  storage: 5Gi
  resources: {requests: {cpu: 250m, memory: 1536Mi}, limits: {memory: 1536Mi}}

gateway:
  replicas: 2
  resources: {requests: {cpu: 500m, memory: 1536Mi}, limits: {memory: 1536Mi}}
  service: {type: ClusterIP, port: 9000, annotations: {}}

worker:
  replicas: 1
  resources: {requests: {cpu: 100m, memory: 1536Mi}, limits: {memory: 1536Mi}}

console:
  replicas: 1
  resources: {requests: {cpu: 100m, memory: 1536Mi}, limits: {memory: 1536Mi}}

# Relays give access to external disks that cannot accept connections, for example behind NAT. Each
# relay has its own address. Those disks and the gateways must use the same name for it (disk.relays).
relay:
  replicas: 0
  resources: {requests: {cpu: 100m, memory: 768Mi}, limits: {memory: 768Mi}}
  service: {type: LoadBalancer, port: 7201, annotations: {}}

# Restricts internal ports to the cluster's processes. S3, relay and metrics ports stay open to all.
networkPolicy: true
