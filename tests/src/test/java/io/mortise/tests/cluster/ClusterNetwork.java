// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import io.mortise.connector.testing.TestTools;
import io.mortise.tests.process.ChildProcess;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A network for the nodes of a cluster, in which a test can drop the packets between them. Each
 * node has a Linux network namespace, and a bridge in a further namespace connects them. For users
 * other than root, a user namespace owns them.
 *
 * <p>The test's own namespace gets no interface, address or route, so the nodes' addresses cannot
 * collide with anything. Clients connect to loopback ports, which HAProxy forwards through Unix
 * sockets to the same loopback ports in a node's namespace. A connection to a node that is down is
 * therefore accepted and closed, rather than refused.
 *
 * <p>A link is cut by giving the sender a wrong Ethernet address for the receiver. The packets
 * leave normally and every node discards them, so neither side sees an error or a reset.
 *
 * <p>Each namespace is kept by a process that ends with the JVM.
 */
public final class ClusterNetwork implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final boolean ROOT = System.getProperty("user.name").equals("root");

    /** Stands for the bridge among the holders, and for the test among the proxies. */
    private static final int OUTSIDE = -1;

    private static final String UNUSED_MAC = "02:00:00:00:ff:ff";

    /** The direction from one node to another. */
    record Link(int from, int to) {}

    private final Path directory;
    private final int size;
    private final Map<Integer, ChildProcess> holders = new HashMap<>();
    private final Map<Integer, String> pids = new HashMap<>();
    private final Set<Link> cutLinks = new HashSet<>();
    private final Map<Integer, String> proxySections = new HashMap<>();
    private final List<ChildProcess> proxies = new ArrayList<>();

    /**
     * Creates the namespaces.
     *
     * @param directory receives the proxy's configuration and log
     * @throws IllegalStateException if namespaces cannot be created
     */
    ClusterNetwork(Path directory, int size) throws IOException, InterruptedException {
        TestTools.require("ip", "ss", "nsenter", "unshare", "haproxy");
        this.directory = directory;
        this.size = size;
        try {
            create();
        } catch (IOException failed) {
            close();
            throw new IllegalStateException(
                    "Cannot create network namespaces. This test needs Linux with veth and bridge"
                            + " devices, and root, sudo or unprivileged user namespaces. "
                            + failed.getMessage(),
                    failed);
        } catch (InterruptedException | RuntimeException | Error failed) {
            close();
            throw failed;
        }
    }

    private void create() throws IOException, InterruptedException {
        hold(OUTSIDE, newNamespace());
        run(OUTSIDE, "ip", "link add hub up type bridge");
        for (int id = 0; id < size; id++) {
            hold(id, words(launcher(OUTSIDE), "unshare", "--net"));
            run(
                    OUTSIDE,
                    "ip",
                    "link add node%d up master hub type veth peer name peers address %s netns %s"
                            .formatted(id, mac(id), pids.get(id)));
            run(id, "ip", "address add " + address(id) + "/24 dev peers");
            run(id, "ip", "link set peers up");
            run(id, "ip", "link set lo up");
        }
        // Without ARP, a cut in one direction cannot affect the other.
        for (int from = 0; from < size; from++) {
            for (int to = 0; to < size; to++) {
                if (from != to) {
                    setNeighbour(new Link(from, to), mac(to));
                }
            }
        }
    }

    /** Returns the words that run a program in a new namespace, whose loopback is down. */
    public static List<String> newNamespace() throws IOException, InterruptedException {
        if (ROOT) {
            return words(List.of(), "unshare", "--net");
        }
        String options = "--user --map-root-user --net";
        try {
            run(words(List.of(), "unshare", options + " true"));
            return words(List.of(), "unshare", options);
        } catch (IOException restricted) {
            // Ubuntu allows user namespaces only to processes with this capability.
            List<String> sudo =
                    words(
                            List.of(),
                            "sudo",
                            "-n setpriv --reuid=%s --regid=%s --init-groups --inh-caps=+sys_admin --ambient-caps=+sys_admin"
                                    .formatted(
                                            ChildProcess.run("id -u").getFirst(),
                                            ChildProcess.run("id -g").getFirst()));
            run(words(sudo, "unshare", options + " true"));
            return words(sudo, "unshare", options);
        }
    }

    private void hold(int id, List<String> unshare) throws IOException, InterruptedException {
        var builder = new ProcessBuilder(new ArrayList<>(unshare));
        builder.command().addAll(List.of("sh", "-c", "echo $$ entered; exec cat"));
        var holder = new ChildProcess(builder, null, TIMEOUT, /* keepsInputOpen= */ true) {};
        holders.put(id, holder);
        pids.put(id, holder.await("([0-9]+) entered").group(1));
    }

    private static String mac(int id) {
        return "02:00:00:00:00:%02x".formatted(id + 1);
    }

    int size() {
        return size;
    }

    /** Returns the address at which the other nodes reach a node. */
    String address(int id) {
        return "10.0.0." + (id + 1);
    }

    /** Returns the words that run a program in a node's namespace, with the same process id. */
    List<String> launcher(int id) {
        return words(
                List.of(),
                "nsenter",
                "--target="
                        + pids.get(id)
                        + (ROOT ? " --net" : " --net --user --preserve-credentials"));
    }

    /** Makes a node's loopback port reachable for the test. Call it before {@link #start}. */
    void forwardToNode(int id, int port) {
        forward(port, OUTSIDE, id);
    }

    /** Makes a loopback port of the test reachable for all nodes. Call it before {@link #start}. */
    void forwardFromNodes(int port) {
        for (int id = 0; id < size; id++) {
            forward(port, id, OUTSIDE);
        }
    }

    private void forward(int port, int from, int to) {
        String name = port + "_" + from;
        String address = ClusterProcesses.HOST + ":" + port;
        String socket = "unix@" + name + ".socket";
        proxySections.merge(from, proxySection(name, address, socket), String::concat);
        proxySections.merge(to, proxySection(name, socket, address), String::concat);
    }

    private static String proxySection(String name, String bind, String target) {
        return "listen %s\n  bind %s\n  server target %s\n".formatted(name, bind, target);
    }

    /** Starts forwarding ports. */
    void start() throws IOException, InterruptedException {
        for (int id : proxySections.keySet()) {
            startProxy(id);
        }
    }

    private void startProxy(int id) throws IOException, InterruptedException {
        String name = "haproxy" + id;
        Files.writeString(
                directory.resolve(name + ".cfg"),
                """
                global
                  maxconn 1000
                  nbthread 1
                defaults
                  mode tcp
                  retries 0
                  timeout connect 1h
                  timeout client 1h
                  timeout server 1h
                """
                        + proxySections.get(id));
        var builder =
                new ProcessBuilder(
                                words(
                                        id == OUTSIDE ? List.of() : launcher(id),
                                        "haproxy",
                                        "-W -db -f " + name + ".cfg"))
                        .directory(directory.toFile());
        proxies.add(new ChildProcess(builder, directory.resolve(name + ".log"), TIMEOUT));
        proxies.getLast().await("Loading success");
    }

    /** Resets all connections between a node and the others. Bytes in transit are lost. */
    void reset(int id) throws IOException, InterruptedException {
        run(id, "ss", "--kill --tcp --numeric state connected src " + address(id));
    }

    /** Drops all packets on these links until {@link #heal} is called. */
    void cut(Collection<Link> links) throws IOException, InterruptedException {
        for (Link link : links) {
            setNeighbour(link, UNUSED_MAC);
            cutLinks.add(link);
        }
    }

    /** Limits the rate at which a node sends to all others together. */
    void limitSending(int id, long bytesPerSecond) throws IOException, InterruptedException {
        run(
                id,
                "tc",
                "qdisc replace dev peers root tbf rate %dbps burst 128kb latency 50ms"
                        .formatted(bytesPerSecond));
    }

    /** Restores all links. */
    void heal() throws IOException, InterruptedException {
        for (Link link : cutLinks) {
            setNeighbour(link, mac(link.to()));
        }
        cutLinks.clear();
    }

    private void setNeighbour(Link link, String mac) throws IOException, InterruptedException {
        run(
                link.from(),
                "ip",
                "neighbour replace %s lladdr %s dev peers nud permanent"
                        .formatted(address(link.to()), mac));
    }

    private void run(int id, String program, String arguments)
            throws IOException, InterruptedException {
        run(words(launcher(id), program, arguments));
    }

    private static void run(List<String> words) throws IOException, InterruptedException {
        try (var child = new ChildProcess(new ProcessBuilder(words), null, TIMEOUT)) {
            if (child.exitCode() != 0) {
                throw new IOException(child.toString());
            }
        }
    }

    private static List<String> words(List<String> launcher, String program, String arguments) {
        List<String> words = new ArrayList<>(launcher);
        words.add(TestTools.program(program).toString());
        words.addAll(List.of(arguments.split(" ")));
        return words;
    }

    /** Removes the network. The kernel frees each namespace when its last process has ended. */
    @Override
    public void close() {
        proxies.forEach(ChildProcess::close);
        holders.values().forEach(ChildProcess::close);
    }
}
