// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.util.List;

/** Changes a small OpenAPI document, and checks which changes count as breaks. */
final class PlantedApiBreakTest {
    private static final String DOCUMENT =
"""
openapi: '3.1.0'
info: {title: Test, version: '1'}
paths:
  /things:
    parameters: [{name: tenant, in: query, schema: {type: string}}]
    post:
      parameters: [{name: limit, in: query, schema: {type: integer, default: 100}}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties: {name: {type: string}, note: {type: string}, mode: {type: string, enum: [fast, safe]}}
      responses:
        '200':
          description: OK
          content:
            application/json:
              schema: {type: array, items: {allOf: [{$ref: '#/components/schemas/Thing'}]}}
components:
  schemas:
    Thing:
      type: object
      required: [id, state]
      properties:
        id: {type: integer}
        size: {type: [number, 'null']}
        state: {type: string, enum: [up, down]}
        kind: {type: string, x-extensible-enum: [a, b]}
        will: {oneOf: [{type: object, properties: {retain: {type: boolean}}}, {type: 'null'}]}
""";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
"""
/things             | /items
post:               | put:
name: limit         | name: count
name: tenant        | name: space
name: limit         | required: true, name: limit
default: 100        | default: 50
required: [name]    | required: [name, note]
note:               | remark:
[fast, safe]        | [fast]
200                 | 201
[id, state]         | [id]
id: {type: integer} | id: {type: string}
id: {type: integer} | id: {type: [integer, "null"]}
[number,            | [string,
size:               | bytes:
[up, down]          | [up, down, lost]
enum: [up, down]    | x-extensible-enum: [up, down, lost]
type: boolean       | type: string
""")
    void findsABreak(String before, String after) throws IOException {
        assertThat(breaks(before, after)).map(Break::subject).containsExactly("POST /things");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
"""
[a, b]           | [a, b, c]
enum: [up, down] | x-extensible-enum: [up, down]
[fast, safe]     | [fast, safe, both]
note:            | more: {type: string}, note:
retain:          | more: {type: string}, retain:
description: OK  | description: Done
""")
    void acceptsAnAddition(String before, String after) throws IOException {
        assertThat(breaks(before, after)).isEmpty();
    }

    private static List<Break> breaks(String before, String after) throws IOException {
        assertThat(DOCUMENT).contains(before);
        return OpenApiComparison.breaks(DOCUMENT, DOCUMENT.replace(before, after));
    }
}
