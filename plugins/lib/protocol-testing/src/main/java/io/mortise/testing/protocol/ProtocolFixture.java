// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.testing.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.Await;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import io.netty.util.ResourceLeakDetector.Level;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * What a protocol supplies to {@link ProtocolTck}, and the broker and clients that the checks use.
 * All checks of a class share one broker, and each has its own tenants.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class ProtocolFixture {
    /** The period during which a test verifies that an event does not occur. */
    static final Duration QUIET = Duration.ofSeconds(1);

    /** The timeout for an expected event. */
    static final Duration WAIT = Duration.ofMinutes(1);

    private final Deque<ProtocolClient> clients = new ArrayDeque<>();
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private TestBroker broker;
    private LeakRecorder leaks;

    ProtocolFixture() {}

    /**
     * Returns the plugin's bundle, which the kit installs into a running broker.
     *
     * @param scratch an empty directory, in case the bundle has to be built
     */
    protected abstract Path bundle(Path scratch) throws Exception;

    /** Returns the name of the plugin's listener. */
    protected abstract String listener();

    /**
     * Connects a client. A refused login is an exception, either here or when the client is first
     * used. May be called on any thread.
     *
     * @param login the credentials, or null for an anonymous client
     */
    protected abstract ProtocolClient connect(InetSocketAddress address, @Nullable Login login)
            throws Exception;

    /**
     * Creates what clients need besides a new topic, such as a queue. The kit's rules apply to the
     * topic and to the queue of the same name.
     *
     * @param owner a user with all rights in the topic's tenant
     */
    protected void prepare(InetSocketAddress address, Login owner, String topic) throws Exception {}

    /**
     * Returns the checks that the protocol's model does not allow, each with the reason. They are
     * reported as skipped. Without {@link Check#TENANT_OF_SUBSCRIBER}, the checks that are not
     * about subscribers only publish.
     */
    protected Map<Check, String> unsupported() {
        return Map.of();
    }

    /** Starts the broker. A subclass may change its settings, or start a cluster. */
    protected Deployment start(EmbeddedBroker.Builder builder) throws Exception {
        EmbeddedBroker single = builder.start();
        return new Deployment(single, single);
    }

    /** Returns how long a changed rule or quota may take to have an effect. */
    protected Duration patience() {
        return WAIT;
    }

    /** Returns the bytes of live objects on the heap, which includes those of the clients. */
    protected long liveHeapBytes() {
        // The serial collector removes all dead objects only in every fourth full collection.
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            least =
                    Math.min(
                            least,
                            ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        return least;
    }

    @BeforeAll
    final void startBroker(@TempDir Path folder) throws Exception {
        Level level = ResourceLeakDetector.getLevel();
        resources.push(() -> ResourceLeakDetector.setLevel(level));
        ResourceLeakDetector.setLevel(Level.PARANOID);
        leaks = new LeakRecorder();
        resources.push(leaks);
        ResourceLeakDetector.setLevel(Level.DISABLED);
        Path bundle = bundle(Files.createDirectory(folder.resolve("bundle")));
        broker = new TestBroker(folder.resolve("data"), bundle, listener(), this::start);
        resources.push(broker);
    }

    @AfterEach
    final void endCheck() {
        broker.disk().set(ControlledDisk.Mode.WORKING);
        broker.proxy().split(false);
        broker.proxy().since(0).forEach(link -> link.stall(false));
        closeClients();
        broker.proxy().reset();
    }

    @AfterAll
    final void stopBroker() throws Exception {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }

    /** Skips the check if it is unsupported, and otherwise makes sure that the plugin runs. */
    final void begin(Check check) throws Exception {
        String reason = unsupported().get(check);
        if (reason != null) {
            assertThat(reason).as("the reason why %s is unsupported", check).isNotBlank();
            abort(check + " is unsupported: " + reason);
        }
        // The record of a tracked buffer refers to the classes that were on the stack when it was
        // allocated, which would keep the plugin's class loader alive.
        ResourceLeakDetector.setLevel(check == Check.UNLOADING ? Level.DISABLED : Level.PARANOID);
        broker.install();
    }

    final boolean hasSubscribers() {
        return !unsupported().containsKey(Check.TENANT_OF_SUBSCRIBER);
    }

    final TestBroker broker() {
        return broker;
    }

    final LeakRecorder leakRecorder() {
        return leaks;
    }

    /** Returns the memory of live objects and of Netty's buffers, without the broker's caches. */
    final long usedMemoryBytes() {
        long heapBytes = liveHeapBytes();
        // Channels use the pooled allocator. Its chunks may have room from earlier tests, so only
        // their pinned bytes show growth. A plugin may also use Netty's other shared allocators.
        return heapBytes
                + PooledByteBufAllocator.DEFAULT.pinnedDirectMemory()
                + Stream.of(UnpooledByteBufAllocator.DEFAULT, ByteBufAllocator.DEFAULT)
                        .filter(it -> !(it instanceof PooledByteBufAllocator))
                        .distinct()
                        .mapToLong(
                                it ->
                                        ((ByteBufAllocatorMetricProvider) it)
                                                .metric()
                                                .usedDirectMemory())
                        .sum();
    }

    /** Creates topics in a tenant, and returns a user with all rights on them. */
    final Login createTopics(Tenant tenant, String... topics) throws Exception {
        Login owner = tenant.createUser("owner");
        for (String topic : topics) {
            tenant.createTopic(topic);
            prepare(broker.proxy().address(), owner, topic);
        }
        return owner;
    }

    /** Connects a client that is closed at the end of the check. */
    final ProtocolClient client(Login login) throws Exception {
        ProtocolClient client = connect(broker.proxy().address(), login);
        clients.push(client);
        return client;
    }

    final Subscriber subscriber(Login login, String topic) throws Exception {
        ProtocolClient client = client(login);
        client.subscribe(topic);
        return new Subscriber(client);
    }

    final void closeClients() {
        while (!clients.isEmpty()) {
            clients.pop().close();
        }
    }

    /** Returns true if a new client can log in and publish. */
    final boolean canPublish(@Nullable Login login, String topic, String text) throws Exception {
        LoopbackProxy proxy = broker.proxy();
        int mark = proxy.mark();
        Attempt.Action publish =
                () -> {
                    try (ProtocolClient client = connect(proxy.address(), login)) {
                        client.publish(topic, text);
                    }
                };
        try (var attempt = new Attempt(publish)) {
            // A client may answer a refusal by reconnecting, so its connection is closed twice.
            Await.until(
                    "the broker to accept or refuse a new client",
                    () ->
                            attempt.isDone()
                                    || proxy.since(mark).stream()
                                                    .filter(LoopbackProxy.Link::isClosedByBroker)
                                                    .count()
                                            > 1);
            return attempt.succeedsWithin(QUIET);
        }
    }

    static boolean succeeds(Attempt.Action action) throws InterruptedException {
        try (var attempt = new Attempt(action)) {
            Await.until("the broker's answer", attempt::isDone);
            return attempt.succeedsWithin(Duration.ZERO);
        }
    }

    /** Repeats a trial until it returns true, because rules and quotas apply after a moment. */
    final void eventually(String expectation, Callable<Boolean> trial) throws Exception {
        long deadline = System.nanoTime() + patience().toNanos();
        while (!trial.call()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("Expected that " + expectation);
            }
            Thread.sleep(100);
        }
    }
}
