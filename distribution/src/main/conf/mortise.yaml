# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# Configuration of a Mortise broker. Settings that are commented out show their default, or an example if they have none.
# An unknown key stops the start; the error names its line and the most similar valid key.
# A duration or size is a number in the unit that its key ends with, or has its own unit: 30s, 12h, 7d; 64kB, 16MB, 2GB
# (powers of 1024).
# Relative paths start in the folder that holds conf/; docs/administration/configuration.md lists the exceptions.
# Environment variables override this file. For example, MORTISE_LISTENERS__MQTT__PORT sets listeners.mqtt.port.
# The pages named below are in the folder manual/ of a package (Debian: /usr/share/doc/mortise/manual).

# The data directory is not set here, but with --data or MORTISE_DATA. The default is data/ beside bin/.

# The id of this node in its cluster. It cannot be changed once the node has data.
# nodeId: 0

# The roles of this node. All three; broker (see docs/broker-nodes.md), connectors (see
# docs/connectors/nodes.md) or both; only journal (see docs/administration/journal-groups.md); or only
# standby (see docs/administration/disaster-recovery.md).
# roles: [meta, journal, broker]

# The number of threads that serve the connections of each protocol plugin. The default is half of the cores,
# but at most one for each 128 MB of heap, and at least 2 unless there is only one core.
# eventLoops: 2

# The ports on which clients connect. An address other than loopback requires a user and security.anonymous: false.
# See docs/administration/listeners.md.
listeners:
#  mqtt:
#    enabled: true                   # false keeps the port closed
#    bind: [127.0.0.1, "::1"]        # the addresses to listen on; 0.0.0.0 means all IPv4 addresses
#    port: 1883                      # the default is the protocol's standard port
#    advertised: broker.example:1883 # the host or host:port that clients are told to connect to; by default that of the listener
#    maxConnections: 100000          # the limit of concurrent connections; further ones are closed immediately
#    tls:                            # PEM files, relative to the folder that holds conf/; omit this section for plain text
#      certificate: conf/server.crt  # renewed files are loaded without a restart
#      key: conf/server.key
#      clients: conf/clients.crt     # the authorities that issue client certificates. AMQP (EXTERNAL) and Kafka clients
#                                    # can log in with such a certificate instead of a password
#      requireClientCertificate: false # true refuses clients without a certificate
#      login: {user: cn}             # the certificate names the user, who need not be stored; also takes tenant and groups
#  mqtt-ws:                          # an example of an additional listener: choose a name, and set its protocol
#    protocol: mqtt
#    port: 8084
#    websocket:                      # or 'websocket: true' for the defaults
#      path: /mqtt                   # by default, every path is accepted
#      origins: [https://app.example] # the web pages that may connect. By default all may, or only local ones
#                                     # while security.anonymous is true
#    proxyProtocol:                  # every connection must begin with a PROXY header, version 1 or 2
#      from: [10.0.0.0/8]            # the addresses of the proxies; connections from others are closed
#  kafka:
#    bind: [127.0.0.1, "::1"]
#    port: 9092
#  amqp:
#    bind: [127.0.0.1, "::1"]
#    port: 5672
#  amqp-management:                  # RabbitMQ's management API, for rabbitmqadmin, exporters and Terraform
#    bind: [127.0.0.1, "::1"]
#    port: 15672
#  amqp-prometheus:                  # metrics under RabbitMQ's names, for its dashboards
#    bind: [127.0.0.1, "::1"]
#    port: 15692
#  rocketmq:                         # name server and broker; also listens two ports below, for the VIP channel
#    bind: [127.0.0.1, "::1"]
#    port: 9876                      # if this is not set and 9876 is in use, a free port is chosen
#  rocketmq-grpc:                    # for RocketMQ's 5.x clients
#    bind: [127.0.0.1, "::1"]
#    port: 8081                      # if this is not set and 8081 is in use, a free port is chosen
#  kafka-connect:                    # Kafka Connect's REST API, once the plugin connector-kafka-connect is installed
#    bind: [127.0.0.1, "::1"]
#    port: 8083
#  admin:
#    bind: [127.0.0.1, "::1"]
#    port: 8080                      # also serves MQTT over WebSocket at /mqtt, to clients that an MQTT listener would accept.
#                                    # 'websocket: true' serves all clients, and 'websocket: false' none

topics:
  # These values apply where a topic sets none of its own. `mortise topic describe` shows both kinds.
  defaults:
