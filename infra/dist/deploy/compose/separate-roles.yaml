# 3 brokers, 3 metadata instances, 14 disks in 4 datacenters, 2 gateways, repair, a worker
# and a console, one per container. Run `export COMPOSE_FILE=separate-roles.yaml` and
# `docker compose up -d`, and the first time `docker compose run --rm topics topics create --new-cluster`.
# S3 is then at http://127.0.0.1:9000, and
# `docker compose exec gateway-1 cat /etc/cyxcloud/credentials` prints the key pair.
# `docker compose run --rm topics status` runs a command as the operator.
#
# `docker compose --profile observe up -d` adds third-party images: PostgreSQL with a projection of the
# event log, Prometheus, and Grafana with the dashboards at http://127.0.0.1:3000. The `registry`
# profile adds an Apicurio Registry; set CYXCLOUD_SCHEMA_REGISTRY_URL=http://registry:8080 to use it.
# The `relay` profile adds a relay and a disk that is reachable only through that relay.
#
# All containers share one secrets volume, which is suitable only for a single private machine. On
# several machines, give each process only its own files, as listed by `cyxcloud init`.
x-cyxcloud: &cyxcloud
  image: ${CYXCLOUD_IMAGE:-cyxcloud}
  healthcheck: {disable: true} # roles with a health endpoint override this
  volumes:
    - secrets:/etc/cyxcloud
    - data:/var/lib/cyxcloud

# CYXCLOUD_JAVA_OPTS=-XX:TieredStopAtLevel=1 starts the 25 processes faster on a small machine, but lowers throughput
x-environment: &environment
  CYXCLOUD_JAVA_OPTS: ${CYXCLOUD_JAVA_OPTS:-}
  CYXCLOUD_CLUSTER_DISKS_MIN: 14 # otherwise the first objects get the scheme of a smaller cluster
  CYXCLOUD_KAFKA_BOOTSTRAP_SERVERS: broker-1:9092,broker-2:9092,broker-3:9092
  CYXCLOUD_KAFKA_WAIT_MAX: 10m
  CYXCLOUD_SCHEMA_REGISTRY_URL: ${CYXCLOUD_SCHEMA_REGISTRY_URL:-}
  CYXCLOUD_METADATA_QUERY: metadata-1:7001,metadata-2:7001,metadata-3:7001

x-broker: &broker
  <<: *cyxcloud
  command: role broker
  restart: unless-stopped
  depends_on:
    secrets: {condition: service_completed_successfully}

x-voters: &voters
  CYXCLOUD_JAVA_OPTS: ${CYXCLOUD_JAVA_OPTS:-}
  CYXCLOUD_BROKER_VOTERS: 1@broker-1:9093,2@broker-2:9093,3@broker-3:9093
  CYXCLOUD_BROKER_CLUSTER_ID: ${CYXCLOUD_BROKER_CLUSTER_ID:-Y3l4Y2xvdWQtY29tcG9zZQ}

x-role: &role
  <<: *cyxcloud
  environment: *environment
  restart: unless-stopped
  depends_on:
    topics: {condition: service_completed_successfully}
  healthcheck:
    test: [CMD, /opt/cyxcloud/deploy/container/ready]
    interval: 30s # each check starts a process
    start_period: 5m

