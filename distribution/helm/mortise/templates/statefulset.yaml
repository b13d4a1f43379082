{{- /*
Copyright 2026 the Mortise authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- include "mortise.checks" . }}
{{- $listeners := include "mortise.listeners" . | fromYaml }}
{{- $scheme := ternary "HTTP" "HTTPS" (empty $listeners.admin.tlsSecret) }}
{{- $storage := .Values.persistence }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "mortise.name" $ }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "mortise.labels" $ | nindent 4 }}
spec:
  replicas: {{ int .Values.replicaCount }}
  serviceName: {{ include "mortise.name" . }}-headless
  # In order, a pod that never gets ready would not be replaced by the upgrade that mends it.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "mortise.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "mortise.labels" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        checksum/config: {{ include "mortise.config" . | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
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
      {{- with .Values.affinity }}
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
          terminationMessagePolicy: FallbackToLogsOnError
          {{- with .Values.securityContext }}
          securityContext: {{ toJson . }}
          {{- end }}
          {{- with .Values.resources }}
          resources: {{ toJson . }}
          {{- end }}
          env:
            - {name: MORTISE_CONF, value: /etc/mortise}
            - {name: MORTISE_DATA, value: /var/lib/mortise}
            - {name: MORTISE_ADMIN_USER, value: {{ quote .Values.auth.user }}}
            - {name: MORTISE_ADMIN_PASSWORD_FILE, value: /etc/mortise-admin/password}
            - {name: MORTISE_LOG_FORMAT, value: {{ .Values.logFormat }}}
            {{- with .Values.javaOptions }}
            - {name: MORTISE_JAVA_OPTS, value: {{ quote . }}}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            {{- range $name, $it := include "mortise.ports" . | fromYaml }}
            - {name: {{ quote $name }}, containerPort: {{ int $it.port }}}
            {{- end }}
          startupProbe:
            httpGet: {path: /health/live, port: admin, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: {{ div (int .Values.startupSeconds) 2 }}
          livenessProbe:
            httpGet: {path: /health/live, port: admin, scheme: {{ $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/ready, port: admin, scheme: {{ $scheme }}}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          volumeMounts:
            - {name: data, mountPath: /var/lib/mortise}
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /etc/mortise, readOnly: true}
            - {name: admin, mountPath: /etc/mortise-admin, readOnly: true}
            {{- range $name, $it := $listeners }}
            {{- if $it.tlsSecret }}
            - {name: tls-{{ $name }}, mountPath: /etc/mortise-tls/{{ $name }}, readOnly: true}
            {{- end }}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        - name: config
          projected:
            sources:
              - configMap: {name: {{ include "mortise.name" . }}}
              {{- with .Values.auth.usersSecret }}
              - secret: {name: {{ quote . }}, items: [{key: users.yaml, path: users.yaml}]}
              {{- end }}
        - name: admin
          secret:
            secretName: {{ include "mortise.passwordSecret" . | quote }}
            items: [{key: password, path: password}]
        {{- range $name, $it := $listeners }}
        {{- with $it.tlsSecret }}
        - {name: tls-{{ $name }}, secret: {secretName: {{ quote . }}}}
        {{- end }}
        {{- end }}
        {{- if not $storage.enabled }}
        - {name: data, emptyDir: {}}
        {{- else if $storage.existingClaim }}
        - {name: data, persistentVolumeClaim: {claimName: {{ quote $storage.existingClaim }}}}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  {{- if and $storage.enabled (not $storage.existingClaim) }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        labels:
          {{- include "mortise.selector" . | nindent 10 }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $storage.storageClass }}
        storageClassName: {{ ternary "" . (eq . "-") | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ quote $storage.size }}
  {{- end }}
