# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
apiVersion: v1
kind: Namespace
metadata:
  name: mortise-operator
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: mortise-operator
  namespace: mortise-operator
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: mortise-operator
rules:
  - {apiGroups: [mortise.io], resources: [mortiseclusters], verbs: [get, list, watch]}
  - {apiGroups: [mortise.io], resources: [mortiseresources], verbs: [list, watch]}
  - {apiGroups: [mortise.io], resources: [mortiseclusters/status, mortiseresources/status], verbs: [patch]}
  # With OwnerReferencesPermissionEnforcement, adopting an orphaned object requires the right to delete it.
  - {apiGroups: [apps], resources: [statefulsets, deployments], verbs: [get, create, patch, delete]}
  - {apiGroups: [apps], resources: [statefulsets], verbs: [list]}
  - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, create, patch, delete]}
  - {apiGroups: [""], resources: [configmaps], verbs: [get, list, create, patch, delete]}
  - {apiGroups: [""], resources: [services], verbs: [get, create, patch, delete]}
  - {apiGroups: [""], resources: [pods], verbs: [list, delete]}
  - {apiGroups: [""], resources: [pods/eviction], verbs: [create]}
  # The operator can neither change nor delete a Secret or a volume.
  - {apiGroups: [""], resources: [secrets], verbs: [get, create]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: mortise-operator
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: mortise-operator}
subjects:
  - {kind: ServiceAccount, name: mortise-operator, namespace: mortise-operator}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: mortise-operator
  namespace: mortise-operator
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {app.kubernetes.io/name: mortise-operator}
  template:
    metadata:
      labels: {app.kubernetes.io/name: mortise-operator}
    spec:
      serviceAccountName: mortise-operator
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: operator
          image: mortise-operator:@VERSION@
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: {cpu: 100m, memory: 384Mi}
            limits: {memory: 384Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
