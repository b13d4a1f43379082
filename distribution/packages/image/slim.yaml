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
  admin:
    bind: [0.0.0.0]
