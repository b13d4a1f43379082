// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.MessageReader;
import io.mortise.spi.broker.Messages;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Publisher;
import io.mortise.spi.broker.Records;
import io.mortise.spi.broker.Sessions;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.plugin.Definitions;
import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.protocol.ConnectionAcceptor;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.queue.Queues;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.security.AccessControl;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;
import io.mortise.spi.testing.stubs.BrokerStub;
import io.mortise.spi.testing.stubs.ProtocolContextStub;
import io.mortise.spi.testing.stubs.PublisherStub;
import io.mortise.spi.testing.stubs.SecurityStub;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * An in-memory, single-node broker for testing protocol plugins. It accepts every declaration,
 * authenticates every client under the name it gives, and allows every operation. Messages are
 * routed to queues and are not stored in logs. The broker uses a fake clock, which does not advance
 * by itself.
 */
public final class MemoryBroker implements ProtocolContextStub, BrokerStub, Messages, SecurityStub {
    private boolean starting;
    private final MemoryDefinitions definitions = new MemoryDefinitions();
    private final MemoryAccessControl access = new MemoryAccessControl();
    private final MemoryTopics topics = new MemoryTopics();
    private final MemoryQueues queues = new MemoryQueues();
    private final TestMetrics metrics = new TestMetrics();
    private final List<String> published = new ArrayList<>();
    private final FakeClock clock = new FakeClock();
    private final FakeScheduler scheduler = new FakeScheduler(clock);

    /** Returns the addresses of the messages published since the last call. */
    public synchronized List<String> published() {
        List<String> all = List.copyOf(published);
        published.clear();
        return all;
    }

    private synchronized void publish(TenantId tenant, Message message) {
        published.add(message.address().toString());
        queues.publish(tenant, message);
        message.payload().release();
    }

    private final class MemoryPublisher implements PublisherStub {
        private final TenantId tenant;

        MemoryPublisher(TenantId tenant) {
            this.tenant = tenant;
        }

        @Override
        public void publish(Message message, @Nullable PublishCallback callback) {
            MemoryBroker.this.publish(tenant, message);
            if (callback != null) {
                callback.completed(null);
            }
        }

        @Override
        public void publishAuthorized(Message message, PublishCallback callback) {
            publish(message, callback);
        }

        @Override
        public boolean publishable() {
            return true;
        }

        @Override
        public void close() {}
    }

    @Override
    public Broker broker() {
        return this;
    }

    @Override
    public Queues queues() {
        return queues;
    }

    @Override
    public Definitions definitions() {
        return definitions;
    }

    @Override
    public AccessControl accessControl() {
        return access;
    }

    @Override
    public Registration listen(ListenerSpec spec, ConnectionAcceptor acceptor) {
        throw new UnsupportedOperationException("MemoryBroker does not support listeners");
    }

    @Override
    public String pluginId() {
        return "memory";
    }

    @Override
    public PluginConfig config() {
        return new PluginConfig(Map.of());
    }

    @Override
    public Clock clock() {
        return clock;
    }

    @Override
    public FakeScheduler scheduler() {
        return scheduler;
    }

    @Override
    public RandomGenerator random() {
        return new Random(1);
    }

    @Override
    public TestMetrics metrics() {
        return metrics;
    }

    @Override
    public Topics topics() {
        return topics;
    }

    @Override
    public Sessions sessions() {
        throw new UnsupportedOperationException("MemoryBroker does not support sessions");
    }

    @Override
    public Messages messages() {
        return this;
    }

    @Override
    public Publisher publisher(
            Principal principal, String host, Executor loop, Runnable publishable) {
        if (starting) {
            throw new RefusedException(Reason.NOT_READY, "publishing is not possible yet");
        }
        return new MemoryPublisher(principal.tenant());
    }

    /** Simulates a broker that is starting. While the value is true, opening a publisher fails. */
    public void starting(boolean value) {
        starting = value;
    }

    @Override
    public MessageReader read(Partition partition, long offset, Executor loop, Listener listener) {
        throw new UnsupportedOperationException("MemoryBroker does not support reading partitions");
    }

    @Override
    public Security security() {
        return this;
    }

    @Override
    public String clusterId() {
        return "memory";
    }

    @Override
    public Node self() {
        return new Node(1, List.of());
    }

    @Override
    public List<Node> nodes() {
        return List.of(self());
    }

    @Override
    public Loss lastLoss() {
        return Loss.NONE;
    }

    @Override
    public CompletionStage<ProducerIdBlock> allocateProducerIds() {
        throw new UnsupportedOperationException("MemoryBroker does not allocate producer IDs");
    }

    @Override
    public void authenticate(
            Credentials credentials, Executor executor, AuthenticationCallback callback) {
        Principal principal =
                new Principal(TenantId.DEFAULT, String.valueOf(credentials.username()), false);
        executor.execute(
                () -> callback.completed(new Admission(principal, Admission.UNLIMITED), null));
    }

    @Override
    public boolean allowed(
            Principal principal, String host, Operation operation, ResourceType type, String name) {
        return true;
    }

    @Override
    public long version() {
        return 0;
    }

    @Override
    public Registration onRevoked(RevocationListener listener) {
        return () -> {};
    }

    @Override
    public @Nullable Records records() {
        return null;
    }
}
