# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: mortise
description: A single node or a cluster of Mortise, a message broker that speaks MQTT, Kafka, AMQP and RocketMQ on one log
type: application
version: 0.10.0-SNAPSHOT
appVersion: 0.10.0-SNAPSHOT
kubeVersion: ">=1.25.0-0"
keywords: [mqtt, kafka, amqp, broker]
