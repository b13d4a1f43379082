{{- /*
Copyright 2026 the Mortise authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- /* Refuses what would install and then not work. */ -}}
{{- define "mortise.checks" -}}
{{- if gt (int .Values.replicaCount) 1 -}}
{{-   fail (printf "replicaCount is %d, but this chart runs one node: partitions are not replicated yet, so each replica would be a broker of its own with other messages" (int .Values.replicaCount)) -}}
{{- end -}}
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
