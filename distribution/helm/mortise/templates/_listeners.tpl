{{- /*
Copyright 2026 the Mortise authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- /* The enabled listeners as YAML, each with its protocol, whether that is HTTP, and what Kafka and RocketMQ advertise. */ -}}
{{- define "mortise.listeners" -}}
{{- $enabled := dict -}}
{{- range $name, $given := .Values.listeners -}}
{{-   if dig "enabled" true $given -}}
{{-     $it := deepCopy $given -}}
{{-     $protocol := $it.protocol | default $name -}}
{{-     $pages := has $protocol (list "admin" "amqp-management" "amqp-prometheus" "kafka-connect") -}}
{{-     $_ := set $it "protocol" $protocol -}}
{{-     $_ = set $it "http" (or $pages (not (empty (dig "settings" "websocket" false $it)))) -}}
{{-     if and (has $protocol (list "kafka" "rocketmq")) (not $it.advertised) -}}
{{-       if $it.ingress -}}
{{-         $_ = set $it "advertised" (printf "%s:443" $it.ingress.host) -}}
{{-       else if not $it.external -}}
{{-         $_ = set $it "advertised" (printf "%s:%d" (include "mortise.host" $) (int $it.port)) -}}
{{-       end -}}
{{-     end -}}
{{-     $_ = set $enabled $name $it -}}
{{-   end -}}
{{- end -}}
{{- toYaml $enabled -}}
{{- end -}}

{{- /*
The ports of the enabled listeners as YAML, by name. Besides its own port, a RocketMQ remoting listener opens the VIP port two below,
unless another listener has that port. A VIP port is named by its number, because a port's name has at most 15 characters.
*/ -}}
{{- define "mortise.ports" -}}
{{- $listeners := include "mortise.listeners" . | fromYaml -}}
{{- $ports := dict -}}
{{- $taken := list -}}
{{- range $name, $it := $listeners -}}
{{-   $_ := set $ports $name (pick $it "port" "external" "nodePort") -}}
{{-   $taken = append $taken (int $it.port) -}}
{{- end -}}
{{- if ne (dig "plugins" "protocol-rocketmq" "vipChannelEnabled" true .Values.config | toString) "false" -}}
{{-   range $it := $listeners -}}
{{-     $port := sub (int $it.port) 2 | int -}}
{{-     if and (eq $it.protocol "rocketmq") (gt $port 0) (not (has $port $taken)) -}}
{{-       $_ := set $ports (printf "vip-%d" $port) (dict "port" $port "external" $it.external) -}}
{{-     end -}}
{{-   end -}}
{{- end -}}
{{- toYaml $ports -}}
{{- end -}}

{{- /* mortise.yaml */ -}}
{{- define "mortise.config" -}}
{{- $entries := dict -}}
{{- range $name, $it := .Values.listeners -}}
{{-   if not $it.protocol -}}
{{-     $_ := set $entries $name (dict "enabled" false) -}}
{{-   end -}}
{{- end -}}
{{- range $name, $it := include "mortise.listeners" . | fromYaml -}}
{{-   $entry := dict "bind" $.Values.bind "port" (int $it.port) -}}
{{-   if ne $it.protocol $name -}}
{{-     $_ := set $entry "protocol" $it.protocol -}}
{{-   end -}}
{{-   with $it.advertised -}}
{{-     $_ := set $entry "advertised" . -}}
{{-   end -}}
{{-   if $it.tlsSecret -}}
{{-     $folder := printf "/etc/mortise-tls/%s" $name -}}
{{-     $tls := dict "certificate" (print $folder "/tls.crt") "key" (print $folder "/tls.key") -}}
{{-     if $it.clientCertificates -}}
{{-       $_ := set $tls "clients" (print $folder "/ca.crt") -}}
{{-     end -}}
{{-     $_ := set $entry "tls" $tls -}}
{{-   end -}}
{{-   $_ := set $entries $name (mergeOverwrite (default dict $it.settings) $entry) -}}
{{- end -}}
{{- $own := dict "listeners" $entries "security" (dict "anonymous" false) -}}
{{- toYaml (mergeOverwrite $own (deepCopy .Values.config)) -}}
{{- end -}}
