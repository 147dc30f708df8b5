# A service as MinIO's users write it. Only the image differs.
services:
  minio:
    image: cyxcloud
    command: minio server /mnt/disk{1...2} --console-address :9090
    environment:
      MINIO_ROOT_USER: ${CYXCLOUD_ROOT_ACCESS_KEY:?}
      MINIO_ROOT_PASSWORD: ${CYXCLOUD_ROOT_SECRET_KEY:?}
    healthcheck:
      test: [CMD, mc, ready, local]
    ports:
      - 9000:9000
      - 9090:9090
    volumes:
      - ./data:/mnt/disk1
      - second:/mnt/disk2

volumes:
  second:
