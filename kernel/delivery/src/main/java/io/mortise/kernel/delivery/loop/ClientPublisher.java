// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.loop;

import io.mortise.kernel.delivery.append.PublishSequence;
import io.mortise.kernel.delivery.append.PublishingClient;
import io.mortise.kernel.delivery.append.SequencedListener;
import io.mortise.kernel.delivery.feed.Subscriber;
import io.mortise.kernel.delivery.publish.AuthorizedPublishing;
import io.mortise.kernel.delivery.publish.ExemptHolding;
import io.mortise.kernel.delivery.publish.RoutedRecord;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Publishes for one client, with or without a session. Tracks the client's backpressure, and
 * detects when all its messages have been assigned offsets. Confined to the client's event loop.
 */
public final class ClientPublisher implements PublishingClient {
    private final LoopContext context;
    private final Client client;
    private final PublishSequence sequence = new PublishSequence();
    private @Nullable PublishingClient authorized;
    private @Nullable Runnable settled;
    private int stalls;
    private int delayAdmissions;

    /** The publishing client. */
    public interface Client extends Security.Client {
        /** Returns true if the protocol has checked the quota of stored bytes for its messages. */
        default boolean checksStorage() {
            return false;
        }

        /** Returns false if {@link #id} is only a placeholder. */
        default boolean hasClientId() {
            return true;
        }

        /** See {@link PublishingClient#origin}. */
        default byte @Nullable [] origin() {
            return null;
        }

        /** Called when backpressure ends and the client may publish again. */
        void publishesAgain();
    }

    /**
     * Creates a publisher that batches the messages of {@code client} with those of other clients
     * of the same tenant and event loop.
     */
    public ClientPublisher(LoopContext context, Client client) {
        this.context = context;
        this.client = client;
    }

    /** See {@link io.mortise.spi.broker.Publisher#publish}. */
    public void publish(Message message, @Nullable PublishCallback callback) {
        publish(message, false, callback, null);
    }

    /** See {@link io.mortise.spi.broker.Publisher#publishAuthorized}. */
    public void publishAuthorized(Message message, PublishCallback callback) {
        publish(message, true, callback, null);
    }

    /** Publishes in either way, and notifies a listener of the offset before the callback. */
    public void publish(
            Message message,
            boolean isAuthorized,
            @Nullable PublishCallback callback,
            @Nullable SequencedListener listener) {
        if (admit(message, callback)) {
            PublishingClient who = isAuthorized ? withoutRules() : this;
            context.publisher().publish(who, message, null, callback, listener);
        }
    }

    /**
     * Returns true if the tenant's quota of stored bytes allows a message. Otherwise releases its
     * payload and passes the refusal to the callback later. Deletions of retained messages are
     * exempt, and so are the broker's own messages, such as dead letters.
     */
    public boolean admit(Message message, @Nullable PublishCallback callback) {
        Refusal full = checkStorage(message);
        if (full == null) {
            return true;
        }
        message.payload().release();
        if (callback != null) {
            context.turn.loop().execute(() -> callback.completed(full));
        }
        return false;
    }

    private @Nullable Refusal checkStorage(Message message) {
        Principal principal = principal();
        boolean deletes = message.retained() && !message.payload().isReadable();
        return client.checksStorage() || deletes || principal.isBroker()
                ? null
                : context.delivery.services().storageQuota().check(principal.tenant());
    }

    /** See {@link RoutingPublisher#route}. */
    CompletableFuture<RoutedRecord> route(Message message, boolean isAuthorized) {
        Refusal full = checkStorage(message);
        if (full != null) {
            throw full.asException();
        }
        return context.publisher()
                .transactional()
                .route(isAuthorized ? withoutRules() : this, message);
    }

    /** See {@link io.mortise.spi.broker.Publisher#admitDelayed}. */
    public Registration admitDelayed() {
        Refusal full =
                context.delivery.services().held() instanceof ExemptHolding held
                        ? held.checkQuota(principal().tenant())
                        : null;
        if (full != null) {
            throw full.asException();
        }
        delayAdmissions++;
        var open = new AtomicBoolean(true);
        return () -> delayAdmissions -= open.getAndSet(false) ? 1 : 0;
    }

    @Override
    public boolean isDelayAdmitted() {
        return delayAdmissions > 0;
    }

    private PublishingClient withoutRules() {
        if (authorized == null) {
            authorized = new AuthorizedPublishing(this);
        }
        return authorized;
    }

    /**
     * Runs a change of the client's subscriptions after its earlier publishes have been appended
     * and offered to it, and before its later publishes. The change runs immediately unless an
     * earlier publish has to wait.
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

    /** Returns true if the client may publish more, or false while it is under backpressure. */
    public boolean publishable() {
        return stalls == 0;
    }

    /**
     * Runs {@code then} when every published message has been assigned an offset or was refused.
     * The client must not publish after this call.
     */
    public void settle(Runnable then) {
        settled = then;
        if (stalls == 0) {
            settle();
        }
    }

    private void settle() {
        Runnable then = settled;
        PublishingClient other = authorized;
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
    public String clientId() {
        return client.hasClientId() ? client.id() : "";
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
