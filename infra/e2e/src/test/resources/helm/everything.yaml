# Values that use every feature of the chart.
replicas: 3
imagePullSecrets: [pull]
existingSecret: "{{ .Release.Name }}-own"
storage: {disks: 2, size: 1Ti, storageClass: slow}
metadataStorage: {enabled: true, storageClass: fast}
setup: |
  buckets:
    first:
  users:
    shop:
      keys: [{accessKey: shop-web, secret: {env: SHOP_SECRET}}]
env:
  - {name: SHOP_SECRET, valueFrom: {secretKeyRef: {name: oidc, key: client-secret}}}
config:
  gateway: {requestsPerSecondMax: 1000000}
  console: {oidcIssuer: "https://accounts.example.com", oidcClientId: console, oidcPolicies: {staff: readonly}}
tls: {existingSecret: tls}
oidc: {existingSecret: oidc}
ingress:
  className: nginx
  s3: {host: s3.example.com, tlsSecret: tls, annotations: {nginx.ingress.kubernetes.io/proxy-body-size: 5g}}
  console: {host: console.example.com, tlsSecret: tls}
serviceMonitor: {enabled: true, labels: {release: prometheus}}
nodeSelector: {pool: storage}
tolerations: [{key: storage, operator: Exists}]
podLabels: {team: shop}
