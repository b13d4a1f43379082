// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.loop;

import io.mortise.kernel.delivery.publish.RoutedRecord;
import io.mortise.kernel.runtime.PluginResources;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Publishes for a client that has no session. Confined to the client's event loop. */
final class PlainPublisher
        implements io.mortise.spi.broker.Publisher, RoutingPublisher, ClientPublisher.Client {
    private static final Refusal RETAINED =
            new Refusal(
                    Reason.INVALID_REQUEST,
                    "only clients with a session can publish retained messages");

    private final LoopContexts contexts;
    private final LoopContext context;
    private final Principal principal;
    private final String host;
    private final Runnable publishable;
    private final ClientPublisher publisher;
    private Registration tracking = PluginResources.UNTRACKED;
    private boolean skipsStorageCheck;
    private boolean closed;

    /** See {@link io.mortise.spi.broker.Messages#publisher}. */
    PlainPublisher(
            LoopContexts contexts,
            Principal principal,
            String host,
            Executor loop,
            Runnable publishable) {
        this.contexts = contexts;
        this.context = contexts.acquire(principal.tenant(), loop);
        this.principal = principal;
        this.host = host;
        this.publishable = publishable;
        this.publisher = new ClientPublisher(context, this);
        this.tracking = PluginResources.of(publishable).track(loop, this::close);
    }

    @Override
    public Principal principal() {
        return principal;
    }

    @Override
    public String host() {
        return host;
    }

    /**
     * Returns a placeholder, because the client has no id. Rules that refer to client ids do not
     * apply to it.
     */
    @Override
    public String id() {
        return AccessRule.CLIENT_ID;
    }

    @Override
    public boolean hasClientId() {
        return false;
    }

    @Override
    public void publish(Message message, @Nullable PublishCallback callback) {
        if (message.retained()) {
            refuse(message, callback);
        } else {
            publisher.publish(message, callback);
        }
    }

    @Override
    public void publishAuthorized(Message message, PublishCallback callback) {
        if (message.retained()) {
            refuse(message, callback);
        } else {
            publisher.publishAuthorized(message, callback);
        }
    }

    @Override
    public CompletableFuture<RoutedRecord> route(Message message, boolean isAuthorized) {
        if (closed) {
            throw new IllegalStateException("the publisher is closed");
        }
        if (message.retained()) {
            throw RETAINED.asException();
        }
        return publisher.route(message, isAuthorized);
    }

    private void refuse(Message message, @Nullable PublishCallback callback) {
        message.payload().release();
        if (callback != null) {
            context.turn.loop().execute(() -> callback.completed(RETAINED));
        }
    }

    @Override
    public void skipStorageCheck() {
        skipsStorageCheck = true;
    }

    @Override
    public boolean checksStorage() {
        return skipsStorageCheck;
    }

    @Override
    public Registration admitDelayed() {
        return publisher.admitDelayed();
    }

    @Override
    public boolean publishable() {
        return publisher.publishable();
    }

    @Override
    public void publishesAgain() {
        publishable.run();
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            tracking.close();
            publisher.settle(() -> contexts.release(principal.tenant(), context));
        }
    }
}
