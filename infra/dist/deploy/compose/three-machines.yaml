# Three servers with two disks each, to try the loss of a machine on one host:
# `docker compose -f three-machines.yaml up -d --wait`. S3 is then on ports 9000, 9010 and 9020 of
# 127.0.0.1, and the console on 9001. The first server writes a join token for each of the others.
#
# On real machines, run one container on each with `network_mode: host`, and copy the tokens by hand.
x-server: &server
  image: ${CYXCLOUD_IMAGE:-cyxcloud}
  init: true
  restart: unless-stopped
  stop_grace_period: 90s
  mem_limit: 1g

services:
  machine-1:
    <<: *server
    command: server --bucket first /data1 /data2
    environment:
      CYXCLOUD_ROOT_ACCESS_KEY: ${CYXCLOUD_ROOT_ACCESS_KEY:?choose a root access key}
      CYXCLOUD_ROOT_SECRET_KEY: ${CYXCLOUD_ROOT_SECRET_KEY:?choose a root secret key}
      CYXCLOUD_GATEWAY_CONSOLE: ${CYXCLOUD_CONSOLE_PORT:-9001} # the published port, for the redirect
      CYXCLOUD_CONSOLE_PUBLIC_ENDPOINT: ${CYXCLOUD_PORT:-9000} # the published port, for share links
      JOIN_TOKEN_FILES: /etc/cyxcloud/token-2 /etc/cyxcloud/token-3
    ports:
      - 127.0.0.1:${CYXCLOUD_PORT:-9000}:9000
      - 127.0.0.1:${CYXCLOUD_CONSOLE_PORT:-9001}:9001
    networks:
      default: {ipv4_address: "${CYXCLOUD_NETWORK:-172.28.90}.11"}
    volumes: [m1-d1:/data1, m1-d2:/data2, tokens:/etc/cyxcloud]

  machine-2:
    <<: *server
    command: server --join @/etc/cyxcloud/token-2 /data1 /data2
    ports:
      - 127.0.0.1:${CYXCLOUD_PORT_2:-9010}:9000
    networks:
      default: {ipv4_address: "${CYXCLOUD_NETWORK:-172.28.90}.12"}
    volumes: [m2-d1:/data1, m2-d2:/data2, tokens:/etc/cyxcloud]

  machine-3:
    <<: *server
    command: server --join @/etc/cyxcloud/token-3 /data1 /data2
    ports:
      - 127.0.0.1:${CYXCLOUD_PORT_3:-9020}:9000
    networks:
      default: {ipv4_address: "${CYXCLOUD_NETWORK:-172.28.90}.13"}
    volumes: [m3-d1:/data1, m3-d2:/data2, tokens:/etc/cyxcloud]

# Fixed addresses, because the servers cannot find each other if all addresses change at once.
networks:
  default:
    ipam:
      config:
        - subnet: ${CYXCLOUD_NETWORK:-172.28.90}.0/24

volumes:
  m1-d1:
  m1-d2:
  m2-d1:
  m2-d2:
  m3-d1:
  m3-d2:
  tokens:
