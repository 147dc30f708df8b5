# The context is an unpacked distribution: `docker build -f deploy/container/Dockerfile -t cyxcloud .`
# deploy/container/image builds the same image without a base image from a registry.
FROM debian:12-slim
# Health checks that were written for MinIO run curl or `mc ready`.
RUN apt-get update && apt-get install --yes --no-install-recommends curl && rm -rf /var/lib/apt/lists/*
RUN useradd --uid 10001 --user-group --home-dir /var/lib/cyxcloud cyxcloud \
 && install -d -o cyxcloud -g cyxcloud /var/lib/cyxcloud /etc/cyxcloud /data /data1 /data2 /data3 /data4
# MinIO's certificates are mounted at /root/.minio/certs.
RUN chmod 711 /root
COPY . /opt/cyxcloud
RUN for name in cyxcloud minio; do ln -s /opt/cyxcloud/deploy/container/enter /usr/bin/$name; done \
 && ln -s /opt/cyxcloud/deploy/container/ready /usr/bin/mc
# Without it, the JVM cannot pass on object keys and file names that are not ASCII.
ENV LANG=C.UTF-8
WORKDIR /var/lib/cyxcloud
ENTRYPOINT ["/opt/cyxcloud/deploy/container/enter"]
EXPOSE 9000 9001
HEALTHCHECK --start-period=5m CMD ["/opt/cyxcloud/deploy/container/ready"]
CMD ["server", "/data"]
