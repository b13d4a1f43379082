{{- /*
Copyright 2026 the Mortise authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- /*
The pod template of a member or single node, with `.broker` of a broker node, with `.connectors` of a connector node,
or with `.group` of a journal node.
*/ -}}
{{- define "mortise.pod" -}}
{{- $stateless := not (empty (or .broker .connectors)) }}
{{- $labels := "mortise.labels" }}
{{- $resources := dict }}
{{- $ports := include "mortise.ports" . | fromYaml }}
{{- if .broker }}
{{-   $labels = "mortise.brokerLabels" }}
{{-   $resources = .Values.brokers.resources }}
{{- else if .connectors }}
{{-   $labels = "mortise.connectorLabels" }}
{{-   $resources = .Values.connectors.resources }}
{{-   $ports = pick $ports "admin" }}
{{- end }}
{{- /* The active node also resolves a connector's secrets, and runs the tasks that need its files or ports. */}}
{{- $connectorSecret := and (not .broker) (not .group) (default dict .Values.connectors).existingSecret }}
{{- $listeners := include "mortise.listeners" . | fromYaml }}
{{- $scheme := ternary "HTTP" "HTTPS" (empty $listeners.admin.tlsSecret) }}
{{- $storage := .Values.persistence }}
{{- $cluster := include "mortise.cluster" . | fromYaml -}}
metadata:
  labels:
    {{- include $labels . | nindent 4 }}
    {{- with .Values.podLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  annotations:
    checksum/config: {{ include "mortise.config" . | sha256sum | quote }}
    {{- with .Values.podAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  enableServiceLinks: false
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: {{ int .Values.terminationGracePeriodSeconds }}
  {{- with .Values.podSecurityContext }}
  securityContext: {{ toJson . }}
  {{- end }}
  {{- with .Values.serviceAccountName }}
  serviceAccountName: {{ toJson . }}
  {{- end }}
  {{- with .Values.priorityClassName }}
  priorityClassName: {{ toJson . }}
  {{- end }}
  {{- with .Values.nodeSelector }}
  nodeSelector: {{ toJson . }}
  {{- end }}
  {{- with .Values.tolerations }}
  tolerations: {{ toJson . }}
  {{- end }}
  {{- with ternary .Values.affinity (include "mortise.affinity" . | fromYaml) $stateless }}
  affinity: {{ toJson . }}
  {{- end }}
  {{- with .Values.image.pullSecrets }}
  imagePullSecrets:
    {{- range . }}
    - name: {{ quote . }}
    {{- end }}
  {{- end }}
  containers:
    - name: mortise
      image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      {{- if $cluster.maintenance }}
      command: [bash, -c, "trap 'exit 0' TERM; while true; do sleep 1; done"]
      {{- end }}
      terminationMessagePolicy: FallbackToLogsOnError
      {{- with .Values.securityContext }}
      securityContext: {{ toJson . }}
      {{- end }}
      {{- with $resources | default .Values.resources }}
      resources: {{ toJson . }}
      {{- end }}
      env:
        - {name: MORTISE_CONF, value: /etc/mortise}
        - {name: MORTISE_DATA, value: /var/lib/mortise}
        {{- if not $stateless }}
        - {name: MORTISE_ADMIN_USER, value: {{ quote .Values.auth.user }}}
        - {name: MORTISE_ADMIN_PASSWORD_FILE, value: /etc/mortise-admin/password}
        {{- end }}
        - {name: MORTISE_LOG_FORMAT, value: {{ .Values.logFormat }}}
        {{- with include "mortise.javaOptions" . | trim }}
        - {name: MORTISE_JAVA_OPTS, value: {{ quote . }}}
        {{- end }}
        {{- if $stateless }}
        - {name: MORTISE_ROLES, value: "[{{ if .broker }}broker{{ else }}connectors{{ end }}]"}
        - {name: MORTISE_CLUSTER__META, value: {{ include "mortise.peers" . | quote }}}
        - {name: MORTISE_CLUSTER__KEY, value: /etc/mortise-cluster/cluster.key}
        {{- else if $cluster }}
        {{- if .group }}
        - {name: MORTISE_ROLES, value: "[journal]"}
        - {name: MORTISE_CLUSTER__GROUP, value: {{ quote .group }}}
        - {name: MORTISE_CLUSTER__META, value: {{ include "mortise.journalMeta" . | quote }}}
        {{- end }}
        - {name: MORTISE_CLUSTER__PEERS, value: {{ include "mortise.peers" . | quote }}}
        - {name: MORTISE_CLUSTER__KEY, value: /etc/mortise-cluster/cluster.key}
        {{- if $cluster.standbyOf }}
        - {name: MORTISE_ROLES, value: "[standby]"}
        {{- end }}
        - name: {{ if $cluster.site }}POD_INDEX{{ else }}MORTISE_NODE_ID{{ end }}
          valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
        {{- with $cluster.site }}
        - {name: MORTISE_NODE_ID, value: "{{ int . }}$(POD_INDEX)"}
        {{- end }}
        {{- end }}
        {{- with .Values.extraEnv }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports:
        {{- range $name, $it := $ports }}
        - {name: {{ quote $name }}, containerPort: {{ int $it.port }}}
        {{- end }}
        {{- range $name, $port := ternary dict (include "mortise.peerPorts" . | fromYaml) $stateless }}
        - {name: {{ quote $name }}, containerPort: {{ int $port }}}
        {{- end }}
      {{- if not $cluster.maintenance }}
      startupProbe:
        httpGet: {path: /health/live, port: admin, scheme: {{ $scheme }}}
        periodSeconds: 2
        timeoutSeconds: 2
        failureThreshold: {{ div (int .Values.startupSeconds) 2 }}
      livenessProbe:
        httpGet: {path: /health/live, port: admin, scheme: {{ $scheme }}}
        periodSeconds: 10
        timeoutSeconds: 5
        {{- if and $cluster (not $stateless) }}
        # A node that loses leadership closes the port and reopens its logs, which can take as long as a start.
        failureThreshold: {{ max 6 (div (int .Values.startupSeconds) 10) }}
        {{- else }}
        failureThreshold: 6
        {{- end }}
      readinessProbe:
        {{- if and $cluster (not $stateless) }}
        # All nodes fail this during an election, so a pod stays in the Services for 15 s after the first failure.
        httpGet: {path: /health/in-sync, port: admin, scheme: {{ $scheme }}}
        periodSeconds: 3
        timeoutSeconds: 3
        failureThreshold: 6
        {{- else }}
        httpGet: {path: /health/ready, port: admin, scheme: {{ $scheme }}}
        periodSeconds: 5
        timeoutSeconds: 5
        failureThreshold: 3
        {{- end }}
      {{- end }}
      volumeMounts:
        - {name: data, mountPath: /var/lib/mortise}
        - {name: tmp, mountPath: /tmp}
        - {name: config, mountPath: /etc/mortise, readOnly: true}
        {{- if not $stateless }}
        - {name: admin, mountPath: /etc/mortise-admin, readOnly: true}
        {{- end }}
        {{- if $cluster }}
        - {name: cluster-key, mountPath: /etc/mortise-cluster, readOnly: true}
        {{- end }}
        {{- range $name, $it := $listeners }}
        {{- if $it.tlsSecret }}
        - {name: tls-{{ $name }}, mountPath: /etc/mortise-tls/{{ $name }}, readOnly: true}
        {{- end }}
        {{- end }}
        {{- if $connectorSecret }}
        - {name: connector-secrets, mountPath: /etc/mortise/secrets, readOnly: true}
        {{- end }}
        {{- with .Values.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    - {name: tmp, emptyDir: {}}
    - name: config
      projected:
        sources:
          - configMap: {name: {{ include "mortise.configMap" . }}}
          {{- with and (not $stateless) .Values.auth.usersSecret }}
          - secret: {name: {{ quote . }}, items: [{key: users.yaml, path: users.yaml}]}
          {{- end }}
    {{- if not $stateless }}
    - name: admin
      secret:
        secretName: {{ include "mortise.passwordSecret" . | quote }}
        items: [{key: password, path: password}]
    {{- end }}
    {{- with $cluster }}
    - name: cluster-key
      secret:
        secretName: {{ quote .existingSecret }}
        items: [{key: cluster.key, path: cluster.key}]
    {{- end }}
    {{- range $name, $it := $listeners }}
    {{- with $it.tlsSecret }}
    - {name: tls-{{ $name }}, secret: {secretName: {{ quote . }}}}
    {{- end }}
    {{- end }}
    {{- with $connectorSecret }}
    - {name: connector-secrets, secret: {secretName: {{ quote . }}}}
    {{- end }}
    {{- if or $stateless (not $storage.enabled) }}
    - {name: data, emptyDir: {}}
    {{- else if $storage.existingClaim }}
    - {name: data, persistentVolumeClaim: {claimName: {{ quote $storage.existingClaim }}}}
    {{- end }}
    {{- with .Values.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end -}}
