{{- /*
Copyright 2026 the Mortise authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- /*
The values of `cluster` as YAML, or nothing for a single node. The defaults are repeated here, because `helm upgrade --reuse-values`
takes those of the installed chart, which may have none.
*/ -}}
{{- define "mortise.cluster" -}}
{{- if or (gt (int .Values.replicaCount) 1) (and (int .Values.replicaCount) (default dict .Values.cluster).standbyOf) -}}
{{-   $defaults := dict "port" 9100 "antiAffinity" "required" "topologyKey" "kubernetes.io/hostname" -}}
{{-   toYaml (mergeOverwrite $defaults (default dict .Values.cluster)) -}}
{{- end -}}
{{- end -}}

{{- /*
cluster.peers. A node binds the address of its own name. The kubelet writes exactly this full name into the pod's /etc/hosts, so it
resolves while DNS still has no address for the pod, or the previous one.
*/ -}}
{{- define "mortise.peers" -}}
{{- $name := include "mortise.workload" . -}}
{{- $cluster := include "mortise.cluster" . | fromYaml -}}
{{- $port := int $cluster.port -}}
{{- $first := mul 10 (int $cluster.site) -}}
{{- $peers := $cluster.standbyOf | default list -}}
{{- range $id := until (int .Values.replicaCount) -}}
{{-   $peers = append $peers (printf "%d@%s-%d.%s.%s.svc.%s:%d" (add $first $id) $name $id (include "mortise.headless" $) $.Release.Namespace $.Values.clusterDomain $port) -}}
{{- end -}}
{{- toJson $peers -}}
{{- end -}}

{{- /* The ports between the nodes as YAML, by name. */ -}}
{{- define "mortise.peerPorts" -}}
{{- with include "mortise.cluster" . | fromYaml -}}
{{-   toYaml (dict "cluster-raft" (int .port) "cluster-link" (add1 .port)) -}}
{{- end -}}
{{- end -}}

{{- /* A replaced pod has a new address. The JVM (security properties) and gRPC (a system property) would each cache the old one for 30 s. */ -}}
{{- define "mortise.javaOptions" -}}
{{- if include "mortise.cluster" . -}}
{{-   print "-Djava.security.properties=/etc/mortise/dns.properties -Dnetworkaddress.cache.ttl=1 " -}}
{{- end -}}
{{- and .connectors .Values.connectors.javaOptions | default .Values.javaOptions -}}
{{- end -}}

{{- /* The value `affinity` as YAML, in a cluster with a further term that keeps the pods apart. */ -}}
{{- define "mortise.affinity" -}}
{{- $affinity := deepCopy (default dict .Values.affinity) -}}
{{- with include "mortise.cluster" . | fromYaml -}}
{{-   $term := dict "topologyKey" .topologyKey "labelSelector" (dict "matchLabels" (include "mortise.selector" $ | fromYaml)) -}}
{{-   if eq .antiAffinity "preferred" -}}
{{-     $term = dict "weight" 100 "podAffinityTerm" $term -}}
{{-   end -}}
{{-   $key := print .antiAffinity "DuringSchedulingIgnoredDuringExecution" -}}
{{-   $rules := default dict $affinity.podAntiAffinity -}}
{{-   $_ := set $rules $key (append (get $rules $key | default list) $term) -}}
{{-   $_ = set $affinity "podAntiAffinity" $rules -}}
{{- end -}}
{{- toYaml $affinity -}}
{{- end -}}

{{- /* The values of `brokers` as YAML, or nothing if there are no broker nodes. */ -}}
{{- define "mortise.brokers" -}}
{{- $defaults := dict "autoscaling" (dict "minReplicas" 2 "maxReplicas" 10 "targetCPUUtilizationPercentage" 70) -}}
{{- $brokers := mergeOverwrite $defaults (default dict .Values.brokers) -}}
{{- if and (int .Values.replicaCount) (or $brokers.replicaCount $brokers.autoscaling.enabled) -}}
{{-   toYaml $brokers -}}
{{- end -}}
{{- end -}}

{{- /* The values of `connectors` as YAML, or nothing if there are no connector nodes. */ -}}
{{- define "mortise.connectors" -}}
{{- if and (int .Values.replicaCount) (default dict .Values.connectors).replicaCount -}}
{{-   toYaml .Values.connectors -}}
{{- end -}}
{{- end -}}
