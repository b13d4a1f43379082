// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.MemoryTopics;
import io.mortise.kernel.delivery.SessionStorage;
import io.mortise.kernel.delivery.StallingFollower;
import io.mortise.kernel.held.BrokerHeldMessages;
import io.mortise.kernel.held.HeldLimits;
import io.mortise.kernel.postings.Postings;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.state.StateFollower;
import io.mortise.kernel.state.StateFollower.Progress;
import io.mortise.kernel.state.StateLog;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Sessions.Will;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Subscription.RetainHandling;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.storage.KeyValueSpace;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.VolatileFileLayer;
import io.mortise.spi.testing.stubs.MemoryBudgetStub;
import io.mortise.spi.testing.stubs.SecurityStub;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;

/** Sessions over topics in memory, on one thread, with loops that are turns of one scheduler. */
final class World {
    final FakeClock clock = new FakeClock();
    final FakeScheduler scheduler = new FakeScheduler(clock);
    final SessionStorage storage;

    /** The same, where it is in memory. */
    final MemoryTopics topics;

    final Set<String> denied = new HashSet<>();
    final Map<String, Long> counters = new HashMap<>();
    final List<Executor> loops = new ArrayList<>();
    final Random random;
    int accessChecks;
    final Metrics metrics = new Counters();

    /** The broker node through which most clients connect, or null. */
    @Nullable SimulatedBrokerNode node;

    /** The clients of the active node, while there is a broker node. */
    private final List<Client> direct = new ArrayList<>();

    /** What a crash loses is no leak. */
    private final ByteBufAllocator buffers = new UnpooledByteBufAllocator(false, true);

    private final VolatileFileLayer postingsFiles = new VolatileFileLayer();

    private final boolean holdsMessages;
    private long lastProducerId;
    private @Nullable Standby standby;
    private @Nullable KeyValueSpace activeIndex;
    DeliveryServices services;
    SessionRegistry registry;

    /** While set, the memory budget refuses new state. */
    boolean memoryIsLow;

    /** While set, the active node finds every tenant at its quota of stored bytes. */
    boolean storageIsFull;

    /** The same for the broker node. */
    boolean storageIsFullOnBrokerNode;

    /** While set, some clients connect to the active node although there is a broker node. */
    boolean mixesNodes;

    World(long seed) {
        this(seed, (clock, scheduler, same) -> new MemoryTopics(scheduler));
    }

    World(long seed, SessionStorage.Factory factory) {
        this(seed, factory, false);
    }

    /** With {@code holdsMessages}, the storage must have the kernel's own partitions. */
    World(long seed, SessionStorage.Factory factory, boolean holdsMessages) {
        this.holdsMessages = holdsMessages;
        storage = factory.open(clock, scheduler, seed);
        topics = storage instanceof MemoryTopics memory ? memory : new MemoryTopics(scheduler);
        random = new Random(seed);
        for (int i = 0; i < 3; i++) {
            loops.add(new Loop());
        }
        activeIndex = storage.index();
        start(newNode(activeIndex), () -> {});
    }

    private final class Loop implements Executor {
        @Override
        public void execute(Runnable task) {
            scheduler.execute(task);
        }
    }

    /** Adds a broker node. The active node restarts, as it does not take registrations. */
    World withBrokerNode() {
        node = new SimulatedBrokerNode(this);
        crash();
        return this;
    }

    SimulatedBrokerNode node() {
        return Objects.requireNonNull(node);
    }

    /** Returns the scheduler of clients, whose tasks outlive a failover. */
    Scheduler clientScheduler() {
        return node == null ? scheduler : node.scheduler;
    }

    DeliveryServices newServices(
            Topics of, Scheduler on, VolatileFileLayer files, MemoryBudget memory) {
        // so small that even short histories meet them
        Postings postings = new Postings(of, on, files, metrics, 2, 2_000);
        Refusal full = new Refusal(Reason.QUOTA_EXCEEDED, "the storage is full");
        boolean active = on.equals(scheduler);
        return new DeliveryServices(
                of,
                new Rules(),
                clock,
                on,
                buffers,
                postings,
                memory,
                _ -> (active ? storageIsFull : storageIsFullOnBrokerNode) ? full : null);
    }

    /** The components of one node. */
    private record Node(DeliveryServices services, QueueRegistry queues, SessionRegistry sessions) {
        List<StateLog<?>> stateLogs() {
            List<StateLog<?>> logs = new ArrayList<>(sessions.stateLogs());
            logs.add(queues.stateLog());
            return logs;
        }
    }

    private record Standby(Node node, StallingFollower follower, @Nullable KeyValueSpace index) {}

    /** Makes each later crash a failover to a node that has followed the state logs. */
    World withPassiveNode() {
        follow(storage.index() == null ? null : new ForgetfulSpace());
        return this;
    }

