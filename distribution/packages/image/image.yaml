# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# The container's configuration: reachable through published ports, and only with a password.
# Environment variables win over it, such as MORTISE_LISTENERS__MQTT__PORT. Every setting: /opt/mortise/conf/mortise.yaml.
security:
  anonymous: false
listeners:
  mqtt:
    bind: [0.0.0.0]
  kafka:
    bind: [0.0.0.0]
    advertised: localhost # right for "-p 9092:9092"; other machines and containers need the name that they use
  amqp:
    bind: [0.0.0.0]
  amqp-management:
    bind: [0.0.0.0]
  rocketmq:
    bind: [0.0.0.0]
    advertised: localhost # right for "-p 9876:9876", as for Kafka
  rocketmq-grpc:
    bind: [0.0.0.0]
  admin:
    bind: [0.0.0.0]
