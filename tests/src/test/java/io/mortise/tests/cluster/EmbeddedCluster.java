// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.cli.Main;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.process.KafkaRead;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringSerializer;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The members of a cluster in this JVM, three at first, for tests that need no kill or that inject
 * faults.
 */
public final class EmbeddedCluster implements AutoCloseable {
    public static final List<Integer> NODES = List.of(0, 1, 2);

    private static final List<String> PLUGINS =
            List.of(
                    "storage-segment",
                    "storage-memory",
                    "storage-rocksdb",
                    "protocol-kafka",
                    "protocol-mqtt",
                    "protocol-amqp");

    private final Path folder;
    private final String config;
    private final BiConsumer<Integer, EmbeddedBroker.Builder> customizer;
    private final Map<Integer, Integer> peerPorts = new HashMap<>();
    private final Map<Integer, String> ownConfigs = new HashMap<>();
    private String settings = "";
    private int lastListedId = NODES.getLast();

    /** Longer than the default, to avoid elections while other tests take the processors. */
    private int electionTimeoutMillis = 2_000;

    private final Map<Integer, Integer> kafkaPorts = new ConcurrentSkipListMap<>();
    private final Map<Integer, EmbeddedBroker> running = new TreeMap<>();

    /**
     * Prepares the nodes, with further sections of mortise.yaml, where {@code $NODE} is the node
     * id.
     */
    EmbeddedCluster(Path folder, String config) {
        this(folder, config, (_, _) -> {});
    }

    /** Like the other constructor, and changes the builder of each node before it starts. */
    public EmbeddedCluster(
            Path folder, String config, BiConsumer<Integer, EmbeddedBroker.Builder> customizer) {
        this.folder = folder;
        this.config = config;
        this.customizer = customizer;
        NODES.forEach(id -> kafkaPorts.put(id, FreePorts.next()));
    }

    /** Gives the nodes that start from now on new ports in {@code cluster.peers}. */
    void choosePeerPorts() {
        peerPorts.clear();
    }

    /** Adds further nodes to {@code cluster.peers} of those that start from now on. */
    void listNodesUpTo(int id) {
        lastListedId = id;
    }

    /** Returns {@code cluster.peers} of a node: the founders, and all nodes up to itself. */
    String peers(int nodeId) {
        return IntStream.rangeClosed(0, Math.max(nodeId, lastListedId))
                .mapToObj(
                        id ->
                                id
                                        + "@127.0.0.1:"
                                        + peerPorts.computeIfAbsent(id, _ -> FreePorts.range(2)))
                .collect(Collectors.joining(", "));
    }

    /** Sets further sections of one node's mortise.yaml, from its next start on. */
    void configure(int id, String sections) {
        ownConfigs.put(id, sections);
    }

    /** Makes the nodes that start from now on use TLS between them. */
    EmbeddedCluster withKey() {
        Path file = folder.resolve("cluster.key");
        var output = new PrintWriter(new StringWriter());
        Main.run(output, output, "cluster", "key", file.toString());
        return with("key: '" + file + "'");
    }

    /** Makes the leader outlast long stalls, for tests that an unplanned election would fail. */
    EmbeddedCluster withStableLeader() {
        electionTimeoutMillis = 4_000;
        return this;
    }

    /** Adds a setting to the section {@code cluster} of the nodes that start from now on. */
    EmbeddedCluster with(String setting) {
        settings += ", " + setting;
        return this;
    }

    public EmbeddedCluster start() throws IOException, InterruptedException {
        for (int id : NODES) {
            start(id);
        }
        awaitActive();
        return this;
    }

    EmbeddedBroker start(int id) throws IOException, InterruptedException {
        return run(id, member(id));
    }

    /** Starts a standby, and waits until it is in sync. */
    public EmbeddedBroker startStandby(int id) throws IOException, InterruptedException {
        configure(id, "roles: [standby]");
        start(id);
        Await.until("the standby", () -> status(id).at("/standbys/0/inSync").asBoolean());
        return node(id);
    }

