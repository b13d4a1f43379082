{{- /*
Copyright 2026 the Mortise authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- $ports := include "mortise.ports" . | fromYaml }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "mortise.name" $ }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "mortise.labels" $ | nindent 4 }}
    app.kubernetes.io/component: clients
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  selector:
    {{- include "mortise.clientSelector" $ | nindent 4 }}
  ports:
    {{- range $name, $it := $ports }}
    - name: {{ $name | quote }}
      port: {{ int $it.port }}
      targetPort: {{ $name | quote }}
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "mortise.name" $ }}-headless
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "mortise.labels" $ | nindent 4 }}
    {{- if include "mortise.brokers" $ }}
    # The ServiceMonitor finds the members by this.
    app.kubernetes.io/component: clients
    {{- end }}
spec:
  clusterIP: None
  {{- if include "mortise.cluster" . }}
  # A node becomes ready only after the others have reached it.
  publishNotReadyAddresses: true
  {{- end }}
  selector:
    {{- include "mortise.selector" $ | nindent 4 }}
  ports:
    {{- range $name, $it := $ports }}
    - name: {{ $name | quote }}
      port: {{ int $it.port }}
      targetPort: {{ $name | quote }}
    {{- end }}
    {{- range $name, $port := include "mortise.peerPorts" . | fromYaml }}
    - name: {{ $name | quote }}
      port: {{ int $port }}
      targetPort: {{ $name | quote }}
    {{- end }}
{{- $external := dict }}
{{- range $name, $it := $ports }}
{{-   if $it.external }}
{{-     $_ := set $external $name $it }}
{{-   end }}
{{- end }}
{{- if $external }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "mortise.name" $ }}-external
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "mortise.labels" $ | nindent 4 }}
  {{- with .Values.externalService.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.externalService.type }}
  externalTrafficPolicy: {{ .Values.externalService.externalTrafficPolicy }}
  {{- with .Values.externalService.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  selector:
    {{- include "mortise.clientSelector" $ | nindent 4 }}
  ports:
    {{- range $name, $it := $external }}
    - name: {{ $name | quote }}
      port: {{ int $it.port }}
      targetPort: {{ $name | quote }}
      {{- with $it.nodePort }}
      nodePort: {{ int . }}
      {{- end }}
    {{- end }}
{{- end }}
