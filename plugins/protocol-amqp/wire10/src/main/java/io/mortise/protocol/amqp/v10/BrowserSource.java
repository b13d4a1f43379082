// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.v10.message.DeliveryEncoder;
import io.mortise.spi.queue.QueueBrowser;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.Selector;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletionStage;

/** Sends copies of a queue's messages, for the distribution mode {@code copy}. */
final class BrowserSource extends QueueReader {
    private final QueueBrowser browser;

    BrowserSource(SendingLink link, DeclaredQueue queue, @Nullable Selector selector) {
        super(link, queue, null);
        this.browser =
                queue.queue().browse(link.connection().executor(), this, readable(), selector);
    }

    @Override
    public boolean deliver(QueueDelivery delivery) {
        return offer(delivery.stored(), DeliveryEncoder.Attempt.of(delivery), 0);
    }

    @Override
    void resume() {
        browser.resume();
    }

    @Override
    public CompletionStage<Void> caughtUp() {
        return browser.caughtUp();
    }

    @Override
    public void stop() {
        browser.close();
    }
}
