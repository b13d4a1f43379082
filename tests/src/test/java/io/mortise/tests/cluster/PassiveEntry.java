// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.broker.EmbeddedBroker.Builder;
import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.ClusterConfig;
import io.mortise.kernel.config.ConfigException;
import io.mortise.kernel.config.ConnectorsRole;
import io.mortise.kernel.config.ListenerConfig;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs a protocol test through a passive node of a cluster. The broker that the test has configured
 * becomes the active one of three nodes, and advertises the ports of a passive one. The test and
 * its clients therefore use those ports without knowing it.
 *
 * <p>This applies to all tests if the environment variable {@value #VARIABLE} is {@code true}, and
 * otherwise to the classes that are extended with this one. With the value {@code broker}, or the
 * extension {@link OfBrokerNode}, the clients enter through a broker node instead.
 */
public class PassiveEntry implements BeforeAllCallback, AfterAllCallback {
    public static final String VARIABLE = "MORTISE_TEST_PASSIVE_ENTRY";

    private static final String HOST = "127.0.0.1";
    private static final int SIZE = 3;
    private static final int MAX_ELECTIONS = 20;

    /** Without {@code amqp-prometheus}, on which each node reports only its own figures. */
    private static final Set<String> LISTENERS =
            Set.of("mqtt", "kafka", "amqp", "amqp-management", "rocketmq", "rocketmq-grpc");

    /** The last cluster of each data directory, whose other nodes a restart needs again. */
    private static final Map<Path, Nodes> CLUSTERS = new ConcurrentHashMap<>();

    private static volatile @Nullable PassiveEntry extension;

    /** Runs a test class through a broker node. */
    public static final class OfBrokerNode extends PassiveEntry {}

    private static boolean usesBrokerNode() {
        return extension instanceof OfBrokerNode || "broker".equals(System.getenv(VARIABLE));
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        extension = this;
    }

    @Override
    public void afterAll(ExtensionContext context) {
        extension = null;
    }

    /** Starts a broker, as a single node unless the tests enter through a passive one. */
    public static EmbeddedBroker start(Builder builder) throws IOException, InterruptedException {
        boolean wanted =
                extension != null
                        || usesBrokerNode()
                        || Boolean.parseBoolean(System.getenv(VARIABLE));
        return wanted ? startInCluster(builder) : builder.start();
    }

    /** Returns the metrics of a broker, followed by those of its broker node if it has one. */
    public static String metrics(EmbeddedBroker broker) {
        return CLUSTERS.values().stream()
                .filter(it -> it.running.size() > SIZE && it.running.getFirst().equals(broker))
                .map(it -> it.running.getLast().administration().metrics())
                .reduce(broker.administration().metrics(), String::concat);
    }

    /** Returns the broker node through which the clients of an active node enter. */
    public static EmbeddedBroker brokerNodeOf(EmbeddedBroker active) {
        return CLUSTERS.values().stream()
                .filter(it -> it.running.size() > SIZE && it.running.getFirst().equals(active))
                .map(it -> it.running.getLast())
                .findFirst()
                .orElseThrow();
    }

    /** Starts a broker as the active node of a cluster. Closing it closes the other nodes. */
    public static EmbeddedBroker startInCluster(Builder builder)
            throws IOException, InterruptedException {
        // Ratis' followers append on the common pool, whose only worker a test may occupy.
        ForkJoinPool common = ForkJoinPool.commonPool();
        common.setParallelism(Math.max(common.getParallelism(), 8));
        Path data = (Path) Objects.requireNonNull(get(builder, "data"));
        Nodes earlier = CLUSTERS.get(data);
        Path others;
        if (earlier != null && Files.exists(data.resolve("cluster"))) {
            earlier.stopped.join();
            others = earlier.others;
        } else {
            others = Files.createTempDirectory("passive-nodes");
            Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(others)));
        }
        var nodes = new Nodes(builder, data, others);
        CLUSTERS.put(data, nodes);
        return nodes.start();
    }

    private static BrokerConfig defaults() {
        try {
            return BrokerConfig.defaults();
        } catch (ConfigException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void delete(Path folder) {
        try (Stream<Path> files = Files.walk(folder)) {
            files.sorted(Comparator.reverseOrder()).forEach(it -> it.toFile().delete());
        } catch (IOException | UncheckedIOException e) {
            System.err.println("Cannot delete " + folder + ": " + e);
        }
    }

    /** The three nodes that stand in for one broker. */
    private static final class Nodes {
        final CompletableFuture<Void> stopped = new CompletableFuture<>();
        private final int entry = usesBrokerNode() ? SIZE : 1;
        private final Builder original;
        private final Path data;
        private final Path others;
        private final BrokerConfig config;
        private final Map<String, Integer> entryPorts = new HashMap<>();
        private final List<Peer> peers =
                IntStream.range(0, SIZE)
                        .mapToObj(id -> new Peer(id, HOST, FreePorts.range(2)))
                        .toList();
        private final List<EmbeddedBroker> running = new ArrayList<>();

        Nodes(Builder original, Path data, Path others) {
            this.others = others;
            this.original = original;
            this.data = data;
            this.config = get(original, "config") instanceof BrokerConfig own ? own : defaults();
            Map<?, ?> fixedPorts = (Map<?, ?>) Objects.requireNonNull(get(original, "ports"));
            var names = new TreeSet<>(LISTENERS);
            names.addAll(config.listeners().keySet());
            for (String name : names) {
                ListenerConfig listener = config.listener(name);
                int fixed = fixedPorts.get(name) instanceof Integer port ? port : listener.port();
                if (listener.enabled() && !listener.protocol().equals(ListenerConfig.ADMIN)) {
                    // RocketMQ also opens the port two below its own.
                    entryPorts.put(name, fixed == 0 ? FreePorts.range(3) + 2 : fixed);
                }
            }
        }

        EmbeddedBroker start() throws IOException, InterruptedException {
            try {
                for (int id = 0; id < SIZE; id++) {
                    running.add(builder(id).start());
                }
                electFirst();
                EmbeddedBroker first = running.getFirst();
                if (entry == SIZE) {
                    running.add(builder(entry).start());
                    // A node without listeners is not listed. A kit installs its protocol later.
                    Await.until(
                            "the broker node",
                            () ->
                                    first.endpoints().isEmpty()
                                            || !first.broker().brokerNodes().isEmpty());
                }
                Await.until(
                        "the ports of the passive node",
                        () -> running.get(entry).endpoints().size() >= first.endpoints().size());
                System.out.println(
                        "Clients enter through a "
                                + (entry == SIZE ? "broker" : "passive")
                                + " node");
                first.terminated().whenCompleteAsync((_, _) -> stop());
                return first;
            } catch (IOException | InterruptedException | RuntimeException | Error failed) {
                stop();
                throw failed;
            }
        }

        private void electFirst() throws IOException, InterruptedException {
            for (int i = 0; i < MAX_ELECTIONS; i++) {
                int active = awaitActive();
                if (active == 0) {
                    return;
                }
                running.get(active).close();
                running.set(active, builder(active).start());
            }
            throw new AssertionError("The first node won none of " + MAX_ELECTIONS + " elections");
        }

        private int awaitActive() {
            Await.until(
                    "an active node with all others in sync",
                    () ->
                            running.stream()
                                    .anyMatch(
                                            it ->
                                                    it.isActive()
                                                            && it.broker()
                                                                            .replicas()
                                                                            .inSync()
                                                                            .size()
                                                                    == SIZE));
            return IntStream.range(0, SIZE)
                    .filter(id -> running.get(id).isActive())
                    .findFirst()
                    .orElse(0);
        }

        private void stop() {
            running.reversed().forEach(EmbeddedBroker::close);
            stopped.complete(null);
        }

        private Builder builder(int id) {
            Builder builder = EmbeddedBroker.builder(id == 0 ? data : others.resolve("node" + id));
            for (String name :
                    List.of(
                            "home",
                            "installation",
                            "keys",
                            "users",
                            "bundles",
                            "classPathPlugins",
                            "heap",
                            "clock")) {
                set(builder, name, get(original, name));
            }
            if (id == 0) {
                set(builder, "aroundLogs", get(original, "aroundLogs"));
            }
            Map<String, ListenerConfig> listeners = new HashMap<>(config.listeners());
            listeners.keySet().forEach(name -> builder.port(name, 0));
            entryPorts.forEach(
                    (name, port) -> {
                        ListenerConfig listener = config.listener(name);
                        builder.port(name, id == entry ? port : 0);
                        if (id == 0 && listener.advertised() == null) {
                            listeners.put(
                                    name,
                                    with(
                                            listener,
                                            "advertised",
                                            new ListenerConfig.Advertised(HOST, port)));
                        }
                    });
            // The first node has the shortest timeout, and so usually wins the election.
            var cluster =
                    id == SIZE
                            ? ClusterConfig.ofBrokerNode(peers, null, ConnectorsRole.NONE)
                            : new ClusterConfig(
                                    peers, null, id == 0 ? 4_000 : 9_000, 1 << 30, 100 << 20);
            return builder.config(
                    with(
                            with(with(config, "nodeId", id), "cluster", cluster),
                            "listeners",
                            listeners));
        }
    }

    private static @Nullable Object get(Builder builder, String name) {
        try {
            return field(name).get(builder);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot read the builder's " + name, e);
        }
    }

    private static void set(Builder builder, String name, @Nullable Object value) {
        try {
            field(name).set(builder, value);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot set the builder's " + name, e);
        }
    }

    private static Field field(String name) throws NoSuchFieldException {
        Field field = Builder.class.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    /** Returns a copy of a record in which one component is replaced. */
    @SuppressWarnings("unchecked") // The constructor is that of the record's own class.
    private static <R extends Record> R with(R record, String name, Object value) {
        RecordComponent[] components = record.getClass().getRecordComponents();
        Object[] values = new Object[components.length];
        try {
            for (int i = 0; i < values.length; i++) {
                values[i] =
                        components[i].getName().equals(name)
                                ? value
                                : components[i].getAccessor().invoke(record);
            }
            Class<?>[] types =
                    Arrays.stream(components)
                            .map(RecordComponent::getType)
                            .toArray(Class<?>[]::new);
            return (R) record.getClass().getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot copy " + record.getClass(), e);
        }
    }
}
