{{- /*
Copyright 2026 the Mortise authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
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
