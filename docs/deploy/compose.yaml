# Three nodes, each with a volume. Format the volumes before the first start: docs/how-to/deploy.md

x-node: &node
  image: glasslog-server
  build:
    context: ../..
    dockerfile: docs/deploy/Dockerfile
  restart: on-failure
  stop_grace_period: 60s
  ulimits:
    nofile: 100000

services:
  kafka1:
    <<: *node
    hostname: kafka1
    volumes:
      - ./kafka1.properties:/etc/glasslog/server.properties:ro
      - kafka1:/var/lib/glasslog
  kafka2:
    <<: *node
    hostname: kafka2
    volumes:
      - ./kafka2.properties:/etc/glasslog/server.properties:ro
      - kafka2:/var/lib/glasslog
  kafka3:
    <<: *node
    hostname: kafka3
    volumes:
      - ./kafka3.properties:/etc/glasslog/server.properties:ro
      - kafka3:/var/lib/glasslog

volumes:
  kafka1:
  kafka2:
  kafka3:
