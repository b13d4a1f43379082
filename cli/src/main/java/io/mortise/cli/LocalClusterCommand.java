// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code mortise cluster local}: runs three nodes as child processes, to try a failover. */
@Command(
        name = "local",
        description =
                "Runs a cluster of three nodes on this machine, and shows how to try a failover. A"
                        + " node that is killed starts again after 10 s. Ctrl-C stops all.",
        mixinStandardHelpOptions = true)
final class LocalClusterCommand implements Callable<Integer> {
    private static final long POLL_MILLIS = 200;
    private static final int RESTART_SECONDS = 10;
    private static final int STOP_SECONDS = 60;

    /** The exit codes with which a broker refuses to start. */
    private static final List<Integer> REFUSED = List.of(1, 2);

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "The folder for the nodes' configuration, data and logs (default: local-cluster"
                            + " beside the data directory).")
    private @Nullable Path directory;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description =
                    "The first port on loopback; each node uses 20 (default: ${DEFAULT-VALUE}).")
    private int firstPort = 19_000;

    @Option(
            names = "--brokers",
            paramLabel = "N",
            description = "Adds broker nodes, which serve clients and store nothing (default: 0).")
    private int brokers;

    @Option(
            names = "--store",
            description = "Gives the nodes an object store, in the subfolder 'store'.")
    private boolean store;

    @Option(
            names = "--groups",
            paramLabel = "N",
            description =
                    "Adds journal groups of three nodes each, and implies --store. It needs"
                            + " --brokers (default: 0).")
    private int groups;

    @Option(
            names = "--connectors",
            paramLabel = "N",
            description =
                    "Adds nodes that run the tasks of connectors and serve no clients (default:"
                            + " 0).")
    private int connectors;

    @Option(
            names = "--standby",
            paramLabel = "N",
            description =
                    "Adds standbys. Once all three members are down, they stay down (default: 0).")
    private int standbys;

    /** The nodes that are not started again. */
    private final Set<LocalNode> retired = new HashSet<>();

    /** When each node that has ended is started again, by node id. */
    private final Map<Integer, Long> restartNanos = new HashMap<>();

    /** Guarded by this. */
    private boolean stopping;

    @Override
    public Integer call() throws InterruptedException {
        if (brokers < 0 || brokers > LocalNode.MAX_BROKERS) {
            throw CommandFailure.misused(
                    "--brokers needs a number from 0 to " + LocalNode.MAX_BROKERS);
        }
        if (groups < 0 || groups > LocalNode.MAX_GROUPS) {
            throw CommandFailure.misused(
                    "--groups needs a number from 0 to " + LocalNode.MAX_GROUPS);
        }
        if (groups > 0 && brokers == 0) {
            throw CommandFailure.misused(
                    "--groups needs --brokers, because only broker nodes write to journal groups");
        }
        if (connectors < 0 || connectors > LocalNode.MAX_CONNECTOR_NODES) {
            throw CommandFailure.misused(
                    "--connectors needs a number from 0 to " + LocalNode.MAX_CONNECTOR_NODES);
        }
        if (standbys < 0 || standbys > LocalNode.MAX_STANDBYS) {
            throw CommandFailure.misused(
                    "--standby needs a number from 0 to " + LocalNode.MAX_STANDBYS);
        }
        int lastPort =
                65_536
                        - (LocalNode.ids(brokers, groups, connectors, standbys).max().orElseThrow()
                                        + 1)
                                * LocalNode.PORTS_PER_NODE;
        if (firstPort < 1 || firstPort > lastPort) {
            throw CommandFailure.misused("--port needs a number from 1 to " + lastPort);
        }
        Path folder =
                (directory != null
                                ? directory
                                : Path.of(System.getProperty("mortise.data", "data"))
                                        .resolveSibling("local-cluster"))
                        .toAbsolutePath()
                        .normalize();
        List<LocalNode> nodes =
                LocalNode.ids(brokers, groups, connectors, standbys)
                        .mapToObj(id -> new LocalNode(id, folder, firstPort))
                        .toList();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(nodes), "mortise-stop"));
        try {
            for (LocalNode node : nodes) {
                node.configure(
                        store || groups > 0
                                ? Files.createDirectories(folder.resolve("store"))
                                : null);
            }
            print(
                    "Starting "
                            + (nodes.size() == LocalNode.NODES ? "three" : nodes.size())
                            + " nodes in "
                            + folder
                            + " ...");
            if (connectors == 0
                    && new LocalNode(LocalNode.FIRST_CONNECTOR_ID, folder, firstPort).hasRun()) {
                print(
                        "An earlier run had --connectors. Tasks wait for such nodes unless the pool is removed: mortise connector pool --remove --data '%s'"
                                .formatted(nodes.getFirst().data()));
            }
            for (LocalNode node : nodes) {
                start(node);
            }
            supervise(nodes);
        } catch (IOException failed) {
            throw CommandFailure.refused(
                    "cannot run the nodes in " + folder + ": " + failed.getMessage());
        }
        return 0;
    }

    private synchronized void start(LocalNode node) throws IOException {
        if (!stopping) {
            node.start(Path.of(System.getProperty("mortise.home", ".")));
        }
    }

    private synchronized boolean isStopping() {
        return stopping;
    }

    private void supervise(List<LocalNode> nodes) throws IOException, InterruptedException {
        long reportedPid = -1;
        while (!isStopping()) {
            retireLostSite(nodes);
            for (LocalNode node : nodes) {
                Process process = node.process();
                if (process == null) {
                    return;
                } else if (!process.isAlive()) {
                    restartLater(node, process.exitValue());
                } else if ((node.isMember() || node.isStandby())
                        && process.pid() != reportedPid
                        && node.serves(reportedPid >= 0 ? 0 : groups - retiredGroups())
                        && (reportedPid >= 0 || nodes.stream().allMatch(this::hasStarted))) {
                    if (reportedPid < 0) {
                        printGuide(nodes);
                    }
                    reportedPid = process.pid();
                    print(
                            "Node %d is active. Kill it: kill -9 %d"
                                    .formatted(node.nodeId(), reportedPid));
                }
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private int retiredGroups() {
        return (int)
                Math.ceilDiv(
                        retired.stream().filter(LocalNode::isJournalNode).count(), LocalNode.NODES);
    }

    /** Returns false while the guide must wait for a node. The first site may be gone. */
    private boolean hasStarted(LocalNode node) {
        if (node.isStandby()) {
            return retired.contains(node) || node.hasCaughtUp();
        }
        return !node.holdsLease()
                || retired.stream().anyMatch(LocalNode::isMember)
                || node.serves(0);
    }

    /** Leaves the members down if all have been killed, so that a standby can be promoted. */
    private void retireLostSite(List<LocalNode> nodes) {
        List<LocalNode> members = nodes.subList(0, LocalNode.NODES);
        if (standbys > 0
                && !isStopping()
                && members.stream()
                        .map(LocalNode::process)
                        .allMatch(
                                it ->
                                        it != null
                                                && !it.isAlive()
                                                && !REFUSED.contains(it.exitValue()))
                && retired.addAll(members)) {
            print("All members are down, and stay down.");
        }
    }

    private void restartLater(LocalNode node, int exitCode) throws IOException {
        if (retired.contains(node)) {
            return;
        }
        if (REFUSED.contains(exitCode)) {
            List<String> log = Files.readAllLines(node.log());
            String cause =
                    log.reversed().stream()
                            .filter(it -> it.startsWith("mortise: "))
                            .findFirst()
                            .orElse("see " + node.log());
            boolean removed =
                    (node.isJournalNode() || node.isStandby()) && cause.contains("was removed");
            if (removed || cause.contains("was promoted")) {
                retired.add(node);
                print(
                        "Node %s was %s, and stays stopped."
                                .formatted(node.name(), removed ? "removed" : "superseded"));
                return;
            }
            throw CommandFailure.refused(
                    "node " + node.name() + " cannot run: " + cause.replaceFirst("^mortise: ", ""));
        }
        Long due = restartNanos.get(node.id());
        if (due == null && !isStopping()) {
            restartNanos.put(
                    node.id(), System.nanoTime() + TimeUnit.SECONDS.toNanos(RESTART_SECONDS));
            print(
                    "Node %s has ended, and starts again in %d s."
                            .formatted(node.name(), RESTART_SECONDS));
        } else if (due != null && System.nanoTime() - due >= 0) {
            restartNanos.remove(node.id());
            start(node);
        }
    }

    private void printGuide(List<LocalNode> nodes) {
        var table = new Table("NODE", "KAFKA", "MQTT", "AMQP", "ROCKETMQ", "CONSOLE", "LOG");
        for (LocalNode node : nodes) {
            if (node.isConnectorNode()) {
                table.row(node.name(), "-", "-", "-", "-", node.port("admin"), node.log());
            } else if (!node.isJournalNode()) {
                table.row(
                        node.name(),
                        node.port("kafka"),
                        node.port("mqtt"),
                        node.port("amqp"),
                        node.port("rocketmq"),
                        node.port("admin"),
                        node.log());
            }
        }
        print("");
        table.print(out());
        String servers =
                nodes.stream()
                        .filter(it -> brokers == 0 ? it.isMember() : it.isBrokerNode())
                        .map(it -> "127.0.0.1:" + it.port("kafka"))
                        .collect(Collectors.joining(","));
        print(
                """

                %4$s accepts connections. Give clients %3$s, since any may die.
                In a second terminal, write a message:
                  echo hello | kcat -P -b %1$s -t demo
                Kill the active node, and read the message from the next one:
                  kcat -C -b %1$s -t demo -e -m 30
                Errors about the killed node are expected.
                Look at the cluster from any node that runs:
                  mortise cluster status --data '%2$s'
                """
                        .formatted(
                                servers,
                                nodes.getFirst().data(),
                                brokers == 0
                                        ? "all three addresses"
                                        : "the addresses of all broker nodes",
                                (connectors == 0 ? "Every node" : "Every node with a Kafka port")
                                        + (standbys == 0 ? "" : ", except a standby,")));
        if (standbys > 0) {
            LocalNode standby = nodes.get(nodes.size() - standbys);
            print(
                    """
                    Lose all members, promote the standby, and read the message there:
                      kill -9 %s
                      mortise cluster promote --force --data '%s'
                      kcat -C -b 127.0.0.1:%d -t demo -e
                    """
                            .formatted(
                                    nodes.stream()
                                            .filter(LocalNode::isMember)
                                            .map(
                                                    it ->
                                                            Long.toString(
                                                                    requireNonNull(it.process())
                                                                            .pid()))
                                            .collect(Collectors.joining(" ")),
                                    standby.data(),
                                    standby.port("kafka")));
        }
        if (connectors > 0) {
            print(
                    """
                    Create a connector, and see which nodes run its tasks:
                      mortise connector pool --data '%s'
                    """
                            .formatted(nodes.getFirst().data()));
        }
        if (groups > 0) {
            print(
                    """
                    Write through the journal groups, whose logs are in the folders journal*:
                      mortise topic create fast --config remote.storage.enable=true --config write.path=journal --data '%2$s'
                      seq 100000 | kcat -P -b %1$s -t fast
                    """
                            .formatted(servers, nodes.getFirst().data()));
        }
    }

    private void stop(List<LocalNode> nodes) {
        synchronized (this) {
            stopping = true;
        }
        // Broker nodes and connector nodes need an active member to end their leases.
        stopAll(nodes.stream().filter(LocalNode::holdsLease));
        stopAll(nodes.stream().filter(it -> !it.holdsLease()));
    }

    private static void stopAll(Stream<LocalNode> nodes) {
        List<Process> processes = nodes.map(LocalNode::process).filter(Objects::nonNull).toList();
        processes.forEach(Process::destroy);
        try {
            for (Process process : processes) {
                if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                    process.destroyForcibly();
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private PrintWriter out() {
        return requireNonNull(spec).commandLine().getOut();
    }

    private void print(String line) {
        out().println(line);
        out().flush();
    }
}
