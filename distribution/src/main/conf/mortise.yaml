# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# Configuration of a Mortise broker. The lines that begin with '#' and a key show the defaults.
# An unknown key is refused at start, with its line and the nearest key that there is. Durations and sizes are numbers in
# the unit that the key ends with, or have their own: 30s, 12h, 7d; 64kB, 16MB, 2GB (of 1024).
# Relative paths start in the folder that holds conf/; docs/administration/configuration.md lists the exceptions.
# Environment variables win over this file: MORTISE_LISTENERS__MQTT__PORT is the port of listeners.mqtt.

# Where the broker keeps everything is told to the launcher: --data or MORTISE_DATA; the default is data/ beside conf/.

# This node in its cluster; fixed once there is data.
# nodeId: 0

# What this node does. Nodes with fewer roles are not supported yet.
# roles: [meta, journal, broker]

# Threads that each protocol plugin gets for its connections; by default the smaller of 2 and the cores.
# eventLoops: 2

# Where clients reach the broker: loopback only, until there are users and security.anonymous is false.
# See docs/administration/listeners.md.
listeners:
#  mqtt:
#    enabled: true                   # false: its port stays closed
#    bind: [127.0.0.1, "::1"]        # addresses; 0.0.0.0 is every IPv4 one
#    port: 1883                      # each protocol's usual port
#    advertised: broker.example:1883 # what clients are told, host or host:port; without it, where the listener is
#    maxConnections: 100000          # at once; one more is closed as it comes
#    tls:                            # PEM files, relative to the folder that holds conf/; without this section: plain
#      certificate: conf/server.crt  # renewed files are used without a restart
#      key: conf/server.key
#      clients: conf/clients.crt     # authorities whose certificates clients may show instead of a password (AMQP: EXTERNAL)
#      requireClientCertificate: false # true: no client without one
#  mqtt-ws:                          # an example of one more listener: a name of your own, and the protocol
#    protocol: mqtt
#    port: 8084
#    websocket:                      # or just true
#      path: /mqtt                   # without it: every path
#      origins: [https://app.example] # web pages that may connect; without it all, but only local ones while security.anonymous is true
#    proxyProtocol:                  # every connection begins with a PROXY header, version 1 or 2
#      from: [10.0.0.0/8]            # and comes from one of these addresses
#  kafka:
#    bind: [127.0.0.1, "::1"]
#    port: 9092
#  amqp:
#    bind: [127.0.0.1, "::1"]
#    port: 5672
#  amqp-management:                  # RabbitMQ's HTTP API, as rabbitmqadmin, exporters and Terraform speak it
#    bind: [127.0.0.1, "::1"]
#    port: 15672
#  amqp-prometheus:                  # metrics by RabbitMQ's names, for its dashboards
#    bind: [127.0.0.1, "::1"]
#    port: 15692
#  rocketmq:                         # name server and broker in one; also listens two ports below (the VIP channel)
#    bind: [127.0.0.1, "::1"]
#    port: 9876                      # without this line, a free one if 9876 is taken
#  rocketmq-grpc:                    # for RocketMQ's 5.x clients
#    bind: [127.0.0.1, "::1"]
#    port: 8081                      # without this line, a free one if 8081 is taken
#  kafka-connect:                    # Kafka Connect's REST API, once the plugin connector-kafka-connect is installed
#    bind: [127.0.0.1, "::1"]
#    port: 8083
#  admin:
#    bind: [127.0.0.1, "::1"]
#    port: 8080                      # also MQTT over WebSocket at /mqtt, for those whom an MQTT listener lets in; 'websocket: true' for all, false for nobody

topics:
  # In force where a topic has no value of its own; `mortise topic describe` shows both.
  defaults:
#    partitions: 4                   # at most 10000
#    durability: DISK                # DISK forced to the device, OS handed to the system, MEMORY: in memory is enough
#    storage.engine: segment         # which storage plugin keeps it (segment, memory, rocksdb); fixed when the topic is created
#    retention.ms: 604800000         # -1: for ever
#    retention.bytes: -1             # per partition; -1: no bound
#    segment.bytes: 67108864         # about how much retention drops at once; 1 MB to 1 GB
#    max.message.bytes: 1048588      # largest record batch of a Kafka client; another value also limits what others publish; at most 100 MB
#    message.timestamp.type: CreateTime # or LogAppendTime
#    cleanup.policy: delete          # or compact: the last record of each key stays; or both
  # Topics that come into being because someone uses them.
  autoCreate:
#    enabled: true
#    limit: 1000                     # per tenant, and twice as many for names unlike the others; the rest goes to the catch-all topic `mqtt`

# Messages that wait until they are due or committed. Beyond a limit, only that topic or tenant is refused.
heldMessages:
#  maxPerTopic: 20000000             # each message takes its size on disk, and 12 to 24 bytes of heap
#  maxPerTenant: 100000000

