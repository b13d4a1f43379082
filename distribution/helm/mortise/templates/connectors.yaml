{{- /*
Copyright 2026 the Mortise authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- with include "mortise.connectors" . | fromYaml }}
{{- $name := printf "%s-connectors" (include "mortise.name" $) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "mortise.configMap" (dict "connectors" true "Values" $.Values "Release" $.Release) }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "mortise.connectorLabels" $ | nindent 4 }}
  annotations:
    argocd.argoproj.io/sync-options: PruneLast=true
data:
  mortise.yaml: |
    {{- omit (include "mortise.config" $ | fromYaml) "cluster" | toYaml | nindent 4 }}
  dns.properties: |
    networkaddress.cache.ttl=1
    networkaddress.cache.negative.ttl=1
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "mortise.connectorLabels" $ | nindent 4 }}
spec:
  replicas: {{ int .replicaCount }}
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels:
      {{- include "mortise.connectorSelector" $ | nindent 6 }}
  template:
    {{- include "mortise.pod" (merge (dict "connectors" true) $) | nindent 4 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "mortise.connectorLabels" $ | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "mortise.connectorSelector" $ | nindent 6 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "mortise.labels" $ | nindent 4 }}
    # The ServiceMonitor finds the connector nodes by this.
    app.kubernetes.io/component: clients
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "mortise.connectorSelector" $ | nindent 4 }}
  ports:
    - {name: admin, port: {{ int $.Values.listeners.admin.port }}, targetPort: admin}
{{- end }}
