# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# The systems that the shipped plugins reach, for docs/reference/systems.md: the page in docs/connectors, the directions,
# and the server against which ConnectorCrashesTest, ComparedRoutesTest or TimeSeriesSinksTest runs, if there is one.
Amazon Kinesis: [aws, source, moto 5.1]
Amazon S3 and compatible stores: [s3, sink, MinIO 2025-01]
Amazon SQS: [aws, source, moto 5.1]
Apache Iceberg: [iceberg, sink, PostgreSQL 15 and MinIO 2025-01]
Apache Kafka: [kafka, sink and source, Kafka 4.3.1]
Apache Pulsar: [pulsar, sink and source, Pulsar 4.0.0]
ClickHouse: [clickhouse, sink, ClickHouse 18.16]
Elasticsearch: [opensearch, sink, Elasticsearch 7.17]
Files: [file, sink and source, '']
HTTP: [http, sink and source, the JDK's HTTP server]
InfluxDB: [influxdb, sink, InfluxDB 1.6]
MariaDB: [jdbc, sink and source, MariaDB 10.11]
MongoDB: [mongodb, sink and source, MongoDB 8.3]
MQTT brokers: [mqtt, sink and source, mosquitto 2.0]
MySQL: [jdbc, sink and source, MySQL 9.6]
OpenSearch: [opensearch, sink, OpenSearch 3.10]
PostgreSQL: [jdbc, sink and source, PostgreSQL 15]
RabbitMQ: [amqp, sink and source, RabbitMQ 3.10]
Redis: [redis, sink and source, Redis 8.8]
Valkey: [redis, sink and source, Valkey 9.1]
VictoriaMetrics: [influxdb, sink, VictoriaMetrics 1.79]
