# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# A cluster of three nodes on one machine. See docs/administration/installing.md.
name: mortise

x-image: &image ${MORTISE_IMAGE:-mortise:0.10.0-SNAPSHOT}

x-node: &node
  image: *image
  restart: unless-stopped
  stop_grace_period: 60s
  mem_limit: 1g
  depends_on:
    key: {condition: service_completed_successfully}

x-environment: &environment
  MORTISE_ADMIN_PASSWORD: ${MORTISE_ADMIN_PASSWORD:?choose a password for the user admin}
  MORTISE_CLUSTER__PEERS: "[0@node0:9100, 1@node1:9100, 2@node2:9100]"
  MORTISE_CLUSTER__KEY: /etc/mortise-cluster/cluster.key
  # A restarted container may have a new address. The JVM and gRPC would each cache the old one for 30 s.
  MORTISE_JAVA_OPTS: -Dsun.net.inetaddr.ttl=1 -Dnetworkaddress.cache.ttl=1

services:
  # Creates the cluster's key once. A new volume that is mounted at this path belongs to the image's user.
  key:
    image: *image
    entrypoint: [bash, -c, "test -f /var/lib/mortise/cluster.key || mortise cluster key /var/lib/mortise/cluster.key"]
    network_mode: none
    healthcheck: {disable: true}
    volumes: ["key:/var/lib/mortise"]

  node0:
    <<: *node
    hostname: node0
    environment:
      <<: *environment
      MORTISE_NODE_ID: "0"
      MORTISE_LISTENERS__KAFKA__ADVERTISED: localhost:9092
      MORTISE_LISTENERS__ROCKETMQ__ADVERTISED: localhost:9876
    ports:
      - "127.0.0.1:8080:8080"
      - "127.0.0.1:1883:1883"
      - "127.0.0.1:9092:9092"
      - "127.0.0.1:5672:5672"
      - "127.0.0.1:9876:9876"
      - "127.0.0.1:9874:9874"
    volumes: ["data0:/var/lib/mortise", "key:/etc/mortise-cluster:ro"]

  node1:
    <<: *node
    hostname: node1
    environment:
      <<: *environment
      MORTISE_NODE_ID: "1"
      MORTISE_LISTENERS__KAFKA__ADVERTISED: localhost:19092
      MORTISE_LISTENERS__ROCKETMQ__ADVERTISED: localhost:19876
    ports:
      - "127.0.0.1:18080:8080"
      - "127.0.0.1:11883:1883"
      - "127.0.0.1:19092:9092"
      - "127.0.0.1:15672:5672"
      - "127.0.0.1:19876:9876"
      - "127.0.0.1:19874:9874"
    volumes: ["data1:/var/lib/mortise", "key:/etc/mortise-cluster:ro"]

  node2:
    <<: *node
    hostname: node2
    environment:
      <<: *environment
      MORTISE_NODE_ID: "2"
      MORTISE_LISTENERS__KAFKA__ADVERTISED: localhost:29092
      MORTISE_LISTENERS__ROCKETMQ__ADVERTISED: localhost:29876
    ports:
      - "127.0.0.1:28080:8080"
      - "127.0.0.1:21883:1883"
      - "127.0.0.1:29092:9092"
      - "127.0.0.1:25672:5672"
      - "127.0.0.1:29876:9876"
      - "127.0.0.1:29874:9874"
    volumes: ["data2:/var/lib/mortise", "key:/etc/mortise-cluster:ro"]

volumes:
  key:
  data0:
  data1:
  data2:
