# The guide is docs/operations/kubernetes.md. In the names of Secrets, templates are expanded.

# The number of servers: 1, or 3 and more.
replicas: 1

# No image is published. Build one, and push it to your registry or load it on the nodes.
image:
  registry: "" # default: global.imageRegistry
  repository: cyxcloud
  tag: "" # default: the chart's appVersion
  pullPolicy: IfNotPresent
imagePullSecrets: [] # names, in addition to global.imagePullSecrets

fullnameOverride: "" # default: RELEASE-cyxcloud. The volumes are found by this name, so never change it.

# A Secret with the keys cluster-secret, join-secret, root-access-key and root-secret-key.
# Default: a generated one. `helm template` and Argo CD need your own.
existingSecret: ""

# The volumes of each server. A class defaults to global.storageClass, then to the cluster's; "-" is none.
storage:
  disks: 1
  size: 20Gi
  storageClass: ""
# A further volume, on an SSD, for the log and the state stores.
metadataStorage:
  enabled: false
  size: 10Gi
  storageClass: ""

# The text of a setup file with buckets, users and policies, as from `--set-file setup=setup.yaml`.
setup: ""
# Settings as in a configuration file, such as {gateway: {region: eu-west-1}}.
config: {}
# Variables in Kubernetes' form, for example with the secrets that the setup names.
env: []
# Options of `cyxcloud server` for the next start of single pods, such as {cyxcloud-0: "--resume=m2"}.
podOptions: {}

tls:
  existingSecret: "" # with tls.crt and tls.key; the pods then serve S3 and the console over HTTPS
oidc:
  existingSecret: "" # with client-secret, for the provider in config.console.oidcIssuer

service: # for S3
  type: ClusterIP
  annotations: {}

# A host name creates the Ingress.
ingress:
  className: ""
  s3: {host: "", tlsSecret: "", annotations: {}}
  console: {host: "", tlsSecret: "", annotations: {}}

serviceMonitor:
  enabled: false
  labels: {}

# With several servers, lets Kubernetes evict only one at a time.
podDisruptionBudget:
  enabled: true

# A server derives its budget from the memory limit, which must be at least 1Gi.
resources:
  requests: {cpu: 500m}
  limits: {memory: 2Gi}

# Each server counts as a machine that fails alone. Turn this off only for a trial.
onePerNode: true
affinity: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""
podLabels: {}
podAnnotations: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