#    partitions: 4                   # at most 10000. Unless it is set, a topic that a Kafka client creates gets 1
#    durability: DISK                # when a message is acknowledged: DISK (forced to the device),
#                                    # OS (passed to the operating system) or MEMORY (in the broker's memory)
#    storage.engine: segment         # segment, memory or rocksdb; changing this default does not move existing topics
#    retention.ms: 604800000         # -1 means no time limit
#    retention.bytes: -1             # per partition; -1 means no size limit
#    segment.bytes: 67108864         # roughly how much retention deletes at a time; 1 MB to 1 GB
#    max.message.bytes: 1048588      # the largest record batch of a Kafka client, at most 100 MB. A value other than
#                                    # the default also limits the messages of other protocols
#    message.timestamp.type: CreateTime # or LogAppendTime
#    cleanup.policy: delete          # delete, compact (keeps the last record of each key), or both
  # Whether a topic is created when a client first uses it.
  autoCreate:
#    enabled: true
#    limit: 1000                     # per tenant; twice as many for names that are not part of a large series such as sensor-N.
#                                    # Beyond that, MQTT and NATS messages go to the catch-all topic `mqtt`. Kafka and RocketMQ
#                                    # clients may create as many again, and are then refused

# Limits for messages that wait until they are due or committed. At a limit, new ones are refused only for that topic
# or tenant.
heldMessages:
#  maxPerTopic: 20000000             # each message uses its size on disk, and 12 to 24 bytes of heap
#  maxPerTenant: 100000000

# The directories, memory and maintenance of this node's logs.
logs:
#  directories: []                   # log directories in addition to data/, one per disk, such as [/disk2/mortise, /disk3/mortise].
#                                    # A new partition goes to the directory with the fewest, including data/, and stays there.
#                                    # A failed disk affects only its own partitions. Relative paths start in the folder that
#                                    # holds conf/, and ~/ is the home folder. See docs/administration/disks.md.
#  ringBytes: 67108864               # the cache of the newest records of all partitions, which are read without the disk.
#                                    # At least 1 MB; the default is limited to a third of the direct memory
#  unwrittenBytes: 33554432          # the limit for accepted but unwritten data, per storage engine and directory; producers
#                                    # wait beyond it. At most ringBytes; the default is limited to half of ringBytes
#  snapshotBytes: 16777216           # a partition's state is saved after this much data, which limits what a start must read.
#                                    # At least 1 MB
#  producerExpirySeconds: 86400      # the idle time after which the state of an idempotent Kafka producer is deleted
#  retentionCheckSeconds: 30         # the interval between retention checks
#  compactionCheckSeconds: 15        # the interval between checks for logs to compact
#  compactionMapBytes: 25165824      # the memory for the keys of a running compaction; at least 1 MB

# An object store for the older records of topics with remote.storage.enable. It also receives backups, which contain
# the users' credentials. See docs/administration/tiered-storage.md
remoteStorage:
#  store: s3                         # or directory or hdfs; by default there is none. Configure its plugin below
#  cycleSeconds: 600                 # the interval of backups, and of the deletion of unneeded objects
#  backups: true
#  flushMillis: 250                  # on a broker node: how long it collects the batches of topics with write.path=store
#  fallbackBytesPerSecond: 4194304   # its rate for those topics while it cannot use the store

# Where the broker keeps persistent sessions that are not in use. Sessions are always stored in internal logs as well,
# from which this index is rebuilt.
state:
#  index: memory                     # memory keeps them on the heap. rocksdb keeps them in the plugin storage-rocksdb, so that
#                                    # many idle sessions use no heap, and a start reads only the latest changes

security:
  # Whether clients without credentials are accepted. The access rules still apply to them. To listen beyond loopback,
  # this must be false and a user must exist. A file users.yaml beside this one supplies users and rules, and each
  # start applies its edits. See docs/administration/users-and-rules.md.
#  anonymous: true
  # With "authoritative", each start also removes the users and rules that are not in users.yaml, and resets passwords
  # to those in the file.
#  usersFile: additive
  # Whether plugins that are not shipped with the broker must be signed with a key in keys/NAME.pem, beside this file.
  # A signature that matches none of these keys is always refused. See docs/administration/plugins.md.
#  requireSignedPlugins: false

# How the metadata is stored. The carrier ratis is deprecated.
# With ratis, several nodes share topics, users and rules, but partitions are not replicated:
# each stays on the node that created it. For replication, use the section 'cluster' instead. A node that has data becomes
# the first of a group without further steps, and cannot return to local. See docs/administration/several-nodes.md.
metadata:
#  carrier: local                    # local is a log on this node's disk; ratis is Apache Ratis, for two or more nodes
#  clusterId: 22 characters          # for ratis; on every node, the cluster.id from the first node's data/meta.properties
#  peers: [0@host0:9100, 1@host1:9100, 2@host2:9100] # for ratis; all nodes. Block these ports for all other hosts

