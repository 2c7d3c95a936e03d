# Three nodes, Kafka Connect, a schema registry and a web UI, on one machine: README.md
# Nothing has a password, so all ports are published on 127.0.0.1 only. With passwords: ../secure/compose.yaml

x-node: &node
  build:
    context: ../../..
    dockerfile: docs/deploy/Dockerfile
  working_dir: /var/lib/glasslog
  stop_grace_period: 30s
  # A client connects to the address that a broker advertises, and that differs by where it runs:
  # INTERNAL is for other containers, HOST for programs on this machine.
  entrypoint:
    - sh
    - -ec
    - |
      cat > server.properties <<END
      node.id=$$NODE
      process.roles=broker,controller
      listeners=INTERNAL://kafka$$NODE:19092,CONTROLLER://kafka$$NODE:19093,HOST://kafka$$NODE:9092
      advertised.listeners=INTERNAL://kafka$$NODE:19092,HOST://127.0.0.1:$$HOST_PORT
      listener.security.protocol.map=INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT,HOST:PLAINTEXT
      glasslog.anonymous.listeners=INTERNAL,CONTROLLER,HOST
      inter.broker.listener.name=INTERNAL
      controller.listener.names=CONTROLLER
      controller.quorum.voters=1@kafka1:19093,2@kafka2:19093,3@kafka3:19093
      log.dirs=$$PWD/data
      default.replication.factor=3
      min.insync.replicas=2
      END
      glasslog storage format -c server.properties -t Z2xhc3Nsb2ctZXhhbXBsZQ --ignore-formatted
      exec glasslog broker --require-logins --config server.properties
  healthcheck:
    test: glasslog quorum describe --bootstrap-server kafka$$NODE:19092
    interval: 5s
    retries: 12

x-client: &client
  depends_on:
    kafka1: {condition: service_healthy}
    kafka2: {condition: service_healthy}
    kafka3: {condition: service_healthy}

x-brokers: &brokers kafka1:19092,kafka2:19092,kafka3:19092

services:
  kafka1:
    <<: *node
    environment: {NODE: "1", HOST_PORT: "9092"}
    ports: ["127.0.0.1:9092:9092"]
    volumes: ["kafka1:/var/lib/glasslog"]
  kafka2:
    <<: *node
    environment: {NODE: "2", HOST_PORT: "9093"}
    ports: ["127.0.0.1:9093:9092"]
    volumes: ["kafka2:/var/lib/glasslog"]
  kafka3:
    <<: *node
    environment: {NODE: "3", HOST_PORT: "9094"}
    ports: ["127.0.0.1:9094:9092"]
    volumes: ["kafka3:/var/lib/glasslog"]

  # Connect is a part of Kafka's own image. For another connector, mount its folder below /plugins.
  connect:
    <<: *client
    image: apache/kafka:4.3.1
    working_dir: /tmp
    environment: {BROKERS: *brokers, KAFKA_HEAP_OPTS: -Xmx512m}
    entrypoint:
      - sh
      - -ec
      - |
        cat > connect.properties <<END
        bootstrap.servers=$$BROKERS
        group.id=connect
        listeners=http://connect:8083
        config.storage.topic=connect-config
        offset.storage.topic=connect-offset
        status.storage.topic=connect-status
        key.converter=org.apache.kafka.connect.storage.StringConverter
        value.converter=org.apache.kafka.connect.storage.StringConverter
        exactly.once.source.support=enabled
        consumer.isolation.level=read_committed
        plugin.path=/opt/kafka/libs/connect-file-4.3.1.jar,/plugins
        END
        exec /opt/kafka/bin/connect-distributed.sh connect.properties
    ports: ["127.0.0.1:8083:8083"]

  registry:
    <<: *client
    image: apicurio/apicurio-registry:3.3.3
    environment:
      APICURIO_STORAGE_KIND: kafkasql
      APICURIO_KAFKASQL_BOOTSTRAP_SERVERS: *brokers
      APICURIO_RULES_GLOBAL_COMPATIBILITY: BACKWARD
    ports: ["127.0.0.1:8081:8080"]

  kafdrop:
    <<: *client
    image: obsidiandynamics/kafdrop:4.2.0
    environment:
      KAFKA_BROKERCONNECT: *brokers
      SCHEMAREGISTRY_CONNECT: http://registry:8080/apis/ccompat/v7
    ports: ["127.0.0.1:9000:9000"]

volumes:
  kafka1:
  kafka2:
  kafka3:
