{{- /*
Copyright 2026 the Mortise authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- /* Refuses what would install and then not work. */ -}}
{{- define "mortise.checks" -}}
{{- include "mortise.clusterChecks" . -}}
{{- include "mortise.journalChecks" . -}}
{{- include "mortise.connectorChecks" . -}}
{{- if hasKey .Values.config "listeners" -}}
{{-   fail "config.listeners is not allowed: use listeners, from which the Services are made, too" -}}
{{- end -}}
{{- if dig "security" "anonymous" false .Values.config -}}
{{-   fail "config.security.anonymous must stay false: the broker does not listen beyond loopback for clients without a password" -}}
{{- end -}}
{{- if and .Values.auth.password .Values.auth.existingSecret -}}
{{-   fail "auth.password and auth.existingSecret are both set: keep one of them" -}}
{{- end -}}
{{- $listeners := include "mortise.listeners" . | fromYaml -}}
{{- if or (not $listeners.admin) (dig "admin" "settings" "proxyProtocol" false $listeners) (dig "admin" "settings" "tls" "requireClientCertificate" false $listeners) -}}
{{-   fail "listeners.admin must be enabled, without proxyProtocol and without requireClientCertificate: the probes ask it. Add a listener with protocol: admin for those" -}}
{{- end -}}
{{- $ports := dict -}}
{{- range $name, $it := $listeners -}}
{{-   $port := toString (int $it.port) -}}
{{-   if hasKey $ports $port -}}
{{-     fail (printf "listeners.%s and listeners.%s both have the port %s" (get $ports $port) $name $port) -}}
{{-   end -}}
{{-   $_ := set $ports $port $name -}}
{{-   if and (not $it.tlsSecret) (or (hasKey $it "tlsSecret") $it.clientCertificates) -}}
{{-     fail (printf "listeners.%s.tlsSecret is missing: the name of a Secret with tls.crt and tls.key" $name) -}}
{{-   end -}}
{{-   if and (eq $it.protocol "kafka") (not $it.advertised) -}}
{{-     fail (printf "listeners.%s.advertised is missing: the HOST:PORT at which Kafka clients outside the cluster reach it; they connect there after their first request" $name) -}}
{{-   end -}}
{{-   if and $it.nodePort (not $it.external) -}}
{{-     fail (printf "listeners.%s.nodePort needs external: true" $name) -}}
{{-   end -}}
{{-   if and $it.ingress (not $it.http) (or (not $it.tlsSecret) $it.ingress.tlsSecret) -}}
{{-     fail (printf "listeners.%s.ingress needs listeners.%s.tlsSecret, and no tlsSecret of its own: an Ingress passes what is not HTTP through inside the listener's TLS. For plain TCP use external: true" $name $name) -}}
{{-   end -}}
{{- end -}}
{{- end -}}

