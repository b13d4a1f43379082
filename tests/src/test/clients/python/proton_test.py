# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
"""Uses the broker at URL with Qpid Proton. The argument is the file of the trusted authority."""
import os
import sys
import unittest
import uuid

from proton import Message, SSLDomain
from proton.handlers import TransactionHandler
from proton.reactor import Copy, Selector
from proton.utils import BlockingConnection, LinkDetached


class TransactionEvents(TransactionHandler):
    last = None

    def on_transaction_declared(self, event):
        self.last = "declared"

    def on_transaction_committed(self, event):
        self.last = "committed"

    def on_transaction_aborted(self, event):
        self.last = "aborted"


class ProtonTest(unittest.TestCase):
    def setUp(self):
        tls = SSLDomain(SSLDomain.MODE_CLIENT)
        tls.set_trusted_ca_db(sys.argv[1])
        tls.set_peer_authentication(SSLDomain.VERIFY_PEER_NAME)
        self.connection = BlockingConnection(
            os.environ["URL"], timeout=60, ssl_domain=tls, sni="localhost", allowed_mechs="PLAIN")
        self.addCleanup(self.connection.close)
        self.receiver = self.connection.create_receiver(None, dynamic=True)
        self.address = self.receiver.remote_source.address
        self.sender = self.connection.create_sender(self.address)

    def waiting(self):
        """Returns the bodies of the messages in the queue, without consuming them."""
        browser = self.connection.create_receiver(self.address, name=str(uuid.uuid4()), options=Copy())
        browser.drain(100)
        self.connection.wait(lambda: not browser.draining() and not browser.queued)
        return [message.body for message, _ in browser.fetcher.incoming]

    def test_bodies_and_properties_keep_their_types(self):
        for body in ["温度", b"\x00" * 300_000, {"a": [1, 2.5, None]}, uuid.uuid4()]:
            sent = Message(body, id=uuid.uuid4(), subject="s", properties={"n": 1, "ok": True})
            self.sender.send(sent)
            got = self.receiver.receive()
            self.receiver.accept()
            self.assertEqual((got.body, got.id, got.subject, got.properties), (body, sent.id, "s", sent.properties))

    def test_a_released_message_returns(self):
        self.sender.send(Message("again"))
        self.receiver.receive()
        self.receiver.release(delivered=False)
        self.assertEqual(self.receiver.receive().body, "again")

    def test_a_selector_leaves_the_other_messages(self):
        for body, size in [("small", 1), ("text", "9"), ("large", 9)]:
            self.sender.send(Message(body, properties={"size": size}))
        selecting = self.connection.create_receiver(self.address, name="selecting", options=Selector("size > 5"))
        self.assertEqual(selecting.receive().body, "large")
        self.assertEqual(self.waiting(), ["small", "text"])

    def test_a_missing_queue_is_refused(self):
        with self.assertRaisesRegex(LinkDetached, "amqp:not-found"):
            self.connection.create_sender("/queues/missing")

    def replace_in_transaction(self, commit):
        events = TransactionEvents()
        transaction = self.connection.container.declare_transaction(self.connection.conn, handler=events)
        self.connection.wait(lambda: events.last == "declared")
        self.assertEqual(self.receiver.receive().body, "old")
        transaction.accept(self.receiver.fetcher.unsettled.popleft())
        sent = transaction.send(self.sender.link, Message("new"))
        self.connection.wait(lambda: sent.settled)
        self.assertEqual(self.waiting(), [])
        transaction.discharge(failed=not commit)
        self.connection.wait(lambda: events.last == ("committed" if commit else "aborted"))

    def test_only_a_committed_transaction_takes_effect(self):
        self.sender.send(Message("old"))
        self.replace_in_transaction(commit=False)
        self.replace_in_transaction(commit=True)
        self.assertEqual(self.waiting(), ["new"])


unittest.main(argv=sys.argv[:1])
