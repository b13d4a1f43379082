// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.cli.Main;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.ChildProcess;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The nodes of a cluster, each a {@link BrokerProcess} on free loopback ports. A node is identified
 * by its node id, from 0. A cluster of size 1 is a single node without a {@code cluster} section.
 *
 * <p>Any thread may ask for addresses. All other methods are for the test's thread.
 */
public final class ClusterProcesses implements AutoCloseable {
    static final String HOST = "127.0.0.1";

    /** Long enough for three brokers to start on a machine that runs several other tests. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final int PORTS_PER_PEER = 2;
    static final int GROUP_SIZE = 3;
    private static final int LOG_LINES_PER_LIFE = 60;

    private enum State {
        DOWN,
        RUNNING,
        SUSPENDED
    }

    /** A condition that may block while it is evaluated. */
    public interface Condition {
        boolean holds() throws InterruptedException;
    }

    private final List<BrokerProcess> nodes = new ArrayList<>();
    private final List<State> states;
    private final int members;
    private final Path directory;
    private final String memberConfig;
    private final String brokerNodeConfig;

    /** The lines of the section {@code cluster} with which other nodes find the members. */
    private final String metaSettings;

    private final IntFunction<String> peerHost;
    private final List<Integer> brokerNodes = new ArrayList<>();
    private final List<Integer> standbys = new ArrayList<>();

    /** Prepares the nodes in subfolders of {@code directory}, but does not start them. */
    public ClusterProcesses(Path directory, int size) throws IOException {
        this(directory, size, "");
    }

    /**
     * @param moreConfig further sections of every node's mortise.yaml
     * @param clusterSettings further entries of the {@code cluster} section, such as {@code
     *     "electionTimeoutMillis: 2000"}
     */
    public ClusterProcesses(Path directory, int size, String moreConfig, String... clusterSettings)
            throws IOException {
        this(directory, size, _ -> HOST, moreConfig, clusterSettings);
    }

    private ClusterProcesses(
            Path directory,
            int size,
            IntFunction<String> peerHost,
            String moreConfig,
            String... clusterSettings)
            throws IOException {
        String section =
                size == 1
                        ? ""
                        : clusterSection(IntStream.range(0, size), peerHost, clusterSettings);
        this.members = size;
        this.peerHost = peerHost;
        this.directory = directory;
        this.metaSettings =
                section.replace("  peers:", "  meta:")
                        .replaceAll("(?m)^(?!  meta:|  key:).*\n", "");
        this.brokerNodeConfig = "roles: [broker]\ncluster:\n" + metaSettings + moreConfig;
        this.memberConfig = section + moreConfig;
        for (int id = 0; id < size; id++) {
            String config = "nodeId: " + id + "\n" + memberConfig;
            nodes.add(new BrokerProcess(directory.resolve("node-" + id), config));
        }
        states = new ArrayList<>(Collections.nCopies(size, State.DOWN));
    }

    /**
     * Prepares nodes that run in the namespaces of a network and use a cluster key. Their listeners
     * are reachable on loopback once the network has been started.
     */
    static ClusterProcesses inNetwork(
            Path directory,
            ClusterNetwork network,
            FaultyDisks disks,
            int brokerNodes,
            int groups,
            int standbys,
            String moreConfig)
            throws IOException {
        Path key = directory.resolve("cluster.key");
        var printed = new StringWriter();
        var writer = new PrintWriter(printed, true);
        if (Main.run(writer, writer, "cluster", "key", key.toString()) != 0) {
            throw new IOException("cluster key: " + printed);
        }
        var cluster =
                new ClusterProcesses(
                        directory,
                        network.size() - brokerNodes - groups * GROUP_SIZE - standbys,
                        network::address,
                        moreConfig,
                        "key: " + key);
        for (int i = 0; i < brokerNodes; i++) {
            cluster.addBrokerNode();
        }
        for (int group = 1; group <= groups; group++) {
            cluster.addGroup(group);
        }
        for (int i = 0; i < standbys; i++) {
            cluster.addStandby();
        }
        for (int id = 0; id < network.size(); id++) {
            cluster.node(id)
                    .under(
                            Stream.concat(
                                            network.launcher(id).stream(),
                                            disks.launcher(id).stream())
                                    .toArray(String[]::new));

            for (int port : cluster.node(id).ports()) {
                network.forwardToNode(id, port);
            }
        }
        return cluster;
    }