    private void follow(@Nullable KeyValueSpace index) {
        Node passive = newNode(index);
        var follower =
                new StallingFollower(passive.stateLogs(), passive.services(), random.nextLong());
        standby = new Standby(passive, follower, index);
    }

    private Node newNode(@Nullable KeyValueSpace index) {
        DeliveryServices own =
                newServices(storage.topics(), scheduler, postingsFiles, new Memory());
        if (holdsMessages) {
            own =
                    own.with(
                            new BrokerHeldMessages(
                                    own,
                                    () -> CompletableFuture.completedFuture(++lastProducerId),
                                    new HeldLimits(1_000, 1_000, 64 << 20),
                                    metrics));
        }
        var queues = new QueueRegistry(own, metrics, 1);
        return new Node(
                own,
                queues,
                new SessionRegistry(own, queues, random, metrics, index, SessionMetadata.EMPTY));
    }

    /** Starts the passive node if it can take over, and lets the other node follow it. */
    private void failOver(Standby next, Runnable beforeRecovery) {
        KeyValueSpace formerIndex = activeIndex;
        activeIndex = next.index();
        if (next.follower().tryStop()) {
            assertEqualsFreshReplay(next.node());
            start(next.node(), beforeRecovery);
        } else {
            start(newNode(activeIndex), beforeRecovery);
        }
        follow(formerIndex);
    }

    private void assertEqualsFreshReplay(Node followed) {
        Node fresh = newNode(null);
        for (Node each : List.of(followed, fresh)) {
            var follower = new StateFollower(each.stateLogs(), each.services(), Topic::partition);
            follower.start();
            for (int i = 0; i < 100 && follower.progress() != Progress.CURRENT; i++) {
                run(10);
            }
            assertThat(follower.progress()).isEqualTo(Progress.CURRENT);
            assertThat(follower.stop()).isDone();
        }
        assertThat(contents(followed.sessions())).isEqualTo(contents(fresh.sessions()));
    }

    /** Returns the encoded sessions and the positions of the retained messages, by key. */
    private static Map<String, String> contents(SessionRegistry of) {
        Map<String, String> contents = new TreeMap<>();
        var codec = new SessionEvents(new GroupMembers());
        Set<String> keys = new HashSet<>();
        of.log().eachKey(keys::add);
        for (String key : keys) {
            ByteBuf encoded = Unpooled.buffer();
            if (of.log().with(key, it -> it != null && codec.encode(key, it, encoded))) {
                // The order of the positions depends on the history of their hash table.
                StoredSession copy = codec.decode(key, encoded);
                copy.positions.forEach(
                        (partition, at) ->
                                contents.put(key + partition, at.offset + " " + at.finished()));
                copy.positions.clear();
                codec.encode(key, copy, encoded.clear());
                contents.put("session " + key, ByteBufUtil.hexDump(encoded));
            }
        }
        var retained = (RetainedStore) of.copies();
        for (RetainedMessage each :
                retained.administered(TenantId.DEFAULT, new AddressFilter("#"), null).messages()) {
            contents.put("retained " + each.key, each.offset() + " at " + each.storedAt);
        }
        contents.put("count", retained.count() + " " + of.log().tally(0) + " " + of.log().tally(1));
        return contents;
    }

    private void start(Node active, Runnable beforeRecovery) {
        services = active.services();
        QueueRegistry queues = active.queues();
        SessionRegistry made = active.sessions();
        made.limitRecoveryWait();
        if (services.held() instanceof BrokerHeldMessages held) {
            held.resume();
        }
        registry = made;
        if (node != null) {
            node.register();
        }
        beforeRecovery.run();
        boolean[] started = new boolean[1];
        queues.start().thenCompose(done -> made.start()).thenRun(() -> started[0] = true);
        run(200);
        if (!started[0]) {
            throw new AssertionError("sessions did not start");
        }
        if (services.held() instanceof BrokerHeldMessages held) {
            held.startRounds(made.copies());
        }
        if (node != null) {
            node.reconnect();
            run(10);
        }
    }

    /** The process dies: what was not durable is gone, and so is every task. */
    void crash() {
        crash(() -> {});
    }

    /** Like {@link #crash()}, and runs a step before the new registry recovers its sessions. */
    void crash(Runnable beforeRecovery) {
        direct.forEach(it -> it.closed(NodeStream.BROKEN));
        direct.clear();
        scheduler.clear();
        storage.crash();
        postingsFiles.crash();
        for (int i = 0; i < loops.size(); i++) {
            loops.set(i, new Loop());
        }
        if (standby == null) {
            start(newNode(storage.index()), beforeRecovery);
        } else {
            failOver(standby, beforeRecovery);
        }
    }

    void close() {
        scheduler.clear();
        storage.close();
    }