# An example of a cluster of three or five nodes that replicate all data. The section is the same on every node; only
# nodeId differs. It cannot be combined with 'metadata.carrier: ratis'. See docs/administration/configuration.md.
#cluster:
#  peers: [0@host0:9100, 1@host1:9100, 2@host2:9100] # every node as id@host:port; each also uses the next port
#  key: cluster.key                  # beside this file, from `mortise cluster key`; optional if all peers are on loopback
#  electionTimeoutMillis: 1000       # an election starts after 1 to 2 times this long without a leader; 300 to 60000
#  maxRaftLogBytes: 1GB              # the Raft log that is kept for an absent node; beyond it, that node copies the logs
#  copyBytesPerSecond: 100MB         # the rate of such a copy, which must exceed the rate at which clients write
#  brokerTimeoutSeconds: 10          # the silence after which a broker node loses its lease; 2 to 300
#                                    # Broker and journal nodes list the members in 'meta'; a journal node also sets 'group'

# The secrets that connector settings may refer to, as in ${file:db.properties:password} or ${env:MORTISE_SECRET_DB}.
# Anyone who may create a connector can use all of them. See docs/connectors/README.md.
connectors:
#  secretDirectories: [conf/secrets]  # files below these directories; by default the folder secrets beside this file
#  secretVariables: [MORTISE_SECRET_] # environment variables with these prefixes

# Status topics and alarms. See docs/administration/monitoring.md.
monitoring:
#  sysIntervalSeconds: 10            # the interval between updates of the MQTT topics below $SYS/broker/; 0 disables them
#  oldTransactionSeconds: 300        # an open transaction of this age raises an alarm

# MQTT clients: see docs/administration/fleets.md.
clients:
#  events: false                     # stores connects, disconnects and subscriptions in the topic mortise-client-events
#  flapping:
#    enabled: false                  # bans client ids that connect too often
#    maxConnects: 15                 # allowed in one window
#    windowSeconds: 60
#    banSeconds: 300

# The settings of each plugin, under its id. These are examples; docs/reference/plugin-settings.md lists all.
plugins:
#  auth-builtin:
#    iterations: 210000
#  auth-jwt:                         # JSON Web Tokens as passwords; the plugin runs only if this section is present
#    keys: https://id.example/jwks   # or file:/etc/mortise/issuer.pem; set `secret` instead for HMAC
#    audience: mortise
#  auth-ldap:                        # passwords and groups in a directory; the plugin runs only if this section is present
#    servers: ldaps://ldap.example.org
#    bindDn: cn=mortise,dc=example,dc=org
#    bindPassword: change-me
#    userBase: ou=people,dc=example,dc=org
#    groupBase: ou=groups,dc=example,dc=org
#  auth-http:                        # a service checks passwords; the plugin runs only if this section is present
#    url: https://auth.example.org/login
#  auth-jdbc:                        # password hashes in a SQL table; the plugin runs only if this section is present
#    url: jdbc:postgresql://db.example.org/fleet
#    user: mortise
#    password: change-me
#    query: SELECT username, password_hash, salt FROM mqtt_user WHERE username = ${username}
#    tenant: default
#    groupsColumn: none
#  protocol-mqtt:
#    maxPacketBytes: 16777216        # the largest PUBLISH
#    maxControlBytes: 1048576        # the largest other packet, and the largest properties of a PUBLISH.
#                                    # If only maxPacketBytes is set, this takes its value
#    maxInboundTopicAliases: 64      # the number of topic aliases that a client may set
#    maxOutboundTopicAliases: 64     # the number of topic aliases in deliveries to a client that accepts them
#    responseInformation: "responses/{client_id}" # the prefix of response topics, sent to clients that request it
#    sharedStrategy: round_robin     # how a shared subscription selects a member; or sticky, hash_clientid, hash_topic
#    sharedGroupStrategies: "billing=hash_clientid, standby=sticky" # an example of strategies for single groups
#    topicRewrite: "all old/# ^old/(.+)$ factory/$1" # an example; see docs/administration/topic-rewriting.md
#    autoSubscribe: "commands/${clientid} qos=1" # an example of a subscription that every client gets
#  storage-s3:                       # an example for remoteStorage.store: s3
#    endpoint: http://minio:9000
#    bucket: mortise
#    accessKeyId: mortise
#    secretAccessKey: change-me
#  tracing-otlp:                     # exports spans to OpenTelemetry; the plugin runs only if this section is present.
#                                    # See docs/administration/tracing.md
#    endpoint: http://collector:4318
