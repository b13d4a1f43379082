# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# Settings for the Kamelets that have no route in crash-routes.yaml or compared-routes.yaml.
# Port 1 is closed, and no name resolves.
# 'error' is the expected text of a client that hides the cause, or that retries for minutes by itself.
aws-lambda-sink: {function: f, region: eu-west-1, accessKey: AKID, secretKey: SECRET, overrideEndpoint: true, uriEndpointOverride: 'http://127.0.0.1:1'}
aws-redshift-sink: {serverName: 127.0.0.1, serverPort: 1, databaseName: d, username: shop, password: SECRET, query: 'INSERT INTO t VALUES (:@id)'}
azure-eventhubs-sink: {namespaceName: shop, eventhubName: records, sharedAccessName: send, sharedAccessKey: U0VDUkVU, error: has not answered}
couchbase-sink: {protocol: http, couchbaseHostname: 127.0.0.1, couchbasePort: 1, bucket: b, username: shop, password: SECRET, error: BUCKET_OPEN_IN_PROGRESS}
google-pubsub-sink: {projectId: shop, destinationName: records, serviceAccountKey: GOOGLE_KEY, error: has not answered}
ibm-mq-sink: {serverName: 127.0.0.1, serverPort: 1, queueManager: M, channel: C, destinationName: Q, username: shop, password: SECRET}
infinispan-sink: {hosts: '127.0.0.1:1', cacheName: c, username: shop, password: SECRET}
salesforce-sink: {loginUrl: 'https://127.0.0.1:1', sObjectName: Contact, clientId: CLIENT, clientSecret: SECRET, userName: shop, password: SECRET}
sap-hana-sink: {serverName: 127.0.0.1, serverPort: 1, username: shop, password: SECRET, query: 'INSERT INTO t VALUES (:@id)'}
slack-sink: {channel: c, webhookUrl: 'https://hooks.slack.com/services/none', error: hooks.slack.com}
snowflake-sink: {instanceUrl: none.snowflakecomputing.com, databaseName: d, username: shop, password: SECRET, query: 'INSERT INTO t VALUES (:@id)',
                 error: communication error}
telegram-sink: {authorizationToken: SECRET, chatId: '1'}
