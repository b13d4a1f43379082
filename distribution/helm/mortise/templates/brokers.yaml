{{- /*
Copyright 2026 the Mortise authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- with include "mortise.brokers" . | fromYaml }}
{{- $name := printf "%s-brokers" (include "mortise.name" $) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "mortise.configMap" (dict "broker" true "Values" $.Values "Release" $.Release) }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "mortise.brokerLabels" $ | nindent 4 }}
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
    {{- include "mortise.brokerLabels" $ | nindent 4 }}
spec:
  {{- if not .autoscaling.enabled }}
  replicas: {{ int .replicaCount }}
  {{- end }}
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels:
      {{- include "mortise.brokerSelector" $ | nindent 6 }}
  template:
    {{- include "mortise.pod" (merge (dict "broker" true) $) | nindent 4 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "mortise.brokerLabels" $ | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "mortise.brokerSelector" $ | nindent 6 }}
{{- if .autoscaling.enabled }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "mortise.brokerLabels" $ | nindent 4 }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ $name }}}
  minReplicas: {{ int .autoscaling.minReplicas }}
  maxReplicas: {{ int .autoscaling.maxReplicas }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: {type: Utilization, averageUtilization: {{ int .autoscaling.targetCPUUtilizationPercentage }}}
  behavior:
    # Each pod that stops makes its clients reconnect.
    scaleDown:
      policies: [{type: Pods, value: 1, periodSeconds: 60}]
{{- end }}
{{- end }}
