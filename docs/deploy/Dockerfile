# An image with the glasslog command. Build it in the root of the sources:
#   docker build -f docs/deploy/Dockerfile -t glasslog .

FROM debian:12 AS build
RUN apt-get update && apt-get install -y --no-install-recommends \
    g++ lld cmake ninja-build ccache pkg-config libfmt-dev libboost1.81-dev libzstd-dev liblz4-dev \
    libsnappy-dev zlib1g-dev libssl-dev libisal-dev libmicrohttpd-dev libre2-dev libcli11-dev nlohmann-json3-dev \
    libgsasl-dev libavro-dev libprotobuf-dev libprotoc-dev libvalijson-dev libcurl4-openssl-dev
COPY . /source
WORKDIR /source
RUN cmake --preset release -B /build -DGLASSLOG_GUI=OFF -DGLASSLOG_TESTS=OFF && \
    ninja -C /build glasslog

FROM debian:12-slim
RUN apt-get update && apt-get install -y --no-install-recommends \
    libfmt9 libgsasl18 libisal2 libmicrohttpd12 libre2-9 libssl3 zlib1g libsnappy1v5 liblz4-1 libzstd1 \
    libavro23 libprotobuf32 libcurl4 ca-certificates && rm -rf /var/lib/apt/lists/*
RUN useradd --system --create-home --home-dir /var/lib/glasslog glasslog
COPY --from=build /build/bin/glasslog /build/bin/glasslog-serde /usr/local/bin/
USER glasslog
VOLUME /var/lib/glasslog
EXPOSE 9092 9093
ENTRYPOINT ["glasslog"]
CMD ["broker", "--config", "/etc/glasslog/server.properties"]
