# An image with the package glasslog: docs/how-to/install.md. Build it in the root of the sources:
#   docker build -f docs/deploy/Dockerfile -t glasslog-server .

FROM debian:12 AS build
RUN apt-get update && apt-get install -y --no-install-recommends \
    clang-19 lld-19 cmake ninja-build ccache pkg-config libfmt-dev libboost1.81-dev libzstd-dev liblz4-dev \
    libsnappy-dev zlib1g-dev libssl-dev libisal-dev libmicrohttpd-dev libre2-dev libcli11-dev nlohmann-json3-dev \
    libgsasl-dev libcjose-dev libjansson-dev libavro-dev libprotobuf-dev libprotoc-dev libvalijson-dev \
    libcurl4-openssl-dev libxxhash-dev libtcmalloc-minimal4 dpkg-dev file
COPY . /source
WORKDIR /source
RUN cmake --preset release -B /build -DGLASSLOG_GUI=OFF -DGLASSLOG_TESTS=OFF && \
    ninja -C /build glasslog && cpack --config /build/CPackConfig.cmake -B /deb

FROM debian:12-slim
COPY --from=build /deb/*.deb /tmp/
# The user has a fixed number, so that mounted files can be given to it.
RUN groupadd --gid 10001 glasslog && \
    useradd --uid 10001 --gid 10001 --home-dir /var/lib/glasslog --shell /usr/sbin/nologin glasslog && \
    apt-get update && apt-get install -y --no-install-recommends /tmp/glasslog_*.deb ca-certificates && \
    rm -rf /var/lib/apt/lists/* /tmp/glasslog_*.deb
USER 10001:10001
VOLUME /var/lib/glasslog
WORKDIR /var/lib/glasslog
# Published ports arrive from outside, so a listener without a host must listen on all addresses.
ENV container=docker
ENTRYPOINT ["glasslog"]
CMD ["broker", "--require-logins", "--config", "/etc/glasslog/server.properties"]
