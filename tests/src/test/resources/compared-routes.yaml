# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# The routes of ComparedRoutesTest: those of the plugins' routes.yaml, with the values to send. Sources come first.

- name: sqs_source
  plugin: connector-http
  server: MOTO
  settings:
    <<: &awsSource {topic: NAME, region: us-east-1, endpoint: 'http://127.0.0.1:PORT', access.key.id: AKID, secret.access.key: SE+CR/ET}
    type: sqs
    queue.url: http://127.0.0.1:PORT/123456789012/NAME
    visibility.timeout.seconds: 10
  values: &texts
    valid: ["°€😀 \"q\" <a>&amp; \\ %41+", " two\r\nlines\t", '${body} {{region}} #bean:x', '1.10']
    invalid: []

- name: kinesis_source
  plugin: connector-http
  server: MOTO
  once: true
  settings: {<<: *awsSource, type: kinesis, stream: NAME}
  values: *texts

- name: sqs_sink
  plugin: connector-kafka-connect
  entry: camel-aws-sqs
  server: MOTO
  settings:
    <<: &aws
      errors.tolerance: all
      errors.retry.delay.max.ms: 500
      region: us-east-1
      accessKey: AKID
      secretKey: SE+CR/ET
      overrideEndpoint: true
      uriEndpointOverride: http://127.0.0.1:PORT
    type: aws-sqs-sink
    queueNameOrArn: NAME
  values: *texts

- name: fifo_sink
  plugin: connector-kafka-connect
  entry: camel-aws-sqs
  server: MOTO
  settings: {<<: *aws, type: aws-sqs-sink, queueNameOrArn: NAME.fifo}
  values: *texts

- name: kinesis_sink
  plugin: connector-kafka-connect
  entry: camel-aws-kinesis
  server: MOTO
  settings: {<<: *aws, type: aws-kinesis-sink, stream: NAME}
  values: *texts

- name: firehose_sink
  plugin: connector-kafka-connect
  entry: camel-aws-firehose
  server: MOTO
  settings: {<<: *aws, type: aws-firehose-sink, streamName: NAME}
  values: *texts

- name: dynamodb_sink
  plugin: connector-kafka-connect
  entry: camel-aws-dynamodb
  server: MOTO
  settings: {<<: *aws, type: aws-dynamodb-sink, table: NAME}
  values:
    json: true
    valid:
      - '{"id": 9007199254740993, "big": 123456789012345678901234567890, "exact": 0.12345678901234567890123}'
      - '{"id": -1, "list": [2, 1, 2, "a", null, [], {"b": true}], "empty": "", "none": null, "text": "°€😀"}'
      - '{"id": -2, "key": {"id": -3}, "item": {"id": -4}, "operation": "DeleteItem"}'
    invalid:
      - not JSON
      - '[1]'
      - '{"id": -5, "a": 1, "a": 2}'
      - '{"id": -6, "n": 0.123456789012345678901234567890123456789}'
      - '{"id": -7, "text": "\ud83d"}'
      # Only the server knows that this is wrong.
      - '{"without": "the key"}'

- name: events_sink
  plugin: connector-kafka-connect
  entry: camel-aws-eventbridge
  server: MOTO
  settings: {<<: *aws, type: aws-eventbridge-sink, eventbusNameOrArn: NAME, resourcesArn: 'arn:aws:s3:::shop', eventSource: shop, detailType: order}
  values:
    json: true
    valid: ['{"id": 9007199254740993, "list": [2, 1, 2, null], "text": "°€😀 ${body}"}']
    # The server refuses it with the status 200.
    invalid: [not JSON]

- name: lambda_sink
  plugin: connector-kafka-connect
  entry: camel-aws-lambda
  server: MOCK_LAMBDA
  settings: {<<: *aws, type: aws-lambda-sink, function: NAME, errors.loss.accepted: true}
  values:
    valid: ['{"text": "°€😀 ${body}"}']
    invalid: ['{"text": "fail"}']

- name: blob_sink
  plugin: connector-kafka-connect
  entry: camel-azure-blob
  server: AZURITE
  settings:
    <<: &tolerant {errors.tolerance: all, errors.retry.delay.max.ms: 500}
    type: azure-blob-sink
    endpoint: http://127.0.0.1:PORT/shop
  values:
    valid: ["°€😀 \"q\" <a>&amp; \\ %41+", " two\r\nlines\t", '${body} {{region}} #bean:x', '1.10', '']
    invalid: []

- name: elasticsearch_sink
  plugin: connector-opensearch
  server: ELASTICSEARCH
  once: true
  settings: {<<: *tolerant, connection.url: 'http://127.0.0.1:PORT'}
  values:
    json: true
    valid: ['{"id": 9007199254740993, "exact": 0.12345678901234567890123, "list": [2, 1, 2, null], "text": "°€😀"}']
    invalid: [not JSON, '{"id": "no number"}']

- name: fhir_sink
  plugin: connector-kafka-connect
  entry: camel-fhir
  server: HAPI_FHIR
  settings: {<<: *tolerant, type: fhir-sink, serverUrl: 'http://127.0.0.1:PORT/fhir'}
  values:
    numbered: '{"resourceType": "Patient", "multipleBirthInteger": %d, "name": [{"text": "%s"}]}'
    json: true
    valid:
      - '{"resourceType": "Patient", "name": [{"text": "°€😀 ${body}"}], "birthDate": "1970-02"}'
      - '{"resourceType": "Patient", "managingOrganization": {"reference": "Organization/1/_history/2"}}'
    invalid:
      - not FHIR
      - '{"resourceType": "Customer"}'
      - '{"resourceType": "Patient", "active": true, "unknown": "must not be dropped"}'

- name: firebird_sink
  plugin: connector-kafka-connect
  entry: camel-firebird
  server: FIREBIRD
  settings:
    <<: *tolerant
    type: firebird-sink
    serverName: 127.0.0.1
    serverPort: PORT
    databaseName: shop
    username: SYSDBA
    password: secret
    query: INSERT INTO NAME VALUES (:@id, :@price, :@due, :@text)
  values: &rows
    numbered: '{"id": %d, "price": null, "due": null, "text": "%s"}'
    json: true
    valid:
      - '{"id": 9007199254740993, "price": 12345678901234.5678, "due": null, "text": "°€😀 ''q'' ? :@id \\"}'
      - '{"id": -1, "price": -3, "due": "2026-01-01 12:00:00.1234", "text": ""}'
    invalid:
      - '{"id": -2, "due": null, "text": "no price"}'
      - '{"id": -3, "price": 1, "due": null, "text": "\ud83d"}'
      - '{"id": -4.5, "price": 1, "due": null, "text": "fraction"}'
      - '{"id": -6, "price": 1.00005, "due": null, "text": "five digits"}'
      - '{"id": -7, "price": 1, "due": "2026-01-01 12:00:00.12345", "text": "five digits"}'
      # Only the server or its driver knows that this is too large.
      - '{"id": 18446744073709551617, "price": 1, "due": null, "text": "overflow"}'

- name: trino_sink
  plugin: connector-kafka-connect
  entry: camel-trino
  server: TRINO
  settings:
    <<: *tolerant
    type: trino-sink
    serverName: 127.0.0.1
    serverPort: PORT
    username: shop
    query: INSERT INTO memory.default.NAME VALUES (:@id, :@price, CAST(:@due AS TIMESTAMP(9)), :@text)
  values: *rows
