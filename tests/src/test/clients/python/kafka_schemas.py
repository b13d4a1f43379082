# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
"""Confluent's registry clients and serializers, for SchemaRegistryTest. Argument: the registry's URL."""
import json
import os
import sys

from confluent_kafka import DeserializingConsumer, SerializingProducer, avro
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer

REGISTRY = sys.argv[1]
BROKER = {"bootstrap.servers": os.environ["URL"]}


def show(consumer, topic, count):
    consumer.subscribe([topic])
    for _ in range(count):
        record = consumer.poll(120)
        print(topic, json.dumps(record.key()), json.dumps(record.value(), sort_keys=True))
    consumer.close()


def member(group):
    return {**BROKER, "group.id": group, "auto.offset.reset": "earliest"}


def user(*more):
    return avro.loads(json.dumps({"type": "record", "name": "User", "fields": [{"name": "name", "type": "string"}, *more]}))


# Two versions of an Avro schema. The consumer knows neither: it asks the registry for the id in each record.
producer = avro.AvroProducer({**BROKER, "schema.registry.url": REGISTRY}, default_key_schema=avro.loads('"long"'))
producer.produce(topic="users", partition=0, key=1, value={"name": "Ada"}, value_schema=user())
producer.produce(topic="users", partition=0, key=2, value={"name": "Bo", "age": 3}, value_schema=user({"name": "age", "type": "int", "default": 0}))
producer.flush()
show(avro.AvroConsumer({**member("avro"), "schema.registry.url": REGISTRY}), "users", 2)

registry = SchemaRegistryClient({"url": REGISTRY})
ORDER = json.dumps({"title": "Order", "type": "object", "properties": {"count": {"type": "integer"}}, "required": ["count"]})
producer = SerializingProducer({**BROKER, "value.serializer": JSONSerializer(ORDER, registry), "compression.type": "zstd"})
producer.produce("orders", value={"count": 7})
producer.flush()
show(DeserializingConsumer({**member("json"), "value.deserializer": JSONDeserializer(ORDER)}), "orders", 1)

for subject in sorted(registry.get_subjects()):
    print(subject, registry.get_versions(subject))
