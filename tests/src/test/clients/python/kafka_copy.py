# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
"""What ClientProgramsTest asks of every client, with librdkafka.

Arguments: the name that topics and groups begin with, and settings of consumers as KEY=VALUE.
"""
import os
import sys

from confluent_kafka import Consumer, KafkaException, Producer

NAME = sys.argv[1]
COUNT = 100
BROKER = {"bootstrap.servers": os.environ["URL"]}


def consume(topic, group):
    """A member of the group, and COUNT records that it has read."""
    settings = dict(it.split("=") for it in sys.argv[2:])
    settings["max.partition.fetch.bytes"] = 1024
    consumer = Consumer({**BROKER, **settings, "group.id": group, "auto.offset.reset": "earliest", "enable.auto.commit": False})
    consumer.subscribe([topic])
    records = consumer.consume(COUNT, timeout=120)
    for record in records:
        if record.error():
            raise KafkaException(record.error())
    return consumer, records


plain = Producer({**BROKER, "enable.idempotence": True, "compression.type": "zstd"})
for i in range(COUNT):
    plain.produce(f"{NAME}-in", key=f"k{i}", value=str(i))
plain.flush()

copier = Producer({**BROKER, "transactional.id": NAME, "compression.type": "lz4"})
copier.init_transactions()
consumer, records = consume(f"{NAME}-in", f"{NAME}-copy")
for outcome, end in (("aborted", copier.abort_transaction), ("committed", copier.commit_transaction)):
    copier.begin_transaction()
    for record in records:
        copier.produce(f"{NAME}-out", key=record.key(), value=f"{outcome} {record.value().decode()}")
    copier.send_offsets_to_transaction(consumer.position(consumer.assignment()), consumer.consumer_group_metadata())
    copier.flush()
    end()
consumer.close()

consumer, records = consume(f"{NAME}-out", f"{NAME}-read")
for record in records:
    print("read", record.value().decode())
consumer.commit(asynchronous=False)
consumer.close()

consumer, records = consume("gaps", f"{NAME}-gaps")
for record in records:
    print("gaps", record.value().decode())
consumer.close()