    /** Starts a broker node and waits until it is ready. The caller closes it. */
    public EmbeddedBroker startBrokerNode(int number, String sections)
            throws IOException, InterruptedException {
        return startBrokerNode(number, "broker", sections);
    }

    /** Like {@link #startBrokerNode(int, String)}, with roles that include {@code broker}. */
    public EmbeddedBroker startBrokerNode(int number, String roles, String sections)
            throws IOException, InterruptedException {
        EmbeddedBroker.Builder builder =
                builder(data(number))
                        .config(
                                "roles: [%s]\ncluster: {meta: [%s]%s}\n%s"
                                        .formatted(roles, peers(0), settings, sections));
        customizer.accept(number, builder);
        EmbeddedBroker node = builder.start();
        Await.until(
                "a ready broker node",
                () ->
                        node.isActive()
                                && active().broker().brokerNodes().stream()
                                        .anyMatch(it -> it.id() == node.broker().self().id()));
        return node;
    }

    /** Starts the nodes of a journal group for these members. The caller closes it. */
    public EmbeddedCluster startGroup(
            int number, String sections, BiConsumer<Integer, EmbeddedBroker.Builder> ofNode)
            throws IOException, InterruptedException {
        return new EmbeddedCluster(
                        folder.resolve("group-" + number), "roles: [journal]\n" + sections, ofNode)
                .with("group: %d, meta: [%s]".formatted(number, peers(0)))
                .start();
    }

    /** Starts a node without the section {@code cluster}. */
    EmbeddedBroker startAlone(int id) throws IOException, InterruptedException {
        return run(id, alone(id));
    }

    EmbeddedBroker.Builder alone(int id) {
        return configured(id, "");
    }

    private EmbeddedBroker run(int id, EmbeddedBroker.Builder builder)
            throws IOException, InterruptedException {
        EmbeddedBroker started = builder.start();
        running.put(id, started);
        return started;
    }

    /** Returns the builder with which {@link #start(int)} starts a node. */
    EmbeddedBroker.Builder member(int id) {
        return configured(
                id,
                "cluster: {peers: [%s], electionTimeoutMillis: %d%s}\n"
                        .formatted(peers(id), electionTimeoutMillis, settings));
    }

    private EmbeddedBroker.Builder configured(int id, String section) {
        String text = "nodeId: $NODE\n" + section + config + "\n" + ownConfigs.getOrDefault(id, "");
        EmbeddedBroker.Builder builder =
                builder(data(id))
                        .port("kafka", kafkaPorts.computeIfAbsent(id, _ -> FreePorts.next()))
                        .config(text.replace("$NODE", String.valueOf(id)));
        customizer.accept(id, builder);
        return builder;
    }

    /** Restarts a node as the manual says. */
    void restart(int id) throws IOException, InterruptedException {
        stop(id);
        start(id);
        awaitVoters(id);
    }

    /** Waits until a node sees that all members vote and are in sync, and returns their ids. */
    List<Integer> awaitVoters(int id) {
        String output = command(id, "cluster status --wait 180 --format json");
        assertThat(output).startsWith("{").endsWith("}\n");
        return parse(output)
                .path("members")
                .valueStream()
                .map(it -> it.path("id").asInt())
                .toList();
    }

    /** Stops a node and takes its data directory away, whose new path is returned. */
    Path loseDisk(int id) throws IOException {
        if (running.containsKey(id)) {
            stop(id);
        }
        return Files.move(data(id), Files.createTempDirectory(folder, "lost").resolve("data"));
    }

    /** Waits until a node has ended by itself, and returns its reason. */
    String awaitRefusal(int id) {
        CompletableFuture<Void> end = node(id).terminated().toCompletableFuture();
        Await.until("the end of node " + id, end::isDone);
        return String.valueOf(end.exceptionNow().getMessage());
    }

