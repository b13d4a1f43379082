# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
"""Runs short-lived receivers of Qpid Proton on a queue at URL, and prints what they get.

The arguments are the queue, the number of receivers, and what each does with its first message
before it closes: "accept", "fail", or "roll-back" of a transaction that accepted it.
"""
import os
import sys

from proton import Delivery, Described, ulong
from proton.handlers import TransactionHandler
from proton.utils import BlockingConnection

TRANSACTIONAL_STATE = 0x34


class TransactionEvents(TransactionHandler):
    last = None

    def on_transaction_declared(self, event):
        self.last = "declared"

    def on_transaction_aborted(self, event):
        self.last = "aborted"


def fail(connection, delivery):
    delivery.local.failed = True
    delivery.update(Delivery.MODIFIED)
    delivery.settle()


def accept(connection, delivery):
    delivery.update(Delivery.ACCEPTED)
    delivery.settle()


def roll_back(connection, delivery):
    """Leaves the delivery unsettled, so that it stays with the link after the rollback."""
    events = TransactionEvents()
    transaction = connection.container.declare_transaction(connection.conn, handler=events)
    connection.wait(lambda: events.last == "declared")
    delivery.local.data = [transaction.id, Described(ulong(Delivery.ACCEPTED), [])]
    delivery.update(TRANSACTIONAL_STATE)
    connection.wait(lambda: connection.conn.transport.pending() == 0)
    transaction.abort()
    connection.wait(lambda: events.last == "aborted")


queue, count, action = sys.argv[1:]
seen = []
for number in range(int(count)):
    connection = BlockingConnection(os.environ["URL"], timeout=60)
    receiver = connection.create_receiver(queue, credit=100)
    message = receiver.receive()
    seen.append(f"{message.body}:{message.delivery_count}")
    {"accept": accept, "fail": fail, "roll-back": roll_back}[action](connection, receiver.fetcher.unsettled.popleft())
    if number % 2 == 0:  # The others end with their connection.
        receiver.close()
    connection.close()
print("received", *seen)