    void run(long millis) {
        scheduler.advanceNanos(millis * 1_000_000);
    }

    Client connect(String id) {
        return connect(id, true, 0, 100, null);
    }

    Client connect(
            String id, boolean cleanStart, long expirySeconds, int window, @Nullable Will will) {
        Client client = new Client(this, window);
        if (node == null || (mixesNodes && random.nextInt(4) == 0)) {
            openDirectly(client, id, cleanStart, expirySeconds, will);
        } else {
            Executor loop = node.loops.get(random.nextInt(node.loops.size()));
            client.open(node.sessions, id, loop, cleanStart, expirySeconds, will);
        }
        return client;
    }

    void openDirectly(
            Client client, String id, boolean cleanStart, long expirySeconds, @Nullable Will will) {
        client.open(
                registry,
                id,
                loops.get(random.nextInt(loops.size())),
                cleanStart,
                expirySeconds,
                will);
        if (node != null) {
            direct.add(client);
        }
    }

    /** Connects to the active node with a persistent session, and starts delivery. */
    Client connectedDirectly(String id) {
        Client client = new Client(this, 100);
        openDirectly(client, id, false, 100_000, null);
        run(50);
        awaitAnswer(client);
        client.session().start();
        return client;
    }

    /** Waits longer for a broker node, since a takeover that is lost with a stream is repeated. */
    void awaitAnswer(Client client) {
        for (int i = 0; node != null && i < 20 && !client.isAnswered(); i++) {
            run(50);
        }
    }

    /** Makes reads of a topic go to its storage and take time, as they do after a restart. */
    void evict(String topic) {
        Objects.requireNonNull(topics.named(topic))
                .partitions()
                .forEach(partition -> partition.cold = true);
    }

    /** Connects, and starts delivery. */
    Client connected(String id) {
        return connected(id, true, 0, 100);
    }

    Client connected(String id, boolean cleanStart, long expirySeconds, int window) {
        Client client = connect(id, cleanStart, expirySeconds, window, null);
        run(50);
        awaitAnswer(client);
        client.session().start();
        return client;
    }

    /** A new client with one subscription. */
    Client subscribed(String id, String filter, int qos) {
        Client client = connected(id);
        client.subscribe(filter, qos);
        return client;
    }

    static Message message(String address, String payload, int qos) {
        return message(address, payload, qos, false, -1);
    }

    static Message message(
            String address, String payload, int qos, boolean retained, long expirySeconds) {
        return new Message(
                Address.of(address),
                Unpooled.copiedBuffer(payload, UTF_8),
                List.of(),
                (byte) qos,
                retained,
                expirySeconds);
    }

    static Subscription subscription(String filter, int qos) {
        return new Subscription(
                new AddressFilter(filter), qos, false, false, RetainHandling.SEND, 0);
    }

    private final class Memory implements MemoryBudgetStub {
        @Override
        public @Nullable Refusal admit(String what) {
            return memoryIsLow ? new Refusal(Reason.QUOTA_EXCEEDED, what) : null;
        }

        @Override
        public Reservation reserve(long bytes, Executor loop, Holder holder) {
            return UNLIMITED.reserve(bytes, loop, holder);
        }

        @Override
        public @Nullable Registration tryReserve(long bytes) {
            return UNLIMITED.tryReserve(bytes);
        }

        @Override
        public Registration charge(long bytes) {
            return UNLIMITED.charge(bytes);
        }
    }

    private final class Rules implements SecurityStub {
        @Override
        public void authenticate(
                Credentials credentials, Executor executor, AuthenticationCallback callback) {
            Admission anybody = new Admission(Principal.ANONYMOUS, Admission.UNLIMITED);
            executor.execute(() -> callback.completed(anybody, null));
        }

        @Override
        public boolean allowed(
                Principal principal,
                String host,
                Operation operation,
                ResourceType type,
                String name) {
            accessChecks++;
            return !denied.contains(operation + " " + name);
        }

        @Override
        public long version() {
            return denied.hashCode(); // a test only adds
        }

        @Override
        public Registration onRevoked(RevocationListener listener) {
            return () -> {};
        }
    }

    private final class Counters implements Metrics {
        @Override
        public Counter counter(String name, String help, String... labels) {
            return new Counter() {
                @Override
                public void add(long amount) {
                    counters.merge(name, amount, Long::sum);
                }

                @Override
                public long value() {
                    return counters.getOrDefault(name, 0L);
                }
            };
        }

        @Override
        public Registration gauge(
                String name, String help, DoubleSupplier value, String... labels) {
            return () -> {};
        }

        @Override
        public Timer timer(String name, String help, String... labels) {
            return nanos -> {};
        }
    }

    /** Payloads that count from {@code from} up to, and without, {@code to}. */
    static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }
}
