# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
---
openapi: "3.1.0"
info:
  title: "Mortise"
  version: "1"
  description: "The administration API of a Mortise broker. Lists contain only the\
    \ resources that the caller may describe. Later releases may add fields to responses,\
    \ and values to each x-extensible-enum. A request with an unknown field is refused."
  license:
    name: "Apache-2.0"
    identifier: "Apache-2.0"
servers:
- url: "/api/v1"
security:
- bearer: []
- basic: []
tags:
- name: "topics"
  description: "Topics and their configs"
- name: "messages"
  description: "Messages in topics, regardless of the protocol that published them"
- name: "clients"
  description: "Connections of all protocols, and MQTT sessions"
- name: "groups"
  description: "Kafka and RocketMQ consumer groups"
- name: "queues"
  description: "AMQP queues, exchanges, bindings and policies, and MQTT shared subscriptions"
- name: "connectors"
  description: "Connectors to external systems"
- name: "plugins"
  description: "Plugins, which can be installed and removed at run time"
- name: "access"
  description: "Logins, users, rules and the audit log"
- name: "broker"
  description: "Broker-wide status and operations"
paths:
  /topics:
    get:
      operationId: "listTopics"
      tags:
      - "topics"
      summary: "List topics"
      parameters:
      - $ref: "#/components/parameters/tenant"
      - name: "limit"
        in: "query"
        schema:
          type: "integer"
          minimum: 1
          maximum: 10000
        description: "Maximum number of rows per page. If omitted, all rows are returned"
      - $ref: "#/components/parameters/after"
      - $ref: "#/components/parameters/search"
      - name: "sort"
        in: "query"
        schema:
          type: "string"
          enum:
          - "name"
          - "rate"
          - "messagesIn"
          - "messagesOut"
          - "bytesIn"
          - "bytesOut"
          - "messages"
          - "bytes"
        description: "Orders by a figure, highest first. A row whose figure changes\
          \ may be skipped or repeated between pages"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "topics"
                - "next"
                properties:
                  topics:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/Topic"
                  next:
                    $ref: "#/components/schemas/Next"
        default:
          $ref: "#/components/responses/Refused"
    post:
      operationId: "createTopic"
      tags:
      - "topics"
      summary: "Create a topic"
      description: "Needs `create` on the topic."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "object"
              required:
              - "name"
              properties:
                name:
                  type: "string"
                partitions:
                  type: "integer"
                configs:
                  $ref: "#/components/schemas/Settings"
              additionalProperties: false
      responses:
        "200":
          $ref: "#/components/responses/TopicDetails"
        default:
          $ref: "#/components/responses/Refused"
  /topics/validate:
    post:
      operationId: "validateTopics"
      tags:
      - "topics"
      summary: "Check that topics can be created as given, or changed to be so"
      description: "Changes nothing. `configs` are all of a topic's own. Needs the\
        \ rights for the change, and `describe_configs` on a topic that exists."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "array"
              maxItems: 1000
              items:
                type: "object"
                required:
                - "name"
                properties:
                  name:
                    type: "string"
                  partitions:
                    type: "integer"
                  configs:
                    $ref: "#/components/schemas/Settings"
                additionalProperties: false
      responses:
        "200":
          description: "One result for each item, in their order"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "results"
                properties:
                  results:
                    type: "array"
                    items:
                      type: "object"
                      required:
                      - "errors"
                      properties:
                        errors:
                          $ref: "#/components/schemas/FieldErrors"
                        configs:
                          $ref: "#/components/schemas/Texts"
                          description: "The configs as the topic would store them"
        default:
          $ref: "#/components/responses/Refused"
  /topics/{name}:
    parameters:
    - $ref: "#/components/parameters/name"
    get:
      operationId: "getTopic"
      tags:
      - "topics"
      summary: "Show a topic"
      description: "Needs `describe` on the topic."
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          $ref: "#/components/responses/TopicDetails"
        default:
          $ref: "#/components/responses/Refused"
    patch:
      operationId: "alterTopic"
      tags:
      - "topics"
      summary: "Add partitions or change configs"
      description: "Needs `alter` for partitions, `alter_configs` for configs."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "object"
              properties:
                partitions:
                  type: "integer"
                  description: "The new total number of partitions"
                configs:
                  $ref: "#/components/schemas/Settings"
              additionalProperties: false
      responses:
        "200":
          $ref: "#/components/responses/TopicDetails"
        default:
          $ref: "#/components/responses/Refused"
    delete:
      operationId: "deleteTopic"
      tags:
      - "topics"
      summary: "Delete a topic and its messages"
      description: "Refused with 409 while queues or persistent sessions have messages\
        \ pending in it. Needs `delete` on the topic."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - name: "force"
        in: "query"
        schema:
          type: "boolean"
          default: false
        description: "Delete the topic even if queues or sessions lose messages"
      responses:
        "200":
          description: "Deleted"
          content:
            application/json:
              schema:
                type: "object"
                properties:
                  warning:
                    type: "string"
                    description: "The queues, sessions and connectors that lost messages"
        default:
          $ref: "#/components/responses/Refused"
  /topics/{name}/move:
    parameters:
    - $ref: "#/components/parameters/name"
    get:
      operationId: "getTopicMove"
      tags:
      - "topics"
      summary: "Get how much of a topic is still in earlier storage engines"
      description: "Needs `describe_configs` on the topic. The details of a problem\
        \ need `describe` on the cluster resource `broker`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TopicMove"
        default:
          $ref: "#/components/responses/Refused"
    post:
      operationId: "moveTopic"
      tags:
      - "topics"
      summary: "Move a topic with its existing records to a storage engine"
      description: "Sets `storage.engine`, and returns while the nodes copy. The request\
        \ may be repeated. Needs `alter_configs` on the topic, and for an internal\
        \ topic also `alter` on the cluster resource `broker`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "object"
              required:
              - "engine"
              properties:
                engine:
                  type: "string"
                  description: "An engine that supports the durability `DISK`"
              additionalProperties: false
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TopicMove"
        default:
          $ref: "#/components/responses/Refused"
  /configs:
    get:
      operationId: "listConfigs"
      tags:
      - "topics"
      summary: "List the supported topic configs"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "configs"
                properties:
                  configs:
                    type: "array"
                    items:
                      type: "object"
                      required:
                      - "name"
                      - "type"
                      - "defaultValue"
                      - "doc"
                      properties:
                        name:
                          type: "string"
                        type:
                          type: "string"
                        defaultValue:
                          type: "string"
                        doc:
                          type: "string"
        default:
          $ref: "#/components/responses/Refused"
  /client-events:
    get:
      operationId: "getClientEvents"
      tags:
      - "clients"
      summary: "Show whether the events of MQTT clients are stored"
      description: "The counts cover all tenants since the node began to serve clients.\
        \ Read the events from their topic with `/messages`. Needs `describe` on the\
        \ cluster resource `broker`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "enabled"
                - "topic"
                - "stored"
                - "queued"
                - "dropped"
                - "lastError"
                properties:
                  enabled:
                    type: "boolean"
                    description: "The setting `clients.events`"
                  topic:
                    type: "string"
                    description: "The name of the topic in each tenant"
                  stored:
                    type: "integer"
                    format: "int64"
                  queued:
                    type: "integer"
                    format: "int64"
                  dropped:
                    type: "integer"
                    format: "int64"
                  lastError:
                    type:
                    - "string"
                    - "null"
                    description: "The reason for which an event was last dropped"
        default:
          $ref: "#/components/responses/Refused"
  /bans:
    get:
      operationId: "listBans"
      tags:
      - "clients"
      summary: "List the bans of MQTT clients"
      description: "Lists the bans of the tenant, and those of addresses, which apply\
        \ to all tenants. `search` also matches the reason. Needs `describe` on the\
        \ cluster resource `broker`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - $ref: "#/components/parameters/limit"
      - $ref: "#/components/parameters/after"
      - $ref: "#/components/parameters/search"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "bans"
                - "next"
                - "flapping"
                properties:
                  bans:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/Ban"
                  next:
                    $ref: "#/components/schemas/Next"
                  flapping:
                    type: "object"
                    description: "The settings `clients.flapping`"
                    required:
                    - "enabled"
                    - "maxConnects"
                    - "windowSeconds"
                    - "banSeconds"
                    properties:
                      enabled:
                        type: "boolean"
                      maxConnects:
                        type: "integer"
                      windowSeconds:
                        type: "integer"
                      banSeconds:
                        type: "integer"
        default:
          $ref: "#/components/responses/Refused"
  /bans/{type}/{name}:
    parameters:
    - name: "type"
      in: "path"
      required: true
      schema:
        type: "string"
        enum:
        - "client"
        - "user"
        - "address"
    - name: "name"
      in: "path"
      required: true
      schema:
        type: "string"
        maxLength: 512
      description: "A client id, a user name, an IP address, or a network such as\
        \ `10.0.0.0/8`"
    put:
      operationId: "putBan"
      tags:
      - "clients"
      summary: "Add or replace a ban"
      description: "Disconnects the matching MQTT clients and refuses them from then\
        \ on. Needs `delete` on the cluster resource `clients`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        content:
          application/json:
            schema:
              type: "object"
              properties:
                reason:
                  type: "string"
                  maxLength: 512
                  description: "A note for operators. It is not sent to the client"
                seconds:
                  type: "integer"
                  minimum: 1
                  description: "The duration. If omitted, the ban is permanent"
              additionalProperties: false
      responses:
        "200":
          description: "The ban"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Ban"
        default:
          $ref: "#/components/responses/Refused"
    delete:
      operationId: "removeBan"
      tags:
      - "clients"
      summary: "Remove a ban"
      description: "Needs `delete` on the cluster resource `clients`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          $ref: "#/components/responses/Done"
        default:
          $ref: "#/components/responses/Refused"
  /traces:
    get:
      operationId: "listTraces"
      tags:
      - "clients"
      summary: "List the traces of MQTT packets"
      description: "Needs `describe` on the cluster resource `broker`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "traces"
                properties:
                  traces:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/Trace"
        default:
          $ref: "#/components/responses/Refused"
    post:
      operationId: "startTrace"
      tags:
      - "clients"
      summary: "Start a trace of one client or one topic filter"
      description: "Needs `delete` on the cluster resource `clients`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "object"
              description: "Either `clientId` or `filter` is required"
              properties:
                clientId:
                  type: "string"
                  minLength: 1
                  maxLength: 1024
                filter:
                  type: "string"
                  minLength: 1
                  maxLength: 1024
                seconds:
                  type: "integer"
                  minimum: 1
                  maximum: 86400
                  default: 600
              additionalProperties: false
      responses:
        "200":
          description: "The trace"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Trace"
        default:
          $ref: "#/components/responses/Refused"
  /traces/{id}:
    parameters:
    - $ref: "#/components/parameters/id"
    get:
      operationId: "readTrace"
      tags:
      - "clients"
      summary: "Read the packets of a trace, oldest first"
      description: "Needs `describe` on the cluster resource `broker`. A PUBLISH is\
        \ listed only if the caller may describe or read its topic, and its payload\
        \ only with `read`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - name: "after"
        in: "query"
        schema:
          type: "integer"
          format: "int64"
          minimum: 0
        description: "Return only packets with a higher number"
      - name: "limit"
        in: "query"
        schema:
          type: "integer"
          minimum: 1
          maximum: 1000
          default: 1000
        description: "Maximum number of packets per page"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                allOf:
                - $ref: "#/components/schemas/Trace"
                - type: "object"
                  required:
                  - "packets"
                  - "hidden"
                  - "last"
                  - "next"
                  properties:
                    packets:
                      type: "array"
                      items:
                        $ref: "#/components/schemas/TracedPacket"
                    hidden:
                      type: "integer"
                      description: "The number of packets of this page that the caller\
                        \ may not see"
                    last:
                      type: "integer"
                      format: "int64"
                      description: "The value to pass as `after` to follow the trace"
                    next:
                      $ref: "#/components/schemas/Next"
        default:
          $ref: "#/components/responses/Refused"
    delete:
      operationId: "deleteTrace"
      tags:
      - "clients"
      summary: "Stop a trace and discard its packets"
      description: "Needs `delete` on the cluster resource `clients`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          $ref: "#/components/responses/Done"
        default:
          $ref: "#/components/responses/Refused"
  /traces/{id}/stop:
    parameters:
    - $ref: "#/components/parameters/id"
    post:
      operationId: "stopTrace"
      tags:
      - "clients"
      summary: "Stop a trace and keep its packets"
      description: "Needs `delete` on the cluster resource `clients`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          description: "The trace"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Trace"
        default:
          $ref: "#/components/responses/Refused"
  /plugins:
    get:
      operationId: "listPlugins"
      tags:
      - "plugins"
      summary: "List plugins"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "plugins"
                - "offered"
                properties:
                  plugins:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/Plugin"
                  offered:
                    type: "array"
                    items:
                      type: "string"
                    description: "The ids of plugins that are shipped with the broker\
                      \ but not installed"
        default:
          $ref: "#/components/responses/Refused"
    post:
      operationId: "installPlugin"
      tags:
      - "plugins"
      summary: "Install or upgrade a plugin"
      description: "Needs `create` on the plugin `*`, or on the plugin id if the plugin\
        \ is shipped with the broker."
      parameters:
      - $ref: "#/components/parameters/bundleId"
      - $ref: "#/components/parameters/signature"
      - $ref: "#/components/parameters/file"
      - name: "upgrade"
        in: "query"
        schema:
          type: "boolean"
        description: "Replace the installed version"
      requestBody:
        description: "The bundle"
        content:
          application/octet-stream: {}
      responses:
        "200":
          $ref: "#/components/responses/Plugin"
        default:
          $ref: "#/components/responses/Refused"
  /plugins/verify:
    post:
      operationId: "verifyPlugin"
      tags:
      - "plugins"
      summary: "Verify a bundle and report what installing it would change"
      description: "Needs `create` on the plugin `*`, or on the plugin id if the plugin\
        \ is shipped with the broker."
      parameters:
      - $ref: "#/components/parameters/bundleId"
      - $ref: "#/components/parameters/signature"
      - $ref: "#/components/parameters/file"
      requestBody:
        description: "The bundle"
        content:
          application/octet-stream: {}
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "faults"
                - "plan"
                properties:
                  faults:
                    type: "array"
                    items:
                      type: "string"
                    description: "The problems that prevent the installation"
                  warnings:
                    type: "array"
                    items:
                      type: "string"
                    description: "The problems that do not, such as missing classes\
                      \ and licences"
                  signer:
                    type:
                    - "string"
                    - "null"
                  plan:
                    oneOf:
                    - $ref: "#/components/schemas/PluginPlan"
                    - type: "null"
        default:
          $ref: "#/components/responses/Refused"
  /plugins/{id}:
    parameters:
    - $ref: "#/components/parameters/id"
    get:
      operationId: "getPlugin"
      tags:
      - "plugins"
      summary: "Show a plugin"
      description: "Needs `describe` on the plugin."
      responses:
        "200":
          $ref: "#/components/responses/Plugin"
        default:
          $ref: "#/components/responses/Refused"
    delete:
      operationId: "uninstallPlugin"
      tags:
      - "plugins"
      summary: "Uninstall a plugin"
      description: "Needs `delete` on the plugin."
      parameters:
      - name: "force"
        in: "query"
        schema:
          type: "boolean"
        description: "Uninstall the plugin even if it is in use"
      responses:
        "200":
          $ref: "#/components/responses/Plugin"
        default:
          $ref: "#/components/responses/Refused"
  /plugins/{id}/rollback:
    parameters:
    - $ref: "#/components/parameters/id"
    post:
      operationId: "rollBackPlugin"
      tags:
      - "plugins"
      summary: "Return a plugin to the version that it had before its last upgrade"
      description: "Needs `create` on the plugin `*`."
      responses:
        "200":
          $ref: "#/components/responses/Plugin"
        default:
          $ref: "#/components/responses/Refused"
  /plugins/{id}/start:
    parameters:
    - $ref: "#/components/parameters/id"
    post:
      operationId: "startPlugin"
      tags:
      - "plugins"
      summary: "Start a plugin"
      description: "Needs `alter` on the plugin."
      responses:
        "200":
          $ref: "#/components/responses/Plugin"
        default:
          $ref: "#/components/responses/Refused"
  /plugins/{id}/stop:
    parameters:
    - $ref: "#/components/parameters/id"
    post:
      operationId: "stopPlugin"
      tags:
      - "plugins"
      summary: "Stop a plugin and keep it stopped across restarts"
      description: "Needs `alter` on the plugin."
      responses:
        "200":
          $ref: "#/components/responses/Plugin"
        default:
          $ref: "#/components/responses/Refused"
  /doctor:
    get:
      operationId: "examinePlugins"
      tags:
      - "plugins"
      summary: "Diagnose plugin problems"
      description: "Needs `alter` on the cluster resource `broker`."
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "findings"
                properties:
                  findings:
                    type: "array"
                    items:
                      type: "string"
        default:
          $ref: "#/components/responses/Refused"
  /login:
    post:
      operationId: "logIn"
      tags:
      - "access"
      summary: "Log in and start a session"
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "object"
              description: "Either the `token` of a login link, or `user` and `password`"
              properties:
                token:
                  type: "string"
                user:
                  type: "string"
                password:
                  type: "string"
                  format: "password"
              additionalProperties: false
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                allOf:
                - $ref: "#/components/schemas/Identity"
                - type: "object"
                  required:
                  - "session"
                  properties:
                    session:
                      type: "string"
                      description: "The bearer token for subsequent requests"
        default:
          $ref: "#/components/responses/Refused"
  /logout:
    post:
      operationId: "logOut"
      tags:
      - "access"
      summary: "End the caller's session"
      responses:
        "200":
          $ref: "#/components/responses/Done"
        default:
          $ref: "#/components/responses/Refused"
  /me:
    get:
      operationId: "getIdentity"
      tags:
      - "access"
      summary: "Show the caller's identity"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Identity"
        default:
          $ref: "#/components/responses/Refused"
  /login-links:
    post:
      operationId: "createLoginLink"
      tags:
      - "access"
      summary: "Create a single-use link that logs in as the owner"
      description: "Needs the admin token."
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "token"
                - "url"
                - "expires"
                properties:
                  token:
                    type: "string"
                  url:
                    type: "string"
                  expires:
                    type: "integer"
                    format: "int64"
                    description: "Milliseconds since the Unix epoch"
        default:
          $ref: "#/components/responses/Refused"
  /users:
    get:
      operationId: "listUsers"
      tags:
      - "access"
      summary: "List users"
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "users"
                - "open"
                properties:
                  users:
                    type: "array"
                    items:
                      type: "object"
                      required:
                      - "name"
                      - "role"
                      properties:
                        name:
                          type: "string"
                        role:
                          type:
                          - "string"
                          - "null"
                          x-extensible-enum:
                          - "reader"
                          - "operator"
                          - "administrator"
                          - null
                          description: "Null if the user has no role, so that only\
                            \ its rules apply"
                        signs:
                          type: "boolean"
                          description: "True if the user has a signing secret, otherwise\
                            \ omitted"
                        signsOnly:
                          type: "boolean"
                          description: "True if the user has a signing secret but\
                            \ no password, otherwise omitted"
                        passwordless:
                          type: "boolean"
                          description: "True if the user has no password, otherwise\
                            \ omitted"
                        groups:
                          type: "array"
                          items:
                            type: "string"
                          description: "Omitted if the user is in no group"
                  authoritative:
                    type: "boolean"
                    description: "True if each start replaces all users and rules\
                      \ with those of users.yaml"
                  open:
                    type: "boolean"
                    description: "True if there are no users or rules yet, so all\
                      \ clients have full access"
        default:
          $ref: "#/components/responses/Refused"
  /users/validate:
    post:
      operationId: "validateUsers"
      tags:
      - "access"
      summary: "Check that users can be stored as given, and compare their secrets"
      description: "Changes nothing. Needs `create` on a new user, and `alter` on\
        \ one that exists."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "array"
              maxItems: 16
              items:
                type: "object"
                required:
                - "name"
                properties:
                  name:
                    type: "string"
                  password:
                    type: "string"
                    format: "password"
                  credential:
                    type: "string"
                  signingSecret:
                    type: "string"
                    format: "password"
                  role:
                    type: "string"
                    enum:
                    - "reader"
                    - "operator"
                    - "administrator"
                  groups:
                    type: "array"
                    maxItems: 256
                    items:
                      type: "string"
                additionalProperties: false
      responses:
        "200":
          description: "One result for each item, in their order"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "results"
                properties:
                  results:
                    type: "array"
                    items:
                      type: "object"
                      required:
                      - "errors"
                      properties:
                        errors:
                          $ref: "#/components/schemas/FieldErrors"
                        changedSecrets:
                          type: "array"
                          items:
                            type: "string"
                            enum:
                            - "password"
                            - "credential"
                            - "signingSecret"
                          description: "The given secrets that differ from the stored\
                            \ ones"
                        roleRules:
                          type: "array"
                          items:
                            type: "string"
                          description: "The ids of the rules for which the role stands"
                        warning:
                          type: "string"
                          description: "Present if the credential cannot be compared"
        default:
          $ref: "#/components/responses/Refused"
  /users/{name}:
    parameters:
    - $ref: "#/components/parameters/name"
    put:
      operationId: "putUser"
      tags:
      - "access"
      summary: "Create a user, or change its password, role or groups"
      description: "Needs `create` or `alter` on the user."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "object"
              description: "One of `password`, `credential` and `generate`, or only\
                \ a role, groups or a signing secret"
              properties:
                password:
                  type: "string"
                  format: "password"
                credential:
                  type: "string"
                  description: "A credential already encoded by an authenticator.\
                    \ Only users of the tenant `default` may send it"
                generate:
                  type: "boolean"
                signingSecret:
                  type:
                  - "string"
                  - "null"
                  format: "password"
                  description: "The secret with which RocketMQ clients sign requests.\
                    \ It is stored unhashed. Null means no secret"
                generateSigningSecret:
                  type: "boolean"
                groups:
                  type: "array"
                  maxItems: 256
                  items:
                    type: "string"
                  description: "Replaces the user's groups. Needs `alter` on the user"
                role:
                  type:
                  - "string"
                  - "null"
                  enum:
                  - "reader"
                  - "operator"
                  - "administrator"
                  - null
                  description: "Null if the user has no role, so that only its rules\
                    \ apply"
              additionalProperties: false
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "name"
                - "first"
                properties:
                  name:
                    type: "string"
                  secret:
                    type: "string"
                    description: "Returned for `generate`, and never shown again"
                  signingSecret:
                    type: "string"
                    description: "Returned for `generateSigningSecret`, and never\
                      \ shown again"
                  first:
                    type: "boolean"
                    description: "True if all clients had full access before this\
                      \ request"
                  warning:
                    $ref: "#/components/schemas/UsersFileWarning"
        default:
          $ref: "#/components/responses/Refused"
    delete:
      operationId: "deleteUser"
      tags:
      - "access"
      summary: "Remove a user"
      description: "Needs `delete` on the user."
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          $ref: "#/components/responses/AccessRemoved"
        default:
          $ref: "#/components/responses/Refused"
  /rules:
    get:
      operationId: "listRules"
      tags:
      - "access"
      summary: "List rules"
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "rules"
                properties:
                  rules:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/Rule"
        default:
          $ref: "#/components/responses/Refused"
    post:
      operationId: "addRule"
      tags:
      - "access"
      summary: "Add a rule, or a list of rules atomically"
      description: "Needs `alter` on the user to whom the rule applies, or on the\
        \ user `*` for a group's rule."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              oneOf:
              - $ref: "#/components/schemas/NewRule"
              - type: "array"
                items:
                  $ref: "#/components/schemas/NewRule"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                oneOf:
                - allOf:
                  - $ref: "#/components/schemas/Rule"
                  - type: "object"
                    required:
                    - "first"
                    properties:
                      first:
                        type: "boolean"
                        description: "True if all clients had full access before this\
                          \ request"
                      warning:
                        $ref: "#/components/schemas/UsersFileWarning"
                - type: "object"
                  required:
                  - "rules"
                  - "first"
                  properties:
                    rules:
                      type: "array"
                      items:
                        $ref: "#/components/schemas/Rule"
                    first:
                      type: "boolean"
                      description: "True if all clients had full access before this\
                        \ request"
                    warning:
                      $ref: "#/components/schemas/UsersFileWarning"
        default:
          $ref: "#/components/responses/Refused"
  /rules/check:
    get:
      operationId: "checkRules"
      tags:
      - "access"
      summary: "Check whether a user may perform an operation"
      description: "Needs `describe` on the user."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - name: "user"
        in: "query"
        schema:
          type: "string"
        description: "If omitted, the check is for an anonymous client"
      - name: "operation"
        in: "query"
        required: true
        schema:
          type: "string"
      - name: "resource"
        in: "query"
        schema:
          type: "string"
          default: "topic"
      - name: "name"
        in: "query"
        required: true
        schema:
          type: "string"
      - name: "host"
        in: "query"
        schema:
          type: "string"
          default: "127.0.0.1"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "allowed"
                - "reason"
                - "rules"
                properties:
                  allowed:
                    type: "boolean"
                  reason:
                    type: "string"
                  rules:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/Rule"
                    description: "The rules that determine the result"
        default:
          $ref: "#/components/responses/Refused"
  /rules/validate:
    post:
      operationId: "validateRules"
      tags:
      - "access"
      summary: "Check rules without adding them"
      description: "Changes nothing. Needs `describe` on each rule's user, and `alter`\
        \ if the rule is new."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "array"
              maxItems: 1000
              items:
                $ref: "#/components/schemas/NewRule"
      responses:
        "200":
          description: "One result for each item, in their order"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "results"
                properties:
                  results:
                    type: "array"
                    items:
                      type: "object"
                      required:
                      - "errors"
                      properties:
                        errors:
                          $ref: "#/components/schemas/FieldErrors"
                        rules:
                          type: "array"
                          items:
                            $ref: "#/components/schemas/Rule"
                          description: "The rules for which the item stands"
        default:
          $ref: "#/components/responses/Refused"
  /rules/{id}:
    parameters:
    - $ref: "#/components/parameters/id"
    delete:
      operationId: "deleteRule"
      tags:
      - "access"
      summary: "Remove a rule"
      description: "Needs `alter` on the user to whom the rule applies."
      parameters:
      - $ref: "#/components/parameters/owningTenant"
      responses:
        "200":
          $ref: "#/components/responses/AccessRemoved"
        default:
          $ref: "#/components/responses/Refused"
  /audit:
    get:
      operationId: "readAudit"
      tags:
      - "access"
      summary: "Read the audit log"
      description: "Needs `describe` on the cluster resource `audit`."
      parameters:
      - name: "limit"
        in: "query"
        schema:
          type: "integer"
          minimum: 1
          maximum: 1000
          default: 100
      - name: "before"
        in: "query"
        schema:
          type: "string"
      - name: "from"
        in: "query"
        schema:
          type: "string"
      - name: "user"
        in: "query"
        schema:
          type: "string"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "events"
                - "older"
                - "next"
                properties:
                  events:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/AuditEvent"
                    description: "Newest first"
                  older:
                    type:
                    - "string"
                    - "null"
                    description: "The value to pass as `before` for the next page"
                  next:
                    type: "string"
                    description: "The value to pass as `from` in the next request"
            text/event-stream:
              schema:
                type: "string"
                description: "Each event has the JSON response as its `data` and the\
                  \ `next` value as its `id`. An error is sent as `event: error`"
        default:
          $ref: "#/components/responses/Refused"
  /cluster:
    get:
      operationId: "getCluster"
      tags:
      - "broker"
      summary: "Show the broker's identity"
      description: "Needs `describe` on the cluster resource `broker`."
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "version"
                - "clusterId"
                - "node"
                - "nodes"
                - "metadata"
                - "topics"
                - "users"
                - "rules"
                - "connectors"
                properties:
                  version:
                    type: "string"
                  features:
                    type: "array"
                    items:
                      type: "string"
                    description: "The optional features that this node has. Earlier\
                      \ releases omit it."
                  clusterId:
                    type: "string"
                  node:
                    $ref: "#/components/schemas/Node"
                  nodes:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/Node"
                  metadata:
                    type: "object"
                    required:
                    - "carrier"
                    - "version"
                    properties:
                      carrier:
                        type: "string"
                      version:
                        type: "integer"
                        format: "int64"
                  topics:
                    type: "integer"
                  users:
                    type: "integer"
                  rules:
                    type: "integer"
                  connectors:
                    type: "integer"
                  replication:
                    description: "Only on a member of a cluster."
                    type: "object"
                    required:
                    - "active"
                    - "term"
                    - "firstIndex"
                    - "checkpointIndex"
                    - "members"
                    - "warnings"
                    properties:
                      active:
                        type: "integer"
                        description: "The id of the active node, or -1."
                      term:
                        type: "integer"
                        format: "int64"
                      firstIndex:
                        type: "integer"
                        format: "int64"
                        description: "The oldest entry in this node's Raft log."
                      checkpointIndex:
                        type: "integer"
                        format: "int64"
                      members:
                        type: "array"
                        items:
                          type: "object"
                          required:
                          - "id"
                          - "address"
                          - "role"
                          - "commitIndex"
                          - "inSync"
                          properties:
                            id:
                              type: "integer"
                            address:
                              type: "string"
                            role:
                              type: "string"
                              x-extensible-enum:
                              - "active"
                              - "passive"
                              - "opening"
                              - "copying"
                              - "unreachable"
                            version:
                              type:
                              - "string"
                              - "null"
                            commitIndex:
                              type: "integer"
                              format: "int64"
                            inSync:
                              type: "boolean"
                            maxFeatureLevel:
                              type:
                              - "integer"
                              - "null"
                            resources:
                              type:
                              - "object"
                              - "null"
                              additionalProperties: true
                              description: "Its process and its disks, or null if\
                                \ it is unreachable"
                            directoryId:
                              type: "string"
                              description: "The identity of the data directory, or\
                                \ empty before the founding"
                            membership:
                              type: "string"
                              x-extensible-enum:
                              - "joining"
                              - "voter"
                              - "leaving"
                            keys:
                              type: "array"
                              items:
                                type: "string"
                              description: "The fingerprints of the cluster keys,\
                                \ the presented one first"
                            standby:
                              type:
                              - "string"
                              - "null"
                              x-extensible-enum:
                              - "loading"
                              - "warm"
                              - "cold"
                              - null
                              description: "Whether a passive member has loaded the\
                                \ sessions, queues and retained messages; null in\
                                \ other roles"
                      featureLevel:
                        type: "integer"
                      toleratedFailures:
                        type: "integer"
                      brokers:
                        type: "array"
                        description: "The registered broker nodes. Their figures are\
                          \ null on a passive member, and while a node is not connected"
                        items:
                          type: "object"
                          properties:
                            id:
                              type: "integer"
                            version:
                              type: "string"
                            ready:
                              type:
                              - "boolean"
                              - "null"
                            connections:
                              type:
                              - "integer"
                              - "null"
                              description: "The connections that the node serves itself"
                            relayedConnections:
                              type:
                              - "integer"
                              - "null"
                              description: "Its connections to the active node on\
                                \ behalf of clients"
                            remote:
                              type:
                              - "string"
                              - "null"
                              description: "`ready`, or why the node cannot use the\
                                \ object store"
                            appendedBytes:
                              type:
                              - "object"
                              - "null"
                              description: "What the node has appended since it connected,\
                                \ without forwarded requests. `members` has the stubs\
                                \ and the batches that are in no pack"
                              properties:
                                members:
                                  type: "integer"
                                  format: "int64"
                                journal:
                                  type: "integer"
                                  format: "int64"
                                store:
                                  type: "integer"
                                  format: "int64"
                            sessions:
                              type:
                              - "integer"
                              - "null"
                            endpoints:
                              type: "array"
                              items:
                                type: "object"
                                properties:
                                  listener:
                                    type: "string"
                                  host:
                                    type: "string"
                                  port:
                                    type: "integer"
                      groups:
                        type: "array"
                        description: "The journal groups. Their figures are null on\
                          \ a passive member, and while a group has no leader"
                        items:
                          $ref: "#/components/schemas/JournalGroup"
                      warnings:
                        type: "array"
                        items:
                          type: "string"
        default:
          $ref: "#/components/responses/Refused"
  /cluster/members/{id}:
    parameters:
    - $ref: "#/components/parameters/id"
    delete:
      operationId: "removeMember"
      tags:
      - "broker"
      summary: "Remove a node from the cluster"
      description: "Needs `alter` on the cluster resource `broker`. Waits up to 20\
        \ s for the removal, unless the node is the active one."
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "id"
                - "removed"
                properties:
                  id:
                    type: "integer"
                  removed:
                    type: "boolean"
                    description: "False while the removal continues in the background"
        default:
          $ref: "#/components/responses/Refused"
  /tenants:
    get:
      operationId: "listTenants"
      tags:
      - "broker"
      summary: "List the tenants that were created, or have a topic, a user, a rule\
        \ or a virtual host"
      description: "Needs `describe` on the cluster resource `broker`. A user of a\
        \ tenant other than `default` sees only that tenant."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - $ref: "#/components/parameters/limit"
      - $ref: "#/components/parameters/after"
      - $ref: "#/components/parameters/search"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "tenants"
                - "next"
                properties:
                  tenants:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/Tenant"
                  next:
                    $ref: "#/components/schemas/Next"
        default:
          $ref: "#/components/responses/Refused"
  /tenants/validate:
    post:
      operationId: "validateTenants"
      tags:
      - "broker"
      summary: "Check that tenants can be isolated with the given quotas and no others"
      description: "Changes nothing. Needs `describe` on the cluster resource `broker`,\
        \ and for a difference `alter` in the tenant `default`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "array"
              maxItems: 1000
              items:
                type: "object"
                required:
                - "name"
                properties:
                  name:
                    type: "string"
                  quotas:
                    $ref: "#/components/schemas/Settings"
                additionalProperties: false
      responses:
        "200":
          description: "One result for each item, in their order"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "results"
                properties:
                  results:
                    type: "array"
                    items:
                      type: "object"
                      required:
                      - "errors"
                      properties:
                        errors:
                          $ref: "#/components/schemas/FieldErrors"
                        limits:
                          $ref: "#/components/schemas/QuotaLimits"
        default:
          $ref: "#/components/responses/Refused"
  /tenants/{name}:
    parameters:
    - name: "name"
      in: "path"
      required: true
      schema:
        type: "string"
        pattern: "^[a-zA-Z0-9._-]{1,64}$"
    get:
      operationId: "getTenant"
      tags:
      - "broker"
      summary: "Show what a tenant contains, and its quotas"
      description: "Needs `describe` on the cluster resource `broker`, in the tenant\
        \ `default` or, for its own users, in this tenant."
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "name"
                - "isolated"
                - "created"
                - "topics"
                - "users"
                - "rules"
                - "connectors"
                - "sessions"
                - "queues"
                - "groups"
                - "exchanges"
                - "policies"
                - "quotas"
                properties:
                  name:
                    type: "string"
                  isolated:
                    type: "boolean"
                  created:
                    type:
                    - "integer"
                    - "null"
                  topics:
                    type: "integer"
                    description: "The number of topics, excluding internal topics"
                  users:
                    type: "integer"
                  rules:
                    type: "integer"
                  connectors:
                    type: "integer"
                  sessions:
                    type: "integer"
                  queues:
                    type: "integer"
                  groups:
                    type: "integer"
                    description: "The number of consumer groups"
                  exchanges:
                    type: "integer"
                    description: "The number of exchanges, excluding the predeclared\
                      \ ones"
                  policies:
                    type: "integer"
                  restrictions:
                    type: "array"
                    items:
                      type: "string"
                    description: "The kinds of permissions and limits that running\
                      \ protocol plugins store for the tenant, as text for people.\
                      \ Manifests cannot declare them"
                  quotas:
                    type: "object"
                    required:
                    - "publish.bytes.per.second"
                    - "consume.bytes.per.second"
                    - "connections"
                    - "partitions"
                    - "stored.bytes"
                    properties:
                      publish.bytes.per.second:
                        $ref: "#/components/schemas/Quota"
                      consume.bytes.per.second:
                        $ref: "#/components/schemas/Quota"
                      connections:
                        $ref: "#/components/schemas/Quota"
                      partitions:
                        $ref: "#/components/schemas/Quota"
                      stored.bytes:
                        $ref: "#/components/schemas/Quota"
                      sessions:
                        $ref: "#/components/schemas/Quota"
                      retained.messages:
                        $ref: "#/components/schemas/Quota"
                      retained.bytes:
                        $ref: "#/components/schemas/Quota"
                      delayed.bytes:
                        $ref: "#/components/schemas/Quota"
        default:
          $ref: "#/components/responses/Refused"
    patch:
      operationId: "changeTenant"
      tags:
      - "broker"
      summary: "Change or remove quotas of an isolated tenant"
      description: "Needs `alter` on the cluster resource `broker` in the tenant `default`."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TenantChange"
      responses:
        "200":
          description: "The tenant"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "name"
                - "isolated"
                - "created"
                - "changed"
                properties:
                  name:
                    type: "string"
                  isolated:
                    type: "boolean"
                  created:
                    type: "integer"
                  changed:
                    type: "boolean"
                    description: "False if the quotas had these values already"
        default:
          $ref: "#/components/responses/Refused"
    put:
      operationId: "putTenant"
      tags:
      - "broker"
      summary: "Create an isolated tenant, or isolate one that is in use"
      description: "Needs `alter` on the cluster resource `broker` in the tenant `default`."
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TenantChange"
      responses:
        "200":
          description: "The tenant"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "name"
                - "isolated"
                - "created"
                - "changed"
                - "quotasChanged"
                properties:
                  name:
                    type: "string"
                  isolated:
                    type: "boolean"
                  created:
                    type: "integer"
                  changed:
                    type: "boolean"
                    description: "False if the tenant was isolated already"
                  quotasChanged:
                    type: "boolean"
                    description: "True if the tenant was isolated already and had\
                      \ other quotas"
                  warning:
                    type: "string"
                    description: "Present if the tenant was in use without being isolated"
        default:
          $ref: "#/components/responses/Refused"
    delete:
      operationId: "deleteTenant"
      tags:
      - "broker"
      summary: "Delete an empty tenant"
      description: "Needs `alter` on the cluster resource `broker` in the tenant `default`.\
        \ Fails with 409 if the tenant has contents."
      responses:
        "200":
          $ref: "#/components/responses/Done"
        default:
          $ref: "#/components/responses/Refused"
  /health:
    get:
      operationId: "getHealth"
      tags:
      - "broker"
      summary: "Show the broker's health"
      description: "The alarms name topics, directories and causes only for callers\
        \ with `describe` on the cluster resource `broker`."
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "live"
                - "ready"
                - "waitingFor"
                - "degraded"
                - "alarms"
                - "failedPlugins"
                properties:
                  live:
                    type: "boolean"
                  ready:
                    type: "boolean"
                  waitingFor:
                    type: "array"
                    items:
                      type: "string"
                  failedPlugins:
                    type: "array"
                    items:
                      type: "string"
                    description: "The ids of the failed plugins without which the\
                      \ broker cannot become ready"
                  degraded:
                    type: "array"
                    items:
                      type: "string"
                    description: "The messages of the alarms"
                  alarms:
                    type: "array"
                    description: "Conditions that an operator must correct"
                    items:
                      type: "object"
                      required:
                      - "name"
                      - "message"
                      properties:
                        name:
                          type: "string"
                          description: "The alarm type, such as `disk-full`"
                        message:
                          type: "string"
        default:
          $ref: "#/components/responses/Refused"
  /storage:
    get:
      operationId: "getStorage"
      tags:
      - "broker"
      summary: "List storage engines and log directories"
      description: "Needs `describe` on the cluster resource `broker`."
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "engines"
                - "directories"
                properties:
                  engines:
                    type: "array"
                    items:
                      type: "object"
                      required:
                      - "engine"
                      - "durabilities"
                      - "logs"
                      - "checkable"
                      properties:
                        engine:
                          type: "string"
                        durabilities:
                          type: "array"
                          items:
                            type: "string"
                        logs:
                          type: "integer"
                        checkable:
                          type: "boolean"
                  missingEngines:
                    description: "The engines that partitions need but that are not\
                      \ running."
                    type: "array"
                    items:
                      type: "string"
                  directories:
                    type: "array"
                    items:
                      type: "object"
                      required:
                      - "directory"
                      - "id"
                      - "online"
                      - "reason"
                      - "partitions"
                      - "path"
                      - "full"
                      - "totalBytes"
                      - "freeBytes"
                      properties:
                        directory:
                          type: "string"
                        id:
                          type:
                          - "string"
                          - "null"
                        online:
                          type: "boolean"
                        reason:
                          type:
                          - "string"
                          - "null"
                          description: "The reason why the directory is offline"
                        path:
                          type: "string"
                        full:
                          type: "boolean"
                          description: "True if the directory's partitions refuse\
                            \ publishes for lack of space"
                        totalBytes:
                          type:
                          - "integer"
                          - "null"
                          format: "int64"
                          description: "The size of the directory's file system"
                        freeBytes:
                          type:
                          - "integer"
                          - "null"
                          format: "int64"
                        partitions:
                          type: "integer"
        default:
          $ref: "#/components/responses/Refused"
  /storage/{engine}/check:
    parameters:
    - $ref: "#/components/parameters/engine"
    post:
      operationId: "checkStorage"
      tags:
      - "broker"
      summary: "Verify all data in a storage engine by reading it"
      description: "Needs `alter` on the cluster resource `broker`."
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "engine"
                - "logs"
                - "bytes"
                - "problems"
                - "unchecked"
                properties:
                  engine:
                    type: "string"
                  logs:
                    type: "integer"
                  bytes:
                    type: "integer"
                    format: "int64"
                  problems:
                    type: "array"
                    items:
                      type: "object"
                      required:
                      - "topic"
                      - "partition"
                      - "directory"
                      - "file"
                      - "fromOffset"
                      - "toOffset"
                      - "problem"
                      - "remedy"
                      properties:
                        topic:
                          type:
                          - "string"
                          - "null"
                        partition:
                          type:
                          - "integer"
                          - "null"
                        directory:
                          type: "string"
                        file:
                          type: "string"
                        fromOffset:
                          type: "integer"
                          format: "int64"
                          description: "The first offset, or -1 if unknown"
                        toOffset:
                          type: "integer"
                          format: "int64"
                          description: "The end offset (exclusive)"
                        problem:
                          type: "string"
                        remedy:
                          type: "string"
                  unchecked:
                    type: "array"
                    items:
                      type: "object"
                      required:
                      - "directory"
                      - "why"
                      properties:
                        directory:
                          type: "string"
                        why:
                          type: "string"
        default:
          $ref: "#/components/responses/Refused"
  /backups:
    post:
      operationId: "createBackup"
      tags:
      - "broker"
      summary: "Write a backup and respond when it is complete"
      description: "Needs `alter` on the cluster resource `broker`."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "object"
              required:
              - "file"
              properties:
                file:
                  type: "string"
                  description: "An absolute path on the broker's machine. The file\
                    \ must not exist yet"
                localOnly:
                  type: "boolean"
                  description: "Omits the records that are in the object store"
                skipUnavailable:
                  type: "boolean"
                  description: "Omits the records of journal groups that cannot be\
                    \ read, instead of failing"
              additionalProperties: false
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "file"
                - "clusterId"
                - "logs"
                - "batches"
                - "bytes"
                - "leftOut"
                properties:
                  file:
                    type: "string"
                  clusterId:
                    type: "string"
                  logs:
                    type: "integer"
                  batches:
                    type: "integer"
                    format: "int64"
                  bytes:
                    type: "integer"
                    format: "int64"
                  leftOut:
                    type: "array"
                    items:
                      type: "string"
                  gaps:
                    type: "array"
                    items:
                      type: "string"
                    description: "The records that `skipUnavailable` has omitted"
        default:
          $ref: "#/components/responses/Refused"
  /openapi.json:
    get:
      operationId: "getOpenApi"
      tags:
      - "broker"
      summary: "Get this OpenAPI document"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                additionalProperties: true
        default:
          $ref: "#/components/responses/Refused"
  /topics/{name}/history:
    parameters:
    - $ref: "#/components/parameters/name"
    get:
      operationId: "getTopicHistory"
      tags:
      - "topics"
      summary: "Get the recent rates of a topic"
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/History"
        default:
          $ref: "#/components/responses/Refused"
  /topics/{name}/flow:
    parameters:
    - $ref: "#/components/parameters/name"
    get:
      operationId: "getTopicFlow"
      tags:
      - "topics"
      summary: "Get the writers and readers of a topic, with their rates"
      description: "Needs `describe` on the topic. Clients need `describe` on the\
        \ cluster resource `broker`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TopicFlow"
        default:
          $ref: "#/components/responses/Refused"
  /topics/{name}/consumers:
    parameters:
    - $ref: "#/components/parameters/name"
    get:
      operationId: "listTopicConsumers"
      tags:
      - "topics"
      summary: "List the groups, queues, connectors and MQTT subscribers that read\
        \ a topic"
      description: "Needs `describe` on the topic. Subscribers and sessions need `describe`\
        \ on the cluster resource `broker`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - $ref: "#/components/parameters/limit"
      - $ref: "#/components/parameters/after"
      - $ref: "#/components/parameters/search"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "consumers"
                - "next"
                - "waitingSessions"
                properties:
                  consumers:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/TopicConsumer"
                  next:
                    $ref: "#/components/schemas/Next"
                  waitingSessions:
                    type: "array"
                    items:
                      type: "string"
                    description: "On the first page, up to 100 persistent sessions\
                      \ with messages pending in the topic"
        default:
          $ref: "#/components/responses/Refused"
  /transactions:
    get:
      operationId: "listTransactions"
      tags:
      - "topics"
      summary: "List the open transactions of each partition"
      description: "Lists the transactions in topics that the caller may describe.\
        \ `search` matches the topic name."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - $ref: "#/components/parameters/limit"
      - $ref: "#/components/parameters/after"
      - $ref: "#/components/parameters/search"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "transactions"
                - "next"
                properties:
                  transactions:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/Transaction"
                  next:
                    $ref: "#/components/schemas/Next"
        default:
          $ref: "#/components/responses/Refused"
  /messages:
    get:
      operationId: "readMessages"
      tags:
      - "messages"
      summary: "Read messages"
      description: "Needs `read` on the topic. Messages that the caller may not read\
        \ are omitted."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - name: "topic"
        in: "query"
        required: true
        schema:
          type: "string"
        description: "A topic name, or an MQTT topic or filter whose first level is\
          \ a topic name"
      - name: "key"
        in: "query"
        schema:
          type: "string"
        description: "Return only records with exactly this key"
      - name: "contains"
        in: "query"
        schema:
          type: "string"
        description: "Return only messages whose key, value or headers contain this\
          \ text (case-sensitive)"
      - name: "partition"
        in: "query"
        schema:
          type: "integer"
          minimum: 0
      - name: "from"
        in: "query"
        schema:
          type: "string"
        description: "Where to start reading: `start`, `end`, an offset, a time (2026-12-19T18:00:00Z)\
          \ or the `next` of an earlier response. If omitted, the newest messages\
          \ are returned"
      - name: "limit"
        in: "query"
        schema:
          type: "integer"
          minimum: 1
          maximum: 10000
          default: 100
      - name: "bytes"
        in: "query"
        schema:
          type: "integer"
          minimum: 1
          maximum: 8388608
          default: 1048576
        description: "Maximum total size of the values. The first message is returned\
          \ regardless of its size"
      - $ref: "#/components/parameters/valueBytes"
      - name: "wait"
        in: "query"
        schema:
          type: "integer"
          minimum: 0
          maximum: 30
          default: 0
        description: "With `from`, the number of seconds to wait for a message"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "topic"
                - "messages"
                - "next"
                - "end"
                - "partial"
                properties:
                  topic:
                    type: "string"
                  messages:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/Message"
                    description: "Oldest first"
                  next:
                    type: "string"
                    description: "The value to pass as `from` in the next request"
                  end:
                    type: "boolean"
                    description: "True if there are no more messages to read"
                  partial:
                    type: "boolean"
                    description: "Without `from`: true if the search stopped before\
                      \ it reached the start of the topic"
            text/event-stream:
              schema:
                type: "string"
                description: "Each event has the JSON response as its `data` and the\
                  \ `next` value as its `id`. An error is sent as `event: error`"
        default:
          $ref: "#/components/responses/Refused"
    post:
      operationId: "publishMessages"
      tags:
      - "messages"
      summary: "Publish one or more messages"
      description: "Responds when all messages are as durable as their topics require.\
        \ Needs `write` on the topic. A message without a `traceparent` header inherits\
        \ the request's `traceparent`, `tracestate` and `baggage`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              oneOf:
              - $ref: "#/components/schemas/NewMessage"
              - type: "array"
                items:
                  $ref: "#/components/schemas/NewMessage"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "messages"
                properties:
                  messages:
                    type: "array"
                    items:
                      type: "object"
                      required:
                      - "topic"
                      - "partition"
                      - "offset"
                      properties:
                        topic:
                          type: "string"
                        partition:
                          type: "integer"
                        offset:
                          type: "integer"
                          format: "int64"
                          description: "-1 for a reserved topic such as $SYS/a, which\
                            \ is not stored"
        default:
          $ref: "#/components/responses/Refused"
  /retained:
    get:
      operationId: "listRetained"
      tags:
      - "messages"
      summary: "List retained messages without their values"
      description: "Lists the messages whose MQTT topic the caller may read. A page\
        \ may have fewer rows than `limit` even if more pages follow."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - name: "limit"
        in: "query"
        schema:
          type: "integer"
          minimum: 1
          maximum: 1000
          default: 1000
        description: "Maximum number of rows per page"
      - $ref: "#/components/parameters/after"
      - name: "filter"
        in: "query"
        schema:
          type: "string"
        description: "An MQTT topic filter; `#` by default"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "retained"
                - "next"
                properties:
                  retained:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/Retained"
                  next:
                    $ref: "#/components/schemas/Next"
        default:
          $ref: "#/components/responses/Refused"
    delete:
      operationId: "deleteRetained"
      tags:
      - "messages"
      summary: "Delete the retained messages that match a filter"
      description: "Deletes the messages whose MQTT topic the caller may write to.\
        \ Subscribers are not notified."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - name: "filter"
        in: "query"
        required: true
        schema:
          type: "string"
        description: "An MQTT topic, or a filter with + and #"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "deleted"
                properties:
                  deleted:
                    type: "integer"
                    format: "int64"
        default:
          $ref: "#/components/responses/Refused"
  /retained/{name}:
    parameters:
    - $ref: "#/components/parameters/name"
    get:
      operationId: "getRetained"
      tags:
      - "messages"
      summary: "Show the retained message of an MQTT topic"
      description: "Needs `read` on the MQTT topic."
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "topic"
                - "timestamp"
                - "qos"
                - "valueBytes"
                - "expires"
                - "headers"
                properties:
                  topic:
                    type: "string"
                    description: "The MQTT topic of the message"
                  timestamp:
                    type: "integer"
                    format: "int64"
                    description: "Milliseconds since the Unix epoch"
                  qos:
                    type: "integer"
                  valueBytes:
                    type: "integer"
                  expires:
                    type:
                    - "integer"
                    - "null"
                    format: "int64"
                    description: "Milliseconds since the Unix epoch, or null if the\
                      \ message never expires"
                  value:
                    type:
                    - "string"
                    - "null"
                  valueBase64:
                    type: "string"
                    contentEncoding: "base64"
                    description: "Replaces `value` if the value is not valid UTF-8"
                  headers:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/Header"
        default:
          $ref: "#/components/responses/Refused"
  /delayed:
    get:
      operationId: "listDelayedTopics"
      tags:
      - "messages"
      summary: "List the topics that have delayed messages"
      description: "Lists the topics that the caller may describe."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - $ref: "#/components/parameters/limit"
      - $ref: "#/components/parameters/after"
      - $ref: "#/components/parameters/search"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "delayed"
                - "next"
                properties:
                  delayed:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/DelayedTopic"
                  next:
                    $ref: "#/components/schemas/Next"
        default:
          $ref: "#/components/responses/Refused"
  /delayed/{name}:
    parameters:
    - $ref: "#/components/parameters/name"
    get:
      operationId: "listDelayedMessages"
      tags:
      - "messages"
      summary: "List a topic's delayed messages by due time"
      description: "A page is limited to about 8 MB. Needs `read` on the topic."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - name: "limit"
        in: "query"
        schema:
          type: "integer"
          minimum: 1
          maximum: 1000
          default: 1000
        description: "Maximum number of rows per page"
      - $ref: "#/components/parameters/after"
      - $ref: "#/components/parameters/valueBytes"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "messages"
                - "next"
                properties:
                  messages:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/DelayedMessage"
                  next:
                    $ref: "#/components/schemas/Next"
        default:
          $ref: "#/components/responses/Refused"
    delete:
      operationId: "cancelDelayedMessages"
      tags:
      - "messages"
      summary: "Discard all delayed messages of a topic"
      description: "Needs `delete` on the topic."
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "cancelled"
                properties:
                  cancelled:
                    type: "integer"
                    format: "int64"
        default:
          $ref: "#/components/responses/Refused"
  /delayed/{name}/{id}:
    parameters:
    - $ref: "#/components/parameters/name"
    - $ref: "#/components/parameters/id"
    delete:
      operationId: "cancelDelayedMessage"
      tags:
      - "messages"
      summary: "Discard one delayed message"
      description: "Needs `delete` on the topic."
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "cancelled"
                properties:
                  cancelled:
                    type: "integer"
                    format: "int64"
        default:
          $ref: "#/components/responses/Refused"
  /clients:
    get:
      operationId: "listClients"
      tags:
      - "clients"
      summary: "List connected clients"
      description: "`search` also matches the address and the user. Needs `describe`\
        \ on the cluster resource `broker`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - $ref: "#/components/parameters/limit"
      - $ref: "#/components/parameters/after"
      - $ref: "#/components/parameters/search"
      - name: "sort"
        in: "query"
        schema:
          type: "string"
          enum:
          - "name"
          - "rate"
          - "messagesIn"
          - "messagesOut"
          - "bytesIn"
          - "bytesOut"
        description: "Orders by a figure, highest first. A row whose figure changes\
          \ may be skipped or repeated between pages"
      - name: "protocol"
        in: "query"
        schema:
          type: "string"
        description: "Return only clients of this protocol, such as mqtt, kafka or\
          \ amqp"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "clients"
                - "next"
                properties:
                  clients:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/Client"
                  next:
                    $ref: "#/components/schemas/Next"
        default:
          $ref: "#/components/responses/Refused"
  /clients/{id}:
    parameters:
    - $ref: "#/components/parameters/id"
    get:
      operationId: "getClient"
      tags:
      - "clients"
      summary: "Show a client and its activity"
      description: "Needs `describe` on the cluster resource `broker`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                allOf:
                - $ref: "#/components/schemas/Client"
                - type: "object"
                  required:
                  - "subscriptions"
                  - "inFlight"
                  - "will"
                  - "details"
                  properties:
                    subscriptions:
                      type: "array"
                      items:
                        type: "object"
                        required:
                        - "name"
                        - "detail"
                        properties:
                          name:
                            type: "string"
                            description: "A filter, queue, topic or group"
                          detail:
                            type: "string"
                            description: "Human-readable details"
                    inFlight:
                      type: "integer"
                      description: "The number of messages sent but not yet acknowledged"
                    will:
                      oneOf:
                      - $ref: "#/components/schemas/Will"
                      - type: "null"
                    details:
                      $ref: "#/components/schemas/Texts"
                      description: "Human-readable details"
        default:
          $ref: "#/components/responses/Refused"
    delete:
      operationId: "closeClient"
      tags:
      - "clients"
      summary: "Close a connection"
      description: "Has the same effect as a connection failure: the will is published,\
        \ the session is kept, and unacknowledged messages are requeued. Needs `delete`\
        \ on the cluster resource `clients`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          $ref: "#/components/responses/Done"
        default:
          $ref: "#/components/responses/Refused"
  /clients/{id}/history:
    parameters:
    - $ref: "#/components/parameters/id"
    get:
      operationId: "getClientHistory"
      tags:
      - "clients"
      summary: "Get the recent rates of a client"
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/History"
        default:
          $ref: "#/components/responses/Refused"
  /sessions:
    get:
      operationId: "listSessions"
      tags:
      - "clients"
      summary: "List sessions"
      description: "Needs `describe` on the cluster resource `broker`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - $ref: "#/components/parameters/limit"
      - $ref: "#/components/parameters/after"
      - name: "sort"
        in: "query"
        schema:
          type: "string"
          enum:
          - "name"
          - "backlog"
        description: "`backlog` puts the largest first, and is refused if more than\
          \ 10 000 sessions match"
      - $ref: "#/components/parameters/search"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "sessions"
                - "next"
                properties:
                  sessions:
                    type: "array"
                    items:
                      allOf:
                      - $ref: "#/components/schemas/Session"
                      - type: "object"
                        required:
                        - "subscriptions"
                        properties:
                          subscriptions:
                            type: "integer"
                  next:
                    $ref: "#/components/schemas/Next"
        default:
          $ref: "#/components/responses/Refused"
  /sessions/delete:
    post:
      operationId: "deleteSessions"
      tags:
      - "clients"
      summary: "Delete or count the sessions that match a filter"
      description: "A session must meet all conditions, and at least one is required.\
        \ Pending wills are published. Needs `delete` on the cluster resource `clients`;\
        \ a dry run needs `describe` on the cluster resource `broker` instead."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "object"
              properties:
                prefix:
                  type: "string"
                  description: "The literal beginning of the client id"
                pattern:
                  type: "string"
                  maxLength: 256
                  description: "The whole client id, in which `*` matches any text\
                    \ and `?` one character"
                user:
                  type: "string"
                  description: "The user who connected last"
                disconnectedSeconds:
                  type: "integer"
                  minimum: 0
                  description: "The minimum time since the last connection ended"
                includeConnected:
                  type: "boolean"
                  default: false
                  description: "Also selects sessions whose client is connected, and\
                    \ closes these clients"
                dryRun:
                  type: "boolean"
                  default: false
                  description: "Counts the sessions and deletes nothing"
              additionalProperties: false
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "sessions"
                properties:
                  sessions:
                    type: "integer"
                    format: "int64"
                    description: "The number of sessions that were deleted, or that\
                      \ match in a dry run"
                  examples:
                    type: "array"
                    items:
                      type: "string"
                    description: "The first 20 client ids of a dry run"
        default:
          $ref: "#/components/responses/Refused"
  /sessions/{name}:
    parameters:
    - $ref: "#/components/parameters/name"
    get:
      operationId: "getSession"
      tags:
      - "clients"
      summary: "Show the session of a client id"
      description: "Needs `describe` on the cluster resource `broker`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                allOf:
                - $ref: "#/components/schemas/Session"
                - type: "object"
                  required:
                  - "subscriptions"
                  - "will"
                  - "inFlightMessages"
                  properties:
                    exclusive:
                      type: "array"
                      items:
                        type: "string"
                      description: "The filters that the session has claimed."
                    subscriptions:
                      type: "array"
                      items:
                        type: "string"
                    will:
                      oneOf:
                      - $ref: "#/components/schemas/Will"
                      - type: "null"
                    inFlightMessages:
                      type: "array"
                      items:
                        type: "object"
                        description: "Topic, partition and offset are null for a retained\
                          \ message or a message of a shared subscription"
                        required:
                        - "packetId"
                        - "qos"
                        - "state"
                        - "topic"
                        - "partition"
                        - "offset"
                        properties:
                          packetId:
                            type: "integer"
                          qos:
                            type: "integer"
                          state:
                            type: "string"
                            enum:
                            - "reserved"
                            - "sent"
                            - "received"
                          topic:
                            type:
                            - "string"
                            - "null"
                          partition:
                            type:
                            - "integer"
                            - "null"
                          offset:
                            type:
                            - "integer"
                            - "null"
                            format: "int64"
                      description: "At most 1000 messages are listed"
        default:
          $ref: "#/components/responses/Refused"
    delete:
      operationId: "deleteSession"
      tags:
      - "clients"
      summary: "Delete a session"
      description: "Disconnects the session's client and publishes a pending will.\
        \ Needs `delete` on the cluster resource `clients`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          $ref: "#/components/responses/Done"
        default:
          $ref: "#/components/responses/Refused"
  /attention:
    get:
      operationId: "listAttention"
      tags:
      - "broker"
      summary: "List what needs attention"
      description: "The most urgent kind comes first, and at most 100 entries of each.\
        \ An entry needs `describe` on its resource; alarms and refused publishers\
        \ need it on the cluster resource `broker`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "entries"
                properties:
                  entries:
                    type: "array"
                    items:
                      type: "object"
                      required:
                      - "kind"
                      - "name"
                      - "cause"
                      - "ageSeconds"
                      - "remedy"
                      - "link"
                      properties:
                        kind:
                          type: "string"
                          x-extensible-enum:
                          - "alarm"
                          - "connector-failed"
                          - "connector-retrying"
                          - "publisher-refused"
                          - "group-stuck"
                          - "queue-stuck"
                          - "messages-returning"
                          - "queue-growing"
                        name:
                          type: "string"
                          description: "The affected resource"
                        cause:
                          type: "string"
                        ageSeconds:
                          type: "integer"
                          format: "int64"
                        remedy:
                          type: "string"
                        link:
                          type: "string"
                          description: "The address of a page of the console, from\
                            \ its `#` on"
        default:
          $ref: "#/components/responses/Refused"
  /groups:
    get:
      operationId: "listGroups"
      tags:
      - "groups"
      summary: "List consumer groups"
      parameters:
      - $ref: "#/components/parameters/tenant"
      - $ref: "#/components/parameters/limit"
      - $ref: "#/components/parameters/after"
      - $ref: "#/components/parameters/search"
      - name: "sort"
        in: "query"
        schema:
          type: "string"
          enum:
          - "name"
          - "rate"
          - "messagesIn"
          - "messagesOut"
          - "lag"
          - "growth"
        description: "Orders by a figure, highest first. A row whose figure changes\
          \ may be skipped or repeated between pages"
      - $ref: "#/components/parameters/groupProtocol"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "groups"
                - "next"
                properties:
                  groups:
                    type: "array"
                    items:
                      allOf:
                      - $ref: "#/components/schemas/Group"
                      - type: "object"
                        required:
                        - "members"
                        properties:
                          members:
                            type: "integer"
                  next:
                    $ref: "#/components/schemas/Next"
        default:
          $ref: "#/components/responses/Refused"
  /groups/{name}:
    parameters:
    - $ref: "#/components/parameters/name"
    get:
      operationId: "getGroup"
      tags:
      - "groups"
      summary: "Show a consumer group"
      description: "Needs `describe` on the group."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - $ref: "#/components/parameters/groupProtocol"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                allOf:
                - $ref: "#/components/schemas/Group"
                - type: "object"
                  required:
                  - "members"
                  - "positions"
                  properties:
                    members:
                      type: "array"
                      items:
                        type: "object"
                        required:
                        - "name"
                        - "address"
                        - "assignments"
                        properties:
                          name:
                            type: "string"
                          address:
                            type: "string"
                          assignments:
                            type: "array"
                            description: "Empty for RocketMQ, whose clients assign\
                              \ the partitions themselves"
                            items:
                              type: "object"
                              required:
                              - "topic"
                              - "partition"
                              properties:
                                topic:
                                  type: "string"
                                partition:
                                  type: "integer"
                    positions:
                      type: "array"
                      items:
                        type: "object"
                        required:
                        - "topic"
                        - "partition"
                        - "offset"
                        - "end"
                        - "lag"
                        properties:
                          topic:
                            type: "string"
                          partition:
                            type: "integer"
                          offset:
                            type: "integer"
                            format: "int64"
                          end:
                            type: "integer"
                            format: "int64"
                            description: "The end offset, or -1 if the partition is\
                              \ unavailable"
                          lag:
                            type: "integer"
                            format: "int64"
                          stalled:
                            type: "boolean"
        default:
          $ref: "#/components/responses/Refused"
    delete:
      operationId: "deleteGroup"
      tags:
      - "groups"
      summary: "Delete a consumer group"
      description: "Refused with 409 while the group has members. Needs `delete` on\
        \ the group."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - $ref: "#/components/parameters/groupProtocol"
      responses:
        "200":
          $ref: "#/components/responses/Done"
        default:
          $ref: "#/components/responses/Refused"
  /groups/{name}/history:
    parameters:
    - $ref: "#/components/parameters/name"
    get:
      operationId: "getGroupHistory"
      tags:
      - "groups"
      summary: "Get the recent rates of a group"
      parameters:
      - $ref: "#/components/parameters/tenant"
      - $ref: "#/components/parameters/groupProtocol"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/History"
        default:
          $ref: "#/components/responses/Refused"
  /groups/{name}/reset:
    parameters:
    - $ref: "#/components/parameters/name"
    post:
      operationId: "resetGroup"
      tags:
      - "groups"
      summary: "Reset a consumer group's offsets"
      description: "Refused with 409 while the group has members, unless the request\
        \ is a preview. A target outside the log is clamped to the log's start or\
        \ end. Needs `read` on the group and the topics."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - $ref: "#/components/parameters/groupProtocol"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/GroupTarget"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/GroupMoves"
        default:
          $ref: "#/components/responses/Refused"
  /groups/{name}/create:
    parameters:
    - $ref: "#/components/parameters/name"
    post:
      operationId: "createGroup"
      tags:
      - "groups"
      summary: "Create a consumer group at a position"
      description: "The body must name a `topic`. The protocol is `kafka` by default.\
        \ Refused with 409 if the group exists. Needs `read` on the group and the\
        \ topic."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - $ref: "#/components/parameters/groupProtocol"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/GroupTarget"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/GroupMoves"
        default:
          $ref: "#/components/responses/Refused"
  /groups/{name}/delete-offsets:
    parameters:
    - $ref: "#/components/parameters/name"
    post:
      operationId: "deleteGroupOffsets"
      tags:
      - "groups"
      summary: "Delete a consumer group's offsets in one topic"
      description: "Refused with 409 while the group reads the topic, or for RocketMQ\
        \ while it has members. Needs `delete` on the group and `read` on the topic."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - $ref: "#/components/parameters/groupProtocol"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "object"
              required:
              - "topic"
              properties:
                topic:
                  type: "string"
                preview:
                  type: "boolean"
                  description: "Report the result without deleting"
              additionalProperties: false
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "partitions"
                - "lag"
                properties:
                  partitions:
                    type: "integer"
                  lag:
                    type: "integer"
                    format: "int64"
                    description: "The records that the group has not read in them"
        default:
          $ref: "#/components/responses/Refused"
  /queues:
    get:
      operationId: "listQueues"
      tags:
      - "queues"
      summary: "List queues"
      parameters:
      - $ref: "#/components/parameters/tenant"
      - $ref: "#/components/parameters/limit"
      - $ref: "#/components/parameters/after"
      - $ref: "#/components/parameters/search"
      - name: "sort"
        in: "query"
        schema:
          type: "string"
          enum:
          - "name"
          - "rate"
          - "messagesIn"
          - "messagesOut"
          - "backlog"
          - "growth"
        description: "Orders by a figure, highest first. A row whose figure changes\
          \ may be skipped or repeated between pages"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "queues"
                - "next"
                properties:
                  queues:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/Queue"
                  next:
                    $ref: "#/components/schemas/Next"
        default:
          $ref: "#/components/responses/Refused"
  /queues/{name}:
    parameters:
    - $ref: "#/components/parameters/name"
    get:
      operationId: "getQueue"
      tags:
      - "queues"
      summary: "Show a queue"
      description: "Needs `describe` on the queue."
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                allOf:
                - $ref: "#/components/schemas/Queue"
                - type: "object"
                  required:
                  - "filters"
                  - "details"
                  properties:
                    filters:
                      type: "array"
                      items:
                        type: "string"
                      description: "The address filters that the queue reads"
                    details:
                      $ref: "#/components/schemas/Texts"
                      description: "Human-readable details"
        default:
          $ref: "#/components/responses/Refused"
  /queues/{name}/consumers:
    parameters:
    - $ref: "#/components/parameters/name"
    get:
      operationId: "listQueueConsumers"
      tags:
      - "queues"
      summary: "List the consumers of an AMQP queue"
      description: "Those that have been silent for longest come first. Needs `describe`\
        \ on the queue and on the cluster resource `broker`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "consumers"
                - "total"
                properties:
                  total:
                    type: "integer"
                  consumers:
                    type: "array"
                    items:
                      type: "object"
                      required:
                      - "name"
                      - "client"
                      - "address"
                      - "active"
                      - "acknowledges"
                      - "prefetch"
                      - "unacknowledged"
                      - "silentMillis"
                      properties:
                        name:
                          type: "string"
                          description: "The consumer tag, or empty for a channel that\
                            \ holds messages from basic.get"
                        client:
                          type: "string"
                          description: "The connection name; may be empty"
                        address:
                          type: "string"
                        active:
                          type: "boolean"
                          description: "False while it waits behind a single active\
                            \ consumer"
                        acknowledges:
                          type: "boolean"
                        prefetch:
                          type: "integer"
                          description: "0 means no limit"
                        unacknowledged:
                          type: "integer"
                        silentMillis:
                          type: "integer"
                          format: "int64"
                          description: "How long it has held messages without settling\
                            \ any"
        default:
          $ref: "#/components/responses/Refused"
  /queues/{name}/history:
    parameters:
    - $ref: "#/components/parameters/name"
    get:
      operationId: "getQueueHistory"
      tags:
      - "queues"
      summary: "Get the recent rates of a queue"
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/History"
        default:
          $ref: "#/components/responses/Refused"
  /queues/{name}/messages:
    parameters:
    - $ref: "#/components/parameters/name"
    get:
      operationId: "peekQueue"
      tags:
      - "queues"
      summary: "Peek at the first ready messages"
      description: "Does not remove messages or count as a delivery. The response\
        \ is limited to 8 MB of values. Needs `read` on the queue, or `describe` on\
        \ the queue and `read` on the topics of the messages. A shared subscription\
        \ always needs the latter."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - name: "limit"
        in: "query"
        schema:
          type: "integer"
          minimum: 1
          maximum: 1000
          default: 100
      - $ref: "#/components/parameters/valueBytes"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "messages"
                properties:
                  messages:
                    type: "array"
                    items:
                      allOf:
                      - $ref: "#/components/schemas/Message"
                      - type: "object"
                        properties:
                          death:
                            type: "object"
                            description: "For a dead letter, the last time that it\
                              \ was dead-lettered"
                            required:
                            - "reason"
                            - "queue"
                            - "count"
                            - "time"
                            properties:
                              reason:
                                type: "string"
                                x-extensible-enum:
                                - "rejected"
                                - "expired"
                                - "maxlen"
                                - "delivery_limit"
                              queue:
                                type: "string"
                              count:
                                type: "integer"
                                format: "int64"
                              time:
                                type: "integer"
                                format: "int64"
                                description: "Milliseconds since the Unix epoch"
        default:
          $ref: "#/components/responses/Refused"
  /queues/{name}/replay:
    parameters:
    - $ref: "#/components/parameters/name"
    post:
      operationId: "replayQueue"
      tags:
      - "queues"
      summary: "Move a queue's dead letters back to their original queues"
      description: "A dead letter is removed once its copy is durable. Needs `read`\
        \ on this queue and `write` on the original queues."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        content:
          application/json:
            schema:
              type: "object"
              properties:
                limit:
                  type:
                  - "integer"
                  - "null"
                  format: "int64"
                  minimum: 1
                  description: "Maximum number of messages to replay. If omitted,\
                    \ all are replayed"
              additionalProperties: false
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "replayed"
                - "skipped"
                - "skippedBecause"
                properties:
                  replayed:
                    type: "integer"
                    format: "int64"
                  skipped:
                    type: "integer"
                    format: "int64"
                    description: "The number of messages left in the queue"
                  skippedBecause:
                    type: "object"
                    additionalProperties:
                      type: "integer"
                      format: "int64"
                    description: "The number of skipped messages by reason"
        default:
          $ref: "#/components/responses/Refused"
  /queues/{name}/move:
    parameters:
    - $ref: "#/components/parameters/name"
    post:
      operationId: "moveQueueMessages"
      tags:
      - "queues"
      summary: "Move ready messages to another AMQP queue"
      description: "A message is removed once its copy is durable. The move ends when\
        \ the other queue is full. Needs `read` on this queue and `write` on the other."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "object"
              required:
              - "to"
              properties:
                to:
                  type: "string"
                  description: "The name of the other queue"
                force:
                  type: "boolean"
                  description: "Also if this queue has consumers, or the other one\
                    \ is not durable or lets messages expire"
                limit:
                  type:
                  - "integer"
                  - "null"
                  format: "int64"
                  minimum: 1
                  description: "Only so many, from the head of the queue"
                before:
                  type:
                  - "integer"
                  - "null"
                  format: "int64"
                  description: "Only those published before this time, in milliseconds\
                    \ since the Unix epoch"
                preview:
                  type: "boolean"
                  description: "Count the messages without changing anything"
              additionalProperties: false
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "moved"
                - "skipped"
                - "skippedBecause"
                properties:
                  moved:
                    type: "integer"
                    format: "int64"
                  skipped:
                    type: "integer"
                    format: "int64"
                    description: "The selected messages that stay in the queue"
                  skippedBecause:
                    type: "object"
                    additionalProperties:
                      type: "integer"
                      format: "int64"
        default:
          $ref: "#/components/responses/Refused"
  /queues/{name}/discard:
    parameters:
    - $ref: "#/components/parameters/name"
    post:
      operationId: "discardQueueMessages"
      tags:
      - "queues"
      summary: "Discard some of the ready messages"
      description: "Needs `limit` or `before` unless it is a preview, and the rights\
        \ of a purge."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "object"
              properties:
                limit:
                  type:
                  - "integer"
                  - "null"
                  format: "int64"
                  minimum: 1
                  description: "Only so many, from the head of the queue"
                before:
                  type:
                  - "integer"
                  - "null"
                  format: "int64"
                  description: "Only those published before this time, in milliseconds\
                    \ since the Unix epoch"
                preview:
                  type: "boolean"
                  description: "Count the messages without changing anything"
              additionalProperties: false
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "discarded"
                - "skipped"
                - "skippedBecause"
                properties:
                  discarded:
                    type: "integer"
                    format: "int64"
                  skipped:
                    type: "integer"
                    format: "int64"
                    description: "The selected messages that stay in the queue"
                  skippedBecause:
                    type: "object"
                    additionalProperties:
                      type: "integer"
                      format: "int64"
        default:
          $ref: "#/components/responses/Refused"
  /queues/{name}/purge:
    parameters:
    - $ref: "#/components/parameters/name"
    post:
      operationId: "purgeQueue"
      tags:
      - "queues"
      summary: "Discard the ready messages"
      description: "Needs `read` on the queue; for a shared subscription also `delete`\
        \ on the cluster resource `clients`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "purged"
                properties:
                  purged:
                    type: "integer"
                    format: "int64"
        default:
          $ref: "#/components/responses/Refused"
  /exchanges:
    get:
      operationId: "listExchanges"
      tags:
      - "queues"
      summary: "List AMQP exchanges"
      description: "The default exchange is listed as `amq.default`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - $ref: "#/components/parameters/limit"
      - $ref: "#/components/parameters/after"
      - $ref: "#/components/parameters/search"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "exchanges"
                - "next"
                properties:
                  exchanges:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/Exchange"
                  next:
                    $ref: "#/components/schemas/Next"
        default:
          $ref: "#/components/responses/Refused"
  /exchanges/{name}/publish:
    parameters:
    - $ref: "#/components/parameters/name"
    post:
      operationId: "publishToExchange"
      tags:
      - "queues"
      summary: "Publish a persistent message to an AMQP exchange"
      description: "Requires `value` or `valueBase64`. Needs `write` on the exchange,\
        \ and the other rights of an AMQP publisher."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "object"
              properties:
                routingKey:
                  type: "string"
                  default: ""
                headers:
                  $ref: "#/components/schemas/TypedValues"
                value:
                  type: "string"
                valueBase64:
                  type: "string"
                  contentEncoding: "base64"
              additionalProperties: false
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "routed"
                properties:
                  routed:
                    type: "boolean"
                    description: "False if the message was unroutable"
        default:
          $ref: "#/components/responses/Refused"
  /bindings:
    get:
      operationId: "listBindings"
      tags:
      - "queues"
      summary: "List AMQP bindings"
      description: "Lists the bindings whose source and destination the caller may\
        \ describe. `search` matches the source, the destination and the routing key."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - $ref: "#/components/parameters/limit"
      - $ref: "#/components/parameters/after"
      - $ref: "#/components/parameters/search"
      - name: "exchange"
        in: "query"
        schema:
          type: "string"
        description: "Return only bindings from this exchange"
      - name: "queue"
        in: "query"
        schema:
          type: "string"
        description: "Return only bindings to this queue"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "bindings"
                - "next"
                properties:
                  bindings:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/Binding"
                  next:
                    $ref: "#/components/schemas/Next"
        default:
          $ref: "#/components/responses/Refused"
  /policies:
    get:
      operationId: "listPolicies"
      tags:
      - "queues"
      summary: "List AMQP policies and operator policies"
      description: "Needs `describe` on the cluster resource `broker`."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - $ref: "#/components/parameters/limit"
      - $ref: "#/components/parameters/after"
      - $ref: "#/components/parameters/search"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "policies"
                - "next"
                properties:
                  policies:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/Policy"
                  next:
                    $ref: "#/components/schemas/Next"
        default:
          $ref: "#/components/responses/Refused"
  /topology/{kind}:
    parameters:
    - $ref: "#/components/parameters/topologyKind"
    - $ref: "#/components/parameters/tenant"
    get:
      operationId: "listTopology"
      tags:
      - "queues"
      summary: "List durable AMQP objects of one kind, with typed arguments"
      description: "Omits built-in, transient, exclusive, auto-delete and server-named\
        \ objects, their bindings, and what the caller may not `describe`. Policies\
        \ need `describe` on the cluster resource `broker`. All routes below `/topology`\
        \ answer 404 unless protocol-amqp 0.7.0 or later runs."
      parameters:
      - $ref: "#/components/parameters/limit"
      - $ref: "#/components/parameters/after"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "objects"
                - "next"
                properties:
                  objects:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/TopologyObject"
                  next:
                    $ref: "#/components/schemas/Next"
        default:
          $ref: "#/components/responses/Refused"
    put:
      operationId: "putTopologyObject"
      tags:
      - "queues"
      summary: "Create a durable exchange, queue or binding, or store a policy"
      description: "Answers 409 if an exchange or a queue exists with other properties.\
        \ Needs the rights of an AMQP client in the tenant. A policy needs `describe`\
        \ on the cluster resource `broker` and `alter_configs` on `management`; an\
        \ operator policy, `alter` on `broker` in the tenant `default`."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TopologyObject"
      responses:
        "200":
          $ref: "#/components/responses/TopologyChange"
        default:
          $ref: "#/components/responses/Refused"
  /topology/{kind}/delete:
    parameters:
    - $ref: "#/components/parameters/topologyKind"
    - $ref: "#/components/parameters/tenant"
    post:
      operationId: "deleteTopologyObject"
      tags:
      - "queues"
      summary: "Delete an object with its messages and bindings"
      description: "A binding is identified by all its members, and any other object\
        \ by `name`. Needs the same rights as creating it."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TopologyObject"
      responses:
        "200":
          $ref: "#/components/responses/TopologyChange"
        default:
          $ref: "#/components/responses/Refused"
  /topology/{kind}/validate:
    parameters:
    - $ref: "#/components/parameters/topologyKind"
    - $ref: "#/components/parameters/tenant"
    post:
      operationId: "validateTopology"
      tags:
      - "queues"
      summary: "Check that objects exist as given, or can be stored"
      description: "Changes nothing. Needs the rights for the change, or `describe`\
        \ if there is none."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "array"
              maxItems: 1000
              items:
                $ref: "#/components/schemas/TopologyObject"
      responses:
        "200":
          description: "One result for each item, in their order"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "results"
                properties:
                  results:
                    type: "array"
                    items:
                      type: "object"
                      required:
                      - "errors"
                      properties:
                        errors:
                          $ref: "#/components/schemas/FieldErrors"
                        changes:
                          type: "boolean"
                          description: "False if the object exists as given"
        default:
          $ref: "#/components/responses/Refused"
  /statistics:
    get:
      operationId: "readStatistics"
      tags:
      - "broker"
      summary: "Read rates and sizes of the last hour"
      description: "Needs `describe` on the cluster resource `broker`."
      parameters:
      - name: "seconds"
        in: "query"
        schema:
          type: "integer"
          minimum: 1
          maximum: 3600
          default: 3600
      - name: "from"
        in: "query"
        schema:
          type: "integer"
          format: "int64"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "intervalMillis"
                - "next"
                - "samples"
                properties:
                  intervalMillis:
                    type: "integer"
                    format: "int64"
                  next:
                    type: "integer"
                    format: "int64"
                    description: "The value to pass as `from` in the next request"
                  samples:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/Sample"
                    description: "Oldest first"
            text/event-stream:
              schema:
                type: "string"
                description: "Each event has the JSON response as its `data` and the\
                  \ `next` value as its `id`. An error is sent as `event: error`"
        default:
          $ref: "#/components/responses/Refused"
  /profile:
    post:
      operationId: "recordProfile"
      tags:
      - "broker"
      summary: "Take a flight recording of this node and respond when it ends"
      description: "Needs `alter` on the cluster resource `broker`. It is never relayed,\
        \ and only a single or active node accepts a login session."
      requestBody:
        content:
          application/json:
            schema:
              type: "object"
              properties:
                seconds:
                  type: "integer"
                  minimum: 1
                  maximum: 300
                  default: 30
              additionalProperties: false
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "node"
                - "durationMillis"
                - "cpu"
                - "nativeCalls"
                - "allocation"
                - "recording"
                properties:
                  node:
                    type: "object"
                    required:
                    - "id"
                    - "role"
                    properties:
                      id:
                        type: "integer"
                      role:
                        type: "string"
                        description: "`single`, `broker`, `journal`, or the role of\
                          \ a member"
                  durationMillis:
                    type: "integer"
                    format: "int64"
                  cpu:
                    $ref: "#/components/schemas/ProfileView"
                  nativeCalls:
                    $ref: "#/components/schemas/ProfileView"
                  allocation:
                    $ref: "#/components/schemas/ProfileView"
                  recording:
                    type: "string"
                    description: "The JFR file in base64"
        default:
          $ref: "#/components/responses/Refused"
    delete:
      operationId: "stopProfile"
      tags:
      - "broker"
      summary: "End this node's recording early"
      description: "Needs `alter` on the cluster resource `broker`. The request that\
        \ started the recording gets the result."
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "stopped"
                properties:
                  stopped:
                    type: "boolean"
        default:
          $ref: "#/components/responses/Refused"
  /connector-catalog:
    get:
      operationId: "listCatalogEntries"
      tags:
      - "connectors"
      summary: "List the drivers and connectors that can be installed"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "entries"
                properties:
                  entries:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/CatalogEntry"
        default:
          $ref: "#/components/responses/Refused"
  /connector-catalog/{name}:
    parameters:
    - $ref: "#/components/parameters/name"
    get:
      operationId: "getCatalogEntry"
      tags:
      - "connectors"
      summary: "Show the jars and licences of an entry of the catalogue"
      description: "Needs `describe` on all plugins."
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                allOf:
                - $ref: "#/components/schemas/CatalogEntry"
                - type: "object"
                  required:
                  - "jars"
                  properties:
                    jars:
                      type: "array"
                      items:
                        $ref: "#/components/schemas/CatalogJar"
        default:
          $ref: "#/components/responses/Refused"
  /connector-catalog/{name}/install:
    parameters:
    - $ref: "#/components/parameters/name"
    post:
      operationId: "installCatalogEntry"
      tags:
      - "connectors"
      summary: "Install, upgrade or repair an entry of the catalogue on every node"
      description: "Needs `create` on all plugins."
      requestBody:
        content:
          application/json:
            schema:
              type: "object"
              properties:
                repository:
                  type: "string"
                  description: "The URL of a Maven repository, or the absolute path\
                    \ of a folder on the active node. The default is the broker's\
                    \ MORTISE_MAVEN_REPOSITORY, or Maven Central"
      responses:
        "200":
          description: "The entry"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CatalogEntry"
        default:
          $ref: "#/components/responses/Refused"
  /connector-catalog/{name}/uninstall:
    parameters:
    - $ref: "#/components/parameters/name"
    post:
      operationId: "uninstallCatalogEntry"
      tags:
      - "connectors"
      summary: "Remove an installed entry from every node"
      description: "Needs `create` on all plugins."
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
        default:
          $ref: "#/components/responses/Refused"
  /connectors:
    get:
      operationId: "listConnectors"
      tags:
      - "connectors"
      summary: "List connectors"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "connectors"
                properties:
                  connectors:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/Connector"
        default:
          $ref: "#/components/responses/Refused"
    post:
      operationId: "createConnector"
      tags:
      - "connectors"
      summary: "Create a connector"
      description: "Needs `create` on the connector, and `read` on the topics of a\
        \ sink or `write` on the topics of a source."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewConnector"
      responses:
        "200":
          $ref: "#/components/responses/Connector"
        default:
          $ref: "#/components/responses/Refused"
  /connectors/validate:
    post:
      operationId: "validateConnector"
      tags:
      - "connectors"
      summary: "Validate settings without creating a connector"
      description: "Needs `create` on the connector, and `read` on the topics of a\
        \ sink or `write` on the topics of a source."
      parameters:
      - $ref: "#/components/parameters/tenant"
      - name: "keepSecrets"
        in: "query"
        schema:
          type: "boolean"
        description: "If true, the value `***` stands for that of the stored connector\
          \ with this name, tenant and plugin, provided that the caller may `alter`\
          \ it"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewConnector"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "valid"
                - "errors"
                properties:
                  valid:
                    type: "boolean"
                  changedSettings:
                    type: "array"
                    items:
                      type: "string"
                    description: "The settings that differ from those of the stored\
                      \ connector of this name. Present if it exists and the caller\
                      \ may `alter` it"
                  errors:
                    type: "array"
                    items:
                      type: "object"
                      required:
                      - "setting"
                      - "message"
                      properties:
                        setting:
                          type: "string"
                        message:
                          type: "string"
        default:
          $ref: "#/components/responses/Refused"
  /connectors/test:
    post:
      operationId: "testNewConnector"
      tags:
      - "connectors"
      summary: "Test the connection to the external system without creating a connector\
        \ (30 s timeout)"
      description: "Needs `create` on the connector, and `read` on the topics of a\
        \ sink or `write` on the topics of a source."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewConnector"
      responses:
        "200":
          $ref: "#/components/responses/ConnectorTest"
        default:
          $ref: "#/components/responses/Refused"
  /connectors/try:
    post:
      operationId: "tryNewConnector"
      tags:
      - "connectors"
      summary: "Preview a sink's output without creating a connector"
      description: "Needs `create` on the connector, `read` on its topics and `write`\
        \ on a processor's outputs."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "object"
              required:
              - "name"
              - "plugin"
              properties:
                name:
                  type: "string"
                  pattern: "^[a-zA-Z0-9._-]{1,100}$"
                plugin:
                  type: "string"
                topics:
                  type: "array"
                  items:
                    type: "string"
                settings:
                  $ref: "#/components/schemas/Settings"
                sample:
                  $ref: "#/components/schemas/SampleRecord"
                limit:
                  type: "integer"
                  minimum: 1
                  maximum: 100
                  description: "The number of stored records to preview if no sample\
                    \ is given; 5 by default"
              additionalProperties: false
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ConnectorTrial"
        default:
          $ref: "#/components/responses/Refused"
  /connectors/{name}:
    parameters:
    - $ref: "#/components/parameters/name"
    get:
      operationId: "getConnector"
      tags:
      - "connectors"
      summary: "Show a connector"
      description: "Needs `describe` on the connector."
      responses:
        "200":
          $ref: "#/components/responses/Connector"
        default:
          $ref: "#/components/responses/Refused"
    patch:
      operationId: "alterConnector"
      tags:
      - "connectors"
      summary: "Change topics or settings"
      description: "A secret that is sent as *** keeps its current value. Needs `alter`\
        \ on the connector."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "object"
              properties:
                topics:
                  type: "array"
                  items:
                    type: "string"
                settings:
                  $ref: "#/components/schemas/Settings"
              additionalProperties: false
      responses:
        "200":
          $ref: "#/components/responses/Connector"
        default:
          $ref: "#/components/responses/Refused"
    delete:
      operationId: "deleteConnector"
      tags:
      - "connectors"
      summary: "Delete a connector"
      description: "Needs `delete` on the connector. A link is refused while its deletion\
        \ could lose records."
      parameters:
      - $ref: "#/components/parameters/owningTenant"
      - name: "force"
        in: "query"
        schema:
          type: "boolean"
        description: "Deletes a link that is behind, reports a problem, or has reverted\
          \ topics"
      responses:
        "200":
          $ref: "#/components/responses/Done"
        default:
          $ref: "#/components/responses/Refused"
  /connectors/{name}/pause:
    parameters:
    - $ref: "#/components/parameters/name"
    post:
      operationId: "pauseConnector"
      tags:
      - "connectors"
      summary: "Pause a connector"
      description: "Needs `alter` on the connector."
      responses:
        "200":
          $ref: "#/components/responses/Connector"
        default:
          $ref: "#/components/responses/Refused"
  /connectors/{name}/resume:
    parameters:
    - $ref: "#/components/parameters/name"
    post:
      operationId: "resumeConnector"
      tags:
      - "connectors"
      summary: "Resume a connector"
      description: "Needs `alter` on the connector."
      responses:
        "200":
          $ref: "#/components/responses/Connector"
        default:
          $ref: "#/components/responses/Refused"
  /connectors/{name}/restart:
    parameters:
    - $ref: "#/components/parameters/name"
    post:
      operationId: "restartConnector"
      tags:
      - "connectors"
      summary: "Restart all tasks of a connector"
      description: "Needs `alter` on the connector."
      responses:
        "200":
          $ref: "#/components/responses/Connector"
        default:
          $ref: "#/components/responses/Refused"
  /connectors/{name}/replay:
    parameters:
    - $ref: "#/components/parameters/name"
    post:
      operationId: "replayConnector"
      tags:
      - "connectors"
      summary: "Replay a connector's dead letters"
      description: "Needs `alter` on the connector."
      responses:
        "200":
          $ref: "#/components/responses/Connector"
        default:
          $ref: "#/components/responses/Refused"
  /connectors/{name}/source-access:
    parameters:
    - $ref: "#/components/parameters/name"
    post:
      operationId: "readSourceAccess"
      tags:
      - "connectors"
      summary: "Read the access rules of a link's source"
      description: "Needs `alter` on the connector, which must be a link. Changes\
        \ nothing."
      responses:
        "200":
          description: "The rules"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "rules"
                - "omissions"
                properties:
                  rules:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/Texts"
                    description: "With the fields of a manifest's rules"
                  omissions:
                    type: "array"
                    items:
                      type: "string"
                    description: "What no rule can carry, such as passwords and quotas"
        default:
          $ref: "#/components/responses/Refused"
  /connectors/{name}/sync:
    parameters:
    - $ref: "#/components/parameters/name"
    post:
      operationId: "syncConnector"
      tags:
      - "connectors"
      summary: "Copy the offsets of a link's groups now"
      description: "Needs `alter` on the connector, which must be a running link."
      responses:
        "200":
          $ref: "#/components/responses/Connector"
        default:
          $ref: "#/components/responses/Refused"
  /connectors/{name}/verification:
    parameters:
    - $ref: "#/components/parameters/name"
    get:
      operationId: "getLinkVerification"
      tags:
      - "connectors"
      summary: "Show the progress or the result of a link's last verification"
      description: "Needs `describe` on the connector. A verification ends if it is\
        \ not shown for 10 minutes."
      responses:
        "200":
          $ref: "#/components/responses/LinkVerification"
        default:
          $ref: "#/components/responses/Refused"
    post:
      operationId: "verifyLink"
      tags:
      - "connectors"
      summary: "Start to compare a link's topics with their source"
      description: "Needs `alter` on the connector, and the rights to its topics and\
        \ groups. Replaces its previous verification."
      parameters:
      - $ref: "#/components/parameters/owningTenant"
      requestBody:
        content:
          application/json:
            schema:
              type: "object"
              properties:
                topics:
                  type: "array"
                  items:
                    type: "string"
                  description: "Names, and prefixes that end in *. All by default"
              additionalProperties: false
      responses:
        "200":
          $ref: "#/components/responses/LinkVerification"
        default:
          $ref: "#/components/responses/Refused"
  /connectors/{name}/promote:
    parameters:
    - $ref: "#/components/parameters/name"
    post:
      operationId: "promoteLink"
      tags:
      - "connectors"
      summary: "Make a link's topics writable"
      description: "Needs `alter` on the connector, and the rights to its topics and\
        \ groups; with `reverse` also `read` on the topics. Repeat the request until\
        \ it is `done`."
      parameters:
      - $ref: "#/components/parameters/owningTenant"
      requestBody:
        content:
          application/json:
            schema:
              type: "object"
              properties:
                topics:
                  type: "array"
                  items:
                    type: "string"
                  description: "Names, and prefixes that end in *. All by default"
                force:
                  type: "boolean"
                  description: "Promotes the copy as it is, without the source"
                reverse:
                  type: "boolean"
                  description: "Copies new records back to the source"
              additionalProperties: false
      responses:
        "200":
          $ref: "#/components/responses/LinkProgress"
        default:
          $ref: "#/components/responses/Refused"
  /connectors/{name}/revert:
    parameters:
    - $ref: "#/components/parameters/name"
    post:
      operationId: "revertLink"
      tags:
      - "connectors"
      summary: "Return a link's promoted topics and moved groups to the source"
      description: "Needs the same rights as a promotion with `reverse`. Repeat the\
        \ request until it is `done`."
      parameters:
      - $ref: "#/components/parameters/owningTenant"
      requestBody:
        content:
          application/json:
            schema:
              type: "object"
              properties:
                topics:
                  type: "array"
                  items:
                    type: "string"
                  description: "Names, and prefixes that end in *. All by default"
                force:
                  type: "boolean"
                  description: "Also if groups must repeat records, or some records\
                    \ cannot return"
              additionalProperties: false
      responses:
        "200":
          $ref: "#/components/responses/LinkProgress"
        default:
          $ref: "#/components/responses/Refused"
  /connectors/{name}/tasks/{task}/restart:
    parameters:
    - $ref: "#/components/parameters/name"
    - $ref: "#/components/parameters/task"
    post:
      operationId: "restartConnectorTask"
      tags:
      - "connectors"
      summary: "Restart one task"
      description: "Needs `alter` on the connector."
      responses:
        "200":
          $ref: "#/components/responses/Connector"
        default:
          $ref: "#/components/responses/Refused"
  /connectors/{name}/test:
    parameters:
    - $ref: "#/components/parameters/name"
    post:
      operationId: "testConnector"
      tags:
      - "connectors"
      summary: "Test a connector's connection to its external system (30 s timeout)"
      description: "Needs `alter` on the connector."
      responses:
        "200":
          $ref: "#/components/responses/ConnectorTest"
        default:
          $ref: "#/components/responses/Refused"
  /connectors/{name}/try:
    parameters:
    - $ref: "#/components/parameters/name"
    post:
      operationId: "tryConnector"
      tags:
      - "connectors"
      summary: "Preview a sink's output"
      description: "Needs `alter` on the connector and `read` on its topics."
      requestBody:
        content:
          application/json:
            schema:
              type: "object"
              properties:
                sample:
                  $ref: "#/components/schemas/SampleRecord"
                limit:
                  type: "integer"
                  minimum: 1
                  maximum: 100
                  description: "The number of stored records to preview if no sample\
                    \ is given; 5 by default"
              additionalProperties: false
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ConnectorTrial"
        default:
          $ref: "#/components/responses/Refused"
  /connectors/{name}/positions:
    parameters:
    - $ref: "#/components/parameters/name"
    get:
      operationId: "getConnectorPositions"
      tags:
      - "connectors"
      summary: "Show a connector's positions"
      description: "Needs `describe` on the connector."
      responses:
        "200":
          $ref: "#/components/responses/ConnectorPositions"
        default:
          $ref: "#/components/responses/Refused"
    patch:
      operationId: "moveConnectorPositions"
      tags:
      - "connectors"
      summary: "Change the positions of a paused connector"
      description: "Needs `alter` on the connector."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "object"
              required:
              - "positions"
              properties:
                positions:
                  $ref: "#/components/schemas/Settings"
              additionalProperties: false
      responses:
        "200":
          $ref: "#/components/responses/ConnectorPositions"
        default:
          $ref: "#/components/responses/Refused"
    delete:
      operationId: "resetConnectorPositions"
      tags:
      - "connectors"
      summary: "Reset all positions of a paused connector to the start"
      description: "Needs `alter` on the connector."
      parameters:
      - $ref: "#/components/parameters/owningTenant"
      responses:
        "200":
          $ref: "#/components/responses/ConnectorPositions"
        default:
          $ref: "#/components/responses/Refused"
  /connector-pool:
    get:
      operationId: "getConnectorPool"
      tags:
      - "connectors"
      summary: "Show the nodes with the role `connectors`, and their tasks"
      responses:
        "200":
          $ref: "#/components/responses/ConnectorPool"
        default:
          $ref: "#/components/responses/Refused"
    put:
      operationId: "updateConnectorPool"
      tags:
      - "connectors"
      summary: "Set whether the active node runs the tasks that no node of the pool\
        \ can run"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "object"
              required:
              - "fallBack"
              properties:
                fallBack:
                  type: "boolean"
              additionalProperties: false
      responses:
        "200":
          $ref: "#/components/responses/ConnectorPool"
        default:
          $ref: "#/components/responses/Refused"
    delete:
      operationId: "removeConnectorPool"
      tags:
      - "connectors"
      summary: "Remove a pool without nodes, which returns all tasks to the active\
        \ node"
      responses:
        "200":
          $ref: "#/components/responses/ConnectorPool"
        default:
          $ref: "#/components/responses/Refused"
  /formats/{name}/decode:
    parameters:
    - $ref: "#/components/parameters/name"
    post:
      operationId: "decodeValues"
      tags:
      - "connectors"
      summary: "Convert values of a format, such as avro or protobuf, to JSON"
      description: "Needs `create` on the connector `*`. The results may have 8 MiB\
        \ in all. Answers 503 if a schema registry is unavailable."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: "object"
              properties:
                settings:
                  $ref: "#/components/schemas/Settings"
                  description: "The settings of the format without a prefix. References\
                    \ to secrets are not resolved"
                values:
                  type: "array"
                  maxItems: 200
                  items:
                    type: "string"
                    contentEncoding: "base64"
              additionalProperties: false
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "results"
                properties:
                  results:
                    type: "array"
                    description: "For each value, either its JSON or the reason why\
                      \ it cannot be decoded"
                    items:
                      type: "object"
                      properties:
                        json:
                          type: "string"
                        error:
                          type: "string"
        default:
          $ref: "#/components/responses/Refused"
  /connector-plugins:
    get:
      operationId: "listConnectorTypes"
      tags:
      - "connectors"
      summary: "List the connector types that plugins provide"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "connectorPlugins"
                properties:
                  connectorPlugins:
                    type: "array"
                    items:
                      $ref: "#/components/schemas/ConnectorType"
        default:
          $ref: "#/components/responses/Refused"
  /connector-plugins/{name}:
    parameters:
    - $ref: "#/components/parameters/name"
    get:
      operationId: "getConnectorType"
      tags:
      - "connectors"
      summary: "Show the settings of a connector type"
      description: "Needs `describe` on the plugin."
      parameters:
      - name: "type"
        in: "query"
        schema:
          type: "string"
        description: "The connector type, if the plugin provides several"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                allOf:
                - $ref: "#/components/schemas/ConnectorType"
                - type: "object"
                  required:
                  - "schema"
                  properties:
                    schema:
                      type: "object"
                      additionalProperties: true
                      description: "A JSON Schema. x-order, x-group and x-depends-on\
                        \ are hints for rendering forms"
        default:
          $ref: "#/components/responses/Refused"
  /remote:
    get:
      operationId: "getRemote"
      tags:
      - "broker"
      summary: "Get the state of the object store"
      parameters:
      - name: "optional"
        in: "query"
        schema:
          type: "boolean"
        description: "Answer instead of refusing if the broker has no object store"
      description: "Needs `describe` on the cluster resource `broker`. Refused if\
        \ the broker has no object store."
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "store"
                - "state"
                - "reason"
                - "warnings"
                - "remoteBytes"
                - "uploadLagBytes"
                - "lastBackupTimestamp"
                properties:
                  store:
                    type:
                    - "string"
                    - "null"
                  state:
                    type: "string"
                    x-extensible-enum:
                    - "ready"
                    - "unavailable"
                    - "fenced"
                  configured:
                    type: "boolean"
                    description: "Present and false if the broker has no object store"
                  reason:
                    type:
                    - "string"
                    - "null"
                  warnings:
                    type: "array"
                    items:
                      type: "string"
                  remoteBytes:
                    type: "integer"
                    format: "int64"
                  uploadLagBytes:
                    type: "integer"
                    format: "int64"
                  packedBytes:
                    type: "integer"
                    format: "int64"
                    description: "The size of the records that are read from packs"
                  lastBackupTimestamp:
                    type:
                    - "integer"
                    - "null"
                    format: "int64"
                  graceEndTimestamp:
                    type:
                    - "integer"
                    - "null"
                    format: "int64"
                    description: "The time until which objects from before the last\
                      \ start or take-over are kept"
                  sparedBytes:
                    type: "integer"
                    format: "int64"
                    description: "The size of the packs that journal groups keep only\
                      \ because of a recent start of all members"
                  sparedEndTimestamp:
                    type:
                    - "integer"
                    - "null"
                    format: "int64"
                    description: "The time until which packs from before such a start\
                      \ are kept"
        default:
          $ref: "#/components/responses/Refused"
  /remote/sync:
    post:
      operationId: "syncRemote"
      tags:
      - "broker"
      summary: "Upload what is due, write a backup and delete unneeded objects"
      description: "Needs `alter` on the cluster resource `broker`. Refused if the\
        \ broker has no object store."
      parameters:
      - name: "takeOver"
        in: "query"
        description: "Ends this broker's fencing and fences the other one"
        schema:
          type: "boolean"
      - name: "skipLost"
        in: "query"
        description: "Gives up the records of missing or damaged packs"
        schema:
          type: "boolean"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "deletedObjects"
                properties:
                  deletedObjects:
                    type: "integer"
                    format: "int64"
                  lostRecords:
                    type: "integer"
                    format: "int64"
                    description: "The number of records that `skipLost` has given\
                      \ up"
                  lost:
                    type: "array"
                    items:
                      type: "string"
                    description: "The first 1000 ranges of their offsets"
                  warning:
                    type: "string"
                    description: "Present while the alarm `remote-ahead` keeps older\
                      \ objects"
        default:
          $ref: "#/components/responses/Refused"
  /remote/check:
    post:
      operationId: "checkRemote"
      tags:
      - "broker"
      summary: "Download and verify all objects"
      description: "Needs `alter` on the cluster resource `broker`. Refused if the\
        \ broker has no object store."
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "objects"
                - "orphans"
                - "problems"
                properties:
                  objects:
                    type: "integer"
                    format: "int64"
                  orphans:
                    type: "integer"
                    format: "int64"
                  problems:
                    type: "array"
                    items:
                      type: "string"
        default:
          $ref: "#/components/responses/Refused"
  /remote/preview-loss:
    post:
      operationId: "previewRemoteLoss"
      tags:
      - "broker"
      summary: "Find the records that giving up lost packs would cost"
      description: "Reads all packs whose records are not uploaded, and changes nothing.\
        \ Needs `alter` on the cluster resource `broker`. Refused if the broker has\
        \ no object store."
      parameters:
      - name: "group"
        in: "query"
        description: "Examines the forced removal of this journal group instead of\
          \ `skipLost`"
        schema:
          type: "integer"
          minimum: 1
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "lostRecords"
                - "lost"
                - "unreachable"
                - "unchecked"
                properties:
                  lostRecords:
                    type: "integer"
                    format: "int64"
                  lost:
                    type: "array"
                    items:
                      type: "string"
                    description: "The first 1000 ranges of their offsets"
                  unreachable:
                    type: "array"
                    items:
                      type: "string"
                    description: "The group's nodes that may have those records but\
                      \ do not answer"
                  unchecked:
                    type: "array"
                    items:
                      type: "string"
                    description: "Why the store or a group could not be read. Its\
                      \ records are not counted"
        default:
          $ref: "#/components/responses/Refused"
  /remote/rebuild:
    post:
      operationId: "rebuildRemote"
      tags:
      - "broker"
      summary: "Plan or apply a rebuild of lost indexes from the data objects"
      description: "Needs `alter` on the cluster resource `broker`. Refused if the\
        \ broker has no object store."
      parameters:
      - $ref: "#/components/parameters/tenant"
      requestBody:
        content:
          application/json:
            schema:
              type: "object"
              properties:
                topic:
                  type: "string"
                  description: "If omitted, the topics of all tenants"
                apply:
                  type: "boolean"
                  description: "If omitted, nothing is changed"
                takeOver:
                  type: "boolean"
                  description: "Ends this broker's fencing and fences the other one"
                force:
                  type: "boolean"
                  description: "Also applies plans that are not complete"
              additionalProperties: false
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "applied"
                - "fenced"
                - "partitions"
                properties:
                  applied:
                    type: "boolean"
                  fenced:
                    type: "boolean"
                    description: "Whether the broker was fenced before the request"
                  partitions:
                    type: "array"
                    items:
                      type: "object"
                      required:
                      - "tenant"
                      - "topic"
                      - "partition"
                      - "fault"
                      - "previousBytes"
                      - "bytes"
                      - "complete"
                      - "missingOffsets"
                      - "gaps"
                      properties:
                        tenant:
                          type: "string"
                        topic:
                          type: "string"
                        partition:
                          type: "integer"
                        fault:
                          type: "string"
                        previousBytes:
                          type: "integer"
                          format: "int64"
                        bytes:
                          type: "integer"
                          format: "int64"
                        complete:
                          type: "boolean"
                          description: "True if no record is lost and no deleted one\
                            \ returns"
                        missingOffsets:
                          type: "integer"
                          format: "int64"
                        gaps:
                          type: "array"
                          description: "The first 20 ranges of missing offsets. `to`\
                            \ is exclusive"
                          items:
                            type: "object"
                            required:
                            - "from"
                            - "to"
                            properties:
                              from:
                                type: "integer"
                                format: "int64"
                              to:
                                type: "integer"
                                format: "int64"
        default:
          $ref: "#/components/responses/Refused"
  /cluster/groups/{id}:
    parameters:
    - $ref: "#/components/parameters/id"
    get:
      operationId: "getJournalGroup"
      tags:
      - "broker"
      summary: "Describe a journal group as the active node sees it, also after its\
        \ removal"
      description: "Needs `describe` on the cluster resource `broker`."
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/JournalGroup"
        default:
          $ref: "#/components/responses/Refused"
    delete:
      operationId: "removeJournalGroup"
      tags:
      - "broker"
      summary: "Begin to drain and remove a journal group"
      description: "Needs `alter` on the cluster resource `broker`. The drain has\
        \ ended when `GET` reports the state `removed`."
      parameters:
      - name: "force"
        in: "query"
        schema:
          type: "boolean"
          default: false
        description: "For a group without a leader: gives up the records that none\
          \ of its running nodes has"
      responses:
        "200":
          description: "OK"
          content:
            application/json:
              schema:
                type: "object"
                required:
                - "id"
                - "removed"
                properties:
                  id:
                    type: "integer"
                  removed:
                    type: "boolean"
                    description: "True if an earlier request has removed the group"
        default:
          $ref: "#/components/responses/Refused"
