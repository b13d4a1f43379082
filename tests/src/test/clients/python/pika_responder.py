# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
"""Checks and answers the two requests of rhea/requester.mjs with AMQP 0-9-1. The argument is the queue."""
import os
import sys

import pika

queue = sys.argv[1]
with pika.BlockingConnection(pika.URLParameters(os.environ["URL"])) as connection:
    channel = connection.channel()
    channel.confirm_delivery()
    channel.queue_declare(queue, durable=True)
    channel.queue_declare(queue + "-replies", durable=True)
    print("ready", flush=True)
    for expected, (method, properties, body) in zip(["21 °C".encode(), b"\xff" * 300_000], channel.consume(queue)):
        assert body == expected, body[:100]
        assert (properties.delivery_mode, properties.headers["line"]) == (2, 7), properties
        reply = pika.BasicProperties(correlation_id=properties.message_id, headers={"length": len(body)})
        channel.basic_publish("", properties.reply_to, body, reply, mandatory=True)
        channel.basic_ack(method.delivery_tag)