    private static String clusterSection(
            IntStream ids, IntFunction<String> host, String... settings) {
        String peers =
                ids.mapToObj(
                                id ->
                                        id
                                                + "@"
                                                + host.apply(id)
                                                + ":"
                                                + FreePorts.range(PORTS_PER_PEER))
                        .collect(joining(", "));
        var section = new StringBuilder("cluster:\n  peers: [" + peers + "]\n  preview: true\n");
        for (String setting : settings) {
            section.append("  ").append(setting).append('\n');
        }
        return section.toString();
    }

    /** Prepares a broker node, and returns its index, which follows the members' ids. */
    public int addBrokerNode() throws IOException {
        nodes.add(new BrokerProcess(directory.resolve("node-" + nodes.size()), brokerNodeConfig));
        states.add(State.DOWN);
        brokerNodes.add(nodes.size() - 1);
        return brokerNodes.getLast();
    }

    /** Prepares a standby, and returns its index, which is also its id. */
    public int addStandby() throws IOException {
        int id = nodes.size();
        String own = id + "@" + peerHost.apply(id) + ":" + FreePorts.range(PORTS_PER_PEER);
        String config = memberConfig.replaceFirst("peers: \\[", "$0" + own + ", ");
        nodes.add(
                new BrokerProcess(
                        directory.resolve("node-" + id),
                        "roles: [standby]\nnodeId: " + id + "\n" + config));
        states.add(State.DOWN);
        standbys.add(id);
        return id;
    }

    List<Integer> brokerNodes() {
        return List.copyOf(brokerNodes);
    }

    /** Prepares a journal group, and returns the indexes of its nodes, which are also their ids. */
    public List<Integer> addGroup(int number) throws IOException {
        List<Integer> ids =
                IntStream.range(nodes.size(), nodes.size() + GROUP_SIZE).boxed().toList();
        String section =
                clusterSection(ids.stream().mapToInt(it -> it), peerHost, "group: " + number)
                        + metaSettings;
        for (int id : ids) {
            nodes.add(
                    new BrokerProcess(
                            directory.resolve("node-" + id),
                            "roles: [journal]\nnodeId: " + id + "\n" + section));
            states.add(State.DOWN);
        }
        return ids;
    }

    /** Waits until this many journal groups are ready and in sync, and returns their status. */
    public List<JsonNode> awaitGroups(int count) throws InterruptedException {
        List<JsonNode> ready = new ArrayList<>();
        await(
                count + " ready groups",
                () -> {
                    ready.clear();
                    try {
                        new ObjectMapper()
                                .readTree(
                                        node(awaitActive())
                                                .command("cluster", "status", "--format", "json"))
                                .path("groups")
                                .valueStream()
                                .filter(
                                        it ->
                                                it.path("state").asText().equals("ready")
                                                        && it.path("members")
                                                                .valueStream()
                                                                .allMatch(
                                                                        node ->
                                                                                node.path("inSync")
                                                                                        .asBoolean()))
                                .forEach(ready::add);
                    } catch (IOException reopening) {
                        return false;
                    }
                    return ready.size() == count;
                });
        return ready;
    }

    /** Starts every node that is down, and waits until a node is active. */
    public ClusterProcesses start() throws IOException, InterruptedException {
        for (int id : ids(State.DOWN)) {
            restart(id);
        }
        awaitActive();
        for (int id : brokerNodes()) {
            await("broker node " + id, node(id)::ready);
        }
        return this;
    }

    /** Starts a node that is down, and returns without waiting for it. */
    public void restart(int id) throws IOException {
        transition(id, State.DOWN, State.RUNNING);
        node(id).launch();
    }

