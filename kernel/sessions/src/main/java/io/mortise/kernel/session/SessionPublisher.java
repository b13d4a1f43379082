// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.append.PublishSequence;
import io.mortise.kernel.delivery.feed.ClientSubscriber;
import io.mortise.kernel.delivery.loop.ClientPublisher;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Session;
import io.mortise.spi.broker.Session.ReleaseCallback;
import io.mortise.spi.broker.Subscription;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Publishes for one session; see {@link Session} for the contracts. Confined to its event loop. */
interface SessionPublisher {
    void publish(Message message, @Nullable PublishCallback callback);

    void publishAuthorized(Message message, PublishCallback callback);

    void publishExactlyOnce(int identifier, Message message, PublishCallback callback);

    void release(int identifier, ReleaseCallback callback);

    void neverStoreTwice();

    boolean publishable();

    PublishSequence sequence();

    /**
     * See {@link ClientPublisher#runInOrder}.
     *
     * @param asked the subscriptions that the change requests
     */
    void runInOrder(ClientSubscriber subscriber, List<Subscription> asked, Runnable change);

    /**
     * Runs a task once all publishes have an offset or were refused, and those of QoS 2 are
     * answered. Otherwise the next connection could overtake them, or treat a retransmission as a
     * new message.
     */
    void settle(Runnable then);
}
