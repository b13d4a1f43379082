{{- /*
Copyright 2026 the Mortise authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- /* At most 52 characters: a StatefulSet puts 11 more into a label of its pods. */ -}}
{{- define "mortise.name" -}}
{{- $usual := ternary .Release.Name (printf "%s-mortise" .Release.Name) (contains "mortise" .Release.Name) -}}
{{- .Values.fullnameOverride | default $usual | replace "." "-" | trunc 52 | trimSuffix "-" -}}
{{- end -}}

{{- /* The StatefulSet of the members, or with `.group` of a journal group. */ -}}
{{- define "mortise.workload" -}}
{{ include "mortise.name" . }}{{ with .group }}-journal-{{ . }}{{ end }}
{{- end -}}

{{- /* The Service that gives the pods of that StatefulSet their DNS names. */ -}}
{{- define "mortise.headless" -}}
{{ include "mortise.workload" . }}{{ if not .group }}-headless{{ end }}
{{- end -}}

{{- /* The Service inside the cluster. */ -}}
{{- define "mortise.host" -}}
{{ include "mortise.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- /*
The ConfigMap of a member or single node, with `.broker` of a broker node, with `.connectors` of a connector node,
or with `.group` of a journal node. In a cluster its name depends on the configuration.
A change therefore never reaches an outdated pod, whose container could not restart with a mistaken setting.
*/ -}}
{{- define "mortise.configMap" -}}
{{ include "mortise.workload" . }}{{ if .broker }}-brokers{{ else if .connectors }}-connectors{{ end }}
{{- if include "mortise.cluster" . }}-config-{{ include "mortise.config" . | sha256sum | trunc 10 }}{{ end }}
{{- end -}}

{{- define "mortise.passwordSecret" -}}
{{ .Values.auth.existingSecret | default (printf "%s-admin" (include "mortise.name" .)) }}
{{- end -}}

{{- /* Without versions: what has these cannot be changed by an upgrade. With `.group`, it selects only that journal group. */ -}}
{{- define "mortise.selector" -}}
app.kubernetes.io/name: mortise{{ if .group }}-journal{{ end }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- with .group }}
mortise.io/journal-group: {{ quote . }}
{{- end }}
{{- end -}}

{{- define "mortise.labels" -}}
{{ include "mortise.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end -}}

{{- /* Another name, because the members' disruption budget and anti-affinity must not count broker nodes. */ -}}
{{- define "mortise.brokerSelector" -}}
app.kubernetes.io/name: mortise-broker
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "mortise.brokerLabels" -}}
{{- merge (include "mortise.brokerSelector" . | fromYaml) (include "mortise.labels" . | fromYaml) | toYaml -}}
{{- end -}}

{{- define "mortise.connectorSelector" -}}
app.kubernetes.io/name: mortise-connectors
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "mortise.connectorLabels" -}}
{{- merge (include "mortise.connectorSelector" . | fromYaml) (include "mortise.labels" . | fromYaml) | toYaml -}}
{{- end -}}

{{- /* The pods that clients reach. */ -}}
{{- define "mortise.clientSelector" -}}
{{- include (ternary "mortise.selector" "mortise.brokerSelector" (empty (include "mortise.brokers" .))) . -}}
{{- end -}}
