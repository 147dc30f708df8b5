# The context is an unpacked distribution: `docker build -f deploy/container/Dockerfile -t cyxcloud .`
# deploy/container/image builds the same image without a base image from a registry.
FROM debian:12-slim
RUN useradd --uid 10001 --user-group --home-dir /var/lib/cyxcloud cyxcloud \
 && install -d -o cyxcloud -g cyxcloud /var/lib/cyxcloud /etc/cyxcloud
COPY . /opt/cyxcloud
USER cyxcloud
WORKDIR /var/lib/cyxcloud
ENTRYPOINT ["/opt/cyxcloud/deploy/container/enter"]
CMD ["dev"]