    /** Returns a builder with the plugins that the nodes run. */
    static EmbeddedBroker.Builder builder(Path data) {
        return EmbeddedBroker.builder(data).plugins(PLUGINS.toArray(String[]::new));
    }

    void stop(int id) {
        requireNonNull(running.remove(id)).close();
    }

    List<Integer> runningNodes() {
        return List.copyOf(running.keySet());
    }

    public Path data(int id) {
        return folder.resolve("node" + id);
    }

    /** Waits until a node that matches is active, and returns its id. */
    int awaitActive(IntPredicate wanted) {
        var active = new AtomicInteger(-1);
        Await.until(
                "an active node",
                () -> {
                    running.forEach(
                            (id, node) ->
                                    active.set(
                                            wanted.test(id) && node.isActive()
                                                    ? id
                                                    : active.get()));
                    return active.get() >= 0;
                });
        return active.get();
    }

    int awaitActive() {
        return awaitActive(_ -> true);
    }

    /** Returns the id of a node that is not active. */
    public int passive() {
        return (awaitActive() + 1) % NODES.size();
    }

    EmbeddedBroker node(int id) {
        return requireNonNull(running.get(id));
    }

    public EmbeddedBroker active() {
        return requireNonNull(running.get(awaitActive()));
    }

    /**
     * Waits until all nodes have caught up with the active one. Each node is asked, because the
     * others see its previous state until their next poll, even if it has restarted since.
     */
    public void awaitInSync() {
        Await.until(
                "all nodes in sync",
                () ->
                        active().broker().replicas().inSync().equals(NODES)
                                && NODES.stream().allMatch(this::seesAllInSync));
    }

    private boolean seesAllInSync(int id) {
        JsonNode status = status(id);
        return status.path("active").asInt(-1) == awaitActive()
                && status.path("members")
                        .valueStream()
                        .allMatch(it -> it.path("inSync").asBoolean());
    }

    /** Stops the active node, waits for its successor, and starts it again. */
    public void failOver() throws IOException, InterruptedException {
        awaitInSync();
        int before = awaitActive();
        stop(before);
        awaitActive();
        start(before);
    }

    /**
     * Makes a node win an election. It runs with only the third node, which lacks entries.
     *
     * @param outcome waits for the result, before the previous leader starts again
     */
    void elect(int id, Callable<?> outcome) throws Exception {
        awaitInSync();
        int before = awaitActive();
        if (before != id) {
            int third = 3 - before - id;
            long term = status(before).path("term").asLong();
            stop(third);
            try {
                createTopic("filler-" + System.nanoTime(), Map.of());
            } catch (ExecutionException e) {
                // The client repeats the request if a busy machine causes an election meanwhile.
                if (!(e.getCause() instanceof TopicExistsException)) {
                    throw e;
                }
                Await.until(
                        "an election that explains " + e.getCause(),
                        () -> status(awaitActive()).path("term").asLong() > term);
            }
            stop(before);
            start(third);
            outcome.call();
            start(before);
        }
    }

    /** Returns the first partition of a topic on the active node. */
    Partition partition(String topic) {
        return requireNonNull(
                requireNonNull(active().broker().topics().find(TenantId.DEFAULT, topic))
                        .partition(0));
    }