components:
  securitySchemes:
    bearer:
      type: "http"
      scheme: "bearer"
      description: "The admin token, a session token from a login, or a JSON Web Token"
    basic:
      type: "http"
      scheme: "basic"
  parameters:
    tenant:
      name: "tenant"
      in: "query"
      schema:
        type: "string"
      description: "If omitted, the tenant of the caller"
    owningTenant:
      name: "tenant"
      in: "query"
      schema:
        type: "string"
      description: "If given, the request is refused unless the resource belongs to\
        \ this tenant"
    limit:
      name: "limit"
      in: "query"
      schema:
        type: "integer"
        minimum: 1
        maximum: 10000
        default: 1000
      description: "Maximum number of rows per page"
    after:
      name: "after"
      in: "query"
      schema:
        type: "string"
      description: "The `next` value of the previous page"
    search:
      name: "search"
      in: "query"
      schema:
        type: "string"
      description: "A case-insensitive substring of the name"
    bundleId:
      name: "id"
      in: "query"
      schema:
        type: "string"
      description: "The id of a plugin shipped with the broker, whose bundle is used\
        \ instead of a request body"
    signature:
      name: "signature"
      in: "query"
      schema:
        type: "string"
      description: "The Ed25519 signature of the bundle, in Base64"
    file:
      name: "file"
      in: "query"
      schema:
        type: "string"
      description: "The name of the bundle to use in messages"
    name:
      name: "name"
      in: "path"
      required: true
      schema:
        type: "string"
    id:
      name: "id"
      in: "path"
      required: true
      schema:
        type: "string"
    engine:
      name: "engine"
      in: "path"
      required: true
      schema:
        type: "string"
    groupProtocol:
      name: "protocol"
      in: "query"
      schema:
        type: "string"
      description: "Selects groups of this protocol only. If omitted, a name that\
        \ exists in both protocols refers to the kafka group, not the rocketmq group"
    valueBytes:
      name: "valueBytes"
      in: "query"
      schema:
        type: "integer"
        minimum: 0
      description: "Longer values are truncated to this number of bytes"
    topologyKind:
      name: "kind"
      in: "path"
      required: true
      schema:
        type: "string"
        enum:
        - "exchanges"
        - "queues"
        - "bindings"
        - "policies"
        - "operatorPolicies"
    task:
      name: "task"
      in: "path"
      required: true
      schema:
        type: "integer"
        minimum: 0
  responses:
    AccessRemoved:
      description: "Removed"
      content:
        application/json:
          schema:
            type: "object"
            properties:
              warning:
                $ref: "#/components/schemas/UsersFileWarning"
    Done:
      description: "Done"
      content:
        application/json:
          schema:
            type: "object"
    Refused:
      description: "400 invalid request, 401 authentication required, 403 not authorized,\
        \ 404 not found, 409 already exists or in use, 413 too large, 500 operator\
        \ action required, 503 temporarily unavailable (retry)"
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Refusal"
    TopicDetails:
      description: "The topic"
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/TopicDetails"
    Plugin:
      description: "The plugin"
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Plugin"
    TopologyChange:
      description: "Done"
      content:
        application/json:
          schema:
            type: "object"
            required:
            - "changed"
            properties:
              changed:
                type: "boolean"
                description: "False if the object existed as given or, for a deletion,\
                  \ did not exist"
    LinkProgress:
      description: "The result of one attempt"
      content:
        application/json:
          schema:
            type: "object"
            required:
            - "done"
            - "waiting"
            - "topics"
            - "notes"
            properties:
              done:
                type: "boolean"
              waiting:
                type: "string"
                description: "What the next attempt waits for"
              notes:
                type: "array"
                items:
                  type: "string"
              topics:
                type: "array"
                items:
                  type: "object"
                  required:
                  - "topic"
                  - "state"
                  - "changed"
                  - "lag"
                  properties:
                    topic:
                      type: "string"
                    state:
                      type: "string"
                      enum:
                      - "PROMOTED"
                      - "REVERSED"
                      - "REVERTING"
                      - "REVERTED"
                    changed:
                      type: "boolean"
                    lag:
                      type: "integer"
                      format: "int64"
                      description: "The last known lag of a forced promotion, or -1"
    LinkVerification:
      description: "The verification"
      content:
        application/json:
          schema:
            type: "object"
            required:
            - "id"
            - "state"
            - "message"
            - "read"
            - "topics"
            properties:
              id:
                type: "string"
              state:
                type: "string"
                enum:
                - "RUNNING"
                - "EQUAL"
                - "DIFFERENT"
                - "FAILED"
              message:
                type: "string"
                description: "The first difference of up to 20 topics, or the failure"
              read:
                type: "integer"
                format: "int64"
                description: "The records read from the source"
              topics:
                type: "array"
                description: "The topics that were found equal"
                items:
                  type: "object"
                  required:
                  - "topic"
                  - "records"
                  - "deletedHere"
                  - "deletedInSource"
                  - "lag"
                  properties:
                    topic:
                      type: "string"
                    records:
                      type: "integer"
                      format: "int64"
                      description: "The records that both sides have"
                    deletedHere:
                      type: "integer"
                      format: "int64"
                      description: "The source's records before the copy's start"
                    deletedInSource:
                      type: "integer"
                      format: "int64"
                      description: "The copy's offsets before the source's start"
                    lag:
                      type: "integer"
                      format: "int64"
                      description: "The source's offsets beyond the copy"
    Connector:
      description: "The connector"
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Connector"
    ConnectorPool:
      description: "The connector pool"
      content:
        application/json:
          schema:
            type: "object"
            required:
            - "exists"
            - "fallBack"
            - "nodes"
            - "waiting"
            properties:
              exists:
                type: "boolean"
                description: "True from the start of the first node with the role,\
                  \ until the pool is removed"
              fallBack:
                type: "boolean"
              nodes:
                type: "array"
                items:
                  type: "object"
                  required:
                  - "id"
                  - "tasks"
                  properties:
                    id:
                      type: "integer"
                    tasks:
                      type: "object"
                      additionalProperties:
                        type: "integer"
                      description: "The number of tasks by connector"
              waiting:
                type: "array"
                items:
                  type: "string"
                description: "The connectors that no node can run, with the reasons"
    ConnectorPositions:
      description: "The connector's positions, by partition"
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/ConnectorPositions"
    ConnectorTest:
      description: "The test result"
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/ConnectorTest"
  schemas:
    JournalGroup:
      type: "object"
      properties:
        id:
          type: "integer"
        state:
          type:
          - "string"
          - "null"
          x-extensible-enum:
          - "ready"
          - "full"
          - "unavailable"
          - "draining"
          - "removed"
        leader:
          type:
          - "integer"
          - "null"
        bytes:
          type:
          - "integer"
          - "null"
          format: "int64"
          description: "The size of its packs, of which each node has a copy"
        writtenBytes:
          type:
          - "integer"
          - "null"
          format: "int64"
          description: "The size of the packs that its leader has taken since its\
            \ election"
        sparedBytes:
          type:
          - "integer"
          - "null"
          format: "int64"
          description: "The size of the packs that only a recent start of all members\
            \ keeps"
        commitMillis:
          type:
          - "integer"
          - "null"
          format: "int64"
          description: "The median duration of its last commits. Null if it has had\
            \ no recent writes"
        reason:
          type:
          - "string"
          - "null"
          description: "Why it is not ready or is slow, or why its drain does not\
            \ proceed"
        members:
          type: "array"
          items:
            type: "object"
            properties:
              id:
                type: "integer"
              address:
                type: "string"
              inSync:
                type:
                - "boolean"
                - "null"
    UsersFileWarning:
      type: "string"
      description: "Present if users.yaml will undo the change at the next start"
    Refusal:
      type: "object"
      required:
      - "reason"
      - "message"
      properties:
        reason:
          type: "string"
          description: "A stable error code, such as NOT_AUTHORIZED or UNKNOWN_TOPIC.\
            \ Later releases may add codes"
        message:
          type: "string"
          description: "A human-readable error message"
    FieldErrors:
      type: "array"
      items:
        type: "object"
        required:
        - "field"
        - "message"
        properties:
          field:
            type: "string"
            description: "A member such as `partitions` or `configs.retention.ms`,\
              \ or empty for the whole item"
          message:
            type: "string"
    Next:
      type:
      - "string"
      - "null"
      description: "The value to pass as `after` for the next page, or null on the\
        \ last page"
    Texts:
      type: "object"
      additionalProperties:
        type: "string"
    Settings:
      type: "object"
      additionalProperties:
        type:
        - "string"
        - "number"
        - "boolean"
        - "array"
        - "null"
      description: "A list value is joined with commas. Null selects the default"
    Ban:
      type: "object"
      required:
      - "type"
      - "name"
      - "reason"
      - "by"
      - "created"
      - "expires"
      properties:
        type:
          type: "string"
          x-extensible-enum:
          - "client"
          - "user"
          - "address"
        name:
          type: "string"
        reason:
          type: "string"
        by:
          type:
          - "string"
          - "null"
          description: "The user who added the ban, or null if the client was flapping"
        created:
          type: "integer"
          format: "int64"
          description: "Milliseconds since the Unix epoch"
        expires:
          type:
          - "integer"
          - "null"
          format: "int64"
          description: "Milliseconds since the Unix epoch, or null for a permanent\
            \ ban"
    Trace:
      type: "object"
      required:
      - "id"
      - "clientId"
      - "filter"
      - "by"
      - "started"
      - "ends"
      - "running"
      - "recorded"
      - "discarded"
      properties:
        id:
          type: "string"
        clientId:
          type:
          - "string"
          - "null"
        filter:
          type:
          - "string"
          - "null"
        by:
          type: "string"
          description: "The user who started the trace"
        started:
          type: "integer"
          format: "int64"
          description: "Milliseconds since the Unix epoch"
        ends:
          type: "integer"
          format: "int64"
          description: "Milliseconds since the Unix epoch"
        running:
          type: "boolean"
        recorded:
          type: "integer"
          format: "int64"
          description: "The number of packets, including the discarded ones"
        discarded:
          type: "integer"
          format: "int64"
          description: "The number of old packets that were discarded at the size\
            \ limit"
    TracedPacket:
      type: "object"
      required:
      - "number"
      - "time"
      - "direction"
      - "type"
      - "clientId"
      - "address"
      - "fields"
      properties:
        number:
          type: "integer"
          format: "int64"
        time:
          type: "integer"
          format: "int64"
          description: "Milliseconds since the Unix epoch"
        direction:
          type: "string"
          enum:
          - "in"
          - "out"
          description: "`in` if the client sent the packet"
        type:
          type: "string"
          description: "The packet type, such as PUBLISH, or MALFORMED"
        clientId:
          type: "string"
        address:
          type: "string"
        user:
          type: "string"
          description: "Present once the client has logged in"
        filters:
          type: "array"
          items:
            type: "string"
          description: "The first 16 filters of a SUBSCRIBE or UNSUBSCRIBE"
        topic:
          type: "string"
        value:
          type: "string"
          description: "The first 256 bytes of the payload, if they are UTF-8"
        valueBase64:
          type: "string"
          description: "The first 256 bytes of any other payload"
        valueBytes:
          type: "integer"
          description: "The full size of the payload"
        fields:
          type: "object"
          additionalProperties: true
          description: "Depends on the type, such as `qos`, `packetId`, `retain`,\
            \ `reasonCode` and `reason`. Reason codes are those of MQTT 5.0 in all\
            \ versions"
    Identity:
      type: "object"
      required:
      - "user"
      - "tenant"
      - "role"
      - "owner"
      - "expires"
      properties:
        user:
          type: "string"
        tenant:
          type: "string"
        role:
          type:
          - "string"
          - "null"
          x-extensible-enum:
          - "reader"
          - "operator"
          - "administrator"
          - null
          description: "Null if the user has no role, so that only its rules apply"
        owner:
          type: "boolean"
          description: "True if the caller is the owner of the data directory, who\
            \ has full access"
        expires:
          type:
          - "integer"
          - "null"
          format: "int64"
          description: "The time at which the session expires if it is not used, in\
            \ milliseconds since the Unix epoch"
    Rates:
      description: "Per second, over the last interval of about 5 s. Queues and groups\
        \ count no bytes."
      type: "object"
      required:
      - "messagesIn"
      - "bytesIn"
      - "messagesOut"
      - "bytesOut"
      properties:
        messagesIn:
          type: "number"
        bytesIn:
          type: "number"
        messagesOut:
          type: "number"
        bytesOut:
          type: "number"
    Topic:
      type: "object"
      required:
      - "name"
      - "id"
      - "partitions"
      - "durability"
      - "internal"
      - "autoCreated"
      - "messages"
      - "bytes"
      - "lastTimestamp"
      properties:
        rates:
          $ref: "#/components/schemas/Rates"
          description: "Absent without the feature `operations`"
        name:
          type: "string"
        id:
          type: "string"
        partitions:
          type: "integer"
        durability:
          type: "string"
          enum:
          - "NONE"
          - "MEMORY"
          - "OS"
          - "DISK"
        internal:
          type: "boolean"
        autoCreated:
          type: "boolean"
        configs:
          $ref: "#/components/schemas/Texts"
          description: "The configs set on the topic. Needs `describe_configs`"
        messages:
          type: "integer"
          format: "int64"
          description: "The number of offsets from start to end, without transaction\
            \ markers. Records that were aborted or removed by compaction are included.\
            \ The number of markers is estimated once retention has deleted some of\
            \ more than 128 in a partition"
        bytes:
          type: "integer"
          format: "int64"
        unavailablePartitions:
          type: "integer"
          description: "The partitions that are not open, for example without their\
            \ engine. The other figures omit them"
        lastTimestamp:
          type:
          - "integer"
          - "null"
          format: "int64"
          description: "The highest record timestamp, in milliseconds since the Unix\
            \ epoch"
    TopicMove:
      type: "object"
      required:
      - "id"
      - "engine"
      - "state"
      - "nodes"
      properties:
        id:
          type: "string"
          description: "The id of the topic"
        engine:
          type: "string"
          description: "The engine that receives new records"
        state:
          type: "string"
          enum:
          - "COMPLETE"
          - "MOVING"
          - "NOT_REQUESTED"
          description: "`COMPLETE` if every node has all records in that engine"
        nodes:
          type: "array"
          items:
            type: "object"
            required:
            - "node"
            - "partitions"
            - "movedPartitions"
            - "remainingBytes"
            - "problem"
            properties:
              node:
                type: "integer"
              partitions:
                type: "integer"
              movedPartitions:
                type: "integer"
              remainingBytes:
                type: "integer"
                format: "int64"
                description: "An estimate for the partitions that are open"
              problem:
                type:
                - "string"
                - "null"
                description: "Why a partition makes no progress"
    TopicDetails:
      allOf:
      - $ref: "#/components/schemas/Topic"
      - type: "object"
        required:
        - "partitionDetails"
        - "names"
        - "hiddenByTransactions"
        properties:
          configsInForce:
            $ref: "#/components/schemas/Texts"
          warning:
            type: "string"
            description: "Present if the local retention exceeds the total one"
          configsReadable:
            $ref: "#/components/schemas/Texts"
            description: "The effective durations and sizes in human-readable form,\
              \ such as `7 d`, `about 1 MiB` or `unlimited`"
          hiddenByTransactions:
            type: "integer"
            format: "int64"
            description: "The number of offsets that readers of committed records\
              \ cannot see yet"
          partitionDetails:
            type: "array"
            items:
              $ref: "#/components/schemas/Partition"
          names:
            type: "object"
            additionalProperties:
              $ref: "#/components/schemas/Texts"
            description: "The names by which clients of each running protocol address\
              \ the topic. mqtt: publish, filter; kafka: topic; nats: subject, wildcard;\
              \ amqp: exchange, routingKey, bindingKey"
    Partition:
      type: "object"
      description: "Offsets, size and generations are present only while the partition\
        \ is available"
      required:
      - "partition"
      - "leader"
      - "server"
      - "shard"
      - "leaderEpoch"
      - "serving"
      properties:
        partition:
          type: "integer"
        leader:
          type: "integer"
        server:
          type: "integer"
        shard:
          type: "integer"
        leaderEpoch:
          type: "integer"
        serving:
          type: "boolean"
        logStartOffset:
          type: "integer"
          format: "int64"
        highWatermark:
          type: "integer"
          format: "int64"
        logEndOffset:
          type: "integer"
          format: "int64"
        sizeBytes:
          type: "integer"
          format: "int64"
        localStartOffset:
          type: "integer"
          format: "int64"
          description: "Earlier records are read from the object store"
        remoteEndOffset:
          type: "integer"
          format: "int64"
          description: "The offset after the last uploaded record"
        localBytes:
          type: "integer"
          format: "int64"
          description: "The size on this node's disk"
        packedBytes:
          type: "integer"
          format: "int64"
          description: "The size of the records that are read from packs"
        remoteBytes:
          type: "integer"
          format: "int64"
          description: "The size in the object store"
        uploadLagBytes:
          type: "integer"
          format: "int64"
          description: "The estimated size of the records that are not uploaded yet"
        generations:
          type: "array"
          items:
            type: "object"
            required:
            - "number"
            - "engine"
            - "startOffset"
            - "endOffset"
            - "sizeInBytes"
            properties:
              number:
                type: "integer"
              engine:
                type: "string"
              startOffset:
                type: "integer"
                format: "int64"
              endOffset:
                type: "integer"
                format: "int64"
              sizeInBytes:
                type: "integer"
                format: "int64"
    Tenant:
      type: "object"
      required:
      - "name"
      - "isolated"
      - "created"
      - "topics"
      - "users"
      - "limits"
      properties:
        name:
          type: "string"
        isolated:
          type: "boolean"
          description: "True if the tenant was created with `PUT /tenants/{name}`"
        created:
          type:
          - "integer"
          - "null"
          description: "When the tenant was created, in epoch milliseconds, or null\
            \ if it is not isolated"
        topics:
          type: "integer"
          description: "The number of topics, excluding internal topics"
        users:
          type: "integer"
        limits:
          $ref: "#/components/schemas/QuotaLimits"
    QuotaLimits:
      type: "object"
      additionalProperties:
        type: "integer"
      description: "The limit of each quota that is set"
    TenantChange:
      type: "object"
      properties:
        quotas:
          type: "object"
          description: "The quotas to change: `publish.bytes.per.second`, `consume.bytes.per.second`,\
            \ `connections`, `partitions`, `stored.bytes`, `sessions`, `retained.messages`,\
            \ `retained.bytes` and `delayed.bytes`. Sizes can have a unit, as in `10MB`.\
            \ Null removes a quota, and the others stay as they are"
          additionalProperties:
            type:
            - "integer"
            - "string"
            - "null"
      additionalProperties: false
    Quota:
      type: "object"
      required:
      - "limit"
      - "used"
      properties:
        limit:
          type:
          - "integer"
          - "null"
          description: "Null if there is no limit"
        used:
          type:
          - "integer"
          - "null"
          description: "The use on all nodes. A rate is the average of about 5 s,\
            \ and null while it has no limit"
    NewRule:
      type: "object"
      description: "Accepts the same enum values as Rule, case-insensitively"
      required:
      - "principal"
      - "pattern"
      properties:
        effect:
          type: "string"
          default: "allow"
        principal:
          type: "string"
          description: "User:NAME, User:*, or Group:NAME"
        host:
          type: "string"
          default: "*"
        resource:
          type: "string"
          default: "topic"
          description: "`all` creates one rule for each resource type that clients\
            \ use"
        patternType:
          type: "string"
        pattern:
          type: "string"
          description: "`{user}` stands for the name of the user"
        operation:
          type: "string"
          default: "all"
      additionalProperties: false
    Rule:
      type: "object"
      required:
      - "id"
      - "effect"
      - "principal"
      - "host"
      - "resource"
      - "patternType"
      - "pattern"
      - "operation"
      properties:
        id:
          type: "string"
        effect:
          type: "string"
          enum:
          - "ALLOW"
          - "DENY"
        principal:
          type: "string"
        host:
          type: "string"
        resource:
          type: "string"
          x-extensible-enum:
          - "TOPIC"
          - "GROUP"
          - "TRANSACTION"
          - "QUEUE"
          - "EXCHANGE"
          - "CONNECTOR"
          - "PLUGIN"
          - "USER"
          - "CLUSTER"
        patternType:
          type: "string"
          x-extensible-enum:
          - "LITERAL"
          - "PREFIX"
          - "FILTER"
          - "REGEX"
        pattern:
          type: "string"
        operation:
          type: "string"
          x-extensible-enum:
          - "READ"
          - "WRITE"
          - "CREATE"
          - "DELETE"
          - "ALTER"
          - "DESCRIBE"
          - "CLUSTER_ACTION"
          - "DESCRIBE_CONFIGS"
          - "ALTER_CONFIGS"
          - "IDEMPOTENT_WRITE"
          - "CONFIGURE"
          - "ALL"
        role:
          type: "string"
          x-extensible-enum:
          - "reader"
          - "operator"
          - "administrator"
          description: "In the list of rules, the highest role of the user that includes\
            \ this rule; otherwise omitted"
    Plugin:
      type: "object"
      required:
      - "id"
      - "kind"
      - "version"
      - "state"
      - "licence"
      - "capabilities"
      - "bundle"
      - "shipped"
      - "signer"
      - "reason"
      - "note"
      - "pinned"
      - "availableVersion"
      - "replacedVersion"
      properties:
        id:
          type: "string"
        kind:
          type: "string"
          x-extensible-enum:
          - "storage"
          - "remote"
          - "auth"
          - "tracing"
          - "connector"
          - "protocol"
          - "admin"
        version:
          type: "string"
        state:
          type: "string"
          x-extensible-enum:
          - "INSTALLED"
          - "ACTIVE"
          - "STOPPED"
          - "FAILED"
        licence:
          type: "string"
        capabilities:
          type: "array"
          items:
            type: "string"
        bundle:
          type: "string"
        shipped:
          type: "boolean"
          description: "True if the plugin is shipped with the broker"
        signer:
          type:
          - "string"
          - "null"
          description: "The name of the trusted key that signed the bundle"
        reason:
          type:
          - "string"
          - "null"
          description: "The reason why the plugin is not running"
        note:
          type:
          - "string"
          - "null"
        pinned:
          type: "boolean"
          description: "True if the plugin was installed from a file and keeps its\
            \ version when the broker is upgraded"
        availableVersion:
          type:
          - "string"
          - "null"
          description: "The version that is shipped with the broker if that is newer"
        replacedVersion:
          type:
          - "string"
          - "null"
          description: "The installed version in whose place the shipped one runs"
        connections:
          description: "Only in the answer to an upgrade of a protocol that can keep\
            \ its connections. Those of broker nodes are not counted."
          type: "object"
          required:
          - "kept"
          - "closed"
          - "reason"
          properties:
            kept:
              type: "integer"
            closed:
              type: "integer"
            reason:
              type:
              - "string"
              - "null"
              description: "The reason why connections were closed"
        nodes:
          description: "Only in a cluster. A passive node reports protocols and connectors\
            \ as `INSTALLED`."
          type: "array"
          items:
            type: "object"
            required:
            - "id"
            - "version"
            - "state"
            - "reason"
            properties:
              id:
                type: "integer"
              version:
                type:
                - "string"
                - "null"
              state:
                type: "string"
                x-extensible-enum:
                - "INSTALLED"
                - "ACTIVE"
                - "STOPPED"
                - "FAILED"
                - "ABSENT"
                - "UNKNOWN"
              reason:
                type:
                - "string"
                - "null"
    PluginPlan:
      type: "object"
      required:
      - "action"
      - "id"
      - "kind"
      - "version"
      - "installedVersion"
      - "licence"
      - "capabilities"
      - "newCapabilities"
      - "listeners"
      - "upgrade"
      - "usedBy"
      properties:
        action:
          type: "string"
          x-extensible-enum:
          - "install"
          - "upgrade"
          - "downgrade"
          - "same"
        id:
          type: "string"
        kind:
          type: "string"
        version:
          type: "string"
        installedVersion:
          type:
          - "string"
          - "null"
        licence:
          type: "string"
        capabilities:
          type: "array"
          items:
            type: "string"
        newCapabilities:
          type: "array"
          items:
            type: "string"
          description: "The capabilities that the installed version does not have"
        listeners:
          type: "array"
          items:
            type: "string"
        upgrade:
          type: "string"
          enum:
          - "live"
          - "restart"
          description: "When the upgrade takes effect"
        usedBy:
          type: "array"
          items:
            type: "string"
          description: "The current dependents of the installed version"
    Node:
      type: "object"
      required:
      - "id"
      - "endpoints"
      properties:
        id:
          type: "integer"
        endpoints:
          type: "array"
          items:
            type: "object"
            required:
            - "listener"
            - "host"
            - "port"
            properties:
              listener:
                type: "string"
              host:
                type: "string"
              port:
                type: "integer"
    AuditEvent:
      type: "object"
      required:
      - "id"
      - "time"
      - "user"
      - "owner"
      - "tenant"
      - "address"
      - "protocol"
      - "method"
      - "path"
      - "query"
      - "details"
      - "status"
      properties:
        id:
          type: "integer"
          format: "int64"
        time:
          type: "integer"
          format: "int64"
          description: "Milliseconds since the Unix epoch"
        user:
          type: "string"
        owner:
          type: "boolean"
        tenant:
          type: "string"
        address:
          type: "string"
        protocol:
          type: "string"
          description: "The protocol over which the request arrived"
        method:
          type: "string"
        path:
          type: "string"
        query:
          $ref: "#/components/schemas/Texts"
        details:
          type:
          - "object"
          - "null"
          additionalProperties: true
          description: "The request body, without secrets and payloads"
        status:
          type: "integer"
    ProfileView:
      type: "object"
      description: "Values are numbers of samples, or estimated bytes for `allocation`"
      required:
      - "root"
      - "hottest"
      properties:
        root:
          $ref: "#/components/schemas/ProfileFrame"
        hottest:
          type: "array"
          description: "The 20 methods with the highest values, without their callees"
          items:
            type: "object"
            required:
            - "name"
            - "value"
            properties:
              name:
                type: "string"
              value:
                type: "integer"
                format: "int64"
    ProfileFrame:
      type: "object"
      required:
      - "name"
      - "value"
      - "children"
      properties:
        name:
          type: "string"
        value:
          type: "integer"
          format: "int64"
          description: "Includes all callees"
        children:
          type: "array"
          description: "The callees with at least 0.1 % of the total"
          items:
            $ref: "#/components/schemas/ProfileFrame"
    Header:
      type: "object"
      required:
      - "name"
      properties:
        name:
          type: "string"
        value:
          type:
          - "string"
          - "null"
        valueBase64:
          type: "string"
          contentEncoding: "base64"
          description: "Replaces `value` if the value is not valid UTF-8"
    Message:
      type: "object"
      required:
      - "topic"
      - "partition"
      - "offset"
      - "timestamp"
      - "address"
      - "valueBytes"
      - "headers"
      - "retained"
      - "qos"
      properties:
        topic:
          type: "string"
        partition:
          type: "integer"
        offset:
          type: "integer"
          format: "int64"
        timestamp:
          type: "integer"
          format: "int64"
          description: "Milliseconds since the Unix epoch"
        address:
          type: "string"
          description: "The MQTT topic of the message"
        key:
          type:
          - "string"
          - "null"
        keyBase64:
          type: "string"
          contentEncoding: "base64"
          description: "Replaces `key` if the key is not valid UTF-8"
        value:
          type:
          - "string"
          - "null"
        valueBase64:
          type: "string"
          contentEncoding: "base64"
          description: "Replaces `value` if the value is not valid UTF-8"
        valueBytes:
          type: "integer"
          description: "The length of the value before truncation"
        headers:
          type: "array"
          items:
            $ref: "#/components/schemas/Header"
        retained:
          type: "boolean"
        qos:
          type: "integer"
          minimum: 0
          maximum: 2
          description: "1 for protocols without QoS"
        expirySeconds:
          type: "integer"
          format: "int64"
    NewMessage:
      type: "object"
      description: "Requires either `value`, which may be null, or `valueBase64`"
      required:
      - "topic"
      properties:
        topic:
          type: "string"
          description: "A topic name or an MQTT topic"
        key:
          type:
          - "string"
          - "null"
        keyBase64:
          type: "string"
          contentEncoding: "base64"
        partition:
          type: "integer"
        value:
          type:
          - "string"
          - "null"
        valueBase64:
          type: "string"
          contentEncoding: "base64"
        headers:
          type: "array"
          items:
            $ref: "#/components/schemas/Header"
        qos:
          type: "integer"
          minimum: 0
          maximum: 2
          description: "1 by default. With 0, the response does not wait for the disk"
        retain:
          type: "boolean"
        expirySeconds:
          type: "integer"
          format: "int64"
          minimum: 0
          maximum: 4294967295
      additionalProperties: false
    Client:
      type: "object"
      required:
      - "id"
      - "name"
      - "protocol"
      - "listener"
      - "address"
      - "user"
      - "tls"
      - "since"
      properties:
        rates:
          $ref: "#/components/schemas/Rates"
        id:
          type: "string"
          description: "The connection id"
        name:
          type: "string"
          description: "Client id or connection name; may be empty"
        protocol:
          type: "string"
        listener:
          type: "string"
        address:
          type: "string"
        user:
          type:
          - "string"
          - "null"
          description: "Null for an anonymous client"
        tls:
          type: "boolean"
        since:
          type: "integer"
          format: "int64"
          description: "Milliseconds since the Unix epoch"
        node:
          type: "integer"
          description: "The broker node that serves the connection. Absent if the\
            \ active node does"
    Will:
      type: "object"
      description: "The will's value is included only if the caller may read its topic"
      required:
      - "topic"
      - "valueBytes"
      - "qos"
      - "retain"
      - "delaySeconds"
      properties:
        topic:
          type: "string"
        value:
          type: "string"
        valueBase64:
          type: "string"
          contentEncoding: "base64"
        valueBytes:
          type: "integer"
        qos:
          type: "integer"
        retain:
          type: "boolean"
        delaySeconds:
          type: "integer"
          format: "int64"
    Session:
      type: "object"
      required:
      - "clientId"
      - "user"
      - "connected"
      - "disconnectedSince"
      - "expirySeconds"
      - "inFlight"
      - "behind"
      - "behindExact"
      - "sharedBacklog"
      properties:
        clientId:
          type: "string"
        user:
          type:
          - "string"
          - "null"
          description: "Null for an anonymous client"
        connected:
          type: "boolean"
        disconnectedSince:
          type:
          - "integer"
          - "null"
          format: "int64"
          description: "Milliseconds since the Unix epoch"
        expirySeconds:
          type:
          - "integer"
          - "null"
          format: "int64"
          description: "Null if the session never expires"
        inFlight:
          type: "integer"
          description: "The number of messages sent but not yet acknowledged"
        behind:
          type: "integer"
          format: "int64"
          description: "The number of messages waiting for the session"
        behindExact:
          type: "boolean"
          description: "False if `behind` is a lower bound"
        sharedBacklog:
          type: "integer"
          format: "int64"
          description: "The number of messages waiting for any member of the session's\
            \ shared subscriptions"
    GroupTarget:
      type: "object"
      required:
      - "to"
      properties:
        to:
          type: "string"
          enum:
          - "earliest"
          - "latest"
          - "time"
          - "offset"
        timestamp:
          type:
          - "integer"
          - "null"
          format: "int64"
          description: "The target for `time`, in milliseconds since the Unix epoch"
        offset:
          type:
          - "integer"
          - "null"
          format: "int64"
          description: "The target for `offset`"
        topic:
          type:
          - "string"
          - "null"
          description: "If omitted, all topics in which the group has an offset"
        partition:
          type:
          - "integer"
          - "null"
        preview:
          type: "boolean"
          description: "Report the result without changing any offset"
      additionalProperties: false
    GroupMoves:
      type: "object"
      required:
      - "positions"
      properties:
        positions:
          type: "array"
          items:
            type: "object"
            required:
            - "topic"
            - "partition"
            - "from"
            - "to"
            - "lag"
            properties:
              topic:
                type: "string"
              partition:
                type: "integer"
              from:
                type:
                - "integer"
                - "null"
                format: "int64"
                description: "The previous offset, or null if the group had none"
              to:
                type: "integer"
                format: "int64"
              lag:
                type: "integer"
                format: "int64"
                description: "The lag after the reset"
    Group:
      type: "object"
      required:
      - "name"
      - "protocol"
      - "state"
      - "lag"
      properties:
        rates:
          $ref: "#/components/schemas/Rates"
        name:
          type: "string"
        protocol:
          type: "string"
          description: "kafka or rocketmq"
        state:
          type: "string"
          description: "The protocol's name for the state, such as Stable or Empty\
            \ (Kafka), Online or Offline (RocketMQ)"
        lag:
          type: "integer"
          format: "int64"
          description: "The total lag over the partitions in which the group has an\
            \ offset"
        stalled:
          type: "boolean"
          description: "True if the group is stuck in some partition"
    Queue:
      type: "object"
      required:
      - "name"
      - "durable"
      - "sharedSubscription"
      - "streamTopic"
      - "ready"
      - "unacknowledged"
      - "delayed"
      - "dead"
      - "consumers"
      - "oldest"
      properties:
        rates:
          $ref: "#/components/schemas/Rates"
        name:
          type: "string"
        durable:
          type: "boolean"
        sharedSubscription:
          type: "boolean"
          description: "True for an MQTT shared subscription, whose name is its filter"
        streamTopic:
          type:
          - "string"
          - "null"
          description: "For an AMQP stream, the topic that holds its messages"
        ready:
          type: "integer"
          format: "int64"
          description: "For a stream, the number of messages in its topic"
        unacknowledged:
          type: "integer"
          format: "int64"
        delayed:
          type: "integer"
          format: "int64"
        dead:
          type: "integer"
          format: "int64"
          description: "The number of dead letters not yet published to the dead-letter\
            \ exchange"
        consumers:
          type: "integer"
        stalled:
          type: "boolean"
          description: "True if its consumers hold messages and finish none"
        oldest:
          type: "integer"
          format: "int64"
          description: "The publish time of the first ready message in milliseconds\
            \ since the Unix epoch, or -1 if there is none"
    History:
      description: "Up to 180 samples, oldest first. If the resource is not among\
        \ the 100 busiest, its history begins with the first request."
      type: "object"
      required:
      - "samples"
      properties:
        samples:
          type: "array"
          items:
            type: "object"
            required:
            - "time"
            - "rates"
            - "size"
            properties:
              time:
                type: "integer"
                format: "int64"
              rates:
                $ref: "#/components/schemas/Rates"
              size:
                type: "integer"
                format: "int64"
                description: "The stored bytes of a topic, the backlog of a queue,\
                  \ the lag of a group, or 0"
    TopicFlow:
      type: "object"
      required:
      - "rates"
      - "protocols"
      - "clients"
      - "writingConnectors"
      - "readers"
      - "readerCount"
      properties:
        rates:
          $ref: "#/components/schemas/Rates"
        protocols:
          type: "array"
          items:
            type: "object"
            required:
            - "protocol"
            - "rates"
            properties:
              protocol:
                type: "string"
              rates:
                $ref: "#/components/schemas/Rates"
        clients:
          description: "The busiest publishers and receivers, with their rates in\
            \ this topic"
          type: "array"
          items:
            type: "object"
            required:
            - "protocol"
            - "name"
            - "address"
            - "rates"
            properties:
              protocol:
                type: "string"
              name:
                type: "string"
              address:
                type: "string"
              rates:
                $ref: "#/components/schemas/Rates"
        writingConnectors:
          description: "The 100 busiest sources and processors that write to the topic\
            \ and that the caller may describe"
          type: "array"
          items:
            type: "object"
            required:
            - "name"
            - "rate"
            properties:
              name:
                type: "string"
              rate:
                type: "number"
                description: "Messages per second"
        readers:
          description: "The 100 groups, queues and connectors with the largest backlogs"
          type: "array"
          items:
            type: "object"
            required:
            - "kind"
            - "name"
            - "protocol"
            - "consumers"
            - "backlog"
            - "rate"
            properties:
              kind:
                type: "string"
                x-extensible-enum:
                - "group"
                - "queue"
                - "connector"
              name:
                type: "string"
              protocol:
                type:
                - "string"
                - "null"
              consumers:
                type: "integer"
              backlog:
                type:
                - "integer"
                - "null"
                format: "int64"
              rate:
                type: "number"
                description: "Finished messages per second; for a queue, those of\
                  \ all its topics"
              stalled:
                type: "boolean"
                description: "True for a group that is stuck in this topic or a queue\
                  \ whose consumers finish nothing"
        readerCount:
          type: "integer"
    TopicConsumer:
      type: "object"
      required:
      - "kind"
      - "name"
      - "protocol"
      - "id"
      - "consumers"
      - "backlog"
      properties:
        kind:
          type: "string"
          x-extensible-enum:
          - "group"
          - "queue"
          - "subscriber"
          - "connector"
        name:
          type: "string"
        protocol:
          type:
          - "string"
          - "null"
        id:
          type:
          - "string"
          - "null"
          description: "The connection id of a subscriber"
        consumers:
          type: "integer"
          description: "The number of connected members or consumers"
        backlog:
          type:
          - "integer"
          - "null"
          format: "int64"
          description: "The number of this topic's messages that the consumer has\
            \ not finished, or null if unknown"
    Transaction:
      type: "object"
      required:
      - "topic"
      - "partition"
      - "producerId"
      - "producerEpoch"
      - "transactionalId"
      - "clientId"
      - "clientHost"
      - "firstOffset"
      - "hidden"
      - "lastWrite"
      - "openSeconds"
      properties:
        topic:
          type: "string"
        partition:
          type: "integer"
        producerId:
          type: "integer"
          format: "int64"
        producerEpoch:
          type: "integer"
        transactionalId:
          type:
          - "string"
          - "null"
          description: "Null for the broker's own transactions, such as those of connectors,\
            \ and if the caller may not describe the id"
        clientId:
          type:
          - "string"
          - "null"
          description: "The client that last wrote in the transaction. Null if `transactionalId`\
            \ is null, if none has written since a restart, or if the caller may not\
            \ list clients"
        clientHost:
          type:
          - "string"
          - "null"
          description: "The address of that client"
        firstOffset:
          type: "integer"
          format: "int64"
        hidden:
          type: "integer"
          format: "int64"
          description: "The number of offsets from the transaction's first offset\
            \ to the end of the partition"
        lastWrite:
          type: "integer"
          format: "int64"
          description: "Milliseconds since the Unix epoch"
        openSeconds:
          type:
          - "integer"
          - "null"
          format: "int64"
          description: "Known only for the oldest transaction of a partition. Reset\
            \ when the broker restarts"
    Retained:
      type: "object"
      required:
      - "topic"
      - "timestamp"
      - "qos"
      - "valueBytes"
      - "expires"
      properties:
        topic:
          type: "string"
          description: "The MQTT topic of the message"
        timestamp:
          type: "integer"
          format: "int64"
          description: "Milliseconds since the Unix epoch"
        qos:
          type: "integer"
        valueBytes:
          type: "integer"
        expires:
          type:
          - "integer"
          - "null"
          format: "int64"
          description: "Milliseconds since the Unix epoch, or null if the message\
            \ never expires"
    DelayedTopic:
      type: "object"
      required:
      - "topic"
      - "delayed"
      - "undecided"
      - "nextDue"
      properties:
        topic:
          type: "string"
        delayed:
          type: "integer"
          format: "int64"
        undecided:
          type: "integer"
          format: "int64"
          description: "The number of messages waiting for the outcome of a RocketMQ\
            \ transaction"
        nextDue:
          type:
          - "integer"
          - "null"
          format: "int64"
          description: "Milliseconds since the Unix epoch"
    DelayedMessage:
      type: "object"
      required:
      - "id"
      - "partition"
      - "due"
      properties:
        id:
          type: "integer"
          format: "int64"
        partition:
          type: "integer"
        due:
          type: "integer"
          format: "int64"
          description: "Milliseconds since the Unix epoch"
        key:
          type:
          - "string"
          - "null"
        keyBase64:
          type: "string"
          contentEncoding: "base64"
          description: "Replaces `key` if the key is not valid UTF-8"
        value:
          type:
          - "string"
          - "null"
        valueBase64:
          type: "string"
          contentEncoding: "base64"
          description: "Replaces `value` if the value is not valid UTF-8"
        valueBytes:
          type: "integer"
          description: "The length of the value before truncation. Omitted, like key\
            \ and value, if the message is damaged or the caller may not read its\
            \ MQTT topic"
    Exchange:
      type: "object"
      required:
      - "name"
      - "type"
      - "durable"
      - "autoDelete"
      - "internal"
      - "arguments"
      - "policy"
      properties:
        name:
          type: "string"
        type:
          type: "string"
        durable:
          type: "boolean"
        autoDelete:
          type: "boolean"
        internal:
          type: "boolean"
        arguments:
          $ref: "#/components/schemas/Texts"
        policy:
          type:
          - "string"
          - "null"
    Binding:
      type: "object"
      required:
      - "source"
      - "destination"
      - "toQueue"
      - "routingKey"
      - "arguments"
      properties:
        source:
          type: "string"
        destination:
          type: "string"
        toQueue:
          type: "boolean"
          description: "False if the destination is an exchange"
        routingKey:
          type: "string"
        arguments:
          $ref: "#/components/schemas/Texts"
    Policy:
      type: "object"
      required:
      - "name"
      - "operator"
      - "pattern"
      - "applyTo"
      - "priority"
      - "definition"
      properties:
        name:
          type: "string"
        operator:
          type: "boolean"
        pattern:
          type: "string"
        applyTo:
          type: "string"
        priority:
          type: "integer"
          format: "int64"
        definition:
          $ref: "#/components/schemas/Texts"
    TopologyObject:
      type: "object"
      description: "An AMQP exchange, queue, binding or policy. Each kind accepts\
        \ only its own members"
      properties:
        name:
          type: "string"
          description: "Required, except that a binding has none. At most 255 bytes"
        type:
          type: "string"
          default: "direct"
          description: "Of an exchange"
        internal:
          type: "boolean"
          default: false
          description: "Of an exchange"
        arguments:
          $ref: "#/components/schemas/TypedValues"
        source:
          type: "string"
          description: "Required for a binding"
        destination:
          type: "string"
          description: "Required for a binding"
        destinationType:
          type: "string"
          enum:
          - "queue"
          - "exchange"
          default: "queue"
        routingKey:
          type: "string"
          default: ""
        pattern:
          type: "string"
          description: "Required for a policy"
        applyTo:
          type: "string"
          enum:
          - "all"
          - "queues"
          - "classic_queues"
          - "quorum_queues"
          - "streams"
          - "exchanges"
          default: "all"
        priority:
          type: "integer"
          default: 0
        definition:
          $ref: "#/components/schemas/TypedValues"
        plannedExchanges:
          $ref: "#/components/schemas/PlannedEnds"
        plannedQueues:
          $ref: "#/components/schemas/PlannedEnds"
    PlannedEnds:
      type: "array"
      description: "Only to validate a binding. Its ends that do not exist yet, as\
        \ they will be stored"
      items:
        type: "object"
        additionalProperties: true
    TypedValues:
      type: "object"
      additionalProperties: true
      description: "Values keep their JSON types. AMQP's other types are objects with\
        \ the one member `$timestamp`, `$decimal`, `$binary` or `$double`"
    Sample:
      type: "object"
      required:
      - "time"
      - "protocols"
      - "topics"
      - "sessions"
      - "retained"
      - "queuedMessages"
      - "appendedBytes"
      - "heapBytes"
      - "cpu"
      properties:
        time:
          type: "integer"
          format: "int64"
          description: "Milliseconds since the Unix epoch"
        protocols:
          type: "object"
          additionalProperties:
            type: "object"
            description: "Messages and bytes per second"
            required:
            - "connections"
            - "messagesIn"
            - "messagesOut"
            - "bytesIn"
            - "bytesOut"
            properties:
              connections:
                type: "integer"
                format: "int64"
              messagesIn:
                type: "number"
              messagesOut:
                type: "number"
              bytesIn:
                type: "number"
              bytesOut:
                type: "number"
        topics:
          type: "integer"
          format: "int64"
        sessions:
          type: "integer"
          format: "int64"
        retained:
          type: "integer"
          format: "int64"
        queuedMessages:
          type: "integer"
          format: "int64"
        appendedBytes:
          type: "number"
          description: "Bytes appended per second"
        heapBytes:
          type: "integer"
          format: "int64"
        cpu:
          type: "number"
          description: "CPU usage in cores"
    CatalogEntry:
      type: "object"
      required:
      - "name"
      - "description"
      - "plugins"
      - "types"
      - "verification"
      - "sizeBytes"
      - "state"
      properties:
        name:
          type: "string"
        description:
          type: "string"
        plugins:
          type: "array"
          items:
            type: "string"
          description: "The plugins that load its jars"
        types:
          type: "array"
          description: "The connector types that it adds. A driver adds none"
          items:
            type: "object"
            required:
            - "type"
            - "direction"
            properties:
              type:
                type: "string"
              direction:
                type: "string"
                enum:
                - "source"
                - "sink"
        verification:
          type: "string"
          enum:
          - "tested"
          - "starts only"
          description: "Whether it is tested against a real server"
        sizeBytes:
          type: "integer"
          format: "int64"
        state:
          type: "string"
          enum:
          - "available"
          - "installed"
          - "outdated"
          description: "An outdated entry was installed with the jars of another release"
    CatalogJar:
      type: "object"
      required:
      - "path"
      - "sizeBytes"
      - "sha256"
      - "licences"
      properties:
        path:
          type: "string"
          description: "The path in a Maven repository"
        sizeBytes:
          type: "integer"
          format: "int64"
        sha256:
          type: "string"
        licences:
          type: "array"
          items:
            type: "object"
            required:
            - "name"
            - "url"
            properties:
              name:
                type: "string"
              url:
                type: "string"
    ConnectorState:
      type: "object"
      required:
      - "state"
      - "attempts"
      - "lastError"
      - "written"
      - "rejected"
      - "lastRejected"
      - "lag"
      properties:
        state:
          type: "string"
          x-extensible-enum:
          - "UNASSIGNED"
          - "PAUSED"
          - "RUNNING"
          - "RETRYING"
          - "FAILED"
        attempts:
          type: "integer"
          description: "The number of starts since the last success"
        lastError:
          type: "string"
          description: "The last error, or a warning while the connector runs. Empty\
            \ if there is none"
        written:
          type: "integer"
          format: "int64"
        rejected:
          type: "integer"
          format: "int64"
        counters:
          type: "object"
          description: "What a processor has counted since its tasks started, such\
            \ as late_records"
          additionalProperties:
            type: "integer"
            format: "int64"
        lastRejected:
          type: "array"
          items:
            type: "string"
        lag:
          type: "array"
          items:
            type: "object"
            required:
            - "topic"
            - "partition"
            - "position"
            - "lag"
            properties:
              topic:
                type: "string"
              partition:
                type: "integer"
              position:
                type: "integer"
                format: "int64"
              lag:
                type: "integer"
                format: "int64"
    Connector:
      type: "object"
      required:
      - "name"
      - "tenant"
      - "plugin"
      - "topics"
      - "settings"
      - "paused"
      - "status"
      properties:
        name:
          type: "string"
        tenant:
          type: "string"
        plugin:
          type: "string"
        topics:
          type: "array"
          items:
            type: "string"
        settings:
          $ref: "#/components/schemas/Texts"
          description: "Secrets are shown as ***"
        paused:
          type: "boolean"
        promoted:
          type: "array"
          description: "The topics that a link no longer copies from its source"
          items:
            type: "object"
            required:
            - "topic"
            - "state"
            - "lag"
            properties:
              topic:
                type: "string"
              state:
                type: "string"
                enum:
                - "PROMOTED"
                - "REVERSED"
                - "REVERTING"
                - "REVERTED"
              lag:
                type: "integer"
                format: "int64"
                description: "The offsets that remain to be copied back"
        groups:
          type: "array"
          description: "The groups that a running link has found in its source"
          items:
            type: "object"
            required:
            - "name"
            - "state"
            properties:
              name:
                type: "string"
              state:
                type: "string"
                enum:
                - "FOLLOWING"
                - "WAITING"
                - "MOVED"
        status:
          allOf:
          - $ref: "#/components/schemas/ConnectorState"
          - type: "object"
            required:
            - "tasks"
            properties:
              tasks:
                type: "array"
                items:
                  allOf:
                  - $ref: "#/components/schemas/ConnectorState"
                  - type: "object"
                    required:
                    - "task"
                    properties:
                      task:
                        type: "integer"
                      node:
                        type:
                        - "integer"
                        - "null"
                        description: "The node of the connector pool that runs the\
                          \ task; null for the active node"
    NewConnector:
      type: "object"
      required:
      - "name"
      - "plugin"
      properties:
        name:
          type: "string"
          pattern: "^[a-zA-Z0-9._-]{1,100}$"
        plugin:
          type: "string"
        topics:
          type: "array"
          items:
            type: "string"
        settings:
          $ref: "#/components/schemas/Settings"
        paused:
          type: "boolean"
      additionalProperties: false
    ConnectorTest:
      type: "object"
      required:
      - "ok"
      - "message"
      properties:
        ok:
          type: "boolean"
        message:
          type: "string"
          description: "The reason if the test failed"
    SampleRecord:
      type: "object"
      properties:
        topic:
          type: "string"
          description: "A topic name or a full MQTT topic. The sink's first topic\
            \ by default"
        key:
          type: "string"
        value:
          type: "string"
          description: "Absent for a tombstone"
        headers:
          type: "array"
          items:
            type: "object"
            required:
            - "name"
            - "value"
            properties:
              name:
                type: "string"
              value:
                type: "string"
            additionalProperties: false
        retain:
          type: "boolean"
      additionalProperties: false
    ConnectorTrial:
      type: "object"
      required:
      - "notes"
      - "records"
      properties:
        notes:
          type: "array"
          items:
            type: "string"
        records:
          type: "array"
          items:
            type: "object"
            required:
            - "topic"
            - "partition"
            - "offset"
            - "action"
            - "target"
            - "content"
            - "note"
            properties:
              topic:
                type: "string"
              partition:
                type: "integer"
              offset:
                type: "integer"
                format: "int64"
              action:
                type: "string"
                description: "The sink's operation, `emit` for each record that a\
                  \ processor emits, `reject`, `skip`, or `receive` if the sink has\
                  \ no preview"
              target:
                type: "string"
              content:
                type: "string"
              note:
                type: "string"
    ConnectorPositions:
      type: "object"
      required:
      - "positions"
      properties:
        positions:
          $ref: "#/components/schemas/Texts"
    ConnectorType:
      type: "object"
      required:
      - "plugin"
      - "type"
      - "direction"
      - "description"
      - "guarantee"
      properties:
        plugin:
          type: "string"
        type:
          type: "string"
        direction:
          type: "string"
          x-extensible-enum:
          - "sink"
          - "source"
        description:
          type: "string"
        guarantee:
          type: "string"
          x-extensible-enum:
          - "EXACTLY_ONCE"
          - "AT_LEAST_ONCE"
          - "AT_MOST_ONCE"
