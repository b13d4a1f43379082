// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.TestBundle;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.storage.StorageEngineProvider;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.List;

/** The kernel releases the handles of a plugin that closes none of them. */
@Timeout(300)
class CarelessPluginTest {
    private static final String SOURCE =
            """
            package toy;

            import io.mortise.spi.*;
            import io.mortise.spi.broker.*;
            import io.mortise.spi.protocol.*;
            import io.mortise.spi.queue.*;
            import io.mortise.spi.runtime.*;
            import io.mortise.spi.security.*;
            import java.lang.reflect.Proxy;
            import java.util.Map;
            import java.util.concurrent.*;

            public final class Careless implements ProtocolProvider, Protocol {
                private final ExecutorService loop = Executors.newSingleThreadExecutor();

                @Override public Protocol start(ProtocolContext context) throws Exception {
                    Broker broker = context.broker();
                    Topic topic = broker.topics().createAutomatically(TenantId.DEFAULT, "t")
                            .toCompletableFuture().get();
                    topic.opened().toCompletableFuture().get();
                    Partition partition = topic.partition(0);
                    var spec = new QueueSpec(TenantId.DEFAULT, "q", false, QueueOptions.DEFAULT, Map.of());
                    Queue queue = context.queues().declare(spec, loop).toCompletableFuture().get().queue();
                    if (broker.memory().responseRoom() < 0) {
                        throw new IllegalStateException("the last run's memory is still charged");
                    }
                    broker.memory().chargeResponse(1L << 50);
                    Principal user = Principal.ofBroker(TenantId.DEFAULT);
                    var session = new CompletableFuture<Session>();
                    loop.submit(() -> {
                        context.definitions().onChange((name, text) -> { });
                        context.transientDefinitions().onChange((name, text) -> { });
                        context.supervision().onBan(() -> { });
                        broker.security().onRevoked(users -> { });
                        broker.topics().onChange(loop, idle(Topics.TopicListener.class));
                        broker.memory().reserve(1, loop, idle(MemoryBudget.Holder.class));
                        broker.messages().publisher(user, "", loop, () -> { });
                        broker.messages().read(partition, 0, loop, message -> true);
                        partition.onAdvance(Partition.Visibility.COMMITTED, loop, it -> { });
                        partition.hold(0, RetentionHold.Policy.PIN, (it, from, to) -> null);
                        queue.consume(new ConsumerSpec(loop, 1, 0, true), idle(QueueListener.class));
                        queue.consumeSelected(new ConsumerSpec(loop, 1, 0, true), idle(QueueListener.class),
                                it -> true, new Selector("n = 1"));
                        queue.browse(loop, idle(QueueListener.class), it -> true, null);
                        broker.sessions().open(
                                new Sessions.SessionRequest(user, "", "id", loop, true, 0, 1, null),
                                idle(Receiver.class), (opened, refusal) -> session.complete(opened));
                    }).get();
                    loop.submit(session.get()::start).get();
                    return this;
                }

                private static <T> T idle(Class<T> type) {
                    return type.cast(Proxy.newProxyInstance(Careless.class.getClassLoader(),
                            new Class<?>[] {type}, (self, method, arguments) ->
                                    method.getDeclaringClass() == Object.class
                                            ? method.invoke(type, arguments) : null));
                }

                @Override public boolean ready() { return true; }
                @Override public void drain(long timeoutNanos) { }
                @Override public void close() { loop.close(); }
            }
            """;

    private static final String STORAGE_SOURCE =
            """
            package toy;

            import io.mortise.spi.runtime.*;
            import io.mortise.spi.storage.*;
            import java.io.IOException;

            public final class Failing implements StorageEngineProvider {
                @Override public String name() { return "failing"; }

                @Override public StorageEngine open(StorageContext context) throws IOException {
                    // The property keeps the garbage collector from closing them.
                    System.getProperties().put("careless.handles", java.util.List.of(
                            context.files().open("file", FileLayer.OpenMode.WRITE),
                            context.files().lock("lock")));
                    throw new IOException("failed after locking");
                }
            }
            """;

    @Test
    void theFilesAndLocksOfAFailedEngineAreClosed(@TempDir Path data) throws Exception {
        byte[] jar =
                TestBundle.of("failing")
                        .kind("storage", StorageEngineProvider.class.getName())
                        .provider("toy.Failing")
                        .source("toy.Failing", STORAGE_SOURCE)
                        .bytes();
        try (var broker = EmbeddedBroker.builder(data).plugins("storage-segment").start()) {
            var received = broker.plugins().receive(new ByteArrayInputStream(jar));
            assertThatThrownBy(() -> broker.plugins().install(received))
                    .hasMessageContaining("failed after locking");
            var handles = (List<?>) System.getProperties().get("careless.handles");
            assertThatThrownBy(() -> broker.plugins().start("failing"))
                    .hasMessageContaining("failed after locking");
            assertThatThrownBy(((StorageFile) requireNonNull(handles).getFirst())::size)
                    .isInstanceOf(ClosedChannelException.class);
        } finally {
            System.getProperties().remove("careless.handles");
        }
    }

    /** A callback that the kernel still held would keep the classes loaded, which the note says. */
    @Test
    void nothingOfItIsLeftAfterAStop(@TempDir Path data) throws Exception {
        byte[] jar =
                TestBundle.of("careless")
                        .imports("io.mortise.spi.queue,io.mortise.spi.security")
                        .provider("toy.Careless")
                        .source("toy.Careless", SOURCE)
                        .bytes();
        try (var broker = EmbeddedBroker.builder(data).plugins("storage-segment").start()) {
            broker.plugins().install(broker.plugins().receive(new ByteArrayInputStream(jar)));
            assertThat(broker.plugins().stop("careless").note())
                    .as(() -> broker.plugins().doctor().toString())
                    .isNull();
            broker.plugins().start("careless");
            assertThat(broker.plugins().stop("careless").note())
                    .as(() -> broker.plugins().doctor().toString())
                    .isNull();
        }
    }
}