services:
  secrets:
    <<: *cyxcloud
    command:
      - init
      - --dir=/etc/cyxcloud
      - operator:admin
      - broker:broker-1
      - broker:broker-2
      - broker:broker-3
      - worker:worker
      - console:console
      - projection:projection
      - repair:repair
      - metadata:metadata-1
      - metadata:metadata-2
      - metadata:metadata-3
      - gateway:gateway-1
      - gateway:gateway-2
      - disk:disk-1
      - disk:disk-2
      - disk:disk-3
      - disk:disk-4
      - disk:disk-5
      - disk:disk-6
      - disk:disk-7
      - disk:disk-8
      - disk:disk-9
      - disk:disk-10
      - disk:disk-11
      - disk:disk-12
      - disk:disk-13
      - disk:disk-14
      - disk:disk-15
      - relay:relay

  topics:
    <<: *cyxcloud
    command: topics create
    environment: *environment
    depends_on:
      secrets: {condition: service_completed_successfully}
      broker-1: {condition: service_started}
      broker-2: {condition: service_started}
      broker-3: {condition: service_started}

  broker-1:
    <<: *broker
    hostname: broker-1
    environment: {<<: *voters, CYXCLOUD_BROKER_ID: 1}

  broker-2:
    <<: *broker
    hostname: broker-2
    environment: {<<: *voters, CYXCLOUD_BROKER_ID: 2}

  broker-3:
    <<: *broker
    hostname: broker-3
    environment: {<<: *voters, CYXCLOUD_BROKER_ID: 3}

  metadata-1:
    <<: *role
    hostname: metadata-1
    command: role metadata

  metadata-2:
    <<: *role
    hostname: metadata-2
    command: role metadata

  metadata-3:
    <<: *role
    hostname: metadata-3
    command: role metadata

  disk-1:
    <<: *role
    hostname: disk-1
    command: role disk
    environment: {<<: *environment, CYXCLOUD_MACHINE_DATACENTER: dc1, CYXCLOUD_MACHINE_RACK: r1}

  disk-2:
    <<: *role
    hostname: disk-2
    command: role disk
    environment: {<<: *environment, CYXCLOUD_MACHINE_DATACENTER: dc1, CYXCLOUD_MACHINE_RACK: r2}

  disk-3:
    <<: *role
    hostname: disk-3
    command: role disk
    environment: {<<: *environment, CYXCLOUD_MACHINE_DATACENTER: dc1, CYXCLOUD_MACHINE_RACK: r1}

  disk-4:
    <<: *role
    hostname: disk-4
    command: role disk
    environment: {<<: *environment, CYXCLOUD_MACHINE_DATACENTER: dc1, CYXCLOUD_MACHINE_RACK: r2}

  disk-5:
    <<: *role
    hostname: disk-5
    command: role disk
    environment: {<<: *environment, CYXCLOUD_MACHINE_DATACENTER: dc2, CYXCLOUD_MACHINE_RACK: r1}

  disk-6:
    <<: *role
    hostname: disk-6
    command: role disk
    environment: {<<: *environment, CYXCLOUD_MACHINE_DATACENTER: dc2, CYXCLOUD_MACHINE_RACK: r2}

  disk-7:
    <<: *role
    hostname: disk-7
    command: role disk
    environment: {<<: *environment, CYXCLOUD_MACHINE_DATACENTER: dc2, CYXCLOUD_MACHINE_RACK: r1}

  disk-8:
    <<: *role
    hostname: disk-8
    command: role disk
    environment: {<<: *environment, CYXCLOUD_MACHINE_DATACENTER: dc2, CYXCLOUD_MACHINE_RACK: r2}

  disk-9:
    <<: *role
    hostname: disk-9
    command: role disk
    environment: {<<: *environment, CYXCLOUD_MACHINE_DATACENTER: dc3, CYXCLOUD_MACHINE_RACK: r1}

  disk-10:
    <<: *role
    hostname: disk-10
    command: role disk
    environment: {<<: *environment, CYXCLOUD_MACHINE_DATACENTER: dc3, CYXCLOUD_MACHINE_RACK: r2}

  disk-11:
    <<: *role
    hostname: disk-11
    command: role disk
    environment: {<<: *environment, CYXCLOUD_MACHINE_DATACENTER: dc3, CYXCLOUD_MACHINE_RACK: r1}

  disk-12:
    <<: *role
    hostname: disk-12
    command: role disk
    environment: {<<: *environment, CYXCLOUD_MACHINE_DATACENTER: dc4, CYXCLOUD_MACHINE_RACK: r1}

  disk-13:
    <<: *role
    hostname: disk-13
    command: role disk
    environment: {<<: *environment, CYXCLOUD_MACHINE_DATACENTER: dc4, CYXCLOUD_MACHINE_RACK: r2}

  disk-14:
    <<: *role
    hostname: disk-14
    command: role disk
    environment: {<<: *environment, CYXCLOUD_MACHINE_DATACENTER: dc4, CYXCLOUD_MACHINE_RACK: r1}

  relay:
    <<: *role
    hostname: relay
    command: role relay
    profiles: [relay]
    depends_on:
      secrets: {condition: service_completed_successfully}

  disk-15:
    <<: *role
    hostname: disk-15
    command: role disk
    profiles: [relay]
    environment:
      <<: *environment
      CYXCLOUD_MACHINE_DATACENTER: dc3
      CYXCLOUD_MACHINE_RACK: r2
      CYXCLOUD_DISK_RELAYS: relay:7201

  repair:
    <<: *role
    hostname: repair
    command: role repair

  gateway-1:
    <<: *role
    hostname: gateway-1
    command: role gateway
    ports: ["127.0.0.1:${CYXCLOUD_PORT:-9000}:9000"]

  gateway-2:
    <<: *role
    hostname: gateway-2
    command: role gateway
    ports: ["127.0.0.1:${CYXCLOUD_PORT_2:-9010}:9000"]

  worker:
    <<: *role
    hostname: worker
    command: role worker
    environment:
      <<: *environment
      CYXCLOUD_CONSOLE_GATEWAY: http://gateway-2:9000

  console:
    <<: *role
    hostname: console
    command: role console
    environment:
      <<: *environment
      CYXCLOUD_CONSOLE_GATEWAY: http://gateway-1:9000
      CYXCLOUD_CONSOLE_PUBLIC_ENDPOINT: ${CYXCLOUD_PORT:-9000} # the published port, for share links
    ports: ["127.0.0.1:${CYXCLOUD_CONSOLE_PORT:-9001}:9001"]

  projection:
    <<: *role
    hostname: projection
    command: role projection
    profiles: [observe]
    environment:
      <<: *environment
      CYXCLOUD_PROJECTION_JDBC_URL: jdbc:postgresql://database/cyxcloud?user=postgres

  database:
    image: postgres:18
    profiles: [observe]
    restart: unless-stopped
    environment: {POSTGRES_DB: cyxcloud, POSTGRES_HOST_AUTH_METHOD: trust}
    volumes: [tables:/var/lib/postgresql]

  prometheus:
    image: prom/prometheus:v3.5.0
    profiles: [observe]
    restart: unless-stopped
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../prometheus/alerts.yml:/etc/prometheus/alerts.yml:ro
      - metrics:/prometheus

  grafana:
    image: grafana/grafana:12.0.0
    profiles: [observe]
    restart: unless-stopped
    ports: ["127.0.0.1:${CYXCLOUD_GRAFANA_PORT:-3000}:3000"]
    volumes:
      - ./grafana/source.yaml:/etc/grafana/provisioning/datasources/source.yaml:ro
      - ./grafana/dashboards.yaml:/etc/grafana/provisioning/dashboards/dashboards.yaml:ro
      - ../grafana:/dashboards:ro

  registry: # not persistent; the next role that starts registers the schemas again
    image: apicurio/apicurio-registry:3.3.0
    profiles: [registry]
    restart: unless-stopped

volumes:
  secrets:
  data:
  tables:
  metrics:
