# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# The routes that only CrashRun takes, in the format of the plugins' routes.yaml.

- name: artemis_sink
  plugin: connector-kafka-connect
  entry: camel-artemis
  server: ARTEMIS
  settings:
    type: artemis-sink
    brokerURL: tcp://127.0.0.1:PORT
    destinationName: NAME

- name: artemis_source
  plugin: connector-kafka-connect
  entry: camel-artemis
  server: ARTEMIS
  settings:
    type: artemis-source
    brokerURL: tcp://127.0.0.1:PORT
    destinationName: NAME
    topic: NAME

- name: amqp10_sink
  plugin: connector-kafka-connect
  entry: camel-amqp10
  server: ARTEMIS_AMQP
  settings:
    type: amqp10-sink
    brokerURL: amqp://127.0.0.1:PORT
    destinationName: NAME

- name: amqp10_source
  plugin: connector-kafka-connect
  entry: camel-amqp10
  server: ARTEMIS_AMQP
  settings:
    type: amqp10-source
    brokerURL: amqp://127.0.0.1:PORT
    destinationName: NAME
    topic: NAME

- name: activemq_sink
  plugin: connector-kafka-connect
  entry: camel-activemq
  server: ACTIVEMQ
  settings:
    type: activemq-sink
    brokerURL: tcp://127.0.0.1:PORT
    destinationName: NAME

- name: activemq_source
  plugin: connector-kafka-connect
  entry: camel-activemq
  server: ACTIVEMQ
  settings:
    type: activemq-source
    brokerURL: tcp://127.0.0.1:PORT
    destinationName: NAME
    topic: NAME

- name: sftp_sink
  plugin: connector-kafka-connect
  entry: camel-sftp
  server: SFTP
  settings:
    type: sftp-sink
    connectionHost: 127.0.0.1
    connectionPort: PORT
    directoryName: NAME

- name: sftp_source
  plugin: connector-kafka-connect
  entry: camel-sftp
  server: SFTP
  settings:
    type: sftp-source
    connectionHost: 127.0.0.1
    connectionPort: PORT
    directoryName: NAME
    topic: NAME

- name: ftp_sink
  plugin: connector-kafka-connect
  entry: camel-ftp
  server: FTP
  settings:
    type: ftp-sink
    connectionHost: 127.0.0.1
    connectionPort: PORT
    directoryName: NAME

- name: ftp_source
  plugin: connector-kafka-connect
  entry: camel-ftp
  server: FTP
  settings:
    type: ftp-source
    connectionHost: 127.0.0.1
    connectionPort: PORT
    directoryName: NAME
    topic: NAME

- name: smtp_sink
  plugin: connector-kafka-connect
  entry: camel-smtp
  server: SMTP
  settings:
    type: smtp-sink
    connectionHost: 127.0.0.1
    connectionPort: PORT
    startTls: false
    from: broker@example.com
    to: NAME@example.com
    subject: A record

- name: questdb_sink
  plugin: connector-kafka-connect
  entry: camel-questdb
  server: QUESTDB
  settings:
    type: questdb-sink
    serverName: 127.0.0.1
    serverPort: PORT
    username: admin
    password: quest
    query: INSERT INTO NAME VALUES (:@id, :@text)

- name: cassandra_sink
  plugin: connector-kafka-connect
  entry: camel-cassandra
  server: CASSANDRA
  settings:
    type: cassandra-sink
    connectionHost: 127.0.0.1
    connectionPort: PORT
    keyspace: shop
    query: INSERT INTO NAME JSON ?
    jsonPayload: false

- name: valkey_sink
  plugin: connector-redis
  server: VALKEY
  once: true
  settings:
    connection.uri: redis://127.0.0.1:PORT

- name: valkey_source
  plugin: connector-redis
  server: VALKEY
  once: true
  settings:
    type: streams
    connection.uri: redis://127.0.0.1:PORT
    redis.streams: NAME

- name: victoria_sink
  plugin: connector-http
  server: VICTORIA_METRICS
  settings:
    type: influx
    url: http://127.0.0.1:PORT
    bucket: plant
    tags: text