    /** Kills a node with SIGKILL, and returns when its process has ended. */
    public void kill(int id) throws InterruptedException {
        states.set(id, State.DOWN);
        node(id).kill();
    }

    /** Kills a node and takes its data directory away. */
    public void loseDisk(int id) throws IOException, InterruptedException {
        kill(id);
        Path data = node(id).data();
        Files.move(
                data, Files.createTempDirectory(data.resolveSibling(""), "lost").resolve("data"));
    }

    /** Changes a node's mortise.yaml, for its next start. */
    public void reconfigure(int id, String regex, String replacement) throws IOException {
        Path file = node(id).data().resolveSibling("conf/mortise.yaml");
        Files.writeString(file, Files.readString(file).replaceAll(regex, replacement));
    }

    /** Waits until a node sees that all members vote and are in sync, and returns its status. */
    public String awaitVoters(int id) {
        try {
            return node(id).command("cluster", "status", "--wait");
        } catch (IOException e) {
            throw failure(String.valueOf(e.getMessage()));
        }
    }

    /** Kills all nodes. Every node is sent SIGKILL before the first is waited for. */
    public void killAll() throws InterruptedException {
        List<BrokerProcess> alive = nodes.stream().filter(BrokerProcess::isAlive).toList();
        for (BrokerProcess node : alive) {
            ProcessHandle.of(node.pid()).ifPresent(ProcessHandle::destroyForcibly);
        }
        Collections.fill(states, State.DOWN);
        for (BrokerProcess node : alive) {
            node.kill();
        }
    }

    /** Stops a node with SIGTERM, and returns its exit code. */
    public int stop(int id) throws InterruptedException {
        transition(id, State.RUNNING, State.DOWN);
        return node(id).stop();
    }

    /** Waits until a node has ended by itself, and returns its log. */
    public String awaitExit(int id) {
        transition(id, State.RUNNING, State.DOWN);
        Await.until("the end of node " + id, () -> !node(id).isAlive());
        return node(id).log();
    }

    /** Suspends a node with SIGSTOP. */
    public void suspend(int id) throws IOException, InterruptedException {
        transition(id, State.RUNNING, State.SUSPENDED);
        node(id).suspend();
    }

    /** Resumes a suspended node with SIGCONT. */
    public void resume(int id) throws IOException, InterruptedException {
        transition(id, State.SUSPENDED, State.RUNNING);
        node(id).resume();
    }

    private void transition(int id, State from, State to) {
        if (states.get(id) != from) {
            throw new IllegalStateException(
                    "Node " + id + " is " + states.get(id) + ", not " + from);
        }
        states.set(id, to);
    }

    /**
     * Waits until exactly one running node is active and serves clients, and returns its id. A node
     * that has just been resumed counts as active until it learns of its successor.
     */
    public int awaitActive() throws InterruptedException {
        List<Integer> active = new ArrayList<>();
        await(
                "exactly one active node",
                () -> {
                    active.clear();
                    for (int id : ids(State.RUNNING)) {
                        if ((id < members || standbys.contains(id)) && isActive(id)) {
                            active.add(id);
                        }
                    }
                    return active.size() == 1;
                });
        return active.getFirst();
    }

    /** Reads the role from the node's log, because readiness does not identify the active node. */
    private boolean isActive(int id) throws InterruptedException {
        if (size() == 1) {
            return node(id).ready();
        }
        String log = node(id).log();
        return log.lastIndexOf("Node " + id + " is active in term ")
                > Math.max(
                        log.lastIndexOf("Node " + id + " leaves its cluster"),
                        log.lastIndexOf("The cluster switches to"));
    }

    /**
     * Waits until all members have caught up with an active one, and returns its id. Each member is
     * asked, because the others see its previous state until their next poll.
     */
    public int awaitInSync() throws InterruptedException {
        await("all nodes in sync", () -> IntStream.range(0, size()).allMatch(this::seesAllInSync));
        return awaitActive();
    }

