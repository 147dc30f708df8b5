# One server with four disks: `docker compose -f one-machine.yaml up -d --wait`.
# S3 is then at http://127.0.0.1:9000, and the console at http://127.0.0.1:9001.
# Run commands with `docker compose -f one-machine.yaml exec cyxcloud cyxcloud status`.
#
# Named volumes share one file system. For real redundancy, replace each with a directory on its own
# disk, such as /mnt/d1:/data1.
services:
  cyxcloud:
    image: ${CYXCLOUD_IMAGE:-cyxcloud}
    command: server --bucket first /data1 /data2 /data3 /data4
    restart: unless-stopped
    stop_grace_period: 90s
    mem_limit: 1g
    environment:
      CYXCLOUD_ROOT_ACCESS_KEY: ${CYXCLOUD_ROOT_ACCESS_KEY:?choose a root access key}
      CYXCLOUD_ROOT_SECRET_KEY: ${CYXCLOUD_ROOT_SECRET_KEY:?choose a root secret key}
      CYXCLOUD_GATEWAY_CONSOLE: ${CYXCLOUD_CONSOLE_PORT:-9001} # the published port, for the redirect
      CYXCLOUD_CONSOLE_PUBLIC_ENDPOINT: ${CYXCLOUD_PORT:-9000} # the published port, for share links
    ports:
      - 127.0.0.1:${CYXCLOUD_PORT:-9000}:9000
      - 127.0.0.1:${CYXCLOUD_CONSOLE_PORT:-9001}:9001
    volumes:
      - disk-1:/data1
      - disk-2:/data2
      - disk-3:/data3
      - disk-4:/data4

volumes:
  disk-1:
  disk-2:
  disk-3:
  disk-4:
