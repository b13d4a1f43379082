# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# The routes of the feature connectors. The broker merges this fragment into the kernel's openapi.yaml.
paths:

  /connectors:
    get:
      operationId: listConnectors
      tags: [connectors]
      summary: List connectors
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [connectors]
                properties: {connectors: {type: array, items: {$ref: '#/components/schemas/Connector'}}}
        default: {$ref: '#/components/responses/Refused'}
    post:
      operationId: createConnector
      x-discards: never
      tags: [connectors]
      summary: Create a connector
      description: Needs `create` on the connector, and `read` on the topics of a sink or `write` on the topics of a source.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/NewConnector'}}}}
      responses:
        '200': {$ref: '#/components/responses/Connector'}
        default: {$ref: '#/components/responses/Refused'}

  /connectors/validate:
    post:
      operationId: validateConnector
      x-discards: never
      tags: [connectors]
      summary: Validate settings without creating a connector
      description: Needs `create` on the connector, and `read` on the topics of a sink or `write` on the topics of a source.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
        - name: keepSecrets
          in: query
          schema: {type: boolean}
          description: If true, the value `***` stands for that of the stored connector with this name, tenant and plugin, provided that the caller may `alter` it
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/NewConnector'}}}}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [valid, errors]
                properties:
                  valid: {type: boolean}
                  changedSettings:
                    type: array
                    items: {type: string}
                    description: The settings that differ from those of the stored connector of this name. Present if it exists and the caller may `alter` it
                  errors:
                    type: array
                    items: {type: object, required: [setting, message], properties: {setting: {type: string}, message: {type: string}}}
        default: {$ref: '#/components/responses/Refused'}

  /connectors/test:
    post:
      operationId: testNewConnector
      x-discards: never
      tags: [connectors]
      summary: Test the connection to the external system without creating a connector (30 s timeout)
      description: Needs `create` on the connector, and `read` on the topics of a sink or `write` on the topics of a source.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/NewConnector'}}}}
      responses:
        '200': {$ref: '#/components/responses/ConnectorTest'}
        default: {$ref: '#/components/responses/Refused'}

  /connectors/try:
    post:
      operationId: tryNewConnector
      x-discards: never
      tags: [connectors]
      summary: Preview a sink's output without creating a connector
      description: Needs `create` on the connector, `read` on its topics and `write` on a processor's outputs.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name, plugin]
              properties:
                name: {type: string, pattern: '^[a-zA-Z0-9._-]{1,100}$'}
                plugin: {type: string}
                topics: {type: array, items: {type: string}}
                settings: {$ref: '#/components/schemas/Settings'}
                sample: {$ref: '#/components/schemas/SampleRecord'}
                limit: {type: integer, minimum: 1, maximum: 100, description: The number of stored records to preview if no sample is given; 5 by default}
              additionalProperties: false
      responses:
        '200': {description: OK, content: {application/json: {schema: {$ref: '#/components/schemas/ConnectorTrial'}}}}
        default: {$ref: '#/components/responses/Refused'}

  /connectors/{name}:
    parameters: [{$ref: '#/components/parameters/name'}, {$ref: '#/components/parameters/owningTenant'}]
    get:
      operationId: getConnector
      tags: [connectors]
      summary: Show a connector
      description: Needs `describe` on the connector.
      responses:
        '200': {$ref: '#/components/responses/Connector'}
        default: {$ref: '#/components/responses/Refused'}
    patch:
      operationId: alterConnector
      x-discards: never
      tags: [connectors]
      summary: Change topics or settings
      description: A secret that is sent as *** keeps its current value. Needs `alter` on the connector.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties: {topics: {type: array, items: {type: string}}, settings: {$ref: '#/components/schemas/Settings'}}
              additionalProperties: false
      responses:
        '200': {$ref: '#/components/responses/Connector'}
        default: {$ref: '#/components/responses/Refused'}
    delete:
      operationId: deleteConnector
      x-discards: guarded
      x-preview: deleteConnectorWithPreview
      tags: [connectors]
      summary: Delete a connector
      description: Needs `delete` on the connector. A link is refused while its check has a finding that stops the deletion.
      parameters:
        - {name: force, in: query, schema: {type: boolean}, description: "Deletes a link despite the findings of its check"}
      responses:
        '200': {$ref: '#/components/responses/Deletion'}
        default: {$ref: '#/components/responses/Refused'}

  /connectors/{name}/delete:
    parameters: [{$ref: '#/components/parameters/name'}, {$ref: '#/components/parameters/owningTenant'}]
    post:
      operationId: deleteConnectorWithPreview
      x-discards: guarded
      tags: [connectors]
      summary: Preview or confirm the deletion of a connector
      description: Like `DELETE /connectors/{name}`. Only the deletion of a link has a loss.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                force: {type: boolean, description: "Deletes a link despite the findings of its check"}
                preview: {$ref: '#/components/schemas/Preview'}
                bounds: {$ref: '#/components/schemas/Bounds'}
              additionalProperties: false
      responses:
        '200': {$ref: '#/components/responses/Deletion'}
        default: {$ref: '#/components/responses/Refused'}

  /connectors/{name}/pause:
    parameters: [{$ref: '#/components/parameters/name'}, {$ref: '#/components/parameters/owningTenant'}]
    post:
      operationId: pauseConnector
      x-discards: never
      tags: [connectors]
      summary: Pause a connector
      description: Needs `alter` on the connector.
      responses:
        '200': {$ref: '#/components/responses/Connector'}
        default: {$ref: '#/components/responses/Refused'}

  /connectors/{name}/resume:
    parameters: [{$ref: '#/components/parameters/name'}, {$ref: '#/components/parameters/owningTenant'}]
    post:
      operationId: resumeConnector
      x-discards: never
      tags: [connectors]
      summary: Resume a connector
      description: Needs `alter` on the connector.
      responses:
        '200': {$ref: '#/components/responses/Connector'}
        default: {$ref: '#/components/responses/Refused'}

  /connectors/{name}/restart:
    parameters: [{$ref: '#/components/parameters/name'}, {$ref: '#/components/parameters/owningTenant'}]
    post:
      operationId: restartConnector
      x-discards: never
      tags: [connectors]
      summary: Restart all tasks of a connector
      description: Needs `alter` on the connector.
      responses:
        '200': {$ref: '#/components/responses/Connector'}
        default: {$ref: '#/components/responses/Refused'}

  /connectors/{name}/replay:
    parameters: [{$ref: '#/components/parameters/name'}, {$ref: '#/components/parameters/owningTenant'}]
    post:
      operationId: replayConnector
      x-discards: never
      tags: [connectors]
      summary: Replay a connector's dead letters
      description: Needs `alter` on the connector.
      responses:
        '200': {$ref: '#/components/responses/Connector'}
        default: {$ref: '#/components/responses/Refused'}

  /connectors/{name}/source-access:
    parameters: [{$ref: '#/components/parameters/name'}, {$ref: '#/components/parameters/owningTenant'}]
    post:
      operationId: readSourceAccess
      x-discards: never
      tags: [connectors]
      summary: Read the access rules of a link's source
      description: Needs `alter` on the connector, which must be a link. Changes nothing.
      responses:
        '200':
          description: The rules
          content:
            application/json:
              schema:
                type: object
                required: [rules, omissions]
                properties:
                  rules: {type: array, items: {$ref: '#/components/schemas/Texts'}, description: With the fields of a manifest's rules}
                  omissions: {type: array, items: {type: string}, description: "What no rule can carry, such as passwords and quotas"}
        default: {$ref: '#/components/responses/Refused'}

  /connectors/{name}/sync:
    parameters: [{$ref: '#/components/parameters/name'}, {$ref: '#/components/parameters/owningTenant'}]
    post:
      operationId: syncConnector
      x-discards: never
      tags: [connectors]
      summary: Copy the offsets of a link's groups now
      description: Needs `alter` on the connector, which must be a running link; with `groups` also the rights to its topics and groups.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                groups: {type: array, items: {type: string}, description: The request is refused unless these groups could now move without skipping or repeating records}
              additionalProperties: false
      responses:
        '200': {$ref: '#/components/responses/Connector'}
        default: {$ref: '#/components/responses/Refused'}

  /connectors/{name}/verification:
    parameters: [{$ref: '#/components/parameters/name'}, {$ref: '#/components/parameters/owningTenant'}]
    get:
      operationId: getLinkVerification
      tags: [connectors]
      summary: Show the progress or the result of a link's last verification
      description: Needs `describe` on the connector. A verification ends if it is not shown for 10 minutes.
      responses:
        '200': {$ref: '#/components/responses/LinkVerification'}
        default: {$ref: '#/components/responses/Refused'}
    post:
      operationId: verifyLink
      x-discards: never
      tags: [connectors]
      summary: Start to compare a link's topics with their source
      description: Needs `alter` on the connector, and the rights to its topics and groups. Replaces its previous verification.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                topics: {type: array, items: {type: string}, description: 'Names, and prefixes that end in *. All by default'}
              additionalProperties: false
      responses:
        '200': {$ref: '#/components/responses/LinkVerification'}
        default: {$ref: '#/components/responses/Refused'}

  /connectors/{name}/check:
    parameters: [{$ref: '#/components/parameters/name'}, {$ref: '#/components/parameters/owningTenant'}]
    post:
      operationId: checkLink
      x-discards: never
      tags: [connectors]
      summary: List what a promotion, return or deletion of a link would leave behind
      description: Needs `alter` on the connector, and the rights to its topics and groups. Watches the source for 2 s.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                topics: {type: array, items: {type: string}, description: 'Names, and prefixes that end in *. All by default'}
              additionalProperties: false
      responses:
        '200':
          description: The findings, at most one of each kind for a topic and group
          content:
            application/json:
              schema:
                type: object
                required: [findings]
                properties:
                  findings:
                    type: array
                    items:
                      type: object
                      required: [kind, topic, group, message, remedy, records, stops, awaited]
                      properties:
                        kind: {type: string, description: 'Such as PRODUCERS or GROUP_NOT_LINKED. Further kinds may be added'}
                        topic: {type: string, description: Empty if the finding is not about one topic}
                        group: {type: string, description: Empty if the finding is not about one group}
                        message: {type: string}
                        remedy: {type: string}
                        records: {type: integer, format: int64, description: The offsets or messages that are known to stay behind}
                        stops:
                          type: array
                          description: The commands that do not go on. REVERSE is a promotion with `reverse`, which PROMOTE stops too
                          items: {type: string, x-extensible-enum: [SYNC, PROMOTE, REVERSE, REVERT, DELETE]}
                        awaited: {type: boolean, description: True if a promotion or return waits for the finding to end instead of being refused}
        default: {$ref: '#/components/responses/Refused'}

  /connectors/{name}/promote:
    parameters: [{$ref: '#/components/parameters/name'}, {$ref: '#/components/parameters/owningTenant'}]
    post:
      operationId: promoteLink
      x-discards: guarded
      tags: [connectors]
      summary: Make a link's topics writable
      description: Needs `alter` on the connector, and the rights to its topics and groups; with `reverse` also `read` on the topics. Repeat the request until it is `done`.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                topics: {type: array, items: {type: string}, description: 'Names, and prefixes that end in *. All by default'}
                force: {type: boolean, description: "Promotes the copy as it is, despite any finding, and also without the source"}
                reverse: {type: boolean, description: Copies new records back to the source}
                preview: {$ref: '#/components/schemas/Preview'}
                bounds: {$ref: '#/components/schemas/Bounds'}
              additionalProperties: false
      responses:
        '200': {$ref: '#/components/responses/LinkProgress'}
        default: {$ref: '#/components/responses/Refused'}

  /connectors/{name}/revert:
    parameters: [{$ref: '#/components/parameters/name'}, {$ref: '#/components/parameters/owningTenant'}]
    post:
      operationId: revertLink
      x-discards: guarded
      tags: [connectors]
      summary: Return a link's promoted topics and moved groups to the source
      description: Needs the same rights as a promotion with `reverse`. Repeat the request until it is `done`.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                topics: {type: array, items: {type: string}, description: 'Names, and prefixes that end in *. All by default'}
                force: {type: boolean, description: "Also if groups must repeat records, or some records cannot return"}
                preview: {$ref: '#/components/schemas/Preview'}
                bounds: {$ref: '#/components/schemas/Bounds'}
              additionalProperties: false
      responses:
        '200': {$ref: '#/components/responses/LinkProgress'}
        default: {$ref: '#/components/responses/Refused'}

  /connectors/{name}/tasks/{task}/restart:
    parameters: [{$ref: '#/components/parameters/name'}, {$ref: '#/components/parameters/task'}, {$ref: '#/components/parameters/owningTenant'}]
    post:
      operationId: restartConnectorTask
      x-discards: never
      tags: [connectors]
      summary: Restart one task
      description: Needs `alter` on the connector.
      responses:
        '200': {$ref: '#/components/responses/Connector'}
        default: {$ref: '#/components/responses/Refused'}

  /connectors/{name}/test:
    parameters: [{$ref: '#/components/parameters/name'}, {$ref: '#/components/parameters/owningTenant'}]
    post:
      operationId: testConnector
      x-discards: never
      tags: [connectors]
      summary: Test a connector's connection to its external system (30 s timeout)
      description: Needs `alter` on the connector.
      responses:
        '200': {$ref: '#/components/responses/ConnectorTest'}
        default: {$ref: '#/components/responses/Refused'}

  /connectors/{name}/try:
    parameters: [{$ref: '#/components/parameters/name'}, {$ref: '#/components/parameters/owningTenant'}]
    post:
      operationId: tryConnector
      x-discards: never
      tags: [connectors]
      summary: Preview a sink's output
      description: Needs `alter` on the connector and `read` on its topics.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                sample: {$ref: '#/components/schemas/SampleRecord'}
                limit: {type: integer, minimum: 1, maximum: 100, description: The number of stored records to preview if no sample is given; 5 by default}
              additionalProperties: false
      responses:
        '200': {description: OK, content: {application/json: {schema: {$ref: '#/components/schemas/ConnectorTrial'}}}}
        default: {$ref: '#/components/responses/Refused'}

  /connectors/{name}/positions:
    parameters: [{$ref: '#/components/parameters/name'}, {$ref: '#/components/parameters/owningTenant'}]
    get:
      operationId: getConnectorPositions
      tags: [connectors]
      summary: Show a connector's positions
      description: Needs `describe` on the connector.
      responses:
        '200': {$ref: '#/components/responses/ConnectorPositions'}
        default: {$ref: '#/components/responses/Refused'}
    patch:
      operationId: moveConnectorPositions
      x-discards: guarded
      tags: [connectors]
      summary: Change the positions of a paused connector
      description: Needs `alter` on the connector. The loss counts the records that a sink skips.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [positions]
              properties: {positions: {$ref: '#/components/schemas/Settings'}, preview: {$ref: '#/components/schemas/Preview'}, bounds: {$ref: '#/components/schemas/Bounds'}}
              additionalProperties: false
      responses:
        '200': {$ref: '#/components/responses/ConnectorPositions'}
        default: {$ref: '#/components/responses/Refused'}
    delete:
      operationId: resetConnectorPositions
      x-discards: guarded
      x-preview: resetConnectorPositionsWithPreview
      tags: [connectors]
      summary: Reset all positions of a paused connector to the start
      description: Needs `alter` on the connector.
      responses:
        '200': {$ref: '#/components/responses/ConnectorPositions'}
        default: {$ref: '#/components/responses/Refused'}

  /connectors/{name}/positions/delete:
    parameters: [{$ref: '#/components/parameters/name'}, {$ref: '#/components/parameters/owningTenant'}]
    post:
      operationId: resetConnectorPositionsWithPreview
      x-discards: guarded
      tags: [connectors]
      summary: Preview or confirm the reset of a connector's positions
      description: Like `DELETE /connectors/{name}/positions`.
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/DeletionRequest'}}}
      responses:
        '200': {$ref: '#/components/responses/ConnectorPositions'}
        default: {$ref: '#/components/responses/Refused'}

  /connector-pool:
    get:
      operationId: getConnectorPool
      tags: [connectors]
      summary: Show the nodes with the role `connectors`, and their tasks
      responses:
        '200': {$ref: '#/components/responses/ConnectorPool'}
        default: {$ref: '#/components/responses/Refused'}
    put:
      operationId: updateConnectorPool
      x-discards: never
      tags: [connectors]
      summary: Set whether the active node runs the tasks that no node of the pool can run
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, required: [fallBack], properties: {fallBack: {type: boolean}}, additionalProperties: false}
      responses:
        '200': {$ref: '#/components/responses/ConnectorPool'}
        default: {$ref: '#/components/responses/Refused'}
    delete:
      operationId: removeConnectorPool
      x-discards: never
      tags: [connectors]
      summary: Remove a pool without nodes, which returns all tasks to the active node
      responses:
        '200': {$ref: '#/components/responses/ConnectorPool'}
        default: {$ref: '#/components/responses/Refused'}

  /formats/{name}/decode:
    parameters: [{$ref: '#/components/parameters/name'}]
    post:
      operationId: decodeValues
      x-discards: never
      tags: [connectors]
      summary: Convert values of a format, such as avro or protobuf, to JSON
      description: Needs `create` on the connector `*`. The results may have 8 MiB in all. Answers 503 if a schema registry is unavailable.
      parameters: [{$ref: '#/components/parameters/tenant'}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                settings: {$ref: '#/components/schemas/Settings', description: The settings of the format without a prefix. References to secrets are not resolved}
                values: {type: array, maxItems: 200, items: {type: string, contentEncoding: base64}}
              additionalProperties: false
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [results]
                properties:
                  results:
                    type: array
                    description: For each value, either its JSON or the reason why it cannot be decoded
                    items: {type: object, properties: {json: {type: string}, error: {type: string}}}
        default: {$ref: '#/components/responses/Refused'}

  /connector-plugins:
    get:
      operationId: listConnectorTypes
      tags: [connectors]
      summary: List the connector types that plugins provide
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [connectorPlugins]
                properties: {connectorPlugins: {type: array, items: {$ref: '#/components/schemas/ConnectorType'}}}
        default: {$ref: '#/components/responses/Refused'}

  /connector-plugins/{name}:
    parameters: [{$ref: '#/components/parameters/name'}]
    get:
      operationId: getConnectorType
      tags: [connectors]
      summary: Show the settings of a connector type
      description: Needs `describe` on the plugin.
      parameters: [{name: type, in: query, schema: {type: string}, description: 'The connector type, if the plugin provides several'}]
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: '#/components/schemas/ConnectorType'}
                  - type: object
                    required: [schema]
                    properties:
                      schema:
                        type: object
                        additionalProperties: true
                        description: A JSON Schema. x-order, x-group and x-depends-on are hints for rendering forms
        default: {$ref: '#/components/responses/Refused'}