# Memory and housekeeping of the logs of this node.
logs:
#  directories: []                   # more directories for logs, each on a disk of its own, e.g. [/disk2/mortise, /disk3/mortise]; a new partition goes
#                                    # where the fewest are, data/ included, and stays there; a disk that fails takes only its own along.
#                                    # Relative ones lie in the folder that holds conf/, and ~/ is the home folder. See docs/administration/disks.md
#  ringBytes: 67108864               # memory for what was written last, all partitions together; who reads that needs no disk; from 1 MB, by default at most a third of the direct memory
#  unwrittenBytes: 33554432          # accepted and not written yet, per storage engine and directory; beyond it producers wait; at most ringBytes, by default at most half
#  snapshotBytes: 16777216           # a partition's state is kept after so much, so a start reads no more of it than that; from 1 MB
#  producerExpirySeconds: 86400      # an idempotent Kafka producer that was silent for so long is forgotten
#  retentionCheckSeconds: 30         # how often is looked for what retention lets go
#  compactionCheckSeconds: 15        # how often is looked for what key compaction is worth it for
#  compactionMapBytes: 25165824      # memory for the keys that one compaction takes in, while it runs; from 1 MB

# Where persistent sessions are that nobody uses just now. They are always in logs of their own, and made anew from there.
state:
#  index: memory                     # on the heap; rocksdb: in the plugin storage-rocksdb, so that very many sleeping sessions cost no heap and a start reads what is new only

security:
  # Clients that show no credential: let in, and judged by the rules. Must be false to listen beyond loopback, and there
  # must be a user. A file users.yaml beside this one adds users and rules at start: see docs/administration/users-and-rules.md.
#  anonymous: true
  # With "authoritative", each start also removes the users and rules that users.yaml does not have, and resets passwords.
#  usersFile: additive
  # Whether plugins that did not come with the broker must be signed by a key in keys/ beside this file (NAME.pem). A
  # signature that fits no key there is refused in any case: see docs/administration/plugins.md.
#  requireSignedPlugins: false

# Who carries the metadata. With ratis, nodes share topics, users and rules; each partition is still kept by the one node that
# created it, and is not replicated yet. A node with data becomes the first of a group by this section alone, and never goes back.
metadata:
#  carrier: local                    # a log on this disk; ratis: Apache Ratis, for two nodes and more
#  clusterId: 22 characters          # ratis: the same on every node; cluster.id in data/meta.properties of the first
#  peers: [0@host0:9100, 1@host1:9100, 2@host2:9100] # ratis: every node; the ports must be closed to strangers

# An example of a cluster of three or five nodes that replicate all data. The section is the same on every node; only
# nodeId differs. It cannot be combined with 'metadata.carrier: ratis'. See docs/administration/configuration.md.
#cluster:
#  peers: [0@host0:9100, 1@host1:9100, 2@host2:9100] # every node as id@host:port; each also uses the next port
#  key: cluster.key                  # beside this file, from `mortise cluster key`; optional if all peers are on loopback
#  electionTimeoutMillis: 1000       # an election starts after 1 to 2 times this long without a leader; 300 to 60000
#  maxRaftLogBytes: 1GB              # the Raft log that is kept for an absent node; beyond it, that node copies the logs
#  copyBytesPerSecond: 100MB         # the rate of such a copy, which must exceed the rate at which clients write

# What settings of connectors may refer to instead of holding a secret, as ${file:db.properties:password} and
# ${env:MORTISE_SECRET_DB}. Who may create a connector may use all of it: see docs/connectors/README.md.
connectors:
#  secretDirectories: [conf/secrets]  # files below these, by default the folder secrets beside this file
#  secretVariables: [MORTISE_SECRET_] # environment variables whose names begin so

# What the broker tells about itself: see docs/administration/monitoring.md.
monitoring:
#  sysIntervalSeconds: 10            # how often the MQTT topics below $SYS/broker/ are brought up to date; 0: there are none
#  oldTransactionSeconds: 300        # an open transaction of this age raises an alarm

# Settings of plugins, by their id; each plugin's README lists them.
plugins:
#  auth-builtin:
#    iterations: 210000
#  auth-jwt:                         # JSON Web Tokens as passwords; runs only where this is here
#    keys: https://id.example/jwks   # or file:/etc/mortise/issuer.pem; or instead of it `secret`
#    audience: mortise
#  protocol-mqtt:
#    maxPacketBytes: 16777216        # the largest PUBLISH
#    maxControlBytes: 1048576        # the largest other packet, and the largest properties of a PUBLISH; follows maxPacketBytes if only that is set
#    maxInboundTopicAliases: 64      # topic aliases that a client may set
#    maxOutboundTopicAliases: 64     # and that its deliveries use, if it accepts them
#    responseInformation: "responses/{client_id}" # told to clients that ask where their response topics begin
#    sharedStrategy: round_robin     # for shared subscriptions; or sticky, hash_clientid, hash_topic
#    sharedGroupStrategies: "billing=hash_clientid, standby=sticky"
#  tracing-otlp:                     # spans for OpenTelemetry; runs only where this is here: docs/administration/tracing.md
#    endpoint: http://collector:4318
