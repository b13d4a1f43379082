# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# The routes of the feature operations. The broker merges this fragment into the kernel's openapi.yaml.
paths:

  /topics/{name}/history:
    parameters: [{$ref: '#/components/parameters/name'}]
    get:
      operationId: getTopicHistory
      tags: [topics]
      summary: Get the recent rates of a topic
      parameters: [{$ref: '#/components/parameters/tenant'}]
      responses:
        '200': {description: OK, content: {application/json: {schema: {$ref: '#/components/schemas/History'}}}}
        default: {$ref: '#/components/responses/Refused'}

  /topics/{name}/flow:
    parameters: [{$ref: '#/components/parameters/name'}]
    get:
      operationId: getTopicFlow
      tags: [topics]
      summary: Get the writers and readers of a topic, with their rates
      description: Needs `describe` on the topic. Clients need `describe` on the cluster resource `broker`.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      responses:
        '200': {description: OK, content: {application/json: {schema: {$ref: '#/components/schemas/TopicFlow'}}}}
        default: {$ref: '#/components/responses/Refused'}

  /topics/{name}/consumers:
    parameters: [{$ref: '#/components/parameters/name'}]
    get:
      operationId: listTopicConsumers
      tags: [topics]
      summary: List the groups, queues, connectors and MQTT subscribers that read a topic
      description: Needs `describe` on the topic. Subscribers and sessions need `describe` on the cluster resource `broker`.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/after'}
        - {$ref: '#/components/parameters/search'}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [consumers, next, waitingSessions]
                properties:
                  consumers: {type: array, items: {$ref: '#/components/schemas/TopicConsumer'}}
                  next: {$ref: '#/components/schemas/Next'}
                  waitingSessions: {type: array, items: {type: string}, description: 'On the first page, up to 100 persistent sessions with messages pending in the topic'}
        default: {$ref: '#/components/responses/Refused'}

  /transactions:
    get:
      operationId: listTransactions
      tags: [topics]
      summary: List the open transactions of each partition
      description: Lists the transactions in topics that the caller may describe. `search` matches the topic name.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/after'}
        - {$ref: '#/components/parameters/search'}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [transactions, next]
                properties:
                  transactions: {type: array, items: {$ref: '#/components/schemas/Transaction'}}
                  next: {$ref: '#/components/schemas/Next'}
        default: {$ref: '#/components/responses/Refused'}

  /messages:
    get:
      operationId: readMessages
      tags: [messages]
      summary: Read messages
      description: Needs `read` on the topic. Messages that the caller may not read are omitted.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - name: topic
          in: query
          required: true
          schema: {type: string}
          description: A topic name, or an MQTT topic or filter whose first level is a topic name
        - {name: key, in: query, schema: {type: string}, description: Return only records with exactly this key}
        - name: contains
          in: query
          schema: {type: string}
          description: Return only messages whose key, value or headers contain this text (case-sensitive)
        - {name: partition, in: query, schema: {type: integer, minimum: 0}}
        - name: from
          in: query
          schema: {type: string}
          description: 'Where to start reading: `start`, `end`, an offset, a time (2026-12-19T18:00:00Z) or the `next` of an earlier response. If omitted, the newest messages are returned'
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 10000, default: 100}}
        - name: bytes
          in: query
          schema: {type: integer, minimum: 1, maximum: 8388608, default: 1048576}
          description: Maximum total size of the values. The first message is returned regardless of its size
        - {$ref: '#/components/parameters/valueBytes'}
        - name: wait
          in: query
          schema: {type: integer, minimum: 0, maximum: 30, default: 0}
          description: With `from`, the number of seconds to wait for a message
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [topic, messages, next, end, partial]
                properties:
                  topic: {type: string}
                  messages: {type: array, items: {$ref: '#/components/schemas/Message'}, description: Oldest first}
                  next: {type: string, description: The value to pass as `from` in the next request}
                  end: {type: boolean, description: True if there are no more messages to read}
                  partial: {type: boolean, description: 'Without `from`: true if the search stopped before it reached the start of the topic'}
            text/event-stream:
              schema:
                type: string
                description: 'Each event has the JSON response as its `data` and the `next` value as its `id`. An error is sent as `event: error`'
        default: {$ref: '#/components/responses/Refused'}
    post:
      operationId: publishMessages
      x-discards: never
      tags: [messages]
      summary: Publish one or more messages
      description: Responds when all messages are as durable as their topics require. Needs `write` on the topic. A message without a `traceparent` header inherits the request's `traceparent`, `tracestate` and `baggage`.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {oneOf: [{$ref: '#/components/schemas/NewMessage'}, {type: array, items: {$ref: '#/components/schemas/NewMessage'}}]}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [messages]
                properties:
                  messages:
                    type: array
                    items:
                      type: object
                      required: [topic, partition, offset]
                      properties:
                        topic: {type: string}
                        partition: {type: integer}
                        offset: {type: integer, format: int64, description: '-1 for a reserved topic such as $SYS/a, which is not stored'}
        default: {$ref: '#/components/responses/Refused'}

  /retained:
    get:
      operationId: listRetained
      tags: [messages]
      summary: List retained messages without their values
      description: Lists the messages whose MQTT topic the caller may read. A page may have fewer rows than `limit` even if more pages follow.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}, description: Maximum number of rows per page}
        - {$ref: '#/components/parameters/after'}
        - {name: filter, in: query, schema: {type: string}, description: An MQTT topic filter; `#` by default}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [retained, next]
                properties:
                  retained: {type: array, items: {$ref: '#/components/schemas/Retained'}}
                  next: {$ref: '#/components/schemas/Next'}
        default: {$ref: '#/components/responses/Refused'}
    delete:
      operationId: deleteRetained
      x-discards: guarded
      x-preview: deleteRetainedWithPreview
      tags: [messages]
      summary: Delete the retained messages that match a filter
      description: Deletes the messages whose MQTT topic the caller may write to. Subscribers are not notified.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {name: filter, in: query, required: true, schema: {type: string}, description: 'An MQTT topic, or a filter with + and #'}
      responses:
        '200': {$ref: '#/components/responses/RetainedDeletion'}
        default: {$ref: '#/components/responses/Refused'}

  /retained/delete:
    post:
      operationId: deleteRetainedWithPreview
      x-discards: guarded
      tags: [messages]
      summary: Preview or confirm the deletion of retained messages
      description: Like `DELETE /retained`.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {name: filter, in: query, required: true, schema: {type: string}, description: 'An MQTT topic, or a filter with + and #'}
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/DeletionRequest'}}}
      responses:
        '200': {$ref: '#/components/responses/RetainedDeletion'}
        default: {$ref: '#/components/responses/Refused'}

  /retained/{name}:
    parameters: [{$ref: '#/components/parameters/name'}]
    get:
      operationId: getRetained
      tags: [messages]
      summary: Show the retained message of an MQTT topic
      description: Needs `read` on the MQTT topic.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [topic, timestamp, qos, valueBytes, expires, headers]
                properties:
                  topic: {type: string, description: The MQTT topic of the message}
                  timestamp: {type: integer, format: int64, description: Milliseconds since the Unix epoch}
                  qos: {type: integer}
                  valueBytes: {type: integer}
                  expires: {type: [integer, 'null'], format: int64, description: 'Milliseconds since the Unix epoch, or null if the message never expires'}
                  value: {type: [string, 'null']}
                  valueBase64: {type: string, contentEncoding: base64, description: Replaces `value` if the value is not valid UTF-8}
                  headers: {type: array, items: {$ref: '#/components/schemas/Header'}}
        default: {$ref: '#/components/responses/Refused'}

  /delayed:
    get:
      operationId: listDelayedTopics
      tags: [messages]
      summary: List the topics that have delayed messages
      description: Lists the topics that the caller may describe.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/after'}
        - {$ref: '#/components/parameters/search'}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [delayed, next]
                properties:
                  delayed: {type: array, items: {$ref: '#/components/schemas/DelayedTopic'}}
                  next: {$ref: '#/components/schemas/Next'}
        default: {$ref: '#/components/responses/Refused'}

  /delayed/{name}:
    parameters: [{$ref: '#/components/parameters/name'}]
    get:
      operationId: listDelayedMessages
      tags: [messages]
      summary: List a topic's delayed messages by due time
      description: A page is limited to about 8 MB. Needs `read` on the topic.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}, description: Maximum number of rows per page}
        - {$ref: '#/components/parameters/after'}
        - {$ref: '#/components/parameters/valueBytes'}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [messages, next]
                properties:
                  messages: {type: array, items: {$ref: '#/components/schemas/DelayedMessage'}}
                  next: {$ref: '#/components/schemas/Next'}
        default: {$ref: '#/components/responses/Refused'}
    delete:
      operationId: cancelDelayedMessages
      x-discards: guarded
      x-preview: cancelDelayedMessagesWithPreview
      tags: [messages]
      summary: Discard all delayed messages of a topic
      description: Needs `delete` on the topic.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
      responses:
        '200': {$ref: '#/components/responses/Cancellation'}
        default: {$ref: '#/components/responses/Refused'}

  /delayed/{name}/delete:
    parameters: [{$ref: '#/components/parameters/name'}]
    post:
      operationId: cancelDelayedMessagesWithPreview
      x-discards: guarded
      tags: [messages]
      summary: Preview or confirm the cancellation of a topic's delayed messages
      description: Like `DELETE /delayed/{name}`.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/DeletionRequest'}}}
      responses:
        '200': {$ref: '#/components/responses/Cancellation'}
        default: {$ref: '#/components/responses/Refused'}

  /delayed/{name}/{id}:
    parameters: [{$ref: '#/components/parameters/name'}, {$ref: '#/components/parameters/id'}]
    delete:
      operationId: cancelDelayedMessage
      x-discards: guarded
      x-preview: cancelDelayedMessageWithPreview
      tags: [messages]
      summary: Discard one delayed message
      description: Needs `delete` on the topic.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
      responses:
        '200': {$ref: '#/components/responses/Cancellation'}
        default: {$ref: '#/components/responses/Refused'}

  /delayed/{name}/{id}/delete:
    parameters: [{$ref: '#/components/parameters/name'}, {$ref: '#/components/parameters/id'}]
    post:
      operationId: cancelDelayedMessageWithPreview
      x-discards: guarded
      tags: [messages]
      summary: Preview or confirm the cancellation of one delayed message
      description: Like `DELETE /delayed/{name}/{id}`.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/DeletionRequest'}}}
      responses:
        '200': {$ref: '#/components/responses/Cancellation'}
        default: {$ref: '#/components/responses/Refused'}

  /clients:
    get:
      operationId: listClients
      tags: [clients]
      summary: List connected clients
      description: '`search` also matches the address and the user. Needs `describe` on the cluster resource `broker`.'
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/after'}
        - {$ref: '#/components/parameters/search'}
        - {name: sort, in: query, schema: {type: string, enum: [name, rate, messagesIn, messagesOut, bytesIn, bytesOut]}, description: 'Orders by a figure, highest first. A row whose figure changes may be skipped or repeated between pages'}
        - {name: protocol, in: query, schema: {type: string}, description: 'Return only clients of this protocol, such as mqtt, kafka or amqp'}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [clients, next]
                properties:
                  clients: {type: array, items: {$ref: '#/components/schemas/Client'}}
                  next: {$ref: '#/components/schemas/Next'}
        default: {$ref: '#/components/responses/Refused'}

  /clients/{id}:
    parameters: [{$ref: '#/components/parameters/id'}]
    get:
      operationId: getClient
      tags: [clients]
      summary: Show a client and its activity
      description: Needs `describe` on the cluster resource `broker`.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: '#/components/schemas/Client'}
                  - type: object
                    required: [subscriptions, inFlight, will, details]
                    properties:
                      subscriptions:
                        type: array
                        items:
                          type: object
                          required: [name, detail]
                          properties:
                            name: {type: string, description: 'A filter, queue, topic or group'}
                            detail: {type: string, description: Human-readable details}
                      inFlight: {type: integer, description: The number of messages sent but not yet acknowledged}
                      will: {oneOf: [{$ref: '#/components/schemas/Will'}, {type: 'null'}]}
                      details: {$ref: '#/components/schemas/Texts', description: Human-readable details}
        default: {$ref: '#/components/responses/Refused'}
    delete:
      operationId: closeClient
      x-discards: never
      tags: [clients]
      summary: Close a connection
      description: 'Has the same effect as a connection failure: the will is published, the session is kept, and unacknowledged messages are requeued. Needs `delete` on the cluster resource `clients`.'
      parameters: [{$ref: '#/components/parameters/tenant'}]
      responses:
        '200': {$ref: '#/components/responses/Done'}
        default: {$ref: '#/components/responses/Refused'}

  /clients/{id}/history:
    parameters: [{$ref: '#/components/parameters/id'}]
    get:
      operationId: getClientHistory
      tags: [clients]
      summary: Get the recent rates of a client
      parameters: [{$ref: '#/components/parameters/tenant'}]
      responses:
        '200': {description: OK, content: {application/json: {schema: {$ref: '#/components/schemas/History'}}}}
        default: {$ref: '#/components/responses/Refused'}

  /sessions:
    get:
      operationId: listSessions
      tags: [clients]
      summary: List sessions
      description: Needs `describe` on the cluster resource `broker`.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/after'}
        - {name: sort, in: query, schema: {type: string, enum: [name, backlog]}, description: '`backlog` puts the largest first, and is refused if more than 10 000 sessions match'}
        - {$ref: '#/components/parameters/search'}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [sessions, next]
                properties:
                  sessions:
                    type: array
                    items:
                      allOf:
                        - {$ref: '#/components/schemas/Session'}
                        - {type: object, required: [subscriptions], properties: {subscriptions: {type: integer}}}
                  next: {$ref: '#/components/schemas/Next'}
        default: {$ref: '#/components/responses/Refused'}

  /sessions/delete:
    post:
      operationId: deleteSessions
      x-discards: guarded
      tags: [clients]
      summary: Delete or count the sessions that match a filter
      description: A session must meet all conditions, and at least one is required. Pending wills are published. Needs `delete` on the cluster resource `clients`; a dry run needs `describe` on the cluster resource `broker` instead.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                prefix: {type: string, description: The literal beginning of the client id}
                pattern: {type: string, maxLength: 256, description: 'The whole client id, in which `*` matches any text and `?` one character'}
                user: {type: string, description: The user who connected last}
                disconnectedSeconds: {type: integer, minimum: 0, description: The minimum time since the last connection ended}
                includeConnected: {type: boolean, default: false, description: 'Also selects sessions whose client is connected, and closes these clients'}
                dryRun: {type: boolean, default: false, description: The same as `preview`}
                preview: {$ref: '#/components/schemas/Preview'}
                bounds: {$ref: '#/components/schemas/Bounds'}
              additionalProperties: false
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [sessions]
                properties:
                  sessions: {type: integer, format: int64, description: 'The number of sessions that were deleted, or that match in a dry run'}
                  examples: {type: array, items: {type: string}, description: The first 20 client ids of a dry run}
                  loss: {$ref: '#/components/schemas/Loss'}
        default: {$ref: '#/components/responses/Refused'}

  /sessions/{name}:
    parameters: [{$ref: '#/components/parameters/name'}]
    get:
      operationId: getSession
      tags: [clients]
      summary: Show the session of a client id
      description: Needs `describe` on the cluster resource `broker`.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: '#/components/schemas/Session'}
                  - type: object
                    required: [subscriptions, will, inFlightMessages]
                    properties:
                      exclusive: {type: array, items: {type: string}, description: The filters that the session has claimed.}
                      subscriptions: {type: array, items: {type: string}}
                      will: {oneOf: [{$ref: '#/components/schemas/Will'}, {type: 'null'}]}
                      inFlightMessages:
                        type: array
                        items:
                          type: object
                          description: Topic, partition and offset are null for a retained message or a message of a shared subscription
                          required: [packetId, qos, state, topic, partition, offset]
                          properties:
                            packetId: {type: integer}
                            qos: {type: integer}
                            state: {type: string, enum: [reserved, sent, received]}
                            topic: {type: [string, 'null']}
                            partition: {type: [integer, 'null']}
                            offset: {type: [integer, 'null'], format: int64}
                        description: At most 1000 messages are listed
        default: {$ref: '#/components/responses/Refused'}
    delete:
      operationId: deleteSession
      x-discards: guarded
      x-preview: deleteSessionWithPreview
      tags: [clients]
      summary: Delete a session
      description: Disconnects the session's client and publishes a pending will. Needs `delete` on the cluster resource `clients`.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      responses:
        '200': {$ref: '#/components/responses/Deletion'}
        default: {$ref: '#/components/responses/Refused'}

  /sessions/{name}/delete:
    parameters: [{$ref: '#/components/parameters/name'}]
    post:
      operationId: deleteSessionWithPreview
      x-discards: guarded
      tags: [clients]
      summary: Preview or confirm the deletion of a session
      description: Like `DELETE /sessions/{name}`.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/DeletionRequest'}}}
      responses:
        '200': {$ref: '#/components/responses/Deletion'}
        default: {$ref: '#/components/responses/Refused'}

  /attention:
    get:
      operationId: listAttention
      tags: [broker]
      summary: List what needs attention
      description: The most urgent kind comes first, and at most 100 entries of each. An entry needs `describe` on its resource; alarms, refused publishers and full queues need it on the cluster resource `broker`.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [entries]
                properties:
                  staleSeconds: {type: integer, format: int64, description: 'Present if the broker has failed to update the list for a minute or more: the time since the last update'}
                  entries:
                    type: array
                    items:
                      type: object
                      required: [kind, name, cause, ageSeconds, remedy, link]
                      properties:
                        kind: {type: string, x-extensible-enum: [alarm, connector-failed, connector-retrying, backlog-dropped, backlog-near-limit, publisher-refused, queue-full, group-stuck, queue-stuck, messages-returning, queue-growing, connector-without-author]}
                        name: {type: string, description: The affected resource}
                        cause: {type: string}
                        ageSeconds: {type: integer, format: int64}
                        remedy: {type: string}
                        link: {type: string, description: 'The address of a page of the console, from its `#` on'}
        default: {$ref: '#/components/responses/Refused'}

  /groups:
    get:
      operationId: listGroups
      tags: [groups]
      summary: List consumer groups
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/after'}
        - {$ref: '#/components/parameters/search'}
        - {name: sort, in: query, schema: {type: string, enum: [name, rate, messagesIn, messagesOut, lag, growth]}, description: 'Orders by a figure, highest first. A row whose figure changes may be skipped or repeated between pages'}
        - {$ref: '#/components/parameters/groupProtocol'}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [groups, next]
                properties:
                  groups:
                    type: array
                    items:
                      allOf:
                        - {$ref: '#/components/schemas/Group'}
                        - {type: object, required: [members], properties: {members: {type: integer}}}
                  next: {$ref: '#/components/schemas/Next'}
                  stoppedPlugins: {type: array, items: {type: string}, description: The plugins whose groups are missing because they do not run}
        default: {$ref: '#/components/responses/Refused'}

  /groups/{name}:
    parameters: [{$ref: '#/components/parameters/name'}]
    get:
      operationId: getGroup
      tags: [groups]
      summary: Show a consumer group
      description: Needs `describe` on the group.
      parameters: [{$ref: '#/components/parameters/tenant'}, {$ref: '#/components/parameters/groupProtocol'}]
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: '#/components/schemas/Group'}
                  - type: object
                    required: [members, positions]
                    properties:
                      members:
                        type: array
                        items:
                          type: object
                          required: [name, address, assignments]
                          properties:
                            name: {type: string}
                            address: {type: string}
                            assignments:
                              type: array
                              description: Empty for RocketMQ, whose clients assign the partitions themselves
                              items: {type: object, required: [topic, partition], properties: {topic: {type: string}, partition: {type: integer}}}
                      positions:
                        type: array
                        items:
                          type: object
                          required: [topic, partition, offset, end, lag]
                          properties:
                            topic: {type: string}
                            partition: {type: integer}
                            offset: {type: integer, format: int64}
                            end: {type: integer, format: int64, description: 'The end offset, or -1 if the partition is unavailable. The lag is then unknown, and given as 0'}
                            lag: {type: integer, format: int64}
                            lagKnown: {type: boolean}
                            stalled: {type: boolean}
                      uncommitted:
                        type: array
                        description: The partitions with records in which the group has no offset, although it has one in the same topic. Its lag there counts from where its consumers began, or from the start if none is known to have read them
                        items:
                          type: object
                          required: [topic, partition, offset, end, lag, stalled]
                          properties:
                            topic: {type: string}
                            partition: {type: integer}
                            offset: {type: integer, format: int64, description: 'Where its consumers began, or else the start of the log'}
                            end: {type: integer, format: int64}
                            lag: {type: integer, format: int64}
                            lagKnown: {type: boolean, description: 'False if a member reads from an unknown offset. The lag is then given as 0'}
                            stalled: {type: boolean}
        default: {$ref: '#/components/responses/Refused'}
    delete:
      operationId: deleteGroup
      x-discards: guarded
      x-preview: deleteGroupWithPreview
      tags: [groups]
      summary: Delete a consumer group
      description: Refused with 409 while the group has members. Needs `delete` on the group.
      parameters: [{$ref: '#/components/parameters/tenant'}, {$ref: '#/components/parameters/groupProtocol'}]
      responses:
        '200': {$ref: '#/components/responses/Deletion'}
        default: {$ref: '#/components/responses/Refused'}

  /groups/{name}/delete:
    parameters: [{$ref: '#/components/parameters/name'}]
    post:
      operationId: deleteGroupWithPreview
      x-discards: guarded
      tags: [groups]
      summary: Preview or confirm the deletion of a consumer group
      description: Like `DELETE /groups/{name}`.
      parameters: [{$ref: '#/components/parameters/tenant'}, {$ref: '#/components/parameters/groupProtocol'}]
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/DeletionRequest'}}}
      responses:
        '200': {$ref: '#/components/responses/Deletion'}
        default: {$ref: '#/components/responses/Refused'}

  /groups/{name}/history:
    parameters: [{$ref: '#/components/parameters/name'}]
    get:
      operationId: getGroupHistory
      tags: [groups]
      summary: Get the recent rates of a group
      parameters: [{$ref: '#/components/parameters/tenant'}, {$ref: '#/components/parameters/groupProtocol'}]
      responses:
        '200': {description: OK, content: {application/json: {schema: {$ref: '#/components/schemas/History'}}}}
        default: {$ref: '#/components/responses/Refused'}

  /groups/{name}/reset:
    parameters: [{$ref: '#/components/parameters/name'}]
    post:
      operationId: resetGroup
      x-discards: guarded
      tags: [groups]
      summary: Reset a consumer group's offsets
      description: Refused with 409 while the group has members, unless the request is a preview. A target outside the log is clamped to the log's start or end. Needs `read` on the group and the topics.
      parameters: [{$ref: '#/components/parameters/tenant'}, {$ref: '#/components/parameters/groupProtocol'}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/GroupTarget'}}}}
      responses:
        '200': {description: OK, content: {application/json: {schema: {$ref: '#/components/schemas/GroupMoves'}}}}
        default: {$ref: '#/components/responses/Refused'}

  /groups/{name}/create:
    parameters: [{$ref: '#/components/parameters/name'}]
    post:
      operationId: createGroup
      x-discards: never
      tags: [groups]
      summary: Create a consumer group at a position
      description: The body must name a `topic`. The protocol is `kafka` by default. Refused with 409 if the group exists. Needs `read` on the group and the topic.
      parameters: [{$ref: '#/components/parameters/tenant'}, {$ref: '#/components/parameters/groupProtocol'}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/GroupTarget'}}}}
      responses:
        '200': {description: OK, content: {application/json: {schema: {$ref: '#/components/schemas/GroupMoves'}}}}
        default: {$ref: '#/components/responses/Refused'}

  /groups/{name}/delete-offsets:
    parameters: [{$ref: '#/components/parameters/name'}]
    post:
      operationId: deleteGroupOffsets
      x-discards: guarded
      tags: [groups]
      summary: Delete a consumer group's offsets in one topic
      description: Refused with 409 while the group reads the topic, or for RocketMQ while it has members. Needs `delete` on the group and `read` on the topic.
      parameters: [{$ref: '#/components/parameters/tenant'}, {$ref: '#/components/parameters/groupProtocol'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [topic]
              properties: {topic: {type: string}, preview: {$ref: '#/components/schemas/Preview'}, bounds: {$ref: '#/components/schemas/Bounds'}}
              additionalProperties: false
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [partitions, lag]
                properties: {partitions: {type: integer}, lag: {type: integer, format: int64, description: The records that the group has not read in them}, loss: {$ref: '#/components/schemas/Loss'}}
        default: {$ref: '#/components/responses/Refused'}

  /queues:
    get:
      operationId: listQueues
      tags: [queues]
      summary: List queues
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/after'}
        - {$ref: '#/components/parameters/search'}
        - {name: sort, in: query, schema: {type: string, enum: [name, rate, messagesIn, messagesOut, backlog, growth]}, description: 'Orders by a figure, highest first. A row whose figure changes may be skipped or repeated between pages'}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [queues, next]
                properties: {queues: {type: array, items: {$ref: '#/components/schemas/Queue'}}, next: {$ref: '#/components/schemas/Next'}}
        default: {$ref: '#/components/responses/Refused'}

  /queues/{name}:
    parameters: [{$ref: '#/components/parameters/name'}]
    get:
      operationId: getQueue
      tags: [queues]
      summary: Show a queue
      description: Needs `describe` on the queue.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: '#/components/schemas/Queue'}
                  - type: object
                    required: [filters, details]
                    properties:
                      filters: {type: array, items: {type: string}, description: The address filters that the queue reads}
                      details: {$ref: '#/components/schemas/Texts', description: Human-readable details}
        default: {$ref: '#/components/responses/Refused'}

  /queues/{name}/consumers:
    parameters: [{$ref: '#/components/parameters/name'}]
    get:
      operationId: listQueueConsumers
      tags: [queues]
      summary: List the consumers of an AMQP queue
      description: Those that have been silent for longest come first. Needs `describe` on the queue and on the cluster resource `broker`.
      parameters: [{$ref: '#/components/parameters/tenant'}, {$ref: '#/components/parameters/limit'}]
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [consumers, total]
                properties:
                  total: {type: integer}
                  consumers:
                    type: array
                    items:
                      type: object
                      required: [name, client, address, active, acknowledges, prefetch, unacknowledged, silentMillis]
                      properties:
                        name: {type: string, description: 'The consumer tag, or empty for a channel that holds messages from basic.get'}
                        client: {type: string, description: The connection name; may be empty}
                        address: {type: string}
                        active: {type: boolean, description: False while it waits behind a single active consumer}
                        acknowledges: {type: boolean}
                        prefetch: {type: integer, description: 0 means no limit}
                        unacknowledged: {type: integer}
                        silentMillis: {type: integer, format: int64, description: How long it has held messages without settling any}
        default: {$ref: '#/components/responses/Refused'}

  /queues/{name}/history:
    parameters: [{$ref: '#/components/parameters/name'}]
    get:
      operationId: getQueueHistory
      tags: [queues]
      summary: Get the recent rates of a queue
      parameters: [{$ref: '#/components/parameters/tenant'}]
      responses:
        '200': {description: OK, content: {application/json: {schema: {$ref: '#/components/schemas/History'}}}}
        default: {$ref: '#/components/responses/Refused'}

  /queues/{name}/messages:
    parameters: [{$ref: '#/components/parameters/name'}]
    get:
      operationId: peekQueue
      tags: [queues]
      summary: Peek at the first ready messages
      description: Does not remove messages or count as a delivery. The response is limited to 8 MB of values. Needs `read` on the queue, or `describe` on the queue and `read` on the topics of the messages. A shared subscription always needs the latter.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - {$ref: '#/components/parameters/valueBytes'}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [messages]
                properties:
                  messages:
                    type: array
                    items:
                      allOf:
                        - {$ref: '#/components/schemas/Message'}
                        - type: object
                          properties:
                            death:
                              type: object
                              description: For a dead letter, the last time that it was dead-lettered
                              required: [reason, queue, count, time]
                              properties:
                                reason: {type: string, x-extensible-enum: [rejected, expired, maxlen, delivery_limit]}
                                queue: {type: string}
                                count: {type: integer, format: int64}
                                time: {type: integer, format: int64, description: Milliseconds since the Unix epoch}
        default: {$ref: '#/components/responses/Refused'}

  /queues/{name}/replay:
    parameters: [{$ref: '#/components/parameters/name'}]
    post:
      operationId: replayQueue
      x-discards: guarded
      tags: [queues]
      summary: Move a queue's dead letters back to their original queues
      description: A dead letter is removed once its copy is durable, and stays if its queue is full. Needs `read` on this queue and `write` on the original queues.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                limit: {type: [integer, 'null'], format: int64, minimum: 1, description: 'Maximum number of messages to replay. If omitted, all are replayed'}
                preview: {$ref: '#/components/schemas/Preview'}
                bounds: {$ref: '#/components/schemas/Bounds'}
              additionalProperties: false
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [replayed, skipped, skippedBecause]
                properties:
                  replayed: {type: integer, format: int64}
                  loss: {$ref: '#/components/schemas/Loss'}
                  duplicated: {type: integer, format: int64, description: 'The copied messages that expired or were purged here meanwhile. Absent if there are none'}
                  skipped: {type: integer, format: int64, description: The number of messages left in the queue}
                  skippedBecause:
                    type: object
                    additionalProperties: {type: integer, format: int64}
                    description: The number of skipped messages by reason
        default: {$ref: '#/components/responses/Refused'}

  /queues/{name}/move:
    parameters: [{$ref: '#/components/parameters/name'}]
    post:
      operationId: moveQueueMessages
      x-discards: guarded
      tags: [queues]
      summary: Move ready messages to another AMQP queue
      description: A message is removed once its copy is durable. The move ends when the other queue is full. Needs `read` on this queue and `write` on the other.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [to]
              properties:
                to: {type: string, description: The name of the other queue}
                force: {type: boolean, description: 'Also if this queue has consumers, or the other one is not durable, expires, has a selector, lets messages expire or is a stream with a retention'}
                limit: {type: [integer, 'null'], format: int64, minimum: 1, description: 'Only so many, the oldest first'}
                before: {type: [integer, 'null'], format: int64, description: 'Only those published before this time, in milliseconds since the Unix epoch'}
                preview: {$ref: '#/components/schemas/Preview'}
                bounds: {$ref: '#/components/schemas/Bounds'}
              additionalProperties: false
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [moved, skipped, skippedBecause]
                properties:
                  moved: {type: integer, format: int64}
                  duplicated: {type: integer, format: int64, description: 'The copied messages that expired or were purged here meanwhile. Absent if there are none'}
                  loss: {$ref: '#/components/schemas/Loss'}
                  skipped: {type: integer, format: int64, description: The selected messages that stay in the queue}
                  skippedBecause: {type: object, additionalProperties: {type: integer, format: int64}}
        default: {$ref: '#/components/responses/Refused'}

  /queues/{name}/import:
    parameters: [{$ref: '#/components/parameters/name'}]
    post:
      operationId: importQueueMessages
      x-discards: never
      tags: [queues]
      summary: Move messages from RabbitMQ's queue of the same name
      description: Moves messages for about two seconds; repeat it until none remain. A message is acknowledged in RabbitMQ once it is durable here. Needs `alter` on the broker and `write` on the queue.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [host, port, user, password]
              properties:
                host: {type: string}
                port: {type: integer, minimum: 1, maximum: 65535}
                tls: {type: boolean}
                ca: {type: [string, 'null'], description: 'The certificates to trust, as PEM; by default those of the JDK'}
                virtualHost: {type: string, default: /}
                user: {type: string}
                password: {type: string}
                subscribe: {type: boolean, description: 'Takes the messages with a consumer, which is faster. Never set it for an auto-delete queue, which RabbitMQ would delete with its messages'}
                useTimestamps: {type: boolean, description: Counts the time to live of a message from its timestamp property}
              additionalProperties: false
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [moved, remaining, restartedLifetimes]
                properties:
                  moved: {type: integer, format: int64}
                  remaining: {type: integer, format: int64, description: 'The ready messages in RabbitMQ, or -1 if they are unknown'}
                  restartedLifetimes: {type: integer, format: int64, description: 'The moved messages whose time to live starts again, because their age is unknown'}
                  obstacle: {type: string, description: Why no further message can be moved now. Absent if nothing prevents it}
        default: {$ref: '#/components/responses/Refused'}

  /schemas:
    get:
      operationId: summarizeSubjects
      tags: [schemas]
      summary: List the subjects with their latest versions
      description: Has those whose topics the caller may `describe`.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/after'}
        - {$ref: '#/components/parameters/search'}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [subjects, next, installed]
                properties:
                  subjects:
                    type: array
                    items:
                      type: object
                      required: [name, compatibility, versionCount, latest]
                      properties:
                        name: {type: string}
                        compatibility: {type: string}
                        versionCount: {type: integer, description: Without the soft-deleted versions}
                        latest: {$ref: '#/components/schemas/SchemaVersion'}
                  next: {$ref: '#/components/schemas/Next'}
                  installed: {type: boolean, description: False without the plugin schema-registry}
        default: {$ref: '#/components/responses/Refused'}

  /schemas/{name}:
    parameters: [{$ref: '#/components/parameters/name'}]
    get:
      operationId: getSubject
      tags: [schemas]
      summary: List a subject's versions
      description: Needs `describe` on the subject's topic.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [name, compatibility, versions]
                properties:
                  name: {type: string}
                  compatibility: {type: string}
                  versions: {type: array, items: {$ref: '#/components/schemas/SchemaVersion'}}
        default: {$ref: '#/components/responses/Refused'}

  /schemas/{name}/compare:
    parameters: [{$ref: '#/components/parameters/name'}]
    post:
      operationId: compareSchemas
      x-discards: never
      tags: [schemas]
      summary: Compare a version with another one or with a draft
      description: Stores nothing. Needs `describe` on the subject's topic.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [from]
              properties:
                from: {type: integer, description: A version}
                to: {type: integer, description: Another version}
                schema: {type: string, description: 'Instead of `to`, a draft with the type and references of `from`'}
              additionalProperties: false
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [from, to, backward, forward, refusals]
                properties:
                  from: {type: string, description: The source text}
                  to: {type: string}
                  backward: {type: array, items: {type: string}, description: Why a reader of `to` cannot read the values of `from`}
                  forward: {type: array, items: {type: string}, description: Why a reader of `from` cannot read the values of `to`}
                  refusals: {type: array, items: {type: string}, description: Why the subject's level would refuse the draft}
        default: {$ref: '#/components/responses/Refused'}

  /subjects:
    get:
      operationId: listSubjects
      tags: [schemas]
      summary: List the subjects with their schemas, as a manifest has them
      description: Has those whose topics the caller may `describe`. It is refused above 4 MB, and with 404 if the plugin schema-registry is not installed.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {name: prefix, in: query, schema: {type: string}, description: The start of the names}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [subjects]
                properties:
                  subjects: {type: array, items: {$ref: '#/components/schemas/Subject'}}
        default: {$ref: '#/components/responses/Refused'}
    post:
      operationId: declareSubjects
      x-discards: never
      tags: [schemas]
      summary: Add versions with their ids, and set compatibility levels
      description: Stores nothing if any subject is refused. Needs the rights that the registry's own API needs for each change.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Subject'}}}}
      responses:
        '200': {description: OK, content: {application/json: {schema: {$ref: '#/components/schemas/SubjectResults'}}}}
        default: {$ref: '#/components/responses/Refused'}

  /subjects/validate:
    post:
      operationId: validateSubjects
      x-discards: never
      tags: [schemas]
      summary: Check subjects without storing them
      description: Returns the changes or the error of each subject.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Subject'}}}}
      responses:
        '200': {description: OK, content: {application/json: {schema: {$ref: '#/components/schemas/SubjectResults'}}}}
        default: {$ref: '#/components/responses/Refused'}

  /schemas/import:
    post:
      operationId: importSchemas
      x-discards: never
      tags: [schemas]
      summary: Copy another schema registry with its ids
      description: Adds what is new, and answers when that is durable. A subject with a conflict is left as it is. Needs `alter` on the broker.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [url]
              properties:
                url: {type: string, description: The base of Confluent's API}
                user: {type: [string, 'null']}
                password: {type: [string, 'null']}
                token: {type: [string, 'null'], description: A bearer token in place of the user and password}
                ca: {type: [string, 'null'], description: 'The certificates to trust, as PEM; by default those of the JDK'}
                dryRun: {type: boolean, description: Stores nothing}
              additionalProperties: false
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [subjects, added, deleted, configured, problemCount, problems]
                properties:
                  subjects: {type: integer, description: The subjects in the source}
                  added: {type: integer, description: The new versions}
                  deleted: {type: integer, description: 'The earlier copies that are now soft-deleted, as in the source'}
                  configured: {type: integer, description: 'The changed configs, such as compatibility levels'}
                  problemCount: {type: integer, description: The subjects that are not fully copied}
                  problems: {type: array, items: {type: string}, description: The reasons for the first 1 000 of them}
        default: {$ref: '#/components/responses/Refused'}

  /queues/{name}/discard:
    parameters: [{$ref: '#/components/parameters/name'}]
    post:
      operationId: discardQueueMessages
      x-discards: guarded
      tags: [queues]
      summary: Discard some of the ready messages
      description: Needs `limit`, `before` or `bounds` unless it is a preview, and the rights of a purge.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                limit: {type: [integer, 'null'], format: int64, minimum: 1, description: 'Only so many, the oldest first'}
                before: {type: [integer, 'null'], format: int64, description: 'Only those published before this time, in milliseconds since the Unix epoch'}
                preview: {$ref: '#/components/schemas/Preview'}
                bounds: {$ref: '#/components/schemas/Bounds'}
              additionalProperties: false
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [discarded, skipped, skippedBecause]
                properties:
                  discarded: {type: integer, format: int64}
                  loss: {$ref: '#/components/schemas/Loss'}
                  skipped: {type: integer, format: int64, description: The selected messages that stay in the queue}
                  skippedBecause: {type: object, additionalProperties: {type: integer, format: int64}}
        default: {$ref: '#/components/responses/Refused'}

  /queues/{name}/purge:
    parameters: [{$ref: '#/components/parameters/name'}]
    post:
      operationId: purgeQueue
      x-discards: guarded
      tags: [queues]
      summary: Discard the ready messages
      description: Needs `read` on the queue; for a shared subscription also `delete` on the cluster resource `clients`.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                preview: {$ref: '#/components/schemas/Preview'}
                bounds: {$ref: '#/components/schemas/Bounds'}
              additionalProperties: false
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [purged]
                properties:
                  purged: {type: integer, format: int64}
                  loss: {$ref: '#/components/schemas/Loss'}
        default: {$ref: '#/components/responses/Refused'}

  /exchanges:
    get:
      operationId: listExchanges
      tags: [queues]
      summary: List AMQP exchanges
      description: The default exchange is listed as `amq.default`.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/after'}
        - {$ref: '#/components/parameters/search'}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [exchanges, next]
                properties:
                  exchanges: {type: array, items: {$ref: '#/components/schemas/Exchange'}}
                  next: {$ref: '#/components/schemas/Next'}
        default: {$ref: '#/components/responses/Refused'}

  /exchanges/{name}/publish:
    parameters: [{$ref: '#/components/parameters/name'}]
    post:
      operationId: publishToExchange
      x-discards: never
      tags: [queues]
      summary: Publish a persistent message to an AMQP exchange
      description: Requires `value` or `valueBase64`. Needs `write` on the exchange, and the other rights of an AMQP publisher.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                routingKey: {type: string, default: ''}
                headers: {$ref: '#/components/schemas/TypedValues'}
                value: {type: string}
                valueBase64: {type: string, contentEncoding: base64}
              additionalProperties: false
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [routed]
                properties: {routed: {type: boolean, description: False if the message was unroutable}}
        default: {$ref: '#/components/responses/Refused'}

  /bindings:
    get:
      operationId: listBindings
      tags: [queues]
      summary: List AMQP bindings
      description: Lists the bindings whose source and destination the caller may describe. `search` matches the source, the destination and the routing key.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/after'}
        - {$ref: '#/components/parameters/search'}
        - {name: exchange, in: query, schema: {type: string}, description: Return only bindings from this exchange}
        - {name: queue, in: query, schema: {type: string}, description: Return only bindings to this queue}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [bindings, next]
                properties:
                  bindings: {type: array, items: {$ref: '#/components/schemas/Binding'}}
                  next: {$ref: '#/components/schemas/Next'}
        default: {$ref: '#/components/responses/Refused'}

  /policies:
    get:
      operationId: listPolicies
      tags: [queues]
      summary: List AMQP policies and operator policies
      description: Needs `describe` on the cluster resource `broker`.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/after'}
        - {$ref: '#/components/parameters/search'}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [policies, next]
                properties:
                  policies: {type: array, items: {$ref: '#/components/schemas/Policy'}}
                  next: {$ref: '#/components/schemas/Next'}
        default: {$ref: '#/components/responses/Refused'}

  /topology/{kind}:
    parameters: [{$ref: '#/components/parameters/topologyKind'}, {$ref: '#/components/parameters/tenant'}]
    get:
      operationId: listTopology
      tags: [queues]
      summary: List durable AMQP objects of one kind, with typed arguments
      description: >-
        Omits built-in, transient, exclusive, auto-delete and server-named objects, their bindings, and what the caller may not `describe`.
        Policies need `describe` on the cluster resource `broker`. All routes below `/topology` answer 404 unless protocol-amqp runs.
      parameters:
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/after'}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [objects, next]
                properties:
                  objects: {type: array, items: {$ref: '#/components/schemas/TopologyObject'}}
                  next: {$ref: '#/components/schemas/Next'}
        default: {$ref: '#/components/responses/Refused'}
    put:
      operationId: putTopologyObject
      x-discards: guarded
      tags: [queues]
      summary: Create a durable exchange, queue or binding, or store a policy
      description: >-
        Answers 409 if an exchange or a queue exists with other properties, or if a policy would discard messages at once and is neither confirmed nor forced.
        Needs the rights of an AMQP client in the tenant. A policy needs
        `describe` on the cluster resource `broker` and `alter_configs` on `management`; an operator policy, `alter` on `broker` in the tenant `default`.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/TopologyObject'}}}
      responses:
        '200': {$ref: '#/components/responses/TopologyChange'}
        default: {$ref: '#/components/responses/Refused'}

  /topology/{kind}/delete:
    parameters: [{$ref: '#/components/parameters/topologyKind'}, {$ref: '#/components/parameters/tenant'}]
    post:
      operationId: deleteTopologyObject
      x-discards: guarded
      tags: [queues]
      summary: Delete an object with its messages and bindings
      description: A binding is identified by all its members, and any other object by `name`. The loss includes the delayed messages of auto-delete exchanges that lose their last destination. Deleting a binding discards nothing. Needs the same rights as creating it.
      parameters:
        - {name: ifUnused, in: query, schema: {type: boolean}, description: 'For a queue: refuse with 409 if it has consumers'}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/TopologyObject'}}}
      responses:
        '200': {$ref: '#/components/responses/TopologyChange'}
        default: {$ref: '#/components/responses/Refused'}

  /topology/{kind}/validate:
    parameters: [{$ref: '#/components/parameters/topologyKind'}, {$ref: '#/components/parameters/tenant'}]
    post:
      operationId: validateTopology
      x-discards: never
      tags: [queues]
      summary: Check that objects exist as given, or can be stored
      description: Changes nothing. Needs the rights for the change, or `describe` if there is none.
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: array, maxItems: 1000, items: {$ref: '#/components/schemas/TopologyObject'}}
      responses:
        '200':
          description: One result for each item, in their order
          content:
            application/json:
              schema:
                type: object
                required: [results]
                properties:
                  results:
                    type: array
                    items:
                      type: object
                      required: [errors]
                      properties:
                        errors: {$ref: '#/components/schemas/FieldErrors'}
                        changes: {type: boolean, description: False if the object exists as given}
        default: {$ref: '#/components/responses/Refused'}

  /statistics:
    get:
      operationId: readStatistics
      tags: [broker]
      summary: Read rates and sizes of the last hour
      description: Needs `describe` on the cluster resource `broker`.
      parameters:
        - {name: seconds, in: query, schema: {type: integer, minimum: 1, maximum: 3600, default: 3600}}
        - {name: from, in: query, schema: {type: integer, format: int64}}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [intervalMillis, next, samples]
                properties:
                  intervalMillis: {type: integer, format: int64}
                  next: {type: integer, format: int64, description: The value to pass as `from` in the next request}
                  samples: {type: array, items: {$ref: '#/components/schemas/Sample'}, description: Oldest first}
            text/event-stream:
              schema:
                type: string
                description: 'Each event has the JSON response as its `data` and the `next` value as its `id`. An error is sent as `event: error`'
        default: {$ref: '#/components/responses/Refused'}

  /profile:
    post:
      operationId: recordProfile
      x-discards: never
      tags: [broker]
      summary: Take a flight recording of this node and respond when it ends
      description: Needs `alter` on the cluster resource `broker`. It is never relayed, and only a single or active node accepts a login session.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                seconds: {type: integer, minimum: 1, maximum: 300, default: 30}
              additionalProperties: false
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [node, durationMillis, cpu, nativeCalls, allocation, recording]
                properties:
                  node:
                    type: object
                    required: [id, role]
                    properties:
                      id: {type: integer}
                      role: {type: string, description: '`single`, `broker`, `journal`, or the role of a member'}
                  durationMillis: {type: integer, format: int64}
                  cpu: {$ref: '#/components/schemas/ProfileView'}
                  nativeCalls: {$ref: '#/components/schemas/ProfileView'}
                  allocation: {$ref: '#/components/schemas/ProfileView'}
                  recording: {type: string, description: The JFR file in base64}
        default: {$ref: '#/components/responses/Refused'}
    delete:
      operationId: stopProfile
      x-discards: never
      tags: [broker]
      summary: End this node's recording early
      description: Needs `alter` on the cluster resource `broker`. The request that started the recording gets the result.
      responses:
        '200':
          description: OK
          content:
            application/json: {schema: {type: object, required: [stopped], properties: {stopped: {type: boolean}}}}
        default: {$ref: '#/components/responses/Refused'}

