{{- /*
Copyright 2026 the Mortise authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- include "mortise.checks" . }}
{{ include "mortise.statefulSet" . }}
