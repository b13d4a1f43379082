# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0

# 1 is a single node, and 3 or 5 a cluster. 0 stops all pods and keeps their data.
# Before you lower it, read "Shrink" in docs/administration/kubernetes.md.
replicaCount: 1

# For a replicaCount above 1, or a standby. Further settings, such as electionTimeoutMillis, go into config.cluster.
cluster:
  existingSecret: ""        # required: a Secret with the key `cluster.key`, from `mortise cluster key`
  port: 9100                # the nodes reach each other on this port and the next
  antiAffinity: required    # or preferred: pods may share a machine, whose failure can then stop the cluster
  topologyKey: kubernetes.io/hostname  # topology.kubernetes.io/zone gives each pod a zone of its own
  site: 0                   # 1 to 9 at further sites: the node ids then begin at ten times this. It cannot change
  standbyOf: []             # with replicaCount 1: the members of another site, as id@host:port
  maintenance: false        # true: the pods mount their volumes and run no broker, for a recovery or a restore

# Broker nodes serve the clients of a cluster and store nothing. If there are any, the Services select only them.
brokers:
  replicaCount: 0
  resources: {}             # empty: those of the members
  autoscaling:
    enabled: false          # true: replaces replicaCount
    minReplicas: 2
    maxReplicas: 10
    targetCPUUtilizationPercentage: 70

# Connector nodes run the tasks of a cluster's connectors, and serve no clients. See docs/connectors/nodes.md.
# After you return to 0, tasks wait until you run `mortise connector pool --remove`.
connectors:
  replicaCount: 0
  resources: {}             # empty: those of the members
  javaOptions: ""           # empty: those of the members; the heap is half of the memory limit unless -Xmx is given
  existingSecret: ""        # a Secret whose keys connectors refer to as ${file:KEY}; the members, or a single node, get it too

# Journal groups take the writes of topics with write.path=journal. They need a cluster with config.remoteStorage.
# Run `mortise cluster remove --group N` before you take a number out of the list. Its volumes are kept.
journal:
  groups: []                # such as [1, 2]; a number is never used again
  replicaCount: 3           # the nodes of each group: 3 or 5
  resources: {}             # empty: those of the members
  persistence:
    size: 10Gi
    storageClass: ""        # empty: the cluster's default; "-": none

image:
  repository: mortise       # where you have pushed the image
  tag: ""                   # by default the chart's appVersion
  pullPolicy: IfNotPresent
  pullSecrets: []           # names of Secrets

fullnameOverride: ""
clusterDomain: cluster.local

# The administrator that the first start adds. There is no default password.
auth:
  user: admin
  password: ""              # empty: a random one, which upgrades keep
  existingSecret: ""        # instead: a Secret of yours with the key `password`
  usersSecret: ""           # a Secret with the key `users.yaml`: more users and rules

# Every enabled listener is a port of the Service. Each may have:
#   protocol: mqtt          of a listener with a name of your own: mqtt, kafka, amqp, amqp-management or admin
#   tlsSecret: NAME         a Secret with tls.crt and tls.key; a renewed certificate is used without a restart
#   clientCertificates: true  clients may show a certificate signed by ca.crt of that Secret
#   external: true          also a port of the Service NAME-external
#   nodePort: 31883         its port on the nodes
#   advertised: HOST:PORT   where Kafka clients outside reach it
#   ingress: {host: NAME, className: nginx, tlsSecret: NAME, annotations: {}}
#   settings: {}            more of its entry in mortise.yaml, such as websocket, proxyProtocol, maxConnections
listeners:
  mqtt: {enabled: true, port: 1883}
  mqtts: {enabled: false, port: 8883, protocol: mqtt, tlsSecret: ""}
  mqtt-ws: {enabled: false, port: 8084, protocol: mqtt, settings: {websocket: {path: /mqtt}}}
  kafka: {enabled: true, port: 9092}
  kafka-external: {enabled: false, port: 9094, protocol: kafka, external: true}
  amqp: {enabled: true, port: 5672}
  amqps: {enabled: false, port: 5671, protocol: amqp, tlsSecret: ""}
  amqp-management: {enabled: false, port: 15672}
  # amqp-prometheus: {port: 15692}
  # kafka-connect: {port: 8083}
  rocketmq: {enabled: false, port: 9876}  # also opens the VIP port, 9874
  rocketmq-grpc: {enabled: false, port: 8081}
  admin: {enabled: true, port: 8080}

# Addresses of the pod that listeners bind; ["::"] in a cluster with IPv6.
bind: [0.0.0.0]

service:
  annotations: {}

# Made if a listener is `external`.
externalService:
  type: LoadBalancer        # or NodePort
  annotations: {}
  externalTrafficPolicy: Local  # keeps the clients' addresses, which rules and the log name
  loadBalancerSourceRanges: []

# The rest of mortise.yaml: topics, logs, plugins, connectors. A change restarts the broker.
config: {}

logFormat: text             # or json
javaOptions: ""             # MORTISE_JAVA_OPTS; the heap is half of the memory limit unless -Xmx is here

persistence:
  enabled: true             # false: messages, users and all else go with the pod
  size: 10Gi
  storageClass: ""          # empty: the cluster's default; "-": none
  existingClaim: ""

resources:
  requests: {cpu: 500m, memory: 1Gi}
  limits: {memory: 1Gi}

# /metrics for the Prometheus Operator.
serviceMonitor:
  enabled: false
  secret: ""                # with `username` and `password` of a user who may describe the cluster resource `broker`
  interval: 30s
  labels: {}

# A start after a crash reads the ends of the logs; the broker is restarted if that takes longer.
# A node of a cluster has the same time to reopen its logs.
startupSeconds: 600
terminationGracePeriodSeconds: 60

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

serviceAccountName: ""      # the broker itself does not use the Kubernetes API
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
podAnnotations: {}
podLabels: {}
priorityClassName: ""
nodeSelector: {}
tolerations: []
affinity: {}