    String bootstrap() {
        return kafkaPorts.values().stream()
                .map(port -> "127.0.0.1:" + port)
                .collect(Collectors.joining(","));
    }

    Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", bootstrap(), "enable.metrics.push", false));
    }

    public void createTopic(String name, Map<String, String> configs)
            throws ExecutionException, InterruptedException {
        try (Admin admin = admin()) {
            admin.createTopics(List.of(new NewTopic(name, 1, (short) -1).configs(configs)))
                    .all()
                    .get();
        }
    }

    KafkaProducer<String, String> producer(Map<String, ?> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", bootstrap());
        all.put("enable.metrics.push", false);
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    /** Produces records without keys, and waits for their acknowledgements. */
    void produce(String topic, List<String> values)
            throws ExecutionException, InterruptedException {
        try (var producer =
                producer(Map.of("max.request.size", 32 << 20, "buffer.memory", 64 << 20))) {
            List<Future<?>> results = new ArrayList<>();
            values.forEach(value -> results.add(producer.send(new ProducerRecord<>(topic, value))));
            for (Future<?> result : results) {
                result.get();
            }
        }
    }

    /** Returns the records of a topic as {@code offset=value}. */
    List<String> read(String topic) {
        return KafkaRead.all(bootstrap(), topic).stream()
                .map(it -> it.offset() + "=" + it.value())
                .toList();
    }

    /** Connects a client with a persistent session to the active node. */
    Mqtt5BlockingClient mqtt(String id) {
        return mqtt(awaitActive(), id);
    }

    /** Connects a client with a persistent session to a node in any role. */
    Mqtt5BlockingClient mqtt(int node, String id) {
        Mqtt5BlockingClient client = mqttClient(node, id);
        connect(client);
        return client;
    }

    /** Waits for a node's MQTT port, which a node that has just started opens last. */
    int mqttPort(int id) {
        Await.until(
                "the MQTT port of node " + id,
                () -> node(id).endpoints().stream().anyMatch(it -> it.listener().equals("mqtt")));
        return node(id).port("mqtt");
    }

    private Mqtt5BlockingClient mqttClient(int node, String id) {
        return Mqtt5Client.builder()
                .identifier(id)
                .serverHost("127.0.0.1")
                .serverPort(mqttPort(node))
                .buildBlocking();
    }

    private static void connect(Mqtt5BlockingClient client) {
        client.connectWith().cleanStart(false).noSessionExpiry().send();
    }

    /** Resumes a session, and returns the payloads of its next messages. */
    List<String> receive(String id, int count) throws InterruptedException {
        Mqtt5BlockingClient client = mqttClient(awaitActive(), id);
        List<String> payloads = new ArrayList<>();
        try (var inbox = client.publishes(MqttGlobalPublishFilter.ALL)) {
            connect(client);
            while (payloads.size() < count) {
                payloads.add(
                        new String(
                                inbox.receive(60, TimeUnit.SECONDS)
                                        .orElseThrow()
                                        .getPayloadAsBytes(),
                                UTF_8));
            }
            client.disconnect();
        }
        return payloads;
    }

    Connection amqp() throws Exception {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(active().port("amqp"));
        factory.setAutomaticRecoveryEnabled(false);
        return factory.newConnection();
    }

    /** Runs the command line against a node, and returns its output and its errors. */
    public String command(int id, String line) {
        List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
        words.addAll(List.of("--data", data(id).toString()));
        var output = new StringWriter();
        var writer = new PrintWriter(output, true);
        Main.run(writer, writer, words.toArray(String[]::new));
        return output.toString();
    }

    /** Returns the cluster's status as a node sees it, which is empty while the node reopens. */
    JsonNode status(int id) {
        return parse(command(id, "cluster status --format json"));
    }

    private static JsonNode parse(String output) {
        try {
            return new ObjectMapper().readTree(output.startsWith("{") ? output : "{}");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until a node's checkpoint covers a record that is written to a topic now. */
    void awaitCheckpoint(int id, String topic) throws ExecutionException, InterruptedException {
        long before =
                status(awaitActive()).findValues("commitIndex").stream()
                        .mapToLong(JsonNode::asLong)
                        .max()
                        .orElseThrow();
        produce(topic, List.of("checkpointed"));
        Await.until("a checkpoint", () -> status(id).path("checkpointIndex").asLong() > before);
    }

    /** Returns the size of the files in a folder of a node. */
    long bytes(int id, String below) {
        File root = data(id).resolve(below).toFile();
        assertThat(root).isDirectory();
        return bytes(root);
    }

    /** A file that is deleted meanwhile counts as empty. */
    private static long bytes(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(EmbeddedCluster::bytes).sum();
    }

    @Override
    public void close() {
        List.copyOf(running.keySet()).forEach(this::stop);
    }
}
