# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# Served with the fragments of the modules as GET /api/v1/openapi.json. OpenApiTest checks that against the routes,
# and the other tests in its package validate every response against it.
openapi: '3.1.0'
info:
  title: Mortise
  version: '1'
  description: The administration API of a Mortise broker. Lists contain only the resources that the caller may describe. Later releases may add fields to responses, and values to each x-extensible-enum. A request with an unknown field is refused. Each changing operation states in x-discards whether it can discard messages, sessions or positions. If it can, it has a preview and a confirmation (guarded); otherwise the value is never. A guarded DELETE names the operation that previews it in x-preview.
  license: {name: Apache-2.0, identifier: Apache-2.0}
servers: [{url: /api/v1}]
security: [{bearer: []}, {basic: []}]
tags:
  - {name: topics, description: Topics and their configs}
  - {name: messages, description: 'Messages in topics, regardless of the protocol that published them'}
  - {name: clients, description: 'Connections of all protocols, and MQTT sessions'}
  - {name: groups, description: Kafka and RocketMQ consumer groups}
  - {name: queues, description: 'AMQP queues, exchanges, bindings and policies, and MQTT shared subscriptions'}
  - {name: schemas, description: The subjects of the schema registry}
  - {name: connectors, description: Connectors to external systems}
  - {name: plugins, description: 'Plugins, which can be installed and removed at run time'}
  - {name: access, description: 'Logins, users, rules and the audit log'}
  - {name: broker, description: Broker-wide status and operations}
