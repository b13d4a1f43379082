{{- /*
Copyright 2026 the Mortise authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- include "mortise.checks" . }}
{{- $storage := .Values.persistence }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "mortise.name" $ }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "mortise.labels" $ | nindent 4 }}
spec:
  replicas: {{ int .Values.replicaCount }}
  serviceName: {{ include "mortise.name" . }}-headless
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