{{- define "mortise.clusterChecks" -}}
{{- $count := int .Values.replicaCount -}}
{{- if not (has $count (list 0 1 3 5)) -}}
{{-   fail (printf "replicaCount is %d, but must be 1 for a single node, 3 or 5 for a cluster, or 0 to stop" $count) -}}
{{- end -}}
{{- $standby := (default dict .Values.cluster).standbyOf -}}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "mortise.name" .) | default dict -}}
{{- if and $standby $count -}}
{{-   if gt $count 1 -}}
{{-     fail "cluster.standbyOf needs replicaCount 1. Remove it to grow a promoted standby" -}}
{{-   end -}}
{{-   if gt (int (dig "spec" "replicas" 0 $installed)) 1 -}}
{{-     fail "cluster.standbyOf would stop members: first set replicaCount to 0, and delete their volumes" -}}
{{-   end -}}
{{-   if not .Values.auth.existingSecret -}}
{{-     fail "a standby needs auth.existingSecret with the password of the other site, whose users it has" -}}
{{-   end -}}
{{- end -}}
{{- if eq $count 1 -}}
{{-   if include "mortise.brokers" . -}}
{{-     fail "brokers need a cluster: replicaCount 3 or 5" -}}
{{-   end -}}
{{-   if include "mortise.connectors" . -}}
{{-     fail "connectors.replicaCount needs a cluster: replicaCount 3 or 5" -}}
{{-   end -}}
{{-   if (default dict .Values.journal).groups -}}
{{-     fail "journal.groups need a cluster: replicaCount 3 or 5" -}}
{{-   end -}}
{{-   if and (default dict .Values.cluster).maintenance (not $standby) -}}
{{-     fail "cluster.maintenance needs replicaCount 3 or 5" -}}
{{-   end -}}
{{-   if and (contains "/etc/mortise-cluster/cluster.key" (toJson $installed.spec)) (not $standby) -}}
{{-     fail "replicaCount cannot go from a cluster to 1, because a member does not start alone. Follow 'Shrink' in docs/administration/kubernetes.md" -}}
{{-   end -}}
{{- end -}}
{{- with include "mortise.cluster" . | fromYaml -}}
{{-   if not .existingSecret -}}
{{-     fail "cluster.existingSecret is missing: run 'mortise cluster key cluster.key' and 'kubectl create secret generic NAME --from-file=cluster.key', and give that name" -}}
{{-   end -}}
{{-   if not $.Values.persistence.enabled -}}
{{-     fail "a cluster needs persistence.enabled: a node must keep its votes and its messages when its pod is replaced" -}}
{{-   end -}}
{{-   if $.Values.persistence.existingClaim -}}
{{-     fail "a cluster cannot use persistence.existingClaim: each pod needs a volume of its own. Install a new release, and restore a backup there" -}}
{{-   end -}}
{{-   if semverCompare "<1.28.0-0" $.Capabilities.KubeVersion.Version -}}
{{-     fail "a cluster needs Kubernetes 1.28 or later, which labels each pod with its ordinal" -}}
{{-   end -}}
{{-   $section := default dict $.Values.config.cluster -}}
{{-   if or $.Values.config.nodeId $section.peers $section.key -}}
{{-     fail "remove config.nodeId, config.cluster.peers and config.cluster.key: the chart sets them in a cluster" -}}
{{-   end -}}
{{-   range $.Values.extraEnv -}}
{{-     if eq .name "MORTISE_JAVA_OPTS" -}}
{{-       fail "move MORTISE_JAVA_OPTS from extraEnv to javaOptions: the chart adds options of its own in a cluster" -}}
{{-     end -}}
{{-   end -}}
{{-   range $name, $it := include "mortise.ports" $ | fromYaml -}}
{{-     range $peerName, $port := include "mortise.peerPorts" $ | fromYaml -}}
{{-       if or (eq $name $peerName) (eq (int $it.port) (int $port)) -}}
{{-         fail (printf "the listener %s collides with the port %s (%d): change the listener or cluster.port" $name $peerName (int $port)) -}}
{{-       end -}}
{{-     end -}}
{{-   end -}}
{{- end -}}
{{- end -}}

{{- define "mortise.connectorChecks" -}}
{{- $directories := (default dict .Values.config.connectors).secretDirectories -}}
{{- if and (default dict .Values.connectors).existingSecret $directories (not (has "/etc/mortise/secrets" $directories)) -}}
{{-   fail "config.connectors.secretDirectories must include /etc/mortise/secrets, where connectors.existingSecret is mounted" -}}
{{- end -}}
{{- with include "mortise.connectors" . | fromYaml -}}
{{-   $count := int .replicaCount -}}
{{-   with include "mortise.brokers" $ | fromYaml -}}
{{-     $count = add $count (.autoscaling.enabled | default false | ternary .autoscaling.maxReplicas .replicaCount | int) -}}
{{-   end -}}
{{-   if gt (int $count) 60 -}}
{{-     fail (printf "connectors.replicaCount and the broker nodes add up to %d nodes, but at most 60 are allowed" $count) -}}
{{-   end -}}
{{- end -}}
{{- end -}}

{{- define "mortise.journalChecks" -}}
{{- $hasStore := not (empty .Values.config.remoteStorage) -}}
{{- range .Values.extraEnv -}}
{{-   $hasStore = or $hasStore (regexMatch "(?i)^MORTISE_REMOTE_?STORAGE(__|$)" .name) -}}
{{- end -}}
{{- range include "mortise.groups" . | fromJsonArray -}}
{{-   if not $hasStore -}}
{{-     fail "journal.groups need an object store: set config.remoteStorage" -}}
{{-   end -}}
{{-   $name := include "mortise.workload" (dict "group" (int .) "Values" $.Values "Release" $.Release) -}}
{{-   if gt (len $name) 52 -}}
{{-     fail (printf "journal.groups: the name %s has more than the 52 characters that a StatefulSet can have" $name) -}}
{{-   end -}}
{{- end -}}
{{- end -}}
