{{- /*
Copyright 2026 the Mortise authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- /* The objects that the members or a single node have, and with `.group` a journal group. */ -}}
{{- define "mortise.statefulSet" -}}
{{- $storage := .Values.persistence -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "mortise.workload" $ }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "mortise.labels" $ | nindent 4 }}
spec:
  replicas: {{ int .Values.replicaCount }}
  serviceName: {{ include "mortise.headless" . }}
  # In order, a pod that never gets ready would not be replaced by the upgrade that mends it.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "mortise.selector" . | nindent 6 }}
  template:
    {{- include "mortise.pod" . | nindent 4 }}
  {{- if and $storage.enabled (not $storage.existingClaim) }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        labels:
          {{- include "mortise.selector" . | nindent 10 }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $storage.storageClass }}
        storageClassName: {{ ternary "" . (eq . "-") | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ quote $storage.size }}
  {{- end }}
{{- end -}}

{{- define "mortise.configMapObject" -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "mortise.configMap" $ }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "mortise.labels" $ | nindent 4 }}
  annotations:
    argocd.argoproj.io/sync-options: PruneLast=true
data:
  mortise.yaml: |
    {{- include "mortise.config" . | nindent 4 }}
  {{- if include "mortise.cluster" . }}
  dns.properties: |
    networkaddress.cache.ttl=1
    networkaddress.cache.negative.ttl=1
  {{- end }}
{{- end -}}

{{- define "mortise.disruptionBudget" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "mortise.workload" $ }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "mortise.labels" $ | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "mortise.selector" . | nindent 6 }}
{{- end -}}
