// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.Refusal;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueBrowser;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.QueueListener;
import io.mortise.spi.queue.Selector;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** A browser that accepts messages while it has credit. */
final class TestBrowser implements QueueListener {
    final List<String> payloads = new ArrayList<>();
    final QueueBrowser browser;
    @Nullable Refusal closed;
    private int credit;

    TestBrowser(QueueWorld world, Queue queue, @Nullable String selector) {
        browser =
                queue.browse(
                        world.loop,
                        this,
                        it -> !it.address().toString().endsWith("secret"),
                        selector == null ? null : new Selector(selector));
    }

    void grant(int messages) {
        credit += messages;
        browser.resume();
    }

    @Override
    public boolean deliver(QueueDelivery delivery) {
        if (credit == 0) {
            return false;
        }
        credit--;
        payloads.add(delivery.stored().payload().toString(UTF_8));
        return true;
    }

    @Override
    public void closed(Refusal reason) {
        closed = reason;
    }
}
