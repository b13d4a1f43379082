{{- /*
Copyright 2026 the Mortise authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- /* The numbers of the journal groups that should exist, as a JSON list. There are none while replicaCount is 0. */ -}}
{{- define "mortise.groups" -}}
{{- and (include "mortise.cluster" .) (default dict .Values.journal).groups | default list | toJson -}}
{{- end -}}

{{- /*
The values of a journal node as YAML: those of a member, without what concerns clients, topics and the object store.
With these as `.Values` and the number as `.group`, the members' templates render a group.
*/ -}}
{{- define "mortise.journalValues" -}}
{{- $values := deepCopy .Values -}}
{{- $journal := .Values.journal -}}
{{- $_ := set $values "replicaCount" ($journal.replicaCount | default 3) -}}
{{- $_ = set $values "cluster" (merge (dict "membersSite" .Values.cluster.site) (omit .Values.cluster "site")) -}}
{{- $_ = set $values "resources" ($journal.resources | default .Values.resources) -}}
{{- $_ = set $values "persistence" (merge (dict "enabled" true) (default dict $journal.persistence) (dict "size" "10Gi")) -}}
{{- range $name, $it := $values.listeners -}}
{{-   $_ = set $it "enabled" (eq $name "admin") -}}
{{- end -}}
{{- $config := omit $values.config "topics" "remoteStorage" -}}
{{- with $config.cluster -}}
{{-   $_ = unset . "brokerTimeoutSeconds" -}}
{{- end -}}
{{- $_ = set $values "config" $config -}}
{{- $variables := list -}}
{{- range .Values.extraEnv -}}
{{-   $refused := regexMatch "(?i)^MORTISE_(TOPICS|REMOTE_?STORAGE|LISTENERS|CLUSTER__BROKER_?TIMEOUT_?SECONDS)(__|$)" .name -}}
{{-   if or (not $refused) (hasPrefix "MORTISE_LISTENERS__ADMIN__" (upper .name)) -}}
{{-     $variables = append $variables . -}}
{{-   end -}}
{{- end -}}
{{- $_ = set $values "extraEnv" $variables -}}
{{- toYaml $values -}}
{{- end -}}

{{- /*
cluster.meta of a journal node. It names all five members that a release can have, so that a change of their number restarts no group.
A new member can then become the active node at once, and a change of replicaCount restarts no group.
*/ -}}
{{- define "mortise.journalMeta" -}}
{{- include "mortise.peers" (dict "Release" .Release "Values" (merge (dict "replicaCount" 5 "cluster" (dict "site" .Values.cluster.membersSite)) .Values)) -}}
{{- end -}}