components:
  parameters:
    groupProtocol: {name: protocol, in: query, schema: {type: string}, description: 'Selects groups of this protocol only. If omitted, a name that exists in both protocols refers to the kafka group, not the rocketmq group'}
    valueBytes: {name: valueBytes, in: query, schema: {type: integer, minimum: 0}, description: Longer values are truncated to this number of bytes}
    topologyKind: {name: kind, in: path, required: true, schema: {type: string, enum: [exchanges, queues, bindings, policies, operatorPolicies]}}
  responses:
    RetainedDeletion:
      description: Done, unless the request is a preview
      content:
        application/json:
          schema:
            type: object
            required: [deleted]
            properties:
              deleted: {type: integer, format: int64}
              loss: {$ref: '#/components/schemas/Loss'}
    Cancellation:
      description: Done, unless the request is a preview
      content:
        application/json:
          schema:
            type: object
            required: [cancelled]
            properties:
              cancelled: {type: integer, format: int64}
              loss: {$ref: '#/components/schemas/Loss'}
    TopologyChange:
      description: Done
      content:
        application/json:
          schema:
            type: object
            required: [changed]
            properties:
              changed: {type: boolean, description: 'False if the object existed as given or, for a deletion, did not exist'}
              loss: {$ref: '#/components/schemas/Loss'}
  schemas:
    SchemaVersion:
      type: object
      required: [version, id, type, deleted]
      properties:
        version: {type: integer}
        id: {type: integer}
        type: {type: string, x-extensible-enum: [AVRO, JSON, PROTOBUF]}
        deleted: {type: boolean, description: True for a soft-deleted version}
    Subject:
      type: object
      required: [name]
      properties:
        name: {type: string, description: '`__GLOBAL` for the config of the whole registry'}
        compatibility: {type: string, enum: [none, backward, backward_transitive, forward, forward_transitive, full, full_transitive]}
        normalize: {type: boolean}
        versions:
          type: array
          items:
            type: object
            required: [version, id, schema]
            properties:
              version: {type: integer, minimum: 1}
              id: {type: integer, minimum: 1}
              deleted: {type: boolean, description: True for a soft-deleted version}
              guid: {type: string}
              schemaType: {type: string, enum: [avro, json, protobuf]}
              references:
                type: array
                items:
                  type: object
                  required: [name, subject, version]
                  properties:
                    name: {type: string}
                    subject: {type: string}
                    version: {type: integer}
              metadata: {type: object, additionalProperties: true}
              schema: {type: string}
            additionalProperties: false
      additionalProperties: false
    SubjectResults:
      type: object
      required: [results]
      properties:
        results:
          type: array
          description: 'One for each subject, in the same order'
          items:
            type: object
            required: [created, changes, errors]
            properties:
              created: {type: boolean, description: True if the subject is new}
              changes: {type: array, items: {type: string}}
              errors:
                type: array
                items:
                  type: object
                  required: [field, message]
                  properties:
                    field: {type: string}
                    message: {type: string}
    ProfileView:
      type: object
      description: Values are numbers of samples, or estimated bytes for `allocation`
      required: [root, hottest]
      properties:
        root: {$ref: '#/components/schemas/ProfileFrame'}
        hottest:
          type: array
          description: The 20 methods with the highest values, without their callees
          items: {type: object, required: [name, value], properties: {name: {type: string}, value: {type: integer, format: int64}}}
    ProfileFrame:
      type: object
      required: [name, value, children]
      properties:
        name: {type: string}
        value: {type: integer, format: int64, description: Includes all callees}
        children: {type: array, description: The callees with at least 0.1 % of the total, items: {$ref: '#/components/schemas/ProfileFrame'}}
    Header:
      type: object
      required: [name]
      properties:
        name: {type: string}
        value: {type: [string, 'null']}
        valueBase64: {type: string, contentEncoding: base64, description: Replaces `value` if the value is not valid UTF-8}
    Message:
      type: object
      required: [topic, partition, offset, timestamp, address, valueBytes, headers, retained, qos]
      properties:
        topic: {type: string}
        partition: {type: integer}
        offset: {type: integer, format: int64}
        timestamp: {type: integer, format: int64, description: Milliseconds since the Unix epoch}
        address: {type: string, description: The MQTT topic of the message}
        key: {type: [string, 'null']}
        keyBase64: {type: string, contentEncoding: base64, description: Replaces `key` if the key is not valid UTF-8}
        value: {type: [string, 'null']}
        valueBase64: {type: string, contentEncoding: base64, description: Replaces `value` if the value is not valid UTF-8}
        valueBytes: {type: integer, description: The length of the value before truncation}
        decoded:
          type: object
          description: Present if the value names a version of the topic's subject in the schema registry
          properties:
            json: {type: string, description: 'The value as JSON, truncated like the value'}
            bytes: {type: integer, description: The length of the JSON before truncation}
            error: {type: string, description: Why the value was not decoded}
        headers: {type: array, items: {$ref: '#/components/schemas/Header'}}
        retained: {type: boolean}
        qos: {type: integer, minimum: 0, maximum: 2, description: '1 for protocols without QoS'}
        expirySeconds: {type: integer, format: int64}
    NewMessage:
      type: object
      description: Requires either `value`, which may be null, or `valueBase64`
      required: [topic]
      properties:
        topic: {type: string, description: A topic name or an MQTT topic}
        key: {type: [string, 'null']}
        keyBase64: {type: string, contentEncoding: base64}
        partition: {type: integer}
        value: {type: [string, 'null']}
        valueBase64: {type: string, contentEncoding: base64}
        headers: {type: array, items: {$ref: '#/components/schemas/Header'}}
        qos: {type: integer, minimum: 0, maximum: 2, description: '1 by default. With 0, the response does not wait for the disk'}
        retain: {type: boolean}
        expirySeconds: {type: integer, format: int64, minimum: 0, maximum: 4294967295}
      additionalProperties: false
    Client:
      type: object
      required: [id, name, protocol, listener, address, user, tls, since]
      properties:
        rates: {$ref: '#/components/schemas/Rates'}
        id: {type: string, description: The connection id}
        name: {type: string, description: Client id or connection name; may be empty}
        protocol: {type: string}
        listener: {type: string}
        address: {type: string}
        user: {type: [string, 'null'], description: Null for an anonymous client}
        tls: {type: boolean}
        since: {type: integer, format: int64, description: Milliseconds since the Unix epoch}
        node: {type: integer, description: The broker node that serves the connection. Absent if the active node does}
    Will:
      type: object
      description: The will's value is included only if the caller may read its topic
      required: [topic, valueBytes, qos, retain, delaySeconds]
      properties:
        topic: {type: string}
        value: {type: string}
        valueBase64: {type: string, contentEncoding: base64}
        valueBytes: {type: integer}
        qos: {type: integer}
        retain: {type: boolean}
        delaySeconds: {type: integer, format: int64}
    Session:
      type: object
      required: [clientId, user, connected, disconnectedSince, expirySeconds, inFlight, behind, behindExact, sharedBacklog]
      properties:
        clientId: {type: string}
        user: {type: [string, 'null'], description: Null for an anonymous client}
        connected: {type: boolean}
        disconnectedSince: {type: [integer, 'null'], format: int64, description: Milliseconds since the Unix epoch}
        expirySeconds: {type: [integer, 'null'], format: int64, description: Null if the session never expires}
        inFlight: {type: integer, description: The number of messages sent but not yet acknowledged}
        behind: {type: integer, format: int64, description: The number of messages waiting for the session}
        behindExact: {type: boolean, description: False if `behind` is a lower bound}
        sharedBacklog: {type: integer, format: int64, description: The number of messages waiting for any member of the session's shared subscriptions}
    GroupTarget:
      type: object
      required: [to]
      properties:
        to: {type: string, enum: [earliest, latest, time, offset, next], description: '`next` skips one record, and needs `topic` and `partition`'}
        timestamp: {type: [integer, 'null'], format: int64, description: 'The target for `time`, in milliseconds since the Unix epoch'}
        offset: {type: [integer, 'null'], format: int64, description: The target for `offset`}
        topic: {type: [string, 'null'], description: 'If omitted, all topics in which the group has an offset'}
        partition: {type: [integer, 'null']}
        preview: {$ref: '#/components/schemas/Preview'}
        bounds: {$ref: '#/components/schemas/Bounds'}
      additionalProperties: false
    GroupMoves:
      type: object
      required: [positions]
      properties:
        loss: {$ref: '#/components/schemas/Loss'}
        positions:
          type: array
          items:
            type: object
            required: [topic, partition, from, to, lag]
            properties:
              topic: {type: string}
              partition: {type: integer}
              from: {type: [integer, 'null'], format: int64, description: 'The previous offset, or null if the group had none'}
              to: {type: integer, format: int64}
              lag: {type: integer, format: int64, description: The lag after the reset}
    Group:
      type: object
      required: [name, protocol, state, lag]
      properties:
        rates: {$ref: '#/components/schemas/Rates'}
        name: {type: string}
        protocol: {type: string, description: kafka or rocketmq}
        state: {type: string, description: 'The protocol''s name for the state, such as Stable or Empty (Kafka), Online or Offline (RocketMQ)'}
        lag: {type: integer, format: int64, description: The total lag over the topics in which the group has an offset}
        lagKnown: {type: boolean, description: 'False if `lag` is only a lower bound, because a partition is unavailable, or members read a topic in which the group has no offset'}
        stalled: {type: boolean, description: True if the group is stuck in some partition}
    Queue:
      type: object
      required: [name, durable, sharedSubscription, streamTopic, ready, unacknowledged, delayed, dead, consumers, oldest]
      properties:
        rates: {$ref: '#/components/schemas/Rates'}
        name: {type: string}
        durable: {type: boolean}
        sharedSubscription: {type: boolean, description: 'True for an MQTT shared subscription, whose name is its filter'}
        streamTopic: {type: [string, 'null'], description: 'For an AMQP stream, the topic that holds its messages'}
        ready: {type: integer, format: int64, description: 'For a stream, the number of messages in its topic'}
        unacknowledged: {type: integer, format: int64}
        delayed: {type: integer, format: int64}
        dead: {type: integer, format: int64, description: The number of dead letters not yet published to the dead-letter exchange}
        consumers: {type: integer}
        stalled: {type: boolean, description: True if its consumers hold messages and finish none}
        oldest:
          type: integer
          format: int64
          description: The publish time of the first ready message in milliseconds since the Unix epoch, or -1 if there is none
    History:
      description: Up to 180 samples, oldest first. If the resource is not among the 100 busiest, its history begins with the first request.
      type: object
      required: [samples]
      properties:
        samples:
          type: array
          items:
            type: object
            required: [time, rates, size]
            properties:
              time: {type: integer, format: int64}
              rates: {$ref: '#/components/schemas/Rates'}
              size: {type: integer, format: int64, description: 'The stored bytes of a topic, the backlog of a queue, the lag of a group, or 0'}
              sizeKnown: {type: boolean, description: False if the size is only a lower bound}
    TopicFlow:
      type: object
      required: [rates, protocols, clients, writingConnectors, readers, readerCount]
      properties:
        rates: {$ref: '#/components/schemas/Rates'}
        protocols:
          type: array
          items:
            type: object
            required: [protocol, rates]
            properties: {protocol: {type: string}, rates: {$ref: '#/components/schemas/Rates'}}
        clients:
          description: The busiest publishers and receivers, with their rates in this topic
          type: array
          items:
            type: object
            required: [protocol, name, address, rates]
            properties: {protocol: {type: string}, name: {type: string}, address: {type: string}, rates: {$ref: '#/components/schemas/Rates'}}
        writingConnectors:
          description: The 100 busiest sources and processors that write to the topic and that the caller may describe
          type: array
          items:
            type: object
            required: [name, rate]
            properties: {name: {type: string}, rate: {type: number, description: Messages per second}}
        readers:
          description: The 100 groups, queues and connectors with the largest backlogs
          type: array
          items:
            type: object
            required: [kind, name, protocol, consumers, backlog, rate]
            properties:
              kind: {type: string, x-extensible-enum: [group, queue, connector]}
              name: {type: string}
              protocol: {type: [string, 'null']}
              consumers: {type: integer}
              backlog: {type: [integer, 'null'], format: int64}
              rate: {type: number, description: 'Finished messages per second; for a queue, those of all its topics'}
              stalled: {type: boolean, description: True for a group that is stuck in this topic or a queue whose consumers finish nothing}
        readerCount: {type: integer}
    TopicConsumer:
      type: object
      required: [kind, name, protocol, id, consumers, backlog]
      properties:
        kind: {type: string, x-extensible-enum: [group, queue, subscriber, connector]}
        name: {type: string}
        protocol: {type: [string, 'null']}
        id: {type: [string, 'null'], description: The connection id of a subscriber}
        consumers: {type: integer, description: The number of connected members or consumers}
        backlog: {type: [integer, 'null'], format: int64, description: 'The number of this topic''s messages that the consumer has not finished, or null if unknown'}
    Transaction:
      type: object
      required: [topic, partition, producerId, producerEpoch, transactionalId, clientId, clientHost, firstOffset, hidden, lastWrite, openSeconds]
      properties:
        topic: {type: string}
        partition: {type: integer}
        producerId: {type: integer, format: int64}
        producerEpoch: {type: integer}
        transactionalId: {type: [string, 'null'], description: 'Null for the broker''s own transactions, such as those of connectors, and if the caller may not describe the id'}
        clientId: {type: [string, 'null'], description: 'The client that last wrote in the transaction. Null if `transactionalId` is null, if none has written since a restart, or if the caller may not list clients'}
        clientHost: {type: [string, 'null'], description: The address of that client}
        firstOffset: {type: integer, format: int64}
        hidden: {type: integer, format: int64, description: The number of offsets from the transaction's first offset to the end of the partition}
        lastWrite: {type: integer, format: int64, description: Milliseconds since the Unix epoch}
        openSeconds: {type: [integer, 'null'], format: int64, description: 'Known only for the oldest transaction of a partition. After a restart, it is a lower bound'}
    Retained:
      type: object
      required: [topic, timestamp, qos, valueBytes, expires]
      properties:
        topic: {type: string, description: The MQTT topic of the message}
        timestamp: {type: integer, format: int64, description: Milliseconds since the Unix epoch}
        qos: {type: integer}
        valueBytes: {type: integer}
        expires: {type: [integer, 'null'], format: int64, description: 'Milliseconds since the Unix epoch, or null if the message never expires'}
    DelayedTopic:
      type: object
      required: [topic, delayed, undecided, nextDue]
      properties:
        topic: {type: string}
        delayed: {type: integer, format: int64}
        undecided: {type: integer, format: int64, description: The number of messages waiting for the outcome of a RocketMQ transaction}
        nextDue: {type: [integer, 'null'], format: int64, description: Milliseconds since the Unix epoch}
    DelayedMessage:
      type: object
      required: [id, partition, due]
      properties:
        id: {type: integer, format: int64}
        partition: {type: integer}
        due: {type: integer, format: int64, description: Milliseconds since the Unix epoch}
        key: {type: [string, 'null']}
        keyBase64: {type: string, contentEncoding: base64, description: Replaces `key` if the key is not valid UTF-8}
        value: {type: [string, 'null']}
        valueBase64: {type: string, contentEncoding: base64, description: Replaces `value` if the value is not valid UTF-8}
        valueBytes: {type: integer, description: 'The length of the value before truncation. Omitted, like key and value, if the message is damaged or the caller may not read its MQTT topic'}
    Exchange:
      type: object
      required: [name, type, durable, autoDelete, internal, arguments, policy]
      properties:
        name: {type: string}
        type: {type: string}
        durable: {type: boolean}
        autoDelete: {type: boolean}
        internal: {type: boolean}
        arguments: {$ref: '#/components/schemas/Texts'}
        policy: {type: [string, 'null']}
    Binding:
      type: object
      required: [source, destination, toQueue, routingKey, arguments]
      properties:
        source: {type: string}
        destination: {type: string}
        toQueue: {type: boolean, description: 'False if the destination is an exchange'}
        routingKey: {type: string}
        arguments: {$ref: '#/components/schemas/Texts'}
    Policy:
      type: object
      required: [name, operator, pattern, applyTo, priority, definition]
      properties:
        name: {type: string}
        operator: {type: boolean}
        pattern: {type: string}
        applyTo: {type: string}
        priority: {type: integer, format: int64}
        definition: {$ref: '#/components/schemas/Texts'}
    TopologyObject:
      type: object
      description: An AMQP exchange, queue, binding or policy. Each kind accepts only its own members
      properties:
        name: {type: string, description: 'Required, except that a binding has none. At most 255 bytes'}
        type: {type: string, default: direct, description: Of an exchange}
        internal: {type: boolean, default: false, description: Of an exchange}
        arguments: {$ref: '#/components/schemas/TypedValues'}
        source: {type: string, description: Required for a binding}
        destination: {type: string, description: Required for a binding}
        destinationType: {type: string, enum: [queue, exchange], default: queue}
        routingKey: {type: string, default: ''}
        pattern: {type: string, description: Required for a policy}
        applyTo: {type: string, enum: [all, queues, classic_queues, quorum_queues, streams, exchanges], default: all}
        priority: {type: integer, default: 0}
        definition: {$ref: '#/components/schemas/TypedValues'}
        plannedExchanges: {$ref: '#/components/schemas/PlannedEnds'}
        plannedQueues: {$ref: '#/components/schemas/PlannedEnds'}
        force: {type: boolean, description: 'Only to store or delete a policy, or to delete a queue or exchange, like `preview` and `bounds`. Accepts any loss'}
        preview: {$ref: '#/components/schemas/Preview'}
        bounds: {$ref: '#/components/schemas/Bounds'}
    PlannedEnds:
      type: array
      description: Only to validate a binding. Its ends that do not exist yet, as they will be stored
      items: {type: object, additionalProperties: true}
    TypedValues:
      type: object
      additionalProperties: true
      description: 'Values keep their JSON types. AMQP''s other types are objects with the one member `$timestamp`, `$decimal`, `$binary` or `$double`'
    Sample:
      type: object
      required: [time, protocols, topics, sessions, retained, queuedMessages, appendedBytes, heapBytes, cpu]
      properties:
        time: {type: integer, format: int64, description: Milliseconds since the Unix epoch}
        protocols:
          type: object
          additionalProperties:
            type: object
            description: Messages and bytes per second
            required: [connections, messagesIn, messagesOut, bytesIn, bytesOut]
            properties:
              connections: {type: integer, format: int64}
              messagesIn: {type: number}
              messagesOut: {type: number}
              bytesIn: {type: number}
              bytesOut: {type: number}
        topics: {type: integer, format: int64}
        sessions: {type: integer, format: int64}
        retained: {type: integer, format: int64}
        queuedMessages: {type: integer, format: int64}
        appendedBytes: {type: number, description: Bytes appended per second}
        heapBytes: {type: integer, format: int64}
        cpu: {type: number, description: CPU usage in cores}
