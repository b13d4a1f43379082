# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: mortiseclusters.mortise.io
spec:
  group: mortise.io
  names: {kind: MortiseCluster, plural: mortiseclusters, singular: mortisecluster}
  scope: Namespaced
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
        scale:
          specReplicasPath: .spec.brokers.replicaCount
          statusReplicasPath: .status.brokers.replicas
          labelSelectorPath: .status.brokers.selector
      additionalPrinterColumns:
        - {name: Members, type: integer, jsonPath: .status.members.replicas}
        - {name: In sync, type: integer, jsonPath: .status.members.inSync}
        - {name: Brokers, type: integer, jsonPath: .status.brokers.readyReplicas}
        - {name: State, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
        - {name: Message, type: string, priority: 1, jsonPath: '.status.conditions[?(@.type=="Ready")].message'}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          description: A cluster of Mortise brokers.
          type: object
          required: [spec]
          properties:
            spec:
              description: The fields have the names and defaults of the Helm chart's values.
              type: object
              required: [image]
              properties:
                replicaCount:
                  description: The number of members, 3 or 5, or 1 for a standby. 0 stops all pods and keeps their data.
                  type: integer
                  format: int32
                  default: 3
                image:
                  type: object
                  required: [repository, tag]
                  properties:
                    repository: {type: string, minLength: 1}
                    tag: {type: string, minLength: 1}
                    pullPolicy: {type: string, enum: [Always, IfNotPresent, Never], default: IfNotPresent}
                    pullSecrets: {type: array, items: {type: string}, default: []}
                cluster:
                  type: object
                  default: {}
                  properties:
                    existingSecret:
                      description: A Secret with the key cluster.key. Without it, the operator generates one.
                      type: string
                      minLength: 1
                    port:
                      description: The members reach each other on this port and the next. It cannot change.
                      type: integer
                      minimum: 1
                      maximum: 65534
                      default: 9100
                    antiAffinity:
                      description: With preferred, members may share a machine, whose failure can then stop the cluster.
                      type: string
                      enum: [required, preferred]
                      default: required
                    topologyKey: {type: string, minLength: 1, default: kubernetes.io/hostname}
                    site:
                      description: The node ids begin at ten times this number, which must differ between sites. It cannot change.
                      type: integer
                      minimum: 0
                      maximum: 9
                      default: 0
                    standbyOf:
                      description: Makes the only pod a standby of these members of another site, given as id@host:port.
                      type: array
                      items: {type: string, pattern: '^[0-9]+@[^"\\]+:[0-9]+$'}
                      default: []
                    maintenance:
                      description: Stops the service. The members mount their volumes and run no broker, for a recovery or a restore.
                      type: boolean
                      default: false
                brokers:
                  description: Broker nodes, which serve the clients and store nothing.
                  type: object
                  default: {}
                  properties:
                    replicaCount:
                      description: The scale subresource sets this field.
                      type: integer
                      minimum: 0
                      maximum: 60
                      default: 0
                    resources:
                      description: By default those of the members.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                connectors:
                  description: Connector nodes, which run the tasks of connectors and serve no clients.
                  type: object
                  default: {}
                  properties:
                    replicaCount:
                      description: After a return to 0, tasks wait until you run 'mortise connector pool --remove'.
                      type: integer
                      minimum: 0
                      maximum: 60
                      default: 0
                    resources:
                      description: By default those of the members.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    javaOptions:
                      description: If empty, those of the members.
                      type: string
                      default: ""
                    existingSecret:
                      description: A Secret whose keys connectors refer to as ${file:KEY}. The members get it too.
                      type: string
                      minLength: 1
                journal:
                  description: Journal groups, which take the writes of topics with write.path=journal. They need config.remoteStorage.
                  type: object
                  default: {}
                  properties:
                    groups:
                      description: Their numbers. A group whose number is taken out is drained and removed, and the number is never used again.
                      type: array
                      x-kubernetes-list-type: set
                      maxItems: 24
                      items: {type: integer, minimum: 1, maximum: 999999999}
                      default: []
                    replicaCount:
                      description: The nodes of each group. It cannot change for a group.
                      type: integer
                      enum: [3, 5]
                      default: 3
                    resources:
                      description: By default those of the members.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    persistence:
                      description: The volume of each journal node. It cannot change for a group.
                      type: object
                      default: {}
                      properties:
                        size: {type: string, pattern: '^[0-9]+(\.[0-9]+)?([KMGTP]i|[kMGTP])?$', default: 10Gi}
                        storageClass:
                          description: Empty for the default class, and "-" for none.
                          type: string
                          default: ""
                clusterDomain: {type: string, minLength: 1, default: cluster.local}
                auth:
                  description: The administrator that the first start adds, and as whom the operator logs in.
                  type: object
                  default: {}
                  properties:
                    user: {type: string, minLength: 1, default: admin}
                    existingSecret:
                      description: A Secret with the key password. Without it, the operator generates one.
                      type: string
                      minLength: 1
                    usersSecret:
                      description: A Secret with the key users.yaml.
                      type: string
                      minLength: 1
                listeners:
                  description: All listeners, by name. It must include admin.
                  type: object
                  default:
                    admin: {port: 8080}
                    amqp: {port: 5672}
                    kafka: {port: 9092}
                    mqtt: {port: 1883}
                  additionalProperties:
                    type: object
                    required: [port]
                    properties:
                      port: {type: integer, minimum: 1, maximum: 65535}
                      protocol:
                        description: By default the listener's name.
                        type: string
                        minLength: 1
                      tlsSecret:
                        description: A Secret with tls.crt and tls.key.
                        type: string
                        minLength: 1
                      clientCertificates:
                        description: Clients may show a certificate that ca.crt of that Secret has signed.
                        type: boolean
                      external:
                        description: The listener is also a port of the external Service.
                        type: boolean
                      nodePort: {type: integer, minimum: 1, maximum: 65535}
                      advertised:
                        description: The HOST:PORT at which Kafka's and RocketMQ's clients reach the listener.
                        type: string
                        pattern: '^[^\s/]+:[0-9]{1,5}$'
                      settings:
                        description: The rest of the listener's entry in mortise.yaml.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                bind: {type: array, minItems: 1, items: {type: string, minLength: 1}, default: [0.0.0.0]}
                service:
                  type: object
                  default: {}
                  properties:
                    annotations: {type: object, additionalProperties: {type: string}, default: {}}
                externalService:
                  type: object
                  default: {}
                  properties:
                    type: {type: string, enum: [LoadBalancer, NodePort], default: LoadBalancer}
                    annotations: {type: object, additionalProperties: {type: string}, default: {}}
                    externalTrafficPolicy: {type: string, enum: [Local, Cluster], default: Local}
                    loadBalancerSourceRanges: {type: array, items: {type: string}, default: []}
                config:
                  description: The rest of mortise.yaml.
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  default: {}
                logFormat: {type: string, enum: [text, json], default: text}
                javaOptions: {type: string, default: ""}
                persistence:
                  description: The volume of each member. It cannot change.
                  type: object
                  default: {}
                  properties:
                    size: {type: string, pattern: '^[0-9]+(\.[0-9]+)?([KMGTP]i|[kMGTP])?$', default: 10Gi}
                    storageClass:
                      description: Empty for the default class, and "-" for none.
                      type: string
                      default: ""
                resources:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  default:
                    requests: {cpu: 500m, memory: 1Gi}
                    limits: {memory: 1Gi}
                startupSeconds: {type: integer, format: int32, minimum: 10, default: 600}
                terminationGracePeriodSeconds: {type: integer, minimum: 0, default: 60}
                podSecurityContext:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  default:
                    runAsNonRoot: true
                    runAsUser: 10001
                    runAsGroup: 10001
                    fsGroup: 10001
                    fsGroupChangePolicy: OnRootMismatch
                    seccompProfile: {type: RuntimeDefault}
                securityContext:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  default:
                    allowPrivilegeEscalation: false
                    readOnlyRootFilesystem: true
                    capabilities: {drop: [ALL]}
                serviceAccountName: {type: string, minLength: 1}
                priorityClassName: {type: string, minLength: 1}
                extraEnv: {type: array, items: {type: object, x-kubernetes-preserve-unknown-fields: true}, default: []}
                extraVolumes: {type: array, items: {type: object, x-kubernetes-preserve-unknown-fields: true}, default: []}
                extraVolumeMounts: {type: array, items: {type: object, x-kubernetes-preserve-unknown-fields: true}, default: []}
                podAnnotations: {type: object, additionalProperties: {type: string}, default: {}}
                podLabels: {type: object, additionalProperties: {type: string}, default: {}}
                nodeSelector: {type: object, additionalProperties: {type: string}, default: {}}
                tolerations: {type: array, items: {type: object, x-kubernetes-preserve-unknown-fields: true}, default: []}
                affinity: {type: object, x-kubernetes-preserve-unknown-fields: true}
            status:
              type: object
              properties:
                observedGeneration: {type: integer, format: int64}
                conditions:
                  description: Accepted, Available and Ready.
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status]
                    properties:
                      type: {type: string}
                      status: {type: string, enum: ["True", "False", Unknown]}
                      reason: {type: string}
                      message: {type: string}
                      observedGeneration: {type: integer, format: int64}
                      lastTransitionTime: {type: string, format: date-time}
                members:
                  type: object
                  properties:
                    replicas: {type: integer}
                    inSync: {type: integer}
                    active:
                      description: The id of the active node, which is its pod's ordinal.
                      type: integer
                brokers:
                  type: object
                  properties:
                    replicas: {type: integer}
                    readyReplicas: {type: integer}
                    selector: {type: string}
                connectors:
                  type: object
                  properties:
                    replicas: {type: integer}
                    readyReplicas: {type: integer}
