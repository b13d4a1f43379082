# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
"""Prints the topic "gaps" of ClientProgramsTest with kafka-python."""
import os

from kafka import KafkaConsumer

consumer = KafkaConsumer("gaps", bootstrap_servers=os.environ["URL"], api_version=(2, 5, 0), auto_offset_reset="earliest",
                         max_partition_fetch_bytes=1024, fetch_max_wait_ms=50)
for record in consumer:
    print("gaps", record.value.decode(errors="ignore"))
    if record.value == b"kept 99":
        break
rest = consumer.poll(timeout_ms=500)
assert not rest, f"only empty batches follow, but got {rest}"
