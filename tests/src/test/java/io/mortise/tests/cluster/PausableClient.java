// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Delivery;
import io.mortise.spi.broker.Receiver;
import io.mortise.spi.broker.Session;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Subscription.RetainHandling;
import io.mortise.spi.security.Principal;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A clean session with an event loop of its own. While that is paused, its broker node keeps its
 * lease, but cannot name the session to a new active node.
 */
final class PausableClient implements Receiver, AutoCloseable {
    private final ExecutorService loop = Executors.newSingleThreadExecutor();
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private final List<String> received = new CopyOnWriteArrayList<>();
    private final Session session;

    /** Connects and subscribes. */
    PausableClient(EmbeddedBroker node, String id, String filter) {
        var request =
                new SessionRequest(Principal.ANONYMOUS, "127.0.0.1", id, loop, true, 0, 100, null);
        var subscription =
                new Subscription(
                        new AddressFilter(filter), 1, false, false, RetainHandling.SEND, 0);
        var subscribed = new CompletableFuture<Session>();
        node.broker()
                .sessions()
                .open(
                        request,
                        this,
                        (opened, _) -> {
                            requireNonNull(opened).start();
                            opened.subscribe(
                                    List.of(subscription), _ -> subscribed.complete(opened));
                        });
        session = subscribed.join();
    }

    void pause() {
        loop.execute(resumed::join);
    }

    void resume() {
        resumed.complete(null);
    }

    List<String> received() {
        return received;
    }

    @Override
    public boolean deliver(Delivery delivery) {
        return received.add(delivery.payload().toString(UTF_8));
    }

    @Override
    public void flush() {}

    @Override
    public void release(int deliveryId) {}

    @Override
    public void publishable() {}

    @Override
    public void closed(Refusal reason) {}

    @Override
    public void close() {
        resume();
        loop.execute(() -> session.close(Session.End.NORMAL));
        loop.close();
    }
}
