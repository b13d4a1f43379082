# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
"""Sends "NAME N" for N from 0 on with librdkafka, and prints each value that is acknowledged.

Arguments: the name, and "idempotent" or "transactional". As an application would, it repeats a
value that has failed, with a new producer. It ends when the file "stop" exists.
"""

import os
import sys
import time

from confluent_kafka import KafkaError, KafkaException, Message, Producer

NAME, TRANSACTIONAL = sys.argv[1], sys.argv[2] == "transactional"
TIMEOUT_SECONDS = 120


def connect() -> Producer:
    settings = {
        "bootstrap.servers": os.environ["URL"],
        "enable.idempotence": True,
        "reconnect.backoff.max.ms": 500,
        "log_level": 0,
    }
    if TRANSACTIONAL:
        settings |= {"transactional.id": NAME, "transaction.timeout.ms": 10_000}
    producer = Producer(settings)
    if TRANSACTIONAL:
        producer.init_transactions(TIMEOUT_SECONDS)
    return producer


def send(producer: Producer, value: str) -> None:
    """Returns once the value is acknowledged, and raises a KafkaException otherwise."""
    outcomes: list[KafkaError | None] = []

    def delivered(error: KafkaError | None, _: Message) -> None:
        outcomes.append(error)

    if TRANSACTIONAL:
        producer.begin_transaction()
    producer.produce("orders", value, partition=0, on_delivery=delivered)
    producer.flush(TIMEOUT_SECONDS)
    if outcomes != [None]:
        raise KafkaException(outcomes)
    if TRANSACTIONAL:
        producer.commit_transaction(TIMEOUT_SECONDS)


def main() -> None:
    producer, number = None, 0
    while not os.path.exists("stop"):
        try:
            if producer is None:
                producer = connect()
            send(producer, f"{NAME} {number}")
            print(f"acknowledged {NAME} {number}", flush=True)
            number += 1
        except (KafkaException, SystemError) as failure:  # Old bindings wrap fatal errors.
            print("failed:", failure.__cause__ or failure, flush=True)
            producer = None
        time.sleep(0.05)


main()
