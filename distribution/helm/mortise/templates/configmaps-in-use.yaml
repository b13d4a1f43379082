{{- /*
Copyright 2026 the Mortise authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- /*
Keeps the ConfigMaps of earlier revisions in the release while a pod mounts them. A later upgrade deletes them.
Argo CD cannot look them up, and relies on the option PruneLast instead.
*/ -}}
{{- if include "mortise.cluster" . }}
{{- $mounted := list }}
{{- range (lookup "v1" "Pod" .Release.Namespace "").items }}
{{-   range .spec.volumes }}
{{-     if eq .name "config" }}
{{-       range dig "projected" "sources" list . }}
{{-         $mounted = append $mounted (dig "configMap" "name" "" .) }}
{{-       end }}
{{-     end }}
{{-   end }}
{{- end }}
{{- $earlier := without (uniq $mounted) "" (include "mortise.configMap" .) }}
{{- if include "mortise.brokers" . }}
{{-   $earlier = without $earlier (include "mortise.configMap" (dict "broker" true "Values" $.Values "Release" $.Release)) }}
{{- end }}
{{- if include "mortise.connectors" . }}
{{-   $earlier = without $earlier (include "mortise.configMap" (dict "connectors" true "Values" $.Values "Release" $.Release)) }}
{{- end }}
{{- range include "mortise.groups" . | fromJsonArray }}
{{-   $group := dict "group" (int .) "Values" (include "mortise.journalValues" $ | fromYaml) "Release" $.Release }}
{{-   $earlier = without $earlier (include "mortise.configMap" $group) }}
{{- end }}
{{- $ours := printf "^%s(-brokers|-connectors|-journal-[0-9]+)?(-config-[0-9a-f]{10})?$" (include "mortise.name" .) }}
{{- range $name := $earlier }}
{{- with and (regexMatch $ours $name) (lookup "v1" "ConfigMap" $.Release.Namespace $name) }}
{{- if eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" .) $.Release.Name }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{ pick .metadata "name" "namespace" "labels" | toJson }}
data: {{ toJson .data }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