components:
  parameters:
    task: {name: task, in: path, required: true, schema: {type: integer, minimum: 0}}
  responses:
    LinkProgress:
      description: The result of one attempt
      content:
        application/json:
          schema:
            type: object
            required: [done, waiting, topics, notes]
            properties:
              loss: {$ref: '#/components/schemas/Loss'}
              done: {type: boolean}
              waiting: {type: string, description: What the next attempt waits for}
              notes: {type: array, items: {type: string}}
              topics:
                type: array
                items:
                  type: object
                  required: [topic, state, changed, lag]
                  properties:
                    topic: {type: string}
                    state: {type: string, enum: [PROMOTED, REVERSED, REVERTING, REVERTED]}
                    changed: {type: boolean}
                    lag: {type: integer, format: int64, description: "The offsets that a promotion has left in the source, as last known, or -1"}
    LinkVerification:
      description: The verification
      content:
        application/json:
          schema:
            type: object
            required: [id, state, message, read, topics]
            properties:
              id: {type: string}
              state: {type: string, enum: [RUNNING, EQUAL, DIFFERENT, FAILED]}
              message: {type: string, description: "The first difference of up to 20 topics, or the failure"}
              read: {type: integer, format: int64, description: The records read from the source}
              topics:
                type: array
                description: The topics that were found equal
                items:
                  type: object
                  required: [topic, records, deletedHere, deletedInSource, lag]
                  properties:
                    topic: {type: string}
                    records: {type: integer, format: int64, description: The records that both sides have}
                    deletedHere: {type: integer, format: int64, description: The source's records before the copy's start}
                    deletedInSource: {type: integer, format: int64, description: The copy's offsets before the source's start}
                    lag: {type: integer, format: int64, description: The source's offsets beyond the copy}
    Connector: {description: The connector, content: {application/json: {schema: {$ref: '#/components/schemas/Connector'}}}}
    ConnectorPool:
      description: The connector pool
      content:
        application/json:
          schema:
            type: object
            required: [exists, fallBack, nodes, waiting]
            properties:
              exists: {type: boolean, description: "True from the start of the first node with the role, until the pool is removed"}
              fallBack: {type: boolean}
              nodes:
                type: array
                items:
                  type: object
                  required: [id, tasks]
                  properties:
                    id: {type: integer}
                    tasks: {type: object, additionalProperties: {type: integer}, description: The number of tasks by connector}
              waiting: {type: array, items: {type: string}, description: "The connectors that no node can run, with the reasons"}
    ConnectorPositions:
      description: The connector's positions, by partition
      content: {application/json: {schema: {$ref: '#/components/schemas/ConnectorPositions'}}}
    ConnectorTest: {description: The test result, content: {application/json: {schema: {$ref: '#/components/schemas/ConnectorTest'}}}}
  schemas:
    ConnectorState:
      type: object
      required: [state, attempts, lastError, written, rejected, lastRejected, lag]
      properties:
        state: {type: string, x-extensible-enum: [UNASSIGNED, PAUSED, RUNNING, STARTING, RETRYING, FAILED]}
        attempts: {type: integer, description: The number of starts since the last success}
        lastError: {type: string, description: "The last error, or a warning while the connector runs. Empty if there is none"}
        written: {type: integer, format: int64}
        rejected: {type: integer, format: int64}
        counters:
          type: object
          description: What a processor has counted since its tasks started, such as late_records
          additionalProperties: {type: integer, format: int64}
        lastRejected: {type: array, items: {type: string}}
        lag:
          type: array
          description: 'Empty if the lag is unknown, as for a paused connector or a source other than a link'
          items:
            type: object
            required: [topic, partition, position, lag]
            properties:
              topic: {type: string}
              partition: {type: integer}
              position: {type: integer, format: int64}
              lag: {type: integer, format: int64}
              staleSeconds: {type: integer, format: int64, description: "Absent if `lag` is current. Otherwise the lag is unknown, and `lag` counts up to the end that the link's source reported this long ago"}
    Connector:
      type: object
      required: [name, tenant, plugin, topics, settings, paused, status]
      properties:
        name: {type: string}
        tenant: {type: string}
        plugin: {type: string}
        topics: {type: array, items: {type: string}}
        settings: {$ref: '#/components/schemas/Texts', description: Secrets are shown as ***}
        paused: {type: boolean}
        author: {type: string, description: 'The user who last defined it, and whose rights it uses. Absent if it was last changed before 0.10.0'}
        promoted:
          type: array
          description: The topics that a link no longer copies from its source
          items:
            type: object
            required: [topic, state, lag]
            properties:
              topic: {type: string}
              state: {type: string, enum: [PROMOTED, REVERSED, REVERTING, REVERTED]}
              lag: {type: integer, format: int64, description: The offsets that remain to be copied back}
        groupsKnown: {type: boolean, description: "True if a link has read its source's groups within the last 20 s. If it is absent, `groups` has only the last known states"}
        groups:
          type: array
          description: The groups that a running link has found in its source
          items:
            type: object
            required: [name, state]
            properties:
              name: {type: string}
              state: {type: string, enum: [FOLLOWING, WAITING, MOVED]}
        status:
          allOf:
            - {$ref: '#/components/schemas/ConnectorState'}
            - type: object
              required: [tasks]
              properties:
                tasks:
                  type: array
                  items:
                    allOf:
                      - {$ref: '#/components/schemas/ConnectorState'}
                      - type: object
                        required: [task]
                        properties:
                          task: {type: integer}
                          node: {type: [integer, 'null'], description: The node of the connector pool that runs the task; null for the active node}
    NewConnector:
      type: object
      required: [name, plugin]
      properties:
        name: {type: string, pattern: '^[a-zA-Z0-9._-]{1,100}$'}
        plugin: {type: string}
        topics: {type: array, items: {type: string}}
        settings: {$ref: '#/components/schemas/Settings'}
        paused: {type: boolean}
      additionalProperties: false
    ConnectorTest:
      type: object
      required: [ok, message]
      properties:
        ok: {type: boolean}
        message: {type: string, description: The reason if the test failed}
        external: {type: boolean, description: 'After a passed test: false for a processor that has no external system, such as a query'}
        warnings: {type: array, items: {type: string}, description: 'After a passed test: the missing topics and tables, for which the connector would wait'}
    SampleRecord:
      type: object
      properties:
        topic: {type: string, description: A topic name or a full MQTT topic. The sink's first topic by default}
        key: {type: string}
        value: {type: string, description: Absent for a tombstone}
        headers:
          type: array
          items: {type: object, required: [name, value], properties: {name: {type: string}, value: {type: string}}, additionalProperties: false}
        retain: {type: boolean}
      additionalProperties: false
    ConnectorTrial:
      type: object
      required: [notes, records]
      properties:
        notes: {type: array, items: {type: string}}
        records:
          type: array
          items:
            type: object
            required: [topic, partition, offset, action, target, content, note]
            properties:
              topic: {type: string}
              partition: {type: integer}
              offset: {type: integer, format: int64}
              action: {type: string, description: 'The sink''s operation, `emit` for each record that a processor emits, `reject`, `skip`, or `receive` if the sink has no preview'}
              target: {type: string}
              content: {type: string}
              note: {type: string}
    ConnectorPositions: {type: object, required: [positions], properties: {positions: {$ref: '#/components/schemas/Texts'}, loss: {$ref: '#/components/schemas/Loss'}}}
    ConnectorType:
      type: object
      required: [plugin, type, direction, description, guarantee]
      properties:
        plugin: {type: string}
        type: {type: string}
        direction: {type: string, x-extensible-enum: [sink, source]}
        description: {type: string}
        guarantee: {type: string, x-extensible-enum: [EXACTLY_ONCE, AT_LEAST_ONCE, AT_MOST_ONCE, NONE]}
