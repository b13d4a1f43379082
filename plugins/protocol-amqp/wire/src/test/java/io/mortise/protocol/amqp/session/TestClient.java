// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.protocol.amqp.traffic.Traffic;
import io.mortise.spi.TenantId;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Principal;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.MemoryDefinitions;
import io.mortise.spi.testing.TestMetrics;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;

import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * An open connection without a socket, and the client at its other end, who sees what was written.
 * Time passes when it is told to.
 */
public final class TestClient {
    private final EmbeddedChannel socket = new EmbeddedChannel();
    private final ReceivedFrames frames = new ReceivedFrames();
    private final TestPublisher publisher = new TestPublisher();
    private final Traffic traffic = new Traffic();
    private final TestMetrics metrics = new TestMetrics();
    private final ConnectionLoop loop;
    private final ClientConnection connection;
    private int ended;

    /**
     * @param capabilities that it says it has
     */
    public TestClient(String... capabilities) {
        this(usage(MemoryBudget.UNLIMITED), capabilities);
    }

    /** Returns what the clients of one broker share. */
    static Usage usage(MemoryBudget memory) {
        AmqpSettings settings = new AmqpSettings(1 << 20, 131_072, 3, 60, 10, 0, -1, -1, -1);
        return new Usage(settings, new Limits(new MemoryDefinitions()), memory);
    }

    TestClient(Usage usage, String... capabilities) {
        socket.freezeTime();
        // What a test does not read is garbage, not a leak.
        socket.config().setAllocator(new UnpooledByteBufAllocator(false, true));
        loop =
                new ConnectionLoop(
                        socket.eventLoop(), Counters.in(metrics), usage, new FakeClock(), traffic);
        connection = new ClientConnection(new TestConnection(socket), loop, new Ended());
        connection.authenticating(Set.of(capabilities));
        Principal ann = new Principal(TenantId.DEFAULT, "ann", false);
        connection.authenticated("ann", new Admission(ann, Admission.UNLIMITED));
        connection.tuned(3, 131_072, 60);
        connection.opened("/", publisher);
    }

    private final class Ended implements AmqpConnection.Events {
        @Override
        public void readable() {}

        @Override
        public void checkRights() {}

        @Override
        public void ended() {
            ended++;
        }
    }

    public ClientConnection connection() {
        return connection;
    }

    /** An open channel. */
    public ClientChannel channel(int number) {
        ClientChannel channel = connection.channel(number);
        channel.open();
        return channel;
    }

    /** What takes its messages. */
    TestPublisher publisher() {
        return publisher;
    }

    Traffic traffic() {
        return traffic;
    }

    ConnectionLoop loop() {
        return loop;
    }

    /** Whether its connection is read from. */
    public boolean isRead() {
        return socket.config().isAutoRead();
    }

    public boolean isConnected() {
        return socket.isOpen();
    }

    /** How often the connection's handler heard that it ended. */
    int ended() {
        return ended;
    }

    /** Lets time pass. */
    void seconds(int seconds) {
        for (int i = 0; i < seconds * ConnectionLoop.TICKS_PER_SECOND; i++) {
            socket.advanceTimeBy(1_000 / ConnectionLoop.TICKS_PER_SECOND, TimeUnit.MILLISECONDS);
            socket.runPendingTasks();
        }
    }

    /** What came since the last call; see {@link ReceivedFrames}. */
    public List<Object> received() {
        socket.runPendingTasks();
        return frames.read(socket);
    }
}
