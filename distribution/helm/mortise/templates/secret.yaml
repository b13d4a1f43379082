{{- /*
Copyright 2026 the Mortise authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- if not .Values.auth.existingSecret }}
{{- $name := include "mortise.passwordSecret" . }}
{{- $kept := lookup "v1" "Secret" .Release.Namespace $name | default dict | dig "data" "password" "" }}
{{- $given := .Values.auth.password | b64enc }}
{{- if and $kept $given (ne $kept $given) .Values.persistence.enabled }}
{{-   fail (printf "auth.password is not the one in the Secret %s, and counts at the first start only. Change the password in the console or with 'mortise user put', delete that Secret, and upgrade again" $name) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "mortise.name" $ }}-admin
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "mortise.labels" $ | nindent 4 }}
  {{- if .Values.persistence.enabled }}
  annotations:
    # The volume outlives an uninstall, and the user with it.
    helm.sh/resource-policy: keep
  {{- end }}
type: Opaque
data:
  password: {{ $given | default $kept | default (randAlphaNum 32 | b64enc) | quote }}
{{- end }}
