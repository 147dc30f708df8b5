# In a checkout: `docker build -f infra/dist/deploy/container/Dockerfile -t cyxcloud .`
# The script `image` builds the same image without base images from a registry.
FROM eclipse-temurin:25-jdk AS build
COPY . /src
RUN /src/infra/dist/packaging/assemble /opt/cyxcloud

FROM debian:12-slim
COPY infra/dist/deploy/container/packages /tmp/
RUN apt-get update && apt-get install --yes --no-install-recommends $(grep -v '^#' /tmp/packages) \
 && rm -rf /var/lib/apt/lists/* /tmp/packages
COPY --from=build /opt/cyxcloud /opt/cyxcloud
RUN /opt/cyxcloud/deploy/container/setup /
# Without it, the JVM cannot pass on object keys and file names that are not ASCII.
ENV LANG=C.UTF-8
WORKDIR /var/lib/cyxcloud
ENTRYPOINT ["/opt/cyxcloud/deploy/container/enter"]
EXPOSE 9000 9001
HEALTHCHECK --start-period=5m CMD ["/opt/cyxcloud/deploy/container/ready"]
CMD ["server", "/data"]
