# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
"""A Celery worker, and tasks whose results come back through the broker. Run by PythonClientsTest."""

import subprocess
import sys
import time
import unittest

from celery import chain, chord, group

from tasks import add, app, broken, flaky, slow


class Worker(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        options = "-A tasks worker -Q celery,slow -c 2 -n one@test -l INFO"
        cls.worker = subprocess.Popen([sys.executable, "-m", "celery", *options.split()])

    @classmethod
    def tearDownClass(cls):
        # A result arrives before its task ends, and a signal in between can delay the pool's exit.
        inspect = app.control.inspect(["one@test"], timeout=20)
        try:
            while inspect.active()["one@test"]:
                time.sleep(0.1)
        finally:
            cls.worker.terminate()
        cls.worker.wait(20)

    def test_results(self):
        self.assertEqual(5, add.delay(2, 3).get(timeout=30))
        self.assertEqual([2, 4, 6], group(add.s(i, i) for i in (1, 2, 3))().get(timeout=30))
        self.assertEqual(10, chain(add.s(1, 2), add.s(3), add.s(4))().get(timeout=30))

    def test_retries(self):
        self.assertEqual(2, flaky.delay(2).get(timeout=30))

    def test_failure(self):
        with self.assertRaisesRegex(ValueError, "as it should"):
            broken.delay().get(timeout=30)

    def test_countdown(self):
        """Tasks for later are held by the worker, which raises its prefetch count for each of them."""
        later = [add.apply_async((i, 1), countdown=1) for i in range(10)]
        self.assertEqual(3, add.delay(1, 2).get(timeout=30))
        self.assertEqual(list(range(1, 11)), [result.get(timeout=30) for result in later])

    def test_other_queue(self):
        self.assertEqual(0.1, slow.delay(0.1).get(timeout=30))

    def test_remote_control(self):
        """Broadcast to the workers over a fanout exchange, answers over queues that expire."""
        add.delay(1, 1).get(timeout=30)
        self.assertEqual([{"one@test": {"ok": "pong"}}], app.control.ping(timeout=20, limit=1))


if __name__ == "__main__":
    unittest.main()
