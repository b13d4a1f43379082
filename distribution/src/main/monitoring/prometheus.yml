# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# Prometheus for a broker on this machine: prometheus --config.file=prometheus.yml
# The user needs the right to describe the cluster resource `broker`: see docs/administration/monitoring.md.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: mortise # the alert MortiseDown looks for jobs with this word in their name
    basic_auth:
      username: prometheus
      password_file: password # beside this file
    static_configs:
      - targets: ["localhost:8080"]
