// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// Sends two requests to python/pika_responder.py. The arguments are the queue and the file of the trusted authority.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import rhea from "rhea";

const [queue, authority] = process.argv.slice(2);
const url = new URL(process.env.URL);
const connection = rhea.connect({
  host: url.hostname,
  port: url.port,
  username: url.username,
  password: url.password,
  reconnect: false,
  ...(url.protocol === "amqps:" && { transport: "tls", servername: "localhost", ca: readFileSync(authority) }),
});
const sender = connection.open_sender(`/queues/${queue}`);
const receiver = connection.open_receiver({ source: `/queues/${queue}-replies`, credit_window: 0 });
await Promise.all([once(sender, "sendable"), once(receiver, "receiver_open")]);

async function request(id, body, bytes) {
  receiver.add_credit(1);
  sender.send({ message_id: id, reply_to: `${queue}-replies`, durable: true, application_properties: { line: 7 }, body });
  const [[{ message }]] = await Promise.all([once(receiver, "message"), once(sender, "accepted")]);
  assert.equal(message.correlation_id, id);
  assert.equal(message.application_properties.length, bytes.length);
  assert.deepEqual(message.body.content, bytes);
}

await request("text", "21 °C", Buffer.from("21 °C"));

// A drain of the empty queue uses up the credit, and new credit works afterwards.
receiver.add_credit(5);
receiver.drain_credit();
await once(receiver, "receiver_drained");
assert.equal(receiver.credit, 0);
receiver.drain = false;

const large = Buffer.alloc(300_000, 0xff);
await request("large", rhea.message.data_section(large), large);

connection.close();
await once(connection, "connection_close");
console.log("passed");
