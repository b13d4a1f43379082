# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
paths:
  /notice:
    get:
      operationId: getNotice
      summary: Show the notice of maintenance, as the addressed node has it
      responses:
        '200': {description: OK}
        default: {$ref: '#/components/responses/Refused'}
  /notice/text:
    put:
      operationId: setNotice
      x-discards: never
      summary: Announce maintenance
      responses:
        '200': {description: OK}
        default: {$ref: '#/components/responses/Refused'}
    delete:
      operationId: deleteNotice
      x-discards: never
      summary: End the maintenance
      responses:
        '200': {description: OK}
        default: {$ref: '#/components/responses/Refused'}
