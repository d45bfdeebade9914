# Adds the port for ZooKeeper's clients, with TLS, to the nodes of compose.yaml:
#   docker compose -f compose.yaml -f compose.zookeeper.yaml up -d
services:
  n1:
    environment: {LOCKSTEP_ZOOKEEPER: "0.0.0.0:2181"}
    ports: ["127.0.0.1:2181:2181"]
  n2:
    environment: {LOCKSTEP_ZOOKEEPER: "0.0.0.0:2181"}
    ports: ["127.0.0.1:2182:2181"]
  n3:
    environment: {LOCKSTEP_ZOOKEEPER: "0.0.0.0:2181"}
    ports: ["127.0.0.1:2183:2181"]
