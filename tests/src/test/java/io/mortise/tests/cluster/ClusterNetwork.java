// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static java.util.Objects.requireNonNull;

import io.mortise.connector.testing.TestTools;
import io.mortise.tests.process.ChildProcess;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * A network for the nodes of a cluster, in which a test can drop the packets between them. Each
 * node has a Linux network namespace, and a bridge in a further namespace connects them. Creating
 * namespaces needs root.
 *
 * <p>The test's own namespace gets no interface, address or route, so the nodes' addresses cannot
 * collide with anything. Clients connect to loopback ports, which HAProxy forwards to the same
 * loopback ports in a node's namespace. A connection to a node that is down is therefore accepted
 * and closed, rather than refused.
 *
 * <p>A link is cut by giving the sender a wrong Ethernet address for the receiver. The packets
 * leave normally and every node discards them, so neither side sees an error or a reset.
 *
 * <p>A namespace with a name would outlive a JVM that is killed. The names are therefore deleted as
 * soon as HAProxy has opened them, and each namespace is kept by a process that ends with the JVM.
 */
final class ClusterNetwork implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String UNUSED_MAC = "02:00:00:00:ff:ff";

    /** The direction from one node to another. */
    record Link(int from, int to) {}

    private final Path directory;
    private final int size;
    private final String prefix = "mortise-test-" + UUID.randomUUID().toString().substring(0, 8);
    private final Deque<String> names = new ArrayDeque<>();
    private final Map<String, ChildProcess> holders = new HashMap<>();
    private final Set<Link> cutLinks = new HashSet<>();
    private final List<String> forwardings = new ArrayList<>();
    private @Nullable ChildProcess proxy;

    /**
     * Creates the namespaces.
     *
     * @param directory receives the proxy's configuration and log
     * @throws IllegalStateException if namespaces cannot be created
     */
    ClusterNetwork(Path directory, int size) throws IOException, InterruptedException {
        TestTools.require("ip", "nsenter", "haproxy");
        this.directory = directory;
        this.size = size;
        try {
            create();
        } catch (IOException failed) {
            close();
            throw new IllegalStateException(
                    "Cannot create network namespaces. Run this test as root, on Linux with veth"
                            + " and bridge devices. "
                            + failed.getMessage(),
                    failed);
        } catch (InterruptedException | RuntimeException | Error failed) {
            close();
            throw failed;
        }
    }

    private void create() throws IOException, InterruptedException {
        String hub = prefix + "-bridge";
        addNamespace(hub);
        ip("-n " + hub + " link add hub up type bridge");
        for (int id = 0; id < size; id++) {
            String node = namespace(id);
            addNamespace(node);
            ip(
                    "-n %s link add node%d up master hub type veth peer name peers address %s netns %s"
                            .formatted(hub, id, mac(id), node));
            ip("-n " + node + " address add " + address(id) + "/24 dev peers");
            ip("-n " + node + " link set peers up");
            ip("-n " + node + " link set lo up");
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

    private void addNamespace(String name) throws IOException, InterruptedException {
        ip("netns add " + name);
        names.push(name);
        var builder =
                new ProcessBuilder(
                        program("nsenter"),
                        "--net=/run/netns/" + name,
                        "sh",
                        "-c",
                        "echo entered; exec cat");
        var holder = new ChildProcess(builder, null, TIMEOUT, /* keepsInputOpen= */ true) {};
        holders.put(name, holder);
        holder.await("entered");
    }

    private String namespace(int id) {
        return prefix + "-node" + id;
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
    String[] launcher(int id) {
        long pid = requireNonNull(holders.get(namespace(id))).process().pid();
        return new String[] {program("nsenter"), "--net=/proc/" + pid + "/ns/net"};
    }

    /** Makes a node's loopback port reachable for the test. Call it before {@link #start}. */
    void forwardToNode(int id, int port) {
        forward(port, "", " namespace " + namespace(id));
    }

    /** Makes a loopback port of the test reachable for all nodes. Call it before {@link #start}. */
    void forwardFromNodes(int port) {
        for (int id = 0; id < size; id++) {
            forward(port, " namespace " + namespace(id), "");
        }
    }

    private void forward(int port, String bindOptions, String serverOptions) {
        String address = ClusterProcesses.HOST + ":" + port;
        forwardings.add(
                """
                listen forwarding%d
                  bind %s%s
                  server target %s%s
                """
                        .formatted(
                                forwardings.size(), address, bindOptions, address, serverOptions));
    }

    /** Starts forwarding ports. */
    void start() throws IOException, InterruptedException {
        Path config =
                Files.writeString(
                        directory.resolve("haproxy.cfg"),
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
                                + String.join("", forwardings));
        var builder = new ProcessBuilder(program("haproxy"), "-W", "-db", "-f", config.toString());
        var started = new ChildProcess(builder, directory.resolve("haproxy.log"), TIMEOUT);
        proxy = started;
        started.await("Loading success");
        deleteNames();
    }

    /** Drops all packets on these links until {@link #heal} is called. */
    void cut(Collection<Link> links) throws IOException, InterruptedException {
        for (Link link : links) {
            setNeighbour(link, UNUSED_MAC);
            cutLinks.add(link);
        }
    }

    /** Restores all links. */
    void heal() throws IOException, InterruptedException {
        for (Link link : cutLinks) {
            setNeighbour(link, mac(link.to()));
        }
        cutLinks.clear();
    }

    private void setNeighbour(Link link, String mac) throws IOException, InterruptedException {
        ip(
                List.of(launcher(link.from())),
                "neighbour replace %s lladdr %s dev peers nud permanent"
                        .formatted(address(link.to()), mac));
    }

    private static void ip(String arguments) throws IOException, InterruptedException {
        ip(List.of(), arguments);
    }

    private static void ip(List<String> launcher, String arguments)
            throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(launcher);
        words.add(program("ip"));
        words.addAll(List.of(arguments.split(" ")));
        try (var ip = new ChildProcess(new ProcessBuilder(words), null, TIMEOUT)) {
            if (ip.exitCode() != 0) {
                throw new IOException("ip " + arguments + ": " + ip.output().strip());
            }
        }
    }

    private static String program(String name) {
        return TestTools.program(name).toString();
    }

    private void deleteNames() throws IOException, InterruptedException {
        while (!names.isEmpty()) {
            ip("netns delete " + names.pop());
        }
    }

    /** Removes the network. The kernel frees each namespace when its last process has ended. */
    @Override
    public void close() throws IOException, InterruptedException {
        if (proxy != null) {
            proxy.close();
        }
        holders.values().forEach(ChildProcess::close);
        deleteNames();
    }
}
