# 3 brokers, 3 metadata instances, 14 storage nodes in 4 datacenters, 2 gateways, repair and a
# console, one per container. Run `export COMPOSE_FILE=separate-roles.yaml` and
# `docker compose up -d`. S3 is then at http://127.0.0.1:9000, and
# `docker compose exec gateway-1 cat /etc/cyxcloud/credentials` prints the key pair.
# `docker compose run --rm topics status` runs a command as the operator.
#
# `docker compose --profile observe up -d` adds third-party images: PostgreSQL with a projection of the
# event log, Prometheus, and Grafana with the dashboards at http://127.0.0.1:3000. The `registry`
# profile adds an Apicurio Registry; set CYXCLOUD_SCHEMA_REGISTRY_URL=http://registry:8080 to use it.
# The `relay` profile adds a relay and a node that is reachable only through that relay.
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
  CYXCLOUD_CLUSTER_NODES_MIN: 14 # otherwise the first objects get the scheme of a smaller cluster
  CYXCLOUD_KAFKA_BOOTSTRAP_SERVERS: broker-1:9092,broker-2:9092,broker-3:9092
  CYXCLOUD_KAFKA_WAIT_MAX: 10m
  CYXCLOUD_SCHEMA_REGISTRY_URL: ${CYXCLOUD_SCHEMA_REGISTRY_URL:-}
  CYXCLOUD_PLACEMENT_QUERY: placement-1:7001,placement-2:7001,placement-3:7001

x-broker: &broker
  <<: *cyxcloud
  command: broker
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
      - console:console
      - projection:projection
      - repair:repair
      - placement:placement-1
      - placement:placement-2
      - placement:placement-3
      - gateway:gateway-1
      - gateway:gateway-2
      - node:node-1
      - node:node-2
      - node:node-3
      - node:node-4
      - node:node-5
      - node:node-6
      - node:node-7
      - node:node-8
      - node:node-9
      - node:node-10
      - node:node-11
      - node:node-12
      - node:node-13
      - node:node-14
      - node:node-15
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

  placement-1:
    <<: *role
    hostname: placement-1
    command: placement

  placement-2:
    <<: *role
    hostname: placement-2
    command: placement

  placement-3:
    <<: *role
    hostname: placement-3
    command: placement

  node-1:
    <<: *role
    hostname: node-1
    command: node
    environment: {<<: *environment, CYXCLOUD_NODE_DATACENTER: dc1, CYXCLOUD_NODE_RACK: r1}

  node-2:
    <<: *role
    hostname: node-2
    command: node
    environment: {<<: *environment, CYXCLOUD_NODE_DATACENTER: dc1, CYXCLOUD_NODE_RACK: r2}

  node-3:
    <<: *role
    hostname: node-3
    command: node
    environment: {<<: *environment, CYXCLOUD_NODE_DATACENTER: dc1, CYXCLOUD_NODE_RACK: r1}

  node-4:
    <<: *role
    hostname: node-4
    command: node
    environment: {<<: *environment, CYXCLOUD_NODE_DATACENTER: dc1, CYXCLOUD_NODE_RACK: r2}

  node-5:
    <<: *role
    hostname: node-5
    command: node
    environment: {<<: *environment, CYXCLOUD_NODE_DATACENTER: dc2, CYXCLOUD_NODE_RACK: r1}

  node-6:
    <<: *role
    hostname: node-6
    command: node
    environment: {<<: *environment, CYXCLOUD_NODE_DATACENTER: dc2, CYXCLOUD_NODE_RACK: r2}

  node-7:
    <<: *role
    hostname: node-7
    command: node
    environment: {<<: *environment, CYXCLOUD_NODE_DATACENTER: dc2, CYXCLOUD_NODE_RACK: r1}

  node-8:
    <<: *role
    hostname: node-8
    command: node
    environment: {<<: *environment, CYXCLOUD_NODE_DATACENTER: dc2, CYXCLOUD_NODE_RACK: r2}

  node-9:
    <<: *role
    hostname: node-9
    command: node
    environment: {<<: *environment, CYXCLOUD_NODE_DATACENTER: dc3, CYXCLOUD_NODE_RACK: r1}

  node-10:
    <<: *role
    hostname: node-10
    command: node
    environment: {<<: *environment, CYXCLOUD_NODE_DATACENTER: dc3, CYXCLOUD_NODE_RACK: r2}

  node-11:
    <<: *role
    hostname: node-11
    command: node
    environment: {<<: *environment, CYXCLOUD_NODE_DATACENTER: dc3, CYXCLOUD_NODE_RACK: r1}

  node-12:
    <<: *role
    hostname: node-12
    command: node
    environment: {<<: *environment, CYXCLOUD_NODE_DATACENTER: dc4, CYXCLOUD_NODE_RACK: r1}

  node-13:
    <<: *role
    hostname: node-13
    command: node
    environment: {<<: *environment, CYXCLOUD_NODE_DATACENTER: dc4, CYXCLOUD_NODE_RACK: r2}

  node-14:
    <<: *role
    hostname: node-14
    command: node
    environment: {<<: *environment, CYXCLOUD_NODE_DATACENTER: dc4, CYXCLOUD_NODE_RACK: r1}

  relay:
    <<: *role
    hostname: relay
    command: relay
    profiles: [relay]
    depends_on:
      secrets: {condition: service_completed_successfully}

  node-15:
    <<: *role
    hostname: node-15
    command: node
    profiles: [relay]
    environment:
      <<: *environment
      CYXCLOUD_NODE_DATACENTER: dc3
      CYXCLOUD_NODE_RACK: r2
      CYXCLOUD_NODE_RELAYS: relay:7201

  repair:
    <<: *role
    hostname: repair
    command: repair

  gateway-1:
    <<: *role
    hostname: gateway-1
    command: gateway
    ports: ["127.0.0.1:${CYXCLOUD_PORT:-9000}:9000"]

  gateway-2:
    <<: *role
    hostname: gateway-2
    command: gateway
    ports: ["127.0.0.1:${CYXCLOUD_PORT_2:-9010}:9000"]

  console:
    <<: *role
    hostname: console
    command: console
    environment:
      <<: *environment
      CYXCLOUD_CONSOLE_GATEWAY: http://gateway-1:9000
      CYXCLOUD_CONSOLE_PUBLIC_ENDPOINT: ${CYXCLOUD_PORT:-9000} # the published port, for share links
    ports: ["127.0.0.1:${CYXCLOUD_CONSOLE_PORT:-9001}:9001"]

  projection:
    <<: *role
    hostname: projection
    command: projection
    profiles: [observe]
    environment:
      <<: *environment
      CYXCLOUD_PROJECTION_JDBC_URL: jdbc:postgresql://database/cyxcloud
      CYXCLOUD_PROJECTION_USER: postgres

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
