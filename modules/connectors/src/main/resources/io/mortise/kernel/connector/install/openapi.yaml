# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# The routes that install drivers and connectors. The broker merges this fragment into the kernel's openapi.yaml.
paths:

  /connector-catalog:
    get:
      operationId: listCatalogEntries
      tags: [connectors]
      summary: List the drivers and connectors that can be installed
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                type: object
                required: [entries]
                properties: {entries: {type: array, items: {$ref: '#/components/schemas/CatalogEntry'}}}
        default: {$ref: '#/components/responses/Refused'}

  /connector-catalog/{name}:
    parameters: [{$ref: '#/components/parameters/name'}]
    get:
      operationId: getCatalogEntry
      tags: [connectors]
      summary: Show the jars and licences of an entry of the catalogue
      description: Needs `describe` on all plugins.
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: '#/components/schemas/CatalogEntry'}
                  - type: object
                    required: [jars]
                    properties: {jars: {type: array, items: {$ref: '#/components/schemas/CatalogJar'}}}
        default: {$ref: '#/components/responses/Refused'}

  /connector-catalog/{name}/install:
    parameters: [{$ref: '#/components/parameters/name'}]
    post:
      operationId: installCatalogEntry
      x-discards: never
      tags: [connectors]
      summary: Install, upgrade or repair an entry of the catalogue on every node
      description: Needs `create` on all plugins.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                repository:
                  type: string
                  description: The URL of a Maven repository, or the absolute path of a folder on the active node. The default is the broker's MORTISE_MAVEN_REPOSITORY, or Maven Central
      responses:
        '200': {description: The entry, content: {application/json: {schema: {$ref: '#/components/schemas/CatalogEntry'}}}}
        default: {$ref: '#/components/responses/Refused'}

  /connector-catalog/{name}/uninstall:
    parameters: [{$ref: '#/components/parameters/name'}]
    post:
      operationId: uninstallCatalogEntry
      x-discards: never
      tags: [connectors]
      summary: Remove an installed entry from every node
      description: Needs `create` on all plugins.
      responses:
        '200': {description: OK, content: {application/json: {schema: {type: object}}}}
        default: {$ref: '#/components/responses/Refused'}

components:
  schemas:
    CatalogEntry:
      type: object
      required: [name, description, plugins, types, verification, sizeBytes, state]
      properties:
        name: {type: string}
        description: {type: string}
        plugins: {type: array, items: {type: string}, description: The plugins that load its jars}
        types:
          type: array
          description: The connector types that it adds. A driver adds none
          items:
            type: object
            required: [type, direction]
            properties: {type: {type: string}, direction: {type: string, enum: [source, sink]}}
        verification: {type: string, enum: [tested, starts only], description: Whether it is tested against a real server or an emulator}
        sizeBytes: {type: integer, format: int64}
        state: {type: string, enum: [available, installed, outdated], description: An outdated entry was installed with the jars of another release}
    CatalogJar:
      type: object
      required: [path, sizeBytes, sha256, licences]
      properties:
        path: {type: string, description: The path in a Maven repository}
        sizeBytes: {type: integer, format: int64}
        sha256: {type: string}
        licences:
          type: array
          items: {type: object, required: [name, url], properties: {name: {type: string}, url: {type: string}}}
