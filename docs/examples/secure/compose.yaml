# The stack of ../stack/compose.yaml with TLS, a user for each part, and ACLs. Run secrets.sh first: README.md
# The HTTP ports of Connect, the registry and Kafdrop have no login, so all ports are on 127.0.0.1 only.

x-glasslog: &glasslog
  build:
    context: ../../..
    dockerfile: docs/deploy/Dockerfile
  working_dir: /var/lib/glasslog
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *glasslog
  stop_grace_period: 30s
  # CLIENTS is for other containers, and HOST for programs on this machine.
  entrypoint:
    - sh
    - -ec
    - |
      cat node.properties - > server.properties <<END
      node.id=$$NODE
      listeners=CLIENTS://kafka$$NODE:19092,CONTROLLER://kafka$$NODE:19093,NODES://kafka$$NODE:19094,HOST://kafka$$NODE:9092
      advertised.listeners=CLIENTS://kafka$$NODE:19092,NODES://kafka$$NODE:19094,HOST://127.0.0.1:$$HOST_PORT
      controller.quorum.voters=1@kafka1:19093,2@kafka2:19093,3@kafka3:19093
      END
      glasslog storage format -c server.properties -t Z2xhc3Nsb2ctZXhhbXBsZQ --ignore-formatted
      exec glasslog broker --require-logins --config server.properties
  healthcheck:
    test: glasslog quorum describe --bootstrap-server kafka$$NODE:19094 --command-config secrets/client.properties
    interval: 5s
    retries: 12

x-client: &client
  depends_on:
    admin: {condition: service_completed_successfully}

x-brokers: &brokers kafka1:19092,kafka2:19092,kafka3:19092

services:
  kafka1:
    <<: *node
    environment: {NODE: "1", HOST_PORT: "9092"}
    ports: ["127.0.0.1:9092:9092"]
    volumes:
      - kafka1:/var/lib/glasslog
      - ./node.properties:/var/lib/glasslog/node.properties:ro
      - ./secrets/kafka1:/var/lib/glasslog/secrets:ro
  kafka2:
    <<: *node
    environment: {NODE: "2", HOST_PORT: "9093"}
    ports: ["127.0.0.1:9093:9092"]
    volumes:
      - kafka2:/var/lib/glasslog
      - ./node.properties:/var/lib/glasslog/node.properties:ro
      - ./secrets/kafka2:/var/lib/glasslog/secrets:ro
  kafka3:
    <<: *node
    environment: {NODE: "3", HOST_PORT: "9094"}
    ports: ["127.0.0.1:9094:9092"]
    volumes:
      - kafka3:/var/lib/glasslog
      - ./node.properties:/var/lib/glasslog/node.properties:ro
      - ./secrets/kafka3:/var/lib/glasslog/secrets:ro

  # Creates the users and their rights, and ends. Other commands: docker compose run --rm admin COMMAND
  admin:
    <<: *glasslog
    depends_on:
      kafka1: {condition: service_healthy}
      kafka2: {condition: service_healthy}
      kafka3: {condition: service_healthy}
    entrypoint: [env]
    command: [sh, -c, "./grant.sh kafka1:19094,kafka2:19094,kafka3:19094 < rights.txt"]
    volumes:
      - ./grant.sh:/var/lib/glasslog/grant.sh:ro
      - ./reload.sh:/var/lib/glasslog/reload.sh:ro
      - ./rights.txt:/var/lib/glasslog/rights.txt:ro
      - ./secrets/admin:/var/lib/glasslog/secrets:ro

  connect:
    <<: *client
    image: apache/kafka:4.3.1
    working_dir: /tmp
    environment: {BROKERS: *brokers, KAFKA_HEAP_OPTS: -Xmx512m}
    # The clients of connectors do not inherit the login of the worker, so it is repeated for each kind.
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
        for prefix in "" producer. consumer. admin.; do
          sed "s/^/$$prefix/" /secrets/container.properties >> connect.properties
        done
        exec /opt/kafka/bin/connect-distributed.sh connect.properties
    ports: ["127.0.0.1:8083:8083"]
    volumes: ["./secrets/connect:/secrets:ro"]

  registry:
    <<: *client
    image: apicurio/apicurio-registry:3.3.3
    env_file: ./secrets/registry/environment
    environment:
      APICURIO_STORAGE_KIND: kafkasql
      APICURIO_KAFKASQL_BOOTSTRAP_SERVERS: *brokers
      APICURIO_RULES_GLOBAL_COMPATIBILITY: BACKWARD
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["./secrets/registry:/secrets:ro"]

  kafdrop:
    <<: *client
    image: obsidiandynamics/kafdrop:4.2.0
    environment:
      KAFKA_BROKERCONNECT: *brokers
      KAFKA_PROPERTIES_FILE: /secrets/container.properties
      SCHEMAREGISTRY_CONNECT: http://registry:8080/apis/ccompat/v7
    ports: ["127.0.0.1:9000:9000"]
    volumes: ["./secrets/kafdrop:/secrets:ro"]

volumes:
  kafka1:
  kafka2:
  kafka3:
