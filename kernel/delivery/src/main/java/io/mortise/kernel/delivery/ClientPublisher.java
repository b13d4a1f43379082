// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

/**
 * Publishes for one client, with a session or without: counts what holds it up, and knows when all
 * that it published has its place. Used on its loop.
 */
public final class ClientPublisher implements Publishing {
    private final LoopContext context;
    private final Client client;
    private final PublishSequence sequence = new PublishSequence();
    private @Nullable Publishing authorized;
    private @Nullable Runnable settled;
    private int stalls;

    /** Who publishes. */
    public interface Client extends Security.Client {
        /** See {@link Publishing#origin}. */
        default byte @Nullable [] origin() {
            return null;
        }

        /** Publishes are welcome again. */
        void publishesAgain();
    }

    /** Joins what {@code client} publishes with what others of its tenant do on the same loop. */
    public ClientPublisher(LoopContext context, Client client) {
        this.context = context;
        this.client = client;
    }

    /** See {@link io.mortise.spi.broker.Publisher#publish}. */
    public void publish(Message message, @Nullable PublishCallback callback) {
        context.publisher.publish(this, message, null, callback, null);
    }

    /** See {@link io.mortise.spi.broker.Publisher#publishAuthorized}. */
    public void publishAuthorized(Message message, PublishCallback callback) {
        Publishing who = authorized;
        if (who == null) {
            who = new AuthorizedPublishing(this);
            authorized = who;
        }
        context.publisher.publish(who, message, null, callback, null);
    }

    /**
     * Runs a change of the client's subscriptions after its earlier publishes have been appended
     * and offered to it, and before its later ones. Unless one of them has to wait, it runs at
     * once.
     */
    public void runInOrder(Subscriber subscriber, Runnable change) {
        if (sequence.isWaiting()) {
            sequence.defer(this, () -> runAfterAppends(subscriber, change));
        } else {
            runAfterAppends(subscriber, change);
        }
    }

    private void runAfterAppends(Subscriber subscriber, Runnable change) {
        if (!sequence.takeAppended()) {
            change.run();
            return;
        }
        sequence.hold();
        Runnable runAndRelease =
                () -> {
                    change.run();
                    sequence.release();
                };
        context.turn.settle(
                this, () -> context.delivery.runner().afterOffering(subscriber, runAndRelease));
    }

    /** Whether more publishes are welcome. */
    public boolean publishable() {
        return stalls == 0;
    }

    /**
     * Nothing more is published; {@code then} runs when everything has its place, or was refused.
     */
    public void settle(Runnable then) {
        settled = then;
        if (stalls == 0) {
            settle();
        }
    }

    private void settle() {
        Runnable then = settled;
        Publishing other = authorized;
        if (then != null && other != null) {
            context.turn.settle(this, () -> context.turn.settle(other, then));
        } else if (then != null) {
            context.turn.settle(this, then);
        }
    }

    @Override
    public Principal principal() {
        return client.principal();
    }

    @Override
    public String host() {
        return client.host();
    }

    @Override
    public String id() {
        return client.id();
    }

    @Override
    public byte @Nullable [] origin() {
        return client.origin();
    }

    @Override
    public PublishSequence sequence() {
        return sequence;
    }

    @Override
    public void stalled() {
        stalls++;
    }

    @Override
    public void resumed() {
        stalls--;
        if (stalls > 0) {
            return;
        }
        if (settled == null) {
            client.publishesAgain();
        } else {
            settle();
        }
    }
}
