// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.testing.protocol;

import io.mortise.spi.testing.Await;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** A subscribed client, and the messages that it has received. */
final class Subscriber {
    private static final Duration POLL = Duration.ofMillis(50);

    /** Only the beginning of each text is kept, so that large messages take no memory. */
    private static final int KEPT_CHARS = 1000;

    private final ProtocolClient client;
    private final List<String> received = new ArrayList<>();
    private @Nullable Exception lastFailure;

    Subscriber(ProtocolClient client) {
        this.client = client;
    }

    /** Returns the beginning of a text, as {@link #received} has it. */
    static String head(String text) {
        return text.substring(0, Math.min(text.length(), KEPT_CHARS));
    }

    List<String> received() {
        return List.copyOf(received);
    }

    /** Waits briefly for one message. A refusal counts as no message. */
    boolean poll() {
        try {
            String text = client.receive(POLL);
            return text != null && received.add(head(text));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("Interrupted while waiting for a message", e);
        } catch (Exception refused) {
            lastFailure = refused;
            LockSupport.parkNanos(POLL.toNanos());
            return false;
        }
    }

    /** Receives whatever arrives during the given time. */
    void listen(Duration time) {
        long deadline = System.nanoTime() + time.toNanos();
        do {
            poll();
        } while (System.nanoTime() - deadline < 0);
    }

    /** Receives messages until the given one has arrived. */
    void await(String text) {
        String wanted = head(text);
        try {
            Await.until("the message " + wanted, () -> pollUntil(wanted));
        } catch (AssertionError missing) {
            if (lastFailure != null) {
                missing.addSuppressed(lastFailure);
            }
            throw missing;
        }
    }

    /** Receives the available messages, and returns true as soon as the given one has arrived. */
    boolean pollUntil(String text) {
        while (!received.contains(text)) {
            if (!poll()) {
                return false;
            }
        }
        return true;
    }
}
