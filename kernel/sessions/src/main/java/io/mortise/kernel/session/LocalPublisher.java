// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.append.PublishSequence;
import io.mortise.kernel.delivery.append.SequencedListener;
import io.mortise.kernel.delivery.feed.ClientSubscriber;
import io.mortise.kernel.delivery.loop.ClientPublisher;
import io.mortise.kernel.delivery.loop.LoopContext;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Session.ReleaseCallback;
import io.mortise.spi.broker.Subscription;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Publishes for a session on the node that has the logs. */
final class LocalPublisher implements SessionPublisher {
    private final ClientPublisher publisher;
    private final Borrowers borrowers;
    private final Executor loop;
    private final Supplier<InboundPublishes> newInbound;

    /** Null until the client uses QoS 2. */
    private @Nullable InboundPublishes inbound;

    private @Nullable Runnable settled;

    LocalPublisher(
            SessionRegistry registry,
            LoopContext context,
            Journal journal,
            ResumedState resumed,
            SessionBackend.Client client) {
        this.publisher = new ClientPublisher(context, client);
        this.borrowers = registry.borrowers();
        this.loop = context.turn.loop();
        // Copied, so that a lent session does not keep the whole resumed state.
        long incarnation = resumed.incarnation();
        long lastSequence = resumed.lastSequence();
        Map<Integer, StoredSession.Place> unreleased = resumed.inbound();
        this.newInbound =
                () ->
                        new InboundPublishes(
                                registry,
                                context,
                                journal,
                                publisher,
                                incarnation,
                                lastSequence,
                                unreleased,
                                this::checkSettled,
                                client::fail);
    }

    private InboundPublishes inbound() {
        if (inbound == null) {
            inbound = newInbound.get();
        }
        return inbound;
    }

    @Override
    public void publish(Message message, @Nullable PublishCallback callback) {
        publisher.publish(message, callback);
    }

    @Override
    public void publishAuthorized(Message message, PublishCallback callback) {
        publisher.publishAuthorized(message, callback);
    }

    /**
     * See {@link ClientPublisher#publish(Message, boolean, PublishCallback, SequencedListener)}.
     */
    void publish(
            Message message,
            boolean authorized,
            PublishCallback callback,
            @Nullable SequencedListener listener) {
        publisher.publish(message, authorized, callback, listener);
    }

    @Override
    public void publishExactlyOnce(int identifier, Message message, PublishCallback callback) {
        inbound().publish(publisher.id(), identifier, message, callback);
    }

    @Override
    public void release(int identifier, ReleaseCallback callback) {
        inbound().release(identifier, callback);
    }

    @Override
    public void neverStoreTwice() {
        // A local publish is never repeated.
    }

    @Override
    public boolean publishable() {
        return publisher.publishable();
    }

    @Override
    public PublishSequence sequence() {
        return publisher.sequence();
    }

    @Override
    public void runInOrder(ClientSubscriber subscriber, List<Subscription> asked, Runnable change) {
        if (!borrowers.knowsAllHolders() && asked.stream().anyMatch(Subscription::exclusive)) {
            // A session that its broker node has not named yet may hold the claim.
            sequence().hold();
            borrowers.whenHoldersAreKnown(() -> loop.execute(sequence()::release));
        }
        publisher.runInOrder(subscriber, change);
    }

    @Override
    public void settle(Runnable then) {
        settled = then;
        checkSettled();
    }

    private void checkSettled() {
        Runnable then = settled;
        if (then != null && (inbound == null || inbound.underWay() == 0)) {
            settled = null;
            publisher.settle(then);
        }
    }
}