    private boolean seesAllInSync(int id) {
        try {
            return node(id).command("cluster", "status")
                            .lines()
                            .filter(it -> it.contains(" yes "))
                            .count()
                    == size();
        } catch (IOException startingOrReopening) {
            return false;
        }
    }

    /**
     * Waits until a condition holds.
     *
     * @throws AssertionError with the logs of all nodes, after three minutes or as soon as a node
     *     ends by itself
     */
    public void await(String what, Condition condition) throws InterruptedException {
        if (!holdsEventually(condition)) {
            throw failure("Timed out after " + TIMEOUT.toSeconds() + " s waiting for " + what);
        }
    }

    /** Like {@link #await}, but returns false after the timeout. */
    public boolean holdsEventually(Condition condition) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            for (int id : ids(State.RUNNING)) {
                if (!node(id).isAlive()) {
                    throw failure("Node " + id + " ended unexpectedly");
                }
            }
            if (condition.holds()) {
                return true;
            }
            if (System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
                return false;
            }
            TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
        }
    }

    private List<Integer> ids(State state) {
        return IntStream.range(0, nodes.size())
                .filter(id -> states.get(id) == state)
                .boxed()
                .toList();
    }

    /** Returns the number of members. */
    public int size() {
        return members;
    }

    public BrokerProcess node(int id) {
        return nodes.get(id);
    }

    /** Returns the CPU time of each node's current process. All must be running. */
    long[] cpuMillis() {
        return nodes.stream()
                .map(it -> ProcessHandle.of(it.pid()).orElseThrow().info().totalCpuDuration())
                .mapToLong(it -> it.orElseThrow().toMillis())
                .toArray();
    }

    /** Runs a diagnostic command in a node's JVM, and returns its output. */
    List<String> jcmd(int id, String command) throws IOException, InterruptedException {
        return ChildProcess.run(
                "'%s/bin/jcmd' %d %s"
                        .formatted(System.getProperty("java.home"), node(id).pid(), command));
    }

    /** Returns one listener's port on each node, as in {@code ports(BrokerProcess::mqttPort)}. */
    public List<Integer> ports(ToIntFunction<BrokerProcess> listener) {
        // Clients use only the broker nodes, if there are any.
        return (brokerNodes.isEmpty() ? nodes.stream() : brokerNodes.stream().map(nodes::get))
                .map(listener::applyAsInt)
                .toList();
    }

    /** Returns one listener's {@code host:port} on each node. */
    public List<String> addresses(ToIntFunction<BrokerProcess> listener) {
        return ports(listener).stream().map(port -> HOST + ":" + port).toList();
    }

    /** Returns the value of {@code bootstrap.servers} for Kafka clients. */
    public String kafkaBootstrap() {
        return String.join(",", addresses(BrokerProcess::kafkaPort));
    }

    /** Returns the name server addresses for RocketMQ's remoting clients. */
    public String rocketMqNameServers() {
        return String.join(";", addresses(BrokerProcess::rocketMqPort));
    }

    /** Returns an error whose message ends with {@link #logs}. */
    public AssertionError failure(String message) {
        return new AssertionError(message + "\n" + logs());
    }

    /** Returns the last lines that each node has logged in each of its lives. */
    public String logs() {
        var text = new StringBuilder();
        for (int id = 0; id < nodes.size(); id++) {
            List<String> logs = node(id).logs();
            for (int life = 1; life <= logs.size(); life++) {
                String state = life == logs.size() ? states.get(id).name() : "ended";
                text.append("--- node %d, life %d (%s) ---\n".formatted(id, life, state));
                List<String> lines = logs.get(life - 1).lines().toList();
                lines.stream()
                        .skip(Math.max(0, lines.size() - LOG_LINES_PER_LIFE))
                        .forEach(line -> text.append(line).append('\n'));
            }
        }
        return text.toString();
    }

    @Override
    public void close() throws InterruptedException {
        killAll();
    }
}
