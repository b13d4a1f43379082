{{- /*
Copyright 2026 the Mortise authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- if include "mortise.cluster" . }}
{{ include "mortise.disruptionBudget" . }}
{{- end }}