paths:

  /topics:
    get:
      operationId: listTopics
      tags: [topics]
      summary: List topics
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 10000}, description: 'Maximum number of rows per page. If omitted, all rows are returned'}
        - {$ref: '#/components/parameters/after'}
        - {$ref: '#/components/parameters/search'}
        - {name: sort, in: query, schema: {type: string, enum: [name, rate, messagesIn, messagesOut, bytesIn, bytesOut, messages, bytes]}, description: 'Orders by a figure, highest first. A row whose figure changes may be skipped or repeated between pages'}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [topics, next]
                properties: {topics: {type: array, items: {$ref: '#/components/schemas/Topic'}}, next: {$ref: '#/components/schemas/Next'}}
        default: {$ref: '#/components/responses/Refused'}
    post:
      operationId: createTopic
      x-discards: never
      tags: [topics]
      summary: Create a topic
      description: Needs `create` on the topic.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties: {name: {type: string}, partitions: {type: integer}, configs: {$ref: '#/components/schemas/Settings'}}
              additionalProperties: false
      responses:
        '200': {$ref: '#/components/responses/TopicDetails'}
        default: {$ref: '#/components/responses/Refused'}

  /topics/validate:
    post:
      operationId: validateTopics
      x-discards: never
      tags: [topics]
      summary: Check that topics can be created as given, or changed to be so
      description: >-
        Changes nothing. `configs` are all of a topic's own. Needs the rights for the change, and `describe_configs` on a topic that exists.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: array
              maxItems: 1000
              items:
                type: object
                required: [name]
                properties: {name: {type: string}, partitions: {type: integer}, configs: {$ref: '#/components/schemas/Settings'}}
                additionalProperties: false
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
                        configs: {$ref: '#/components/schemas/Texts', description: The configs as the topic would store them}
        default: {$ref: '#/components/responses/Refused'}

  /topics/{name}:
    parameters: [{$ref: '#/components/parameters/name'}]
    get:
      operationId: getTopic
      tags: [topics]
      summary: Show a topic
      description: Needs `describe` on the topic.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      responses:
        '200': {$ref: '#/components/responses/TopicDetails'}
        default: {$ref: '#/components/responses/Refused'}
    patch:
      operationId: alterTopic
      x-discards: guarded
      tags: [topics]
      summary: Add partitions or change configs
      description: Refused with 409 if a lower retention would delete messages at once, unless it is confirmed or forced. Needs `alter` for partitions, `alter_configs` for configs.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                partitions: {type: integer, description: The new total number of partitions}
                configs: {$ref: '#/components/schemas/Settings'}
                force: {type: boolean, description: Also if a lower retention deletes messages at once}
                preview: {$ref: '#/components/schemas/Preview'}
                bounds: {$ref: '#/components/schemas/Bounds'}
              additionalProperties: false
      responses:
        '200': {$ref: '#/components/responses/TopicDetails'}
        default: {$ref: '#/components/responses/Refused'}
    delete:
      operationId: deleteTopic
      x-discards: guarded
      x-preview: deleteTopicWithPreview
      tags: [topics]
      summary: Delete a topic and its messages
      description: Refused with 409 while queues, persistent sessions, consumer groups or connectors have messages pending in it. Needs `delete` on the topic.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {name: force, in: query, schema: {type: boolean, default: false}, description: Delete the topic even if its readers lose messages}
      responses:
        '200': {$ref: '#/components/responses/TopicDeletion'}
        default: {$ref: '#/components/responses/Refused'}

  /topics/{name}/delete:
    parameters: [{$ref: '#/components/parameters/name'}]
    post:
      operationId: deleteTopicWithPreview
      x-discards: guarded
      tags: [topics]
      summary: Preview or confirm the deletion of a topic
      description: Like `DELETE /topics/{name}`. A confirmation also gives up the pending messages that its preview named.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                force: {type: boolean, description: Delete the topic even if its readers lose messages}
                ifUnneeded: {type: boolean, description: 'Refuse even a confirmation while messages are pending. The preview then names no readers'}
                preview: {$ref: '#/components/schemas/Preview'}
                bounds: {$ref: '#/components/schemas/Bounds'}
              additionalProperties: false
      responses:
        '200': {$ref: '#/components/responses/TopicDeletion'}
        default: {$ref: '#/components/responses/Refused'}

  /topics/{name}/move:
    parameters: [{$ref: '#/components/parameters/name'}]
    get:
      operationId: getTopicMove
      tags: [topics]
      summary: Get how much of a topic is still in earlier storage engines
      description: Needs `describe_configs` on the topic. The details of a problem need `describe` on the cluster resource `broker`.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      responses:
        '200': {description: OK, content: {application/json: {schema: {$ref: '#/components/schemas/TopicMove'}}}}
        default: {$ref: '#/components/responses/Refused'}
    post:
      operationId: moveTopic
      x-discards: never
      tags: [topics]
      summary: Move a topic with its existing records to a storage engine
      description: Sets `storage.engine`, and returns while the nodes copy. The request may be repeated. Needs `alter_configs` on the topic, and for an internal topic also `alter` on the cluster resource `broker`.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [engine]
              properties: {engine: {type: string, description: An engine that supports the durability `DISK`}}
              additionalProperties: false
      responses:
        '200': {description: OK, content: {application/json: {schema: {$ref: '#/components/schemas/TopicMove'}}}}
        default: {$ref: '#/components/responses/Refused'}

  /configs:
    get:
      operationId: listConfigs
      tags: [topics]
      summary: List the supported topic configs
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [configs]
                properties:
                  configs:
                    type: array
                    items:
                      type: object
                      required: [name, type, defaultValue, doc]
                      properties: {name: {type: string}, type: {type: string}, defaultValue: {type: string}, doc: {type: string}}
        default: {$ref: '#/components/responses/Refused'}

  /client-events:
    get:
      operationId: getClientEvents
      tags: [clients]
      summary: Show whether the events of MQTT clients are stored
      description: The counts cover all tenants since the node began to serve clients. Read the events from their topic with `/messages`. Needs `describe` on the cluster resource `broker`.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [enabled, topic, stored, queued, dropped, lastError]
                properties:
                  enabled: {type: boolean, description: The setting `clients.events`}
                  topic: {type: string, description: The name of the topic in each tenant}
                  stored: {type: integer, format: int64}
                  queued: {type: integer, format: int64}
                  dropped: {type: integer, format: int64}
                  lastError: {type: [string, 'null'], description: The reason for which an event was last dropped}
        default: {$ref: '#/components/responses/Refused'}

  /bans:
    get:
      operationId: listBans
      tags: [clients]
      summary: List the bans of MQTT clients
      description: 'Lists the bans of the tenant, and those of addresses, which apply to all tenants. `search` also matches the reason. Needs `describe` on the cluster resource `broker`.'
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
                required: [bans, next, flapping]
                properties:
                  bans: {type: array, items: {$ref: '#/components/schemas/Ban'}}
                  next: {$ref: '#/components/schemas/Next'}
                  flapping:
                    type: object
                    description: The settings `clients.flapping`
                    required: [enabled, maxConnects, windowSeconds, banSeconds]
                    properties: {enabled: {type: boolean}, maxConnects: {type: integer}, windowSeconds: {type: integer}, banSeconds: {type: integer}}
        default: {$ref: '#/components/responses/Refused'}

  /bans/{type}/{name}:
    parameters:
      - {name: type, in: path, required: true, schema: {type: string, enum: [client, user, address]}}
      - {name: name, in: path, required: true, schema: {type: string, maxLength: 512}, description: 'A client id, a user name, an IP address, or a network such as `10.0.0.0/8`'}
    put:
      operationId: putBan
      x-discards: never
      tags: [clients]
      summary: Add or replace a ban
      description: Disconnects the matching MQTT clients and refuses them from then on. Needs `delete` on the cluster resource `clients`.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                reason: {type: string, maxLength: 512, description: A note for operators. It is not sent to the client}
                seconds: {type: integer, minimum: 1, description: 'The duration. If omitted, the ban is permanent'}
              additionalProperties: false
      responses:
        '200': {description: The ban, content: {application/json: {schema: {$ref: '#/components/schemas/Ban'}}}}
        default: {$ref: '#/components/responses/Refused'}
    delete:
      operationId: removeBan
      x-discards: never
      tags: [clients]
      summary: Remove a ban
      description: Needs `delete` on the cluster resource `clients`.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      responses:
        '200': {$ref: '#/components/responses/Done'}
        default: {$ref: '#/components/responses/Refused'}

  /traces:
    get:
      operationId: listTraces
      tags: [clients]
      summary: List the traces of MQTT packets
      description: Needs `describe` on the cluster resource `broker`.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema: {type: object, required: [traces], properties: {traces: {type: array, items: {$ref: '#/components/schemas/Trace'}}}}
        default: {$ref: '#/components/responses/Refused'}
    post:
      operationId: startTrace
      x-discards: never
      tags: [clients]
      summary: Start a trace of one client or one topic filter
      description: Needs `delete` on the cluster resource `clients`.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              description: Either `clientId` or `filter` is required
              properties:
                clientId: {type: string, minLength: 1, maxLength: 1024}
                filter: {type: string, minLength: 1, maxLength: 1024}
                seconds: {type: integer, minimum: 1, maximum: 86400, default: 600}
              additionalProperties: false
      responses:
        '200': {description: The trace, content: {application/json: {schema: {$ref: '#/components/schemas/Trace'}}}}
        default: {$ref: '#/components/responses/Refused'}

  /traces/{id}:
    parameters: [{$ref: '#/components/parameters/id'}]
    get:
      operationId: readTrace
      tags: [clients]
      summary: Read the packets of a trace, oldest first
      description: Needs `describe` on the cluster resource `broker`. A PUBLISH is listed only if the caller may describe or read its topic, and its payload only with `read`.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {name: after, in: query, schema: {type: integer, format: int64, minimum: 0}, description: Return only packets with a higher number}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}, description: Maximum number of packets per page}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: '#/components/schemas/Trace'}
                  - type: object
                    required: [packets, hidden, last, next]
                    properties:
                      packets: {type: array, items: {$ref: '#/components/schemas/TracedPacket'}}
                      hidden: {type: integer, description: The number of packets of this page that the caller may not see}
                      last: {type: integer, format: int64, description: The value to pass as `after` to follow the trace}
                      next: {$ref: '#/components/schemas/Next'}
        default: {$ref: '#/components/responses/Refused'}
    delete:
      operationId: deleteTrace
      x-discards: never
      tags: [clients]
      summary: Stop a trace and discard its packets
      description: Needs `delete` on the cluster resource `clients`.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      responses:
        '200': {$ref: '#/components/responses/Done'}
        default: {$ref: '#/components/responses/Refused'}

  /traces/{id}/stop:
    parameters: [{$ref: '#/components/parameters/id'}]
    post:
      operationId: stopTrace
      x-discards: never
      tags: [clients]
      summary: Stop a trace and keep its packets
      description: Needs `delete` on the cluster resource `clients`.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      responses:
        '200': {description: The trace, content: {application/json: {schema: {$ref: '#/components/schemas/Trace'}}}}
        default: {$ref: '#/components/responses/Refused'}

  /plugins:
    get:
      operationId: listPlugins
      tags: [plugins]
      summary: List plugins
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [plugins, offered]
                properties:
                  plugins: {type: array, items: {$ref: '#/components/schemas/Plugin'}}
                  offered: {type: array, items: {type: string}, description: The ids of plugins that are shipped with the broker but not installed}
        default: {$ref: '#/components/responses/Refused'}
    post:
      operationId: installPlugin
      x-discards: never
      tags: [plugins]
      summary: Install or upgrade a plugin
      description: Needs `create` on the plugin `*`, or on the plugin id if the plugin is shipped with the broker.
      parameters:
        - {$ref: '#/components/parameters/bundleId'}
        - {$ref: '#/components/parameters/signature'}
        - {$ref: '#/components/parameters/file'}
        - {$ref: '#/components/parameters/uploaded'}
        - {name: upgrade, in: query, schema: {type: boolean}, description: Replace the installed version}
      requestBody: {description: The bundle, content: {application/octet-stream: {}}}
      responses:
        '200': {$ref: '#/components/responses/Plugin'}
        default: {$ref: '#/components/responses/Refused'}

  /plugins/verify:
    post:
      operationId: verifyPlugin
      x-discards: never
      tags: [plugins]
      summary: Verify a bundle and report what installing it would change
      description: Needs `create` on the plugin `*`, or on the plugin id if the plugin is shipped with the broker.
      parameters:
        - {$ref: '#/components/parameters/bundleId'}
        - {$ref: '#/components/parameters/signature'}
        - {$ref: '#/components/parameters/file'}
        - {$ref: '#/components/parameters/uploaded'}
      requestBody: {description: The bundle, content: {application/octet-stream: {}}}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [faults, plan]
                properties:
                  faults: {type: array, items: {type: string}, description: The problems that prevent the installation}
                  warnings: {type: array, items: {type: string}, description: 'The problems that do not, such as missing classes and licences'}
                  signer: {type: [string, 'null']}
                  plan: {oneOf: [{$ref: '#/components/schemas/PluginPlan'}, {type: 'null'}]}
        default: {$ref: '#/components/responses/Refused'}

  /plugins/{id}:
    parameters: [{$ref: '#/components/parameters/id'}]
    get:
      operationId: getPlugin
      tags: [plugins]
      summary: Show a plugin
      description: Needs `describe` on the plugin.
      responses:
        '200': {$ref: '#/components/responses/Plugin'}
        default: {$ref: '#/components/responses/Refused'}
    delete:
      operationId: uninstallPlugin
      x-discards: never
      tags: [plugins]
      summary: Uninstall a plugin
      description: Needs `delete` on the plugin.
      parameters: [{name: force, in: query, schema: {type: boolean}, description: Uninstall the plugin even if it is in use}]
      responses:
        '200': {$ref: '#/components/responses/Plugin'}
        default: {$ref: '#/components/responses/Refused'}

  /plugins/{id}/rollback:
    parameters: [{$ref: '#/components/parameters/id'}]
    post:
      operationId: rollBackPlugin
      x-discards: never
      tags: [plugins]
      summary: Return a plugin to the version that it had before its last upgrade
      description: Needs `create` on the plugin `*`.
      responses:
        '200': {$ref: '#/components/responses/Plugin'}
        default: {$ref: '#/components/responses/Refused'}

  /plugins/{id}/start:
    parameters: [{$ref: '#/components/parameters/id'}]
    post:
      operationId: startPlugin
      x-discards: never
      tags: [plugins]
      summary: Start a plugin
      description: Needs `alter` on the plugin.
      responses:
        '200': {$ref: '#/components/responses/Plugin'}
        default: {$ref: '#/components/responses/Refused'}

  /plugins/{id}/stop:
    parameters: [{$ref: '#/components/parameters/id'}]
    post:
      operationId: stopPlugin
      x-discards: never
      tags: [plugins]
      summary: Stop a plugin and keep it stopped across restarts
      description: Needs `alter` on the plugin.
      responses:
        '200': {$ref: '#/components/responses/Plugin'}
        default: {$ref: '#/components/responses/Refused'}

  /doctor:
    get:
      operationId: examinePlugins
      tags: [plugins]
      summary: Diagnose plugin problems
      description: Needs `alter` on the cluster resource `broker`.
      responses:
        '200':
          description: OK
          content:
            application/json: {schema: {type: object, required: [findings], properties: {findings: {type: array, items: {type: string}}}}}
        default: {$ref: '#/components/responses/Refused'}

  /login:
    post:
      operationId: logIn
      x-discards: never
      tags: [access]
      summary: Log in and start a session
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              description: Either the `token` of a login link, or `user` and `password`
              properties: {token: {type: string}, user: {type: string}, password: {type: string, format: password}}
              additionalProperties: false
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: '#/components/schemas/Identity'}
                  - type: object
                    required: [session]
                    properties: {session: {type: string, description: The bearer token for subsequent requests}}
        default: {$ref: '#/components/responses/Refused'}

  /logout:
    post:
      operationId: logOut
      x-discards: never
      tags: [access]
      summary: End the caller's session
      responses:
        '200': {$ref: '#/components/responses/Done'}
        default: {$ref: '#/components/responses/Refused'}

  /me:
    get:
      operationId: getIdentity
      tags: [access]
      summary: Show the caller's identity
      responses:
        '200': {description: OK, content: {application/json: {schema: {$ref: '#/components/schemas/Identity'}}}}
        default: {$ref: '#/components/responses/Refused'}

  /login-links:
    post:
      operationId: createLoginLink
      x-discards: never
      tags: [access]
      summary: Create a single-use link that logs in as the owner
      description: Needs the admin token.
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [token, url, expires]
                properties:
                  token: {type: string}
                  url: {type: string}
                  expires: {type: integer, format: int64, description: Milliseconds since the Unix epoch}
        default: {$ref: '#/components/responses/Refused'}

  /users:
    get:
      operationId: listUsers
      tags: [access]
      summary: List users
      parameters: [{$ref: '#/components/parameters/tenant'}]
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [users, open]
                properties:
                  users:
                    type: array
                    items:
                      type: object
                      required: [name, role]
                      properties:
                        name: {type: string}
                        role:
                          type: [string, 'null']
                          x-extensible-enum: [reader, operator, administrator, null]
                          description: Null if the user has no role, so that only its rules apply
                        signs: {type: boolean, description: 'True if the user has a signing secret, otherwise omitted'}
                        signsOnly: {type: boolean, description: 'True if the user has a signing secret but no password, otherwise omitted'}
                        passwordless: {type: boolean, description: 'True if the user has no password, otherwise omitted'}
                        groups: {type: array, items: {type: string}, description: Omitted if the user is in no group}
                  authoritative: {type: boolean, description: True if each start replaces all users and rules with those of users.yaml}
                  open: {type: boolean, description: 'True if there are no users or rules yet, so all clients have full access'}
        default: {$ref: '#/components/responses/Refused'}

  /users/validate:
    post:
      operationId: validateUsers
      x-discards: never
      tags: [access]
      summary: Check that users can be stored as given, and compare their secrets
      description: >-
        Changes nothing. Needs `create` on a new user, and `alter` on one that exists.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: array
              maxItems: 16
              items:
                type: object
                required: [name]
                properties:
                  name: {type: string}
                  password: {type: string, format: password}
                  credential: {type: string}
                  signingSecret: {type: string, format: password}
                  role: {type: string, enum: [reader, operator, administrator]}
                  groups: {type: array, maxItems: 256, items: {type: string}}
                additionalProperties: false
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
                        changedSecrets: {type: array, items: {type: string, enum: [password, credential, signingSecret]}, description: The given secrets that differ from the stored ones}
                        roleRules: {type: array, items: {type: string}, description: The ids of the rules for which the role stands}
                        warning: {type: string, description: Present if the credential cannot be compared}
        default: {$ref: '#/components/responses/Refused'}

  /users/{name}:
    parameters: [{$ref: '#/components/parameters/name'}]
    put:
      operationId: putUser
      x-discards: never
      tags: [access]
      summary: Create a user, or change its password, role or groups
      description: Needs `create` or `alter` on the user.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              description: One of `password`, `credential` and `generate`, or only a role, groups or a signing secret
              properties:
                password: {type: string, format: password}
                credential: {type: string, description: A credential already encoded by an authenticator. Only users of the tenant `default` may send it}
                generate: {type: boolean}
                signingSecret: {type: [string, 'null'], format: password, description: The secret with which RocketMQ clients sign requests. It is stored unhashed. Null means no secret}
                generateSigningSecret: {type: boolean}
                groups: {type: array, maxItems: 256, items: {type: string}, description: Replaces the user's groups. Needs `alter` on the user}
                role: {type: [string, 'null'], enum: [reader, operator, administrator, null], description: 'Null if the user has no role, so that only its rules apply'}
              additionalProperties: false
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [name, first]
                properties:
                  name: {type: string}
                  secret: {type: string, description: 'Returned for `generate`, and never shown again'}
                  signingSecret: {type: string, description: 'Returned for `generateSigningSecret`, and never shown again'}
                  first: {type: boolean, description: True if all clients had full access before this request}
                  warning: {$ref: '#/components/schemas/UsersFileWarning'}
        default: {$ref: '#/components/responses/Refused'}
    delete:
      operationId: deleteUser
      x-discards: never
      tags: [access]
      summary: Remove a user with its role and the rules that allow it something
      description: Needs `delete` on the user.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {name: keepRules, in: query, schema: {type: boolean}, description: Keeps the role and the rules for the next user of this name}
      responses:
        '200': {$ref: '#/components/responses/AccessRemoved'}
        default: {$ref: '#/components/responses/Refused'}

  /rules:
    get:
      operationId: listRules
      tags: [access]
      summary: List rules
      parameters: [{$ref: '#/components/parameters/tenant'}]
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema: {type: object, required: [rules], properties: {rules: {type: array, items: {$ref: '#/components/schemas/Rule'}}}}
        default: {$ref: '#/components/responses/Refused'}
    post:
      operationId: addRule
      x-discards: never
      tags: [access]
      summary: Add a rule, or a list of rules atomically
      description: Needs `alter` on the user to whom the rule applies, or on the user `*` for a group's rule.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              oneOf:
                - {$ref: '#/components/schemas/NewRule'}
                - {type: array, items: {$ref: '#/components/schemas/NewRule'}}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                oneOf:
                  - allOf:
                      - {$ref: '#/components/schemas/Rule'}
                      - type: object
                        required: [first]
                        properties:
                          first: {type: boolean, description: True if all clients had full access before this request}
                          warning: {$ref: '#/components/schemas/UsersFileWarning'}
                  - type: object
                    required: [rules, first]
                    properties:
                      rules: {type: array, items: {$ref: '#/components/schemas/Rule'}}
                      first: {type: boolean, description: True if all clients had full access before this request}
                      warning: {$ref: '#/components/schemas/UsersFileWarning'}
        default: {$ref: '#/components/responses/Refused'}

  /rules/check:
    get:
      operationId: checkRules
      tags: [access]
      summary: Check whether a user may perform an operation
      description: Needs `describe` on the user.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - {name: user, in: query, schema: {type: string}, description: 'If omitted, the check is for an anonymous client'}
        - {name: operation, in: query, required: true, schema: {type: string}}
        - {name: resource, in: query, schema: {type: string, default: topic}}
        - {name: name, in: query, required: true, schema: {type: string}}
        - {name: host, in: query, schema: {type: string, default: '127.0.0.1'}}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [allowed, reason, rules]
                properties:
                  allowed: {type: boolean}
                  reason: {type: string}
                  rules: {type: array, items: {$ref: '#/components/schemas/Rule'}, description: The rules that determine the result}
        default: {$ref: '#/components/responses/Refused'}

  /rules/validate:
    post:
      operationId: validateRules
      x-discards: never
      tags: [access]
      summary: Check rules without adding them
      description: >-
        Changes nothing. Needs `describe` on each rule's user, and `alter` if the rule is new.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: array
              maxItems: 1000
              items: {$ref: '#/components/schemas/NewRule'}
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
                        rules: {type: array, items: {$ref: '#/components/schemas/Rule'}, description: The rules for which the item stands}
        default: {$ref: '#/components/responses/Refused'}

  /rules/{id}:
    parameters: [{$ref: '#/components/parameters/id'}]
    delete:
      operationId: deleteRule
      x-discards: never
      tags: [access]
      summary: Remove a rule
      description: Needs `alter` on the user to whom the rule applies.
      parameters: [{$ref: '#/components/parameters/owningTenant'}]
      responses:
        '200': {$ref: '#/components/responses/AccessRemoved'}
        default: {$ref: '#/components/responses/Refused'}

  /audit:
    get:
      operationId: readAudit
      tags: [access]
      summary: Read the audit log
      description: Needs `describe` on the cluster resource `audit`.
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - {name: before, in: query, schema: {type: string}}
        - {name: from, in: query, schema: {type: string}}
        - {name: user, in: query, schema: {type: string}, description: 'Without a tenant, it also matches `NAME@TENANT`'}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [events, older, next]
                properties:
                  events: {type: array, items: {$ref: '#/components/schemas/AuditEvent'}, description: Newest first}
                  older: {type: [string, 'null'], description: The value to pass as `before` for the next page}
                  next: {type: string, description: The value to pass as `from` in the next request}
            text/event-stream:
              schema:
                type: string
                description: 'Each event has the JSON response as its `data` and the `next` value as its `id`. An error is sent as `event: error`'
        default: {$ref: '#/components/responses/Refused'}

  /cluster:
    get:
      operationId: getCluster
      tags: [broker]
      summary: Show the broker's identity
      description: Needs `describe` on the cluster resource `broker`.
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [version, features, clusterId, node, nodes, metadata, topics, users, rules, connectors]
                properties:
                  version: {type: string}
                  features: {type: array, items: {type: string}, description: The optional features that this node has.}
                  clusterId: {type: string}
                  node: {$ref: '#/components/schemas/Node'}
                  nodes: {type: array, items: {$ref: '#/components/schemas/Node'}}
                  metadata:
                    type: object
                    required: [carrier, version]
                    properties: {carrier: {type: string}, version: {type: integer, format: int64}}
                  topics: {type: integer}
                  users: {type: integer}
                  rules: {type: integer}
                  connectors: {type: integer}
                  replication:
                    description: Only on a member of a cluster.
                    type: object
                    required: [active, term, firstIndex, checkpointIndex, members, warnings]
                    properties:
                      active: {type: integer, description: 'The id of the active node, or -1.'}
                      term: {type: integer, format: int64}
                      firstIndex: {type: integer, format: int64, description: The oldest entry in this node's Raft log.}
                      checkpointIndex: {type: integer, format: int64}
                      members:
                        type: array
                        items:
                          type: object
                          required: [id, address, role, commitIndex, inSync]
                          properties:
                            id: {type: integer}
                            address: {type: string}
                            role: {type: string, x-extensible-enum: [active, passive, opening, copying, unreachable]}
                            version: {type: [string, 'null']}
                            commitIndex: {type: integer, format: int64}
                            inSync: {type: boolean}
                            maxFeatureLevel: {type: [integer, 'null']}
                            resources: {type: [object, 'null'], additionalProperties: true, description: 'Its process and its disks, or null if it is unreachable'}
                            directoryId: {type: string, description: 'The identity of the data directory, or empty before the founding'}
                            membership: {type: string, x-extensible-enum: [joining, voter, leaving]}
                            keys: {type: array, items: {type: string}, description: 'The fingerprints of the cluster keys, the presented one first'}
                            standby: {type: [string, 'null'], x-extensible-enum: [loading, warm, cold, null], description: 'Whether a passive member has loaded the sessions, queues and retained messages; null in other roles'}
                      standbys:
                        type: array
                        items:
                          type: object
                          properties:
                            id: {type: integer}
                            address: {type: string}
                            role: {type: string, x-extensible-enum: [standby, opening, copying, unreachable]}
                            version: {type: [string, 'null']}
                            completeMillis: {type: [integer, 'null'], format: int64, description: 'It has all that was acknowledged before this time. Null if unknown'}
                            lagSeconds: {type: [number, 'null'], description: The age of that time}
                            inSync: {type: boolean, description: 'It is reachable, can be promoted, and lags by less than 10 s'}
                            promotable: {type: [boolean, 'null'], description: Null while it is unreachable}
                            obstacle: {type: [string, 'null'], description: Why it cannot be promoted}
                            gaps: {type: array, items: {type: string}, description: The records that it would lack even without any lag}
                            switching: {type: boolean, description: A planned switch to it is in progress}
                      featureLevel: {type: integer}
                      toleratedFailures: {type: integer}
                      brokers:
                        type: array
                        description: The registered broker nodes. Their figures are null on a passive member, and while a node is not connected
                        items:
                          type: object
                          properties:
                            id: {type: integer}
                            version: {type: string}
                            ready: {type: [boolean, 'null']}
                            connections: {type: [integer, 'null'], description: The connections that the node serves itself}
                            relayedConnections: {type: [integer, 'null'], description: Its connections to the active node on behalf of clients}
                            remote: {type: [string, 'null'], description: '`ready`, or why the node cannot use the object store'}
                            appendedBytes:
                              type: [object, 'null']
                              description: What the node has appended since it connected, without forwarded requests. `members` has the stubs and the batches that are in no pack
                              properties: {members: {type: integer, format: int64}, journal: {type: integer, format: int64}, store: {type: integer, format: int64}}
                            sessions: {type: [integer, 'null']}
                            endpoints:
                              type: array
                              items:
                                type: object
                                properties: {listener: {type: string}, host: {type: string}, port: {type: integer}}
                      groups:
                        type: array
                        description: The journal groups. Their figures are null on a passive member, and while a group has no leader
                        items: {$ref: '#/components/schemas/JournalGroup'}
                      warnings: {type: array, items: {type: string}}
        default: {$ref: '#/components/responses/Refused'}

  /cluster/members/{id}:
    parameters: [{$ref: '#/components/parameters/id'}]
    delete:
      operationId: removeMember
      x-discards: never
      tags: [broker]
      summary: Remove a node from the cluster
      description: Needs `alter` on the cluster resource `broker`. Refused unless a majority of the remaining voters is in sync, so no acknowledged message is lost. Waits up to 20 s for the removal, unless the node is the active one.
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [id, removed]
                properties:
                  id: {type: integer}
                  removed: {type: boolean, description: False while the removal continues in the background}
        default: {$ref: '#/components/responses/Refused'}

  /cluster/promotion:
    post:
      operationId: promoteStandby
      x-discards: guarded
      tags: [broker]
      summary: Promote the standby that answers
      description: Needs `alter` on the cluster resource `broker`. The promotion begins after the response, and ends when the node is ready. Refused with 409 while a member answers, unless it is planned, and if a finding is neither confirmed nor forced.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                planned: {type: boolean, description: Switches from a working cluster without a loss}
                force: {type: boolean}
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
                required: [pausedConnectors, loss]
                properties:
                  pausedConnectors: {type: array, items: {type: string}, description: The connectors that the promotion pauses}
                  loss: {$ref: '#/components/schemas/Loss'}
        default: {$ref: '#/components/responses/Refused'}

  /tenants:
    get:
      operationId: listTenants
      tags: [broker]
      summary: List the tenants that were created, or have a topic, a user, a rule or a virtual host
      description: Needs `describe` on the cluster resource `broker`. A user of a tenant other than `default` sees only that tenant.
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
                required: [tenants, next]
                properties:
                  tenants: {type: array, items: {$ref: '#/components/schemas/Tenant'}}
                  next: {$ref: '#/components/schemas/Next'}
        default: {$ref: '#/components/responses/Refused'}

  /tenants/validate:
    post:
      operationId: validateTenants
      x-discards: never
      tags: [broker]
      summary: Check that tenants can be isolated with the given quotas and no others
      description: Changes nothing. Needs `describe` on the cluster resource `broker`, and for a difference `alter` in the tenant `default`.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: array
              maxItems: 1000
              items:
                type: object
                required: [name]
                properties: {name: {type: string}, quotas: {$ref: '#/components/schemas/Settings'}}
                additionalProperties: false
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
                        limits: {$ref: '#/components/schemas/QuotaLimits'}
        default: {$ref: '#/components/responses/Refused'}

  /tenants/{name}:
    parameters:
      - {name: name, in: path, required: true, schema: {type: string, pattern: '^[a-zA-Z0-9._-]{1,64}$'}}
    get:
      operationId: getTenant
      tags: [broker]
      summary: Show what a tenant contains, and its quotas
      description: Needs `describe` on the cluster resource `broker`, in the tenant `default` or, for its own users, in this tenant.
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [name, isolated, created, topics, users, rules, connectors, sessions, queues, groups, exchanges, policies, quotas]
                properties:
                  name: {type: string}
                  isolated: {type: boolean}
                  created: {type: [integer, 'null']}
                  topics: {type: integer, description: 'The number of topics, excluding internal topics'}
                  users: {type: integer}
                  rules: {type: integer}
                  connectors: {type: integer}
                  sessions: {type: integer}
                  queues: {type: integer}
                  groups: {type: integer, description: The number of consumer groups}
                  exchanges: {type: integer, description: 'The number of exchanges, excluding the predeclared ones'}
                  policies: {type: integer}
                  restrictions:
                    type: array
                    items: {type: string}
                    description: Whether the tenant has bans, and the kinds of permissions and limits that running protocol plugins store for it, as text for people. Manifests cannot declare them
                  quotas:
                    type: object
                    required: [publish.bytes.per.second, consume.bytes.per.second, connections, partitions, stored.bytes]
                    properties:
                      publish.bytes.per.second: {$ref: '#/components/schemas/Quota'}
                      consume.bytes.per.second: {$ref: '#/components/schemas/Quota'}
                      connections: {$ref: '#/components/schemas/Quota'}
                      partitions: {$ref: '#/components/schemas/Quota'}
                      stored.bytes: {$ref: '#/components/schemas/Quota'}
                      sessions: {$ref: '#/components/schemas/Quota'}
                      retained.messages: {$ref: '#/components/schemas/Quota'}
                      retained.bytes: {$ref: '#/components/schemas/Quota'}
                      delayed.bytes: {$ref: '#/components/schemas/Quota'}
        default: {$ref: '#/components/responses/Refused'}
    patch:
      operationId: changeTenant
      x-discards: never
      tags: [broker]
      summary: Change or remove quotas of an isolated tenant
      description: Needs `alter` on the cluster resource `broker` in the tenant `default`.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/TenantChange'}
      responses:
        '200':
          description: The tenant
          content:
            application/json:
              schema:
                type: object
                required: [name, isolated, created, changed]
                properties:
                  name: {type: string}
                  isolated: {type: boolean}
                  created: {type: integer}
                  changed: {type: boolean, description: False if the quotas had these values already}
        default: {$ref: '#/components/responses/Refused'}
    put:
      operationId: putTenant
      x-discards: never
      tags: [broker]
      summary: Create an isolated tenant, or isolate one that is in use
      description: Needs `alter` on the cluster resource `broker` in the tenant `default`.
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/TenantChange'}
      responses:
        '200':
          description: The tenant
          content:
            application/json:
              schema:
                type: object
                required: [name, isolated, created, changed, quotasChanged]
                properties:
                  name: {type: string}
                  isolated: {type: boolean}
                  created: {type: integer}
                  changed: {type: boolean, description: False if the tenant was isolated already}
                  quotasChanged: {type: boolean, description: True if the tenant was isolated already and had other quotas}
                  warning: {type: string, description: Present if the tenant was in use without being isolated}
        default: {$ref: '#/components/responses/Refused'}
    delete:
      operationId: deleteTenant
      x-discards: guarded
      x-preview: deleteTenantWithPreview
      tags: [broker]
      summary: Delete an empty tenant
      description: Needs `alter` on the cluster resource `broker` in the tenant `default`. Fails with 409 if the tenant has contents, or retained messages.
      parameters:
        - {name: force, in: query, schema: {type: boolean}, description: Delete the tenant with its retained messages}
      responses:
        '200': {$ref: '#/components/responses/Deletion'}
        default: {$ref: '#/components/responses/Refused'}

  /tenants/{name}/delete:
    parameters:
      - {name: name, in: path, required: true, schema: {type: string, pattern: '^[a-zA-Z0-9._-]{1,64}$'}}
    post:
      operationId: deleteTenantWithPreview
      x-discards: guarded
      tags: [broker]
      summary: Preview or confirm the deletion of a tenant
      description: Like `DELETE /tenants/{name}`.
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/DeletionRequest'}}}
      responses:
        '200': {$ref: '#/components/responses/Deletion'}
        default: {$ref: '#/components/responses/Refused'}

  /health:
    get:
      operationId: getHealth
      tags: [broker]
      summary: Show the broker's health
      description: The alarms name topics, directories and causes only for callers with `describe` on the cluster resource `broker`.
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [live, ready, waitingFor, degraded, alarms, failedPlugins]
                properties:
                  live: {type: boolean}
                  ready: {type: boolean}
                  waitingFor: {type: array, items: {type: string}}
                  failedPlugins: {type: array, items: {type: string}, description: The ids of the failed plugins without which the broker cannot become ready}
                  degraded: {type: array, items: {type: string}, description: The messages of the alarms}
                  alarms:
                    type: array
                    description: Conditions that an operator must correct
                    items:
                      type: object
                      required: [name, message]
                      properties:
                        name: {type: string, description: 'The alarm type, such as `disk-full`'}
                        message: {type: string}
        default: {$ref: '#/components/responses/Refused'}

  /storage:
    get:
      operationId: getStorage
      tags: [broker]
      summary: List storage engines and log directories
      description: Needs `describe` on the cluster resource `broker`.
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [engines, directories]
                properties:
                  engines:
                    type: array
                    items:
                      type: object
                      required: [engine, durabilities, logs, checkable]
                      properties:
                        engine: {type: string}
                        durabilities: {type: array, items: {type: string}}
                        logs: {type: integer}
                        checkable: {type: boolean}
                  missingEngines:
                    description: The engines that partitions need but that are not running.
                    type: array
                    items: {type: string}
                  directories:
                    type: array
                    items:
                      type: object
                      required: [directory, id, online, reason, partitions, path, full, totalBytes, freeBytes]
                      properties:
                        directory: {type: string}
                        id: {type: [string, 'null']}
                        online: {type: boolean}
                        reason: {type: [string, 'null'], description: The reason why the directory is offline}
                        path: {type: string}
                        full: {type: boolean, description: True if the directory's partitions refuse publishes for lack of space}
                        totalBytes: {type: [integer, 'null'], format: int64, description: The size of the directory's file system}
                        freeBytes: {type: [integer, 'null'], format: int64}
                        partitions: {type: integer}
        default: {$ref: '#/components/responses/Refused'}

  /storage/{engine}/check:
    parameters: [{$ref: '#/components/parameters/engine'}]
    post:
      operationId: checkStorage
      x-discards: never
      tags: [broker]
      summary: Verify all data in a storage engine by reading it
      description: Needs `alter` on the cluster resource `broker`.
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [engine, logs, bytes, problems, unchecked]
                properties:
                  engine: {type: string}
                  logs: {type: integer}
                  bytes: {type: integer, format: int64}
                  problems:
                    type: array
                    items:
                      type: object
                      required: [topic, partition, directory, file, fromOffset, toOffset, problem, remedy]
                      properties:
                        topic: {type: [string, 'null']}
                        partition: {type: [integer, 'null']}
                        directory: {type: string}
                        file: {type: string}
                        fromOffset: {type: integer, format: int64, description: 'The first offset, or -1 if unknown'}
                        toOffset: {type: integer, format: int64, description: The end offset (exclusive)}
                        problem: {type: string}
                        remedy: {type: string}
                  unchecked:
                    type: array
                    items: {type: object, required: [directory, why], properties: {directory: {type: string}, why: {type: string}}}
        default: {$ref: '#/components/responses/Refused'}

  /backups:
    post:
      operationId: createBackup
      x-discards: never
      tags: [broker]
      summary: Write a backup and respond when it is complete
      description: Needs `alter` on the cluster resource `broker`.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [file]
              properties:
                file: {type: string, description: An absolute path on the broker's machine. The file must not exist yet}
                localOnly: {type: boolean, description: Omits the records that are in the object store}
                skipUnavailable: {type: boolean, description: 'Omits the records of journal groups that cannot be read, instead of failing'}
              additionalProperties: false
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [file, clusterId, logs, batches, bytes, leftOut]
                properties:
                  file: {type: string}
                  clusterId: {type: string}
                  logs: {type: integer}
                  batches: {type: integer, format: int64}
                  bytes: {type: integer, format: int64}
                  leftOut: {type: array, items: {type: string}}
                  gaps: {type: array, items: {type: string}, description: The records that `skipUnavailable` has omitted}
        default: {$ref: '#/components/responses/Refused'}

  /openapi.json:
    get:
      operationId: getOpenApi
      tags: [broker]
      summary: Get this OpenAPI document
      responses:
        '200': {description: OK, content: {application/json: {schema: {type: object, additionalProperties: true}}}}
        default: {$ref: '#/components/responses/Refused'}

components:
  securitySchemes:
    bearer: {type: http, scheme: bearer, description: 'The admin token, a session token from a login, or a JSON Web Token'}
    basic: {type: http, scheme: basic}
  parameters:
    tenant: {name: tenant, in: query, schema: {type: string}, description: 'If omitted, the tenant of the caller'}
    owningTenant: {name: tenant, in: query, schema: {type: string}, description: 'If given, the request is refused unless the resource belongs to this tenant'}
    limit: {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 10000, default: 1000}, description: Maximum number of rows per page}
    after: {name: after, in: query, schema: {type: string}, description: The `next` value of the previous page}
    search: {name: search, in: query, schema: {type: string}, description: A case-insensitive substring of the name}
    bundleId:
      name: id
      in: query
      schema: {type: string}
      description: The id of a plugin shipped with the broker, whose bundle is used instead of a request body
    signature: {name: signature, in: query, schema: {type: string}, description: 'The Ed25519 signature of the bundle, in Base64'}
    file: {name: file, in: query, schema: {type: string}, description: The name of the bundle to use in messages}
    uploaded: {name: uploaded, in: query, schema: {type: string}, description: Set by a member that forwards a large bundle; its hash}
    name: {name: name, in: path, required: true, schema: {type: string}}
    id: {name: id, in: path, required: true, schema: {type: string}}
    engine: {name: engine, in: path, required: true, schema: {type: string}}
  responses:
    AccessRemoved: {description: Removed, content: {application/json: {schema: {type: object, properties: {warning: {$ref: '#/components/schemas/UsersFileWarning'}}}}}}
    Done: {description: Done, content: {application/json: {schema: {type: object}}}}
    Refused:
      description: '400 invalid request, 401 authentication required, 403 not authorized, 404 not found, 409 already exists or in use, 413 too large, 500 operator action required, 503 temporarily unavailable (retry)'
      content: {application/json: {schema: {$ref: '#/components/schemas/Refusal'}}}
    Deletion:
      description: Deleted, unless the request is a preview
      content: {application/json: {schema: {type: object, properties: {loss: {$ref: '#/components/schemas/Loss'}}}}}
    TopicDeletion:
      description: Deleted, unless the request is a preview
      content:
        application/json:
          schema:
            type: object
            properties:
              warning: {type: string, description: 'The queues, sessions, groups and connectors that lost messages'}
              loss: {$ref: '#/components/schemas/Loss'}
    TopicDetails: {description: The topic, content: {application/json: {schema: {$ref: '#/components/schemas/TopicDetails'}}}}
    Plugin: {description: The plugin, content: {application/json: {schema: {$ref: '#/components/schemas/Plugin'}}}}
  schemas:
    Preview: {type: boolean, description: Changes nothing and answers with the `loss` and its bounds}
    Bounds:
      type: array
      items: {type: string}
      description: The `loss.bounds` of a preview. The request discards nothing beyond them, or is refused with 409. An empty list accepts no loss
    DeletionRequest:
      type: object
      properties:
        force: {type: boolean, description: 'Like the query parameter of the `DELETE`, if that has one'}
        preview: {$ref: '#/components/schemas/Preview'}
        bounds: {$ref: '#/components/schemas/Bounds'}
      additionalProperties: false
    Loss:
      type: object
      description: What the request has discarded or, in a preview, would discard
      required: [count, atRisk, findings]
      properties:
        count: {type: integer, format: int64, description: 'The messages, sessions or positions that are discarded at once. For a lower retention or limit, an upper estimate'}
        atRisk: {type: integer, format: int64, description: The stored messages to which a lower retention or limit applies}
        findings: {type: array, items: {type: string}, description: Describe the loss}
        bounds: {type: array, items: {type: string}, description: Only in a preview. They confirm it}
    JournalGroup:
      type: object
      properties:
        id: {type: integer}
        state: {type: [string, 'null'], x-extensible-enum: [ready, full, unavailable, draining, removed]}
        leader: {type: [integer, 'null']}
        bytes: {type: [integer, 'null'], format: int64, description: 'The size of its packs, of which each node has a copy'}
        writtenBytes: {type: [integer, 'null'], format: int64, description: The size of the packs that its leader has taken since its election}
        sparedBytes: {type: [integer, 'null'], format: int64, description: The size of the packs that only a recent start of all members keeps}
        commitMillis: {type: [integer, 'null'], format: int64, description: The median duration of its last commits. Null if it has had no recent writes}
        reason: {type: [string, 'null'], description: 'Why it is not ready or is slow, or why its drain does not proceed'}
        members:
          type: array
          items:
            type: object
            properties: {id: {type: integer}, address: {type: string}, inSync: {type: [boolean, 'null']}}
    UsersFileWarning: {type: string, description: 'Present if the next start will undo the change, or if a new user has a role by earlier rules'}
    Refusal:
      type: object
      required: [reason, message]
      properties:
        reason: {type: string, description: 'A stable error code, such as NOT_AUTHORIZED or UNKNOWN_TOPIC. Later releases may add codes'}
        message: {type: string, description: A human-readable error message}
    FieldErrors:
      type: array
      items:
        type: object
        required: [field, message]
        properties:
          field: {type: string, description: 'A member such as `partitions` or `configs.retention.ms`, or empty for the whole item'}
          message: {type: string}
    Next: {type: [string, 'null'], description: 'The value to pass as `after` for the next page, or null on the last page'}
    Texts: {type: object, additionalProperties: {type: string}}
    Settings:
      type: object
      additionalProperties: {type: [string, number, boolean, array, 'null']}
      description: A list value is joined with commas. Null selects the default
    Ban:
      type: object
      required: [type, name, reason, by, created, expires]
      properties:
        type: {type: string, x-extensible-enum: [client, user, address]}
        name: {type: string}
        reason: {type: string}
        by: {type: [string, 'null'], description: 'The user who added the ban, or null if the client was flapping'}
        created: {type: integer, format: int64, description: Milliseconds since the Unix epoch}
        expires: {type: [integer, 'null'], format: int64, description: 'Milliseconds since the Unix epoch, or null for a permanent ban'}
    Trace:
      type: object
      required: [id, clientId, filter, by, started, ends, running, recorded, discarded]
      properties:
        id: {type: string}
        clientId: {type: [string, 'null']}
        filter: {type: [string, 'null']}
        by: {type: string, description: The user who started the trace}
        started: {type: integer, format: int64, description: Milliseconds since the Unix epoch}
        ends: {type: integer, format: int64, description: Milliseconds since the Unix epoch}
        running: {type: boolean}
        recorded: {type: integer, format: int64, description: 'The number of packets, including the discarded ones'}
        discarded: {type: integer, format: int64, description: The number of old packets that were discarded at the size limit}
    TracedPacket:
      type: object
      required: [number, time, direction, type, clientId, address, fields]
      properties:
        number: {type: integer, format: int64}
        time: {type: integer, format: int64, description: Milliseconds since the Unix epoch}
        direction: {type: string, enum: [in, out], description: '`in` if the client sent the packet'}
        type: {type: string, description: 'The packet type, such as PUBLISH, or MALFORMED'}
        clientId: {type: string}
        address: {type: string}
        user: {type: string, description: Present once the client has logged in}
        filters: {type: array, items: {type: string}, description: The first 16 filters of a SUBSCRIBE or UNSUBSCRIBE}
        topic: {type: string}
        value: {type: string, description: 'The first 256 bytes of the payload, if they are UTF-8'}
        valueBase64: {type: string, description: The first 256 bytes of any other payload}
        valueBytes: {type: integer, description: The full size of the payload}
        fields: {type: object, additionalProperties: true, description: 'Depends on the type, such as `qos`, `packetId`, `retain`, `reasonCode` and `reason`. Reason codes are those of MQTT 5.0 in all versions'}
    Identity:
      type: object
      required: [user, tenant, role, owner, expires]
      properties:
        user: {type: string}
        tenant: {type: string}
        role: {type: [string, 'null'], x-extensible-enum: [reader, operator, administrator, null], description: 'Null if the user has no role, so that only its rules apply'}
        owner: {type: boolean, description: 'True if the caller is the owner of the data directory, who has full access'}
        expires: {type: [integer, 'null'], format: int64, description: 'The time at which the session expires if it is not used, in milliseconds since the Unix epoch'}
    Rates:
      description: Per second, over the last interval of about 5 s. Queues and groups count no bytes.
      type: object
      required: [messagesIn, bytesIn, messagesOut, bytesOut]
      properties: {messagesIn: {type: number}, bytesIn: {type: number}, messagesOut: {type: number}, bytesOut: {type: number}}
    Topic:
      type: object
      required: [name, id, partitions, durability, internal, autoCreated, messages, bytes, lastTimestamp]
      properties:
        rates: {$ref: '#/components/schemas/Rates', description: Absent without the feature `operations`}
        name: {type: string}
        id: {type: string}
        partitions: {type: integer}
        durability: {type: string, enum: [NONE, MEMORY, OS, DISK]}
        internal: {type: boolean}
        autoCreated: {type: boolean}
        configs: {$ref: '#/components/schemas/Texts', description: The configs set on the topic. Needs `describe_configs`}
        messages: {type: integer, format: int64, description: 'The number of offsets from start to end, without transaction markers. Records that were aborted or removed by compaction are included. The number of markers is estimated once retention has deleted some of more than 128 in a partition'}
        bytes: {type: integer, format: int64}
        unavailablePartitions: {type: integer, description: 'The partitions that are not open, for example without their engine. The other figures omit them'}
        lastTimestamp: {type: [integer, 'null'], format: int64, description: 'The highest record timestamp, in milliseconds since the Unix epoch'}
    TopicMove:
      type: object
      required: [id, engine, state, nodes]
      properties:
        id: {type: string, description: The id of the topic}
        engine: {type: string, description: The engine that receives new records}
        state: {type: string, enum: [COMPLETE, MOVING, NOT_REQUESTED], description: '`COMPLETE` if every node has all records in that engine'}
        nodes:
          type: array
          items:
            type: object
            required: [node, partitions, movedPartitions, remainingBytes, problem]
            properties:
              node: {type: integer}
              partitions: {type: integer}
              movedPartitions: {type: integer}
              remainingBytes: {type: integer, format: int64, description: An estimate for the partitions that are open}
              problem: {type: [string, 'null'], description: Why a partition makes no progress}
    TopicDetails:
      allOf:
        - {$ref: '#/components/schemas/Topic'}
        - type: object
          required: [partitionDetails, names, hiddenByTransactions]
          properties:
            configsInForce: {$ref: '#/components/schemas/Texts'}
            warning: {type: string, description: Present if the local retention exceeds the total one}
            loss: {$ref: '#/components/schemas/Loss'}
            configsReadable: {$ref: '#/components/schemas/Texts', description: 'The effective durations and sizes in human-readable form, such as `7 d`, `about 1 MiB` or `unlimited`'}
            hiddenByTransactions: {type: integer, format: int64, description: The number of offsets that readers of committed records cannot see yet}
            partitionDetails: {type: array, items: {$ref: '#/components/schemas/Partition'}}
            names:
              type: object
              additionalProperties: {$ref: '#/components/schemas/Texts'}
              description: 'The names by which clients of each running protocol address the topic. mqtt: publish, filter; kafka: topic; nats: subject, wildcard; amqp: exchange, routingKey, bindingKey'
    Partition:
      type: object
      description: Offsets, size and generations are present only while the partition is available
      required: [partition, leader, server, shard, leaderEpoch, serving]
      properties:
        partition: {type: integer}
        leader: {type: integer}
        server: {type: integer}
        shard: {type: integer}
        leaderEpoch: {type: integer}
        serving: {type: boolean}
        logStartOffset: {type: integer, format: int64}
        highWatermark: {type: integer, format: int64}
        logEndOffset: {type: integer, format: int64}
        sizeBytes: {type: integer, format: int64}
        localStartOffset: {type: integer, format: int64, description: Earlier records are read from the object store}
        remoteEndOffset: {type: integer, format: int64, description: The offset after the last uploaded record}
        localBytes: {type: integer, format: int64, description: The size on this node's disk}
        packedBytes: {type: integer, format: int64, description: The size of the records that are read from packs}
        remoteBytes: {type: integer, format: int64, description: The size in the object store}
        uploadLagBytes: {type: integer, format: int64, description: The estimated size of the records that are not uploaded yet}
        generations:
          type: array
          items:
            type: object
            required: [number, engine, startOffset, endOffset, sizeInBytes]
            properties:
              number: {type: integer}
              engine: {type: string}
              startOffset: {type: integer, format: int64}
              endOffset: {type: integer, format: int64}
              sizeInBytes: {type: integer, format: int64}
    Tenant:
      type: object
      required: [name, isolated, created, topics, users, limits]
      properties:
        name: {type: string}
        isolated: {type: boolean, description: 'True if the tenant was created with `PUT /tenants/{name}`'}
        created: {type: [integer, 'null'], description: 'When the tenant was created, in epoch milliseconds, or null if it is not isolated'}
        topics: {type: integer, description: 'The number of topics, excluding internal topics'}
        users: {type: integer}
        limits: {$ref: '#/components/schemas/QuotaLimits'}
    QuotaLimits: {type: object, additionalProperties: {type: integer}, description: The limit of each quota that is set}
    TenantChange:
      type: object
      properties:
        quotas:
          type: object
          description: 'The quotas to change: `publish.bytes.per.second`, `consume.bytes.per.second`, `connections`, `partitions`, `stored.bytes`, `sessions`, `retained.messages`, `retained.bytes` and `delayed.bytes`. Sizes can have a unit, as in `10MB`. Null removes a quota, and the others stay as they are'
          additionalProperties: {type: [integer, string, 'null']}
      additionalProperties: false
    Quota:
      type: object
      required: [limit, used]
      properties:
        limit: {type: [integer, 'null'], description: Null if there is no limit}
        used: {type: [integer, 'null'], description: 'The use on all nodes. A rate is the average of about 5 s, and null while it has no limit'}
    NewRule:
      type: object
      description: Accepts the same enum values as Rule, case-insensitively
      required: [principal, pattern]
      properties:
        effect: {type: string, default: allow}
        principal: {type: string, description: 'User:NAME, User:*, or Group:NAME'}
        host: {type: string, default: '*'}
        resource: {type: string, default: topic, description: '`all` creates one rule for each resource type that clients use'}
        patternType: {type: string}
        pattern: {type: string, description: '`{user}` stands for the name of the user'}
        operation: {type: string, default: all}
      additionalProperties: false
    Rule:
      type: object
      required: [id, effect, principal, host, resource, patternType, pattern, operation]
      properties:
        id: {type: string}
        effect: {type: string, enum: [ALLOW, DENY]}
        principal: {type: string}
        host: {type: string}
        resource: {type: string, x-extensible-enum: [TOPIC, GROUP, TRANSACTION, QUEUE, EXCHANGE, CONNECTOR, PLUGIN, USER, CLUSTER]}
        patternType: {type: string, x-extensible-enum: [LITERAL, PREFIX, FILTER, REGEX]}
        pattern: {type: string}
        operation:
          type: string
          x-extensible-enum: [READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE, CONFIGURE, ALL]
        role: {type: string, x-extensible-enum: [reader, operator, administrator], description: 'In the list of rules, the highest role of the user that includes this rule; otherwise omitted'}
    Plugin:
      type: object
      required: [id, kind, version, state, licence, capabilities, bundle, shipped, signer, reason, note, pinned, availableVersion, replacedVersion]
      properties:
        id: {type: string}
        kind: {type: string, x-extensible-enum: [storage, remote, auth, tracing, connector, protocol, admin]}
        version: {type: string}
        state: {type: string, x-extensible-enum: [INSTALLED, ACTIVE, STOPPED, FAILED]}
        licence: {type: string}
        capabilities: {type: array, items: {type: string}}
        bundle: {type: string}
        shipped: {type: boolean, description: True if the plugin is shipped with the broker}
        signer: {type: [string, 'null'], description: The name of the trusted key that signed the bundle}
        reason: {type: [string, 'null'], description: The reason why the plugin is not running}
        note: {type: [string, 'null']}
        pinned: {type: boolean, description: True if the plugin was installed from a file and keeps its version when the broker is upgraded}
        availableVersion: {type: [string, 'null'], description: The version that is shipped with the broker if that is newer}
        replacedVersion: {type: [string, 'null'], description: The installed version in whose place the shipped one runs}
        connections:
          description: Only in the answer to an upgrade of a protocol that can keep its connections. Those of broker nodes are not counted.
          type: object
          required: [kept, closed, reason]
          properties:
            kept: {type: integer}
            closed: {type: integer}
            reason: {type: [string, 'null'], description: The reason why connections were closed}
        nodes:
          description: Only in a cluster. A passive node reports protocols and connectors as `INSTALLED`.
          type: array
          items:
            type: object
            required: [id, version, state, reason]
            properties:
              id: {type: integer}
              version: {type: [string, 'null']}
              state: {type: string, x-extensible-enum: [INSTALLED, ACTIVE, STOPPED, FAILED, ABSENT, UNKNOWN]}
              reason: {type: [string, 'null']}
    PluginPlan:
      type: object
      required: [action, id, kind, version, installedVersion, licence, capabilities, newCapabilities, listeners, upgrade, usedBy]
      properties:
        action: {type: string, x-extensible-enum: [install, upgrade, downgrade, same]}
        id: {type: string}
        kind: {type: string}
        version: {type: string}
        installedVersion: {type: [string, 'null']}
        licence: {type: string}
        capabilities: {type: array, items: {type: string}}
        newCapabilities: {type: array, items: {type: string}, description: The capabilities that the installed version does not have}
        listeners: {type: array, items: {type: string}}
        upgrade: {type: string, enum: [live, restart], description: When the upgrade takes effect}
        usedBy: {type: array, items: {type: string}, description: The current dependents of the installed version}
    Node:
      type: object
      required: [id, endpoints]
      properties:
        id: {type: integer}
        endpoints:
          type: array
          items:
            type: object
            required: [listener, host, port]
            properties: {listener: {type: string}, host: {type: string}, port: {type: integer}}
    AuditEvent:
      type: object
      required: [id, time, user, owner, tenant, address, protocol, method, path, query, details, status]
      properties:
        id: {type: integer, format: int64}
        time: {type: integer, format: int64, description: Milliseconds since the Unix epoch}
        user: {type: string}
        owner: {type: boolean}
        tenant: {type: string}
        address: {type: string}
        protocol: {type: string, description: The protocol over which the request arrived}
        method: {type: string}
        path: {type: string}
        query: {$ref: '#/components/schemas/Texts'}
        details: {type: [object, 'null'], additionalProperties: true, description: 'The request body, without secrets and payloads. A list is in `items`, and a long one continues in further events'}
        status: {type: integer}
