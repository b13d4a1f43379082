// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
//
// Writes a record of each schema type, and decodes it with a registry client that has no cache.
// Arguments: the Kafka address and the registry's URL.

import assert from "node:assert/strict";
import { SchemaRegistry, SchemaType } from "@kafkajs/confluent-schema-registry";
import { Kafka, logLevel } from "kafkajs";

const [broker, host] = process.argv.slice(2);
const order = { item: "käse", count: 3 };
const schemas = {
  [SchemaType.AVRO]: JSON.stringify({
    type: "record",
    name: "Order",
    namespace: "shop",
    fields: [
      { name: "item", type: "string" },
      { name: "count", type: "int" },
    ],
  }),
  [SchemaType.JSON]: JSON.stringify({ type: "object", properties: { count: { type: "integer" } } }),
  [SchemaType.PROTOBUF]: 'syntax = "proto3"; package shop; message Order { string item = 1; int32 count = 2; }',
};

const kafka = new Kafka({ brokers: [broker], logLevel: logLevel.NOTHING });
const writer = new SchemaRegistry({ host });
const producer = kafka.producer();
await producer.connect();
for (const [type, schema] of Object.entries(schemas)) {
  const subject = `js-${type}-value`;
  const { id } = await writer.register({ type, schema }, { subject });
  assert.equal(await new SchemaRegistry({ host }).getLatestSchemaId(subject), id);
  assert.equal(await writer.getRegistryIdBySchema(subject, { type, schema }), id);
  await producer.send({ topic: `js-${type}`, messages: [{ value: await writer.encode(id, order) }] });
}
await producer.disconnect();

const reader = new SchemaRegistry({ host });
const consumer = kafka.consumer({ groupId: "js" });
const values = [];
const { promise: received, resolve } = Promise.withResolvers();
await consumer.connect();
await consumer.subscribe({ topics: [/^js-/], fromBeginning: true });
await consumer.run({ eachMessage: async ({ message }) => values.push(message.value) === 3 && resolve() });
await received;
await consumer.disconnect();
for (const value of values) assert.deepEqual({ ...(await reader.decode(value)) }, order);
console.log(`decoded ${values.length} records`);
