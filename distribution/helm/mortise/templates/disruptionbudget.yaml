{{- /*
Copyright 2026 the Mortise authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- if include "mortise.cluster" . }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "mortise.name" $ }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "mortise.labels" $ | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "mortise.selector" . | nindent 6 }}
{{- end }}
