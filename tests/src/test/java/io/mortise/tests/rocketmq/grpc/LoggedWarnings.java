// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq.grpc;

import io.mortise.spi.testing.Await;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Collects the warnings that the plugin logs in this JVM until it is closed. */
final class LoggedWarnings extends Handler implements AutoCloseable {
    private final Logger logger = Logger.getLogger("io.mortise.protocol.rocketmq");
    private final List<String> messages = new CopyOnWriteArrayList<>();

    LoggedWarnings() {
        logger.addHandler(this);
    }

    void await(String text) {
        Await.until("the warning " + text, () -> messages.toString().contains(text));
    }

    @Override
    public void publish(LogRecord entry) {
        if (entry.getLevel().equals(Level.WARNING)) {
            messages.add(entry.getMessage());
        }
    }

    @Override
    public void flush() {
        // Nothing is buffered.
    }

    @Override
    public void close() {
        logger.removeHandler(this);
    }
}
