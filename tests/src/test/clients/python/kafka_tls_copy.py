# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
"""Starts ten transactional producers of librdkafka over TLS, and copies a topic with the last.

Arguments: the bootstrap servers, the authority's certificate, the input, the output, the number of records.
"""
import sys

from confluent_kafka import Consumer, KafkaException, Producer

SERVERS, AUTHORITY, INPUT, OUTPUT, COUNT = sys.argv[1:]
BROKER = {"bootstrap.servers": SERVERS, "security.protocol": "SSL", "ssl.ca.location": AUTHORITY}

for number in range(10):
    producer = Producer({**BROKER, "transactional.id": f"billing-{number}"})
    producer.init_transactions(30)

consumer = Consumer({**BROKER, "group.id": "librdkafka", "auto.offset.reset": "earliest", "enable.auto.commit": False})
consumer.subscribe([INPUT])
records = consumer.consume(int(COUNT), timeout=30)
for end in (producer.abort_transaction, producer.commit_transaction):
    producer.begin_transaction()
    for record in records:
        if record.error():
            raise KafkaException(record.error())
        producer.produce(OUTPUT, value=record.value())
    producer.send_offsets_to_transaction(consumer.position(consumer.assignment()), consumer.consumer_group_metadata())
    producer.flush()
    end()
consumer.close()
