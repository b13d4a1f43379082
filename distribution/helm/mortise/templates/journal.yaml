{{- /*
Copyright 2026 the Mortise authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- range include "mortise.groups" . | fromJsonArray }}
{{- $group := dict "group" (int .) "Values" (include "mortise.journalValues" $ | fromYaml) "Release" $.Release "Chart" $.Chart }}
---
{{ include "mortise.configMapObject" $group }}
---
{{ include "mortise.statefulSet" $group }}
---
{{ include "mortise.disruptionBudget" $group }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "mortise.headless" $group }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    # The ServiceMonitor finds the group by these.
    {{- include "mortise.labels" $ | nindent 4 }}
    app.kubernetes.io/component: clients
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "mortise.selector" $group | nindent 4 }}
  ports:
    - {name: admin, port: {{ int $.Values.listeners.admin.port }}, targetPort: admin}
    {{- range $name, $port := include "mortise.peerPorts" $ | fromYaml }}
    - {name: {{ quote $name }}, port: {{ int $port }}, targetPort: {{ quote $name }}}
    {{- end }}
{{- end }}
