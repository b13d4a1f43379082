// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.plugin;

import io.mortise.kernel.plugin.TestBundle;

/**
 * A plugin that publishes each message of the topic {@code t} to {@code out/k}, in transactions of
 * up to 100.
 */
public final class MoverBundle {
    private static final String SOURCE =
            """
            package toy;

            import io.mortise.spi.*;
            import io.mortise.spi.broker.*;
            import io.mortise.spi.protocol.*;
            import io.mortise.spi.queue.*;
            import io.mortise.spi.security.Principal;
            import io.mortise.spi.transaction.Transaction;
            import java.util.List;
            import java.util.Map;
            import java.util.concurrent.*;

            public final class Mover implements ProtocolProvider, Protocol, QueueListener {
                private ExecutorService loop;
                private ProtocolContext context;
                private QueueConsumer consumer;
                private Publisher publisher;
                private Transaction transaction;

                @Override public Protocol start(ProtocolContext given) throws Exception {
                    context = given;
                    loop = Executors.newSingleThreadExecutor();
                    while (!given.queues().topicQueues().ready() || !loop.submit(this::openPublisher).get()) {
                        Thread.sleep(10);
                    }
                    var spec = new QueueSpec(TenantId.DEFAULT, "q", true, QueueOptions.DEFAULT, Map.of());
                    given.queues().declare(spec, List.of(new AddressFilter("t/#")), loop).thenAcceptAsync(it -> {
                        transaction = given.beginTransaction();
                        consumer = it.queue().consume(new ConsumerSpec(loop, 100, 0, true), this);
                    }, loop).toCompletableFuture().get();
                    return this;
                }

                private boolean openPublisher() {
                    try {
                        publisher = context.broker().messages().publisher(Principal.ANONYMOUS, "127.0.0.1", loop, () -> { });
                        return true;
                    } catch (RefusedException starting) {
                        return false;
                    }
                }

                @Override public boolean deliver(QueueDelivery delivery) {
                    if (transaction == null) {
                        return false;
                    }
                    transaction.publish(publisher, new Message(
                            Address.of("out/k"), delivery.stored().payload().copy(), List.of(), (byte) 1, false, -1));
                    transaction.acknowledge(consumer, delivery.tag());
                    return true;
                }

                @Override public void flush() {
                    if (transaction != null) {
                        transaction.commit().thenRunAsync(() -> {
                            transaction = context.beginTransaction();
                            consumer.resume();
                        }, loop);
                        transaction = null;
                    }
                }

                @Override public void closed(Refusal reason) { }

                @Override public boolean ready() { return true; }

                @Override public void drain(long timeoutNanos) { }

                @Override public void close() throws Exception {
                    loop.submit(consumer::close).get();
                    loop.submit(publisher::close).get();
                    loop.close();
                }
            }
            """;

    private MoverBundle() {}

    public static byte[] bytes() throws Exception {
        return TestBundle.of("mover")
                .provider("toy.Mover")
                .imports("io.mortise.spi.queue,io.mortise.spi.record")
                .imports("io.mortise.spi.transaction,io.mortise.spi.security")
                .source("toy.Mover", SOURCE)
                .bytes();
    }
}
