# Builds the image from the sources, on any system with Docker or Podman:
#
#   docker build -t millrace:0.7.0 .
#
# Maven writes the image as an archive (ContainerImage in dist). The last stage has its files and its configuration.
FROM docker.io/library/maven:3.10-eclipse-temurin-25 AS build
WORKDIR /source
COPY . .
RUN apt-get -qq update \
    && apt-get -qq install -y --no-install-recommends jq \
    && mvn -B -ntp -DskipTests -Ppackages -pl dist -am package
WORKDIR /archive
RUN tar xf /source/dist/target/packages/millrace-*-image.tar \
    && mkdir /image \
    && for layer in $(jq -r '.[0].Layers[]' manifest.json); do tar xzf "$layer" --numeric-owner -C /image || exit; done

FROM scratch
COPY --from=build /image/ /
LABEL org.opencontainers.image.title=Millrace \
      org.opencontainers.image.version=0.7.0 \
      org.opencontainers.image.licenses=Apache-2.0
USER 10001:10001
ENV PATH=/usr/bin:/bin LANG=C.UTF-8
WORKDIR /var/lib/millrace
VOLUME /var/lib/millrace
EXPOSE 9092/tcp 9093/tcp 9644/tcp
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s --retries=3 \
    CMD ["wget", "-q", "-O", "/dev/null", "http://127.0.0.1:9644/health/live"]
ENTRYPOINT ["/usr/bin/docker-entrypoint.sh"]
CMD ["start", "--container"]
