# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# The routes of the feature journal. The broker merges this fragment into the kernel's openapi.yaml.
paths:

  /cluster/groups/{id}:
    parameters: [{$ref: '#/components/parameters/id'}]
    get:
      operationId: getJournalGroup
      tags: [broker]
      summary: Describe a journal group as the active node sees it, also after its removal
      description: Needs `describe` on the cluster resource `broker`.
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema: {$ref: '#/components/schemas/JournalGroup'}
        default: {$ref: '#/components/responses/Refused'}
    delete:
      operationId: removeJournalGroup
      x-discards: guarded
      x-preview: removeJournalGroupWithPreview
      tags: [broker]
      summary: Begin to drain and remove a journal group
      description: Needs `alter` on the cluster resource `broker`. The drain has ended when `GET` reports the state `removed`.
      parameters:
        - {name: force, in: query, schema: {type: boolean, default: false}, description: 'For a group without a leader: gives up the records that none of its running nodes has'}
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
                  removed: {type: boolean, description: True if an earlier request has removed the group}
                  loss: {$ref: '#/components/schemas/Loss'}
        default: {$ref: '#/components/responses/Refused'}

  /cluster/groups/{id}/delete:
    parameters: [{$ref: '#/components/parameters/id'}]
    post:
      operationId: removeJournalGroupWithPreview
      x-discards: guarded
      tags: [broker]
      summary: Preview or confirm the removal of a journal group
      description: Like `DELETE /cluster/groups/{id}`. Only a removal with `force` has a loss, which is known only in a preview or confirmation.
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/DeletionRequest'}}}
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
                  removed: {type: boolean, description: True if an earlier request has removed the group}
                  loss: {$ref: '#/components/schemas/Loss'}
        default: {$ref: '#/components/responses/Refused'}
