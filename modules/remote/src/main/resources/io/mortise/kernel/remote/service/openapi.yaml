# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# The routes of the feature remote. The broker merges this fragment into the kernel's openapi.yaml.
paths:

  /remote:
    get:
      operationId: getRemote
      tags: [broker]
      summary: Get the state of the object store
      parameters: [{name: optional, in: query, schema: {type: boolean}, description: Answer instead of refusing if the broker has no object store}]
      description: Needs `describe` on the cluster resource `broker`. Refused if the broker has no object store.
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [store, state, reason, warnings, remoteBytes, uploadLagBytes, lastBackupTimestamp]
                properties:
                  store: {type: [string, 'null']}
                  state: {type: string, x-extensible-enum: [ready, unavailable, fenced]}
                  configured: {type: boolean, description: Present and false if the broker has no object store}
                  reason: {type: [string, 'null']}
                  warnings: {type: array, items: {type: string}}
                  remoteBytes: {type: integer, format: int64}
                  uploadLagBytes: {type: integer, format: int64}
                  packedBytes: {type: integer, format: int64, description: The size of the records that are read from packs}
                  lastBackupTimestamp: {type: [integer, 'null'], format: int64}
                  graceEndTimestamp: {type: [integer, 'null'], format: int64, description: The time until which objects from before the last start or take-over are kept}
                  sparedBytes: {type: integer, format: int64, description: The size of the packs that journal groups keep only because of a recent start of all members}
                  sparedEndTimestamp: {type: [integer, 'null'], format: int64, description: The time until which packs from before such a start are kept}
        default: {$ref: '#/components/responses/Refused'}

  /remote/sync:
    post:
      operationId: syncRemote
      x-discards: guarded
      tags: [broker]
      summary: Upload what is due, write a backup and delete unneeded objects
      description: Needs `alter` on the cluster resource `broker`. Refused if the broker has no object store.
      parameters:
        - {name: takeOver, in: query, description: Ends this broker's fencing and fences the other one, schema: {type: boolean}}
        - {name: skipLost, in: query, description: Gives up the records of missing or damaged packs, schema: {type: boolean}}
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
                required: [deletedObjects]
                properties:
                  deletedObjects: {type: integer, format: int64}
                  lostRecords: {type: integer, format: int64, description: The number of records that `skipLost` has given up}
                  lost: {type: array, items: {type: string}, description: The first 1000 ranges of their offsets}
                  warning: {type: string, description: Present while the alarm `remote-ahead` keeps older objects}
                  loss: {$ref: '#/components/schemas/Loss'}
        default: {$ref: '#/components/responses/Refused'}

  /remote/check:
    post:
      operationId: checkRemote
      x-discards: never
      tags: [broker]
      summary: Download and verify all objects
      description: Needs `alter` on the cluster resource `broker`. Refused if the broker has no object store.
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [objects, orphans, problems]
                properties:
                  objects: {type: integer, format: int64}
                  orphans: {type: integer, format: int64}
                  problems: {type: array, items: {type: string}}
        default: {$ref: '#/components/responses/Refused'}

  /remote/preview-loss:
    post:
      operationId: previewRemoteLoss
      x-discards: never
      tags: [broker]
      summary: Find the records that giving up lost packs would cost
      description: Reads all packs whose records are not uploaded, and changes nothing. Needs `alter` on the cluster resource `broker`. Refused if the broker has no object store.
      parameters:
        - {name: group, in: query, description: Examines the forced removal of this journal group instead of `skipLost`, schema: {type: integer, minimum: 1}}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [lostRecords, lost, unreachable, unchecked]
                properties:
                  lostRecords: {type: integer, format: int64}
                  lost: {type: array, items: {type: string}, description: The first 1000 ranges of their offsets}
                  unreachable: {type: array, items: {type: string}, description: The group's nodes that may have those records but do not answer}
                  unchecked: {type: array, items: {type: string}, description: Why the store or a group could not be read. Its records are not counted}
                  loss: {$ref: '#/components/schemas/Loss'}
        default: {$ref: '#/components/responses/Refused'}

  /remote/rebuild:
    post:
      operationId: rebuildRemote
      x-discards: guarded
      tags: [broker]
      summary: Plan or apply a rebuild of lost indexes from the data objects
      description: Needs `alter` on the cluster resource `broker`. Refused if the broker has no object store.
      parameters:
        - {$ref: '#/components/parameters/tenant'}
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                topic: {type: string, description: 'If omitted, the topics of all tenants'}
                apply: {type: boolean, description: 'If omitted, nothing is changed'}
                takeOver: {type: boolean, description: Ends this broker's fencing and fences the other one}
                force: {type: boolean, description: Also applies plans that are not complete}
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
                required: [applied, fenced, partitions]
                properties:
                  applied: {type: boolean}
                  fenced: {type: boolean, description: Whether the broker was fenced before the request}
                  loss: {$ref: '#/components/schemas/Loss'}
                  partitions:
                    type: array
                    items:
                      type: object
                      required: [tenant, topic, partition, fault, previousBytes, bytes, complete, missingOffsets, gaps]
                      properties:
                        tenant: {type: string}
                        topic: {type: string}
                        partition: {type: integer}
                        fault: {type: string}
                        previousBytes: {type: integer, format: int64}
                        bytes: {type: integer, format: int64}
                        complete: {type: boolean, description: True if no record is lost and no deleted one returns}
                        missingOffsets: {type: integer, format: int64}
                        gaps:
                          type: array
                          description: The first 20 ranges of missing offsets. `to` is exclusive
                          items: {type: object, required: [from, to], properties: {from: {type: integer, format: int64}, to: {type: integer, format: int64}}}
        default: {$ref: '#/components/responses/Refused'}
