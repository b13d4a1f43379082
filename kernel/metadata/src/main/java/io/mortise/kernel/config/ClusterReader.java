// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import static io.mortise.kernel.config.ClusterConfig.format;

import io.mortise.kernel.config.MetadataConfig.Carrier;
import io.mortise.kernel.config.MetadataConfig.Peer;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the section {@code cluster} of mortise.yaml. It never resolves host names. */
final class ClusterReader {
    private static final Pattern PEER =
            Pattern.compile(
                    "(?<id>[0-9]{1,10})@(?:\\[(?<six>[^\\]\\s]*:[^\\]\\s]*)]|(?<host>[\\w.-]+))"
                            + ":(?<port>[0-9]{1,9})");

    /** The peer link needs the next port. */
    private static final int MAX_PORT = 65_534;

    private final Section section;
    private String listKey = "peers";
    private boolean standby;

    ClusterReader(Section section) {
        this.section = section;
    }

    /** Returns the cluster's settings, or null if the section is absent or empty. */
    @Nullable ClusterConfig read(int nodeId, Carrier carrier, Collection<ListenerConfig> listeners)
            throws ConfigException {
        if (section.keys().isEmpty()) {
            return null;
        }
        if (section.has("meta")) {
            throw section.fault(
                    "meta",
                    "is for a node with 'roles: [broker]' or 'roles: [journal]'; a member lists"
                            + " 'peers'");
        }
        if (section.has("group")) {
            throw section.fault("group", "is for a node with 'roles: [journal]'");
        }
        section.only(
                "peers",
                "brokerTimeoutSeconds",
                "preview",
                "key",
                "electionTimeoutMillis",
                "maxRaftLogBytes",
                "copyBytesPerSecond");
        return readRaftGroup(nodeId, carrier, listeners, null);
    }

    /** Returns the settings of a node that has the role {@code standby}. */
    ClusterConfig readStandby(int nodeId, Carrier carrier, Collection<ListenerConfig> listeners)
            throws ConfigException {
        standby = true;
        ClusterConfig config = read(nodeId, carrier, listeners);
        if (config == null) {
            throw fault("is required on a standby: list the members and this node as id@host:port");
        }
        return config;
    }

    /** Returns the settings of a node that has only the role {@code journal}. */
    ClusterConfig readJournalNode(int nodeId, Carrier carrier, Collection<ListenerConfig> listeners)
            throws ConfigException {
        section.only(
                "group",
                "peers",
                "meta",
                "preview",
                "key",
                "electionTimeoutMillis",
                "maxRaftLogBytes",
                "copyBytesPerSecond");
        if (!section.has("group")) {
            throw section.fault(
                    "group",
                    "is required on a journal node: give each group its own number, from 1");
        }
        var journal =
                new ClusterConfig.Journal(
                        section.integer("group", 1, 1, Integer.MAX_VALUE),
                        members("a journal node"));
        ClusterConfig config = readRaftGroup(nodeId, carrier, listeners, journal);
        for (Peer peer : config.peers()) {
            if (journal.meta().stream().anyMatch(member -> overlap(member, peer))) {
                throw fault(
                        "%s has the address of a member in 'meta': list the nodes of this journal"
                                + " group here",
                        format(peer));
            }
        }
        return config;
    }

    private ClusterConfig readRaftGroup(
            int nodeId,
            Carrier carrier,
            Collection<ListenerConfig> listeners,
            ClusterConfig.@Nullable Journal journal)
            throws ConfigException {
        listKey = "peers";
        section.flag("preview", false); // Older configurations have it.
        if (carrier == Carrier.RATIS) {
            throw section.fault(
                    "peers",
                    "cannot be combined with 'metadata.carrier: ratis': remove either the section"
                            + " 'cluster' or the section 'metadata'");
        }
        List<Peer> peers = peers();
        checkDistinct(peers);
        checkListeners(self(peers, nodeId), listeners);
        checkHosts(peers);
        return new ClusterConfig(
                peers,
                key(),
                section.integer("electionTimeoutMillis", 1_000, 300, 60_000),
                section.number(
                        "maxRaftLogBytes",
                        journal == null ? 1L << 30 : 2L << 30,
                        16L << 20,
                        1L << 40),
                section.number(
                        "copyBytesPerSecond",
                        journal == null ? 100L << 20 : 400L << 20,
                        1L << 20,
                        1L << 40),
                section.integer(
                        "brokerTimeoutSeconds", ClusterConfig.BROKER_TIMEOUT_SECONDS, 2, 300),
                false,
                ConnectorsRole.NONE,
                journal,
                standby);
    }

    /**
     * Returns the settings of a node that has only the roles {@code broker} and {@code connectors}.
     */
    ClusterConfig readBrokerNode(ConnectorsRole connectors) throws ConfigException {
        List<Peer> members = members("a broker node, in place of 'peers'");
        section.only("meta", "preview", "key");
        section.flag("preview", false); // As on a member.
        return ClusterConfig.ofBrokerNode(members, key(), connectors);
    }

    private @Nullable String key() throws ConfigException {
        String key = section.optional("key");
        return key == null ? null : HomePath.of(section, "key", key);
    }

    private List<Peer> members(String node) throws ConfigException {
        listKey = "meta";
        List<Peer> members = new ArrayList<>();
        for (String text : section.list(listKey, List.of())) {
            members.add(peer(text));
        }
        if (members.isEmpty()) {
            throw fault("is required on %s: list the members as id@host:port", node);
        }
        checkDistinct(members);
        checkHosts(members);
        return members;
    }

    private List<Peer> peers() throws ConfigException {
        List<Peer> peers = new ArrayList<>();
        for (String text : section.list("peers", List.of())) {
            peers.add(peer(text));
        }
        if (standby && peers.size() > 1) {
            return peers;
        }
        if (standby) {
            throw fault("must list the members and this standby as id@host:port");
        }
        if (peers.size() < 3 || peers.size() > ClusterConfig.MAX_MEMBERS) {
            throw fault(
                    "a cluster has 3 to 7 nodes, not %d: list every node as id@host:port",
                    peers.size());
        }
        return peers;
    }

    private Peer peer(String text) throws ConfigException {
        Matcher parts = PEER.matcher(text);
        if (!parts.matches()
                || Long.parseLong(parts.group("id")) > Integer.MAX_VALUE
                || (parts.group("six") != null && literal(parts.group("six")) == null)) {
            throw fault(
                    "value '%s' is not allowed; allowed: a list such as [0@host:9100,"
                            + " '1@[2001:db8::1]:9100', 2@10.0.0.3:9100]",
                    text);
        }
        String host = parts.group(parts.group("six") == null ? "host" : "six");
        int port = Integer.parseInt(parts.group("port"));
        if (port < 1 || port > MAX_PORT) {
            throw fault(
                    "the port of '%s' is not allowed; allowed: 1 to %d, because a node also uses"
                            + " the next port",
                    text, MAX_PORT);
        }
        if (isWildcard(host)) {
            throw fault(
                    "'%s' has a wildcard address: write the address at which the other nodes"
                            + " reach this node",
                    text);
        }
        return new Peer(Integer.parseInt(parts.group("id")), host, port);
    }

    private void checkDistinct(List<Peer> peers) throws ConfigException {
        for (int i = 0; i < peers.size(); i++) {
            Peer peer = peers.get(i);
            for (Peer earlier : peers.subList(0, i)) {
                if (earlier.id() == peer.id()) {
                    throw fault("the id %d is listed twice: give each node its own", peer.id());
                }
                if (overlap(earlier, peer)) {
                    throw fault(
                            "the ports of %s and %s overlap, because a node also uses the next"
                                    + " port: choose ports that differ by at least 2",
                            format(earlier), format(peer));
                }
            }
        }
    }

    private static boolean overlap(Peer first, Peer second) {
        return isSameHost(first.host(), second.host())
                && Math.abs(first.port() - second.port()) <= 1;
    }

    private Peer self(List<Peer> peers, int nodeId) throws ConfigException {
        for (Peer peer : peers) {
            if (peer.id() == nodeId) {
                return peer;
            }
        }
        throw fault(
                "this node (nodeId %d) is not listed: set nodeId to one of %s",
                nodeId, peers.stream().map(Peer::id).toList());
    }

    private void checkListeners(Peer self, Collection<ListenerConfig> listeners)
            throws ConfigException {
        for (ListenerConfig listener : listeners) {
            if (listener.enabled()
                    && (listener.port() == self.port() || listener.port() == self.port() + 1)
                    && listener.bind().stream()
                            .anyMatch(bind -> isWildcard(bind) || isSameHost(bind, self.host()))) {
                throw fault(
                        "%s uses the ports %d and %d, but listeners.%s.port is %d: change one of"
                                + " them",
                        format(self),
                        self.port(),
                        self.port() + 1,
                        listener.name(),
                        listener.port());
            }
        }
    }

    private void checkHosts(List<Peer> peers) throws ConfigException {
        List<Peer> local = peers.stream().filter(peer -> isLoopback(peer.host())).toList();
        List<Peer> remote = peers.stream().filter(peer -> !isLoopback(peer.host())).toList();
        if (remote.isEmpty()) {
            return;
        }
        if (!local.isEmpty()) {
            throw fault(
                    "%s is on loopback, where %s cannot reach it: write addresses that all nodes"
                            + " can reach",
                    format(local.getFirst()), format(remote.getFirst()));
        }
        if (section.optional("key") == null) {
            throw section.fault(
                    "key",
                    "is required, because "
                            + format(remote.getFirst())
                            + " is not on loopback. Run 'mortise cluster key' once, copy the file"
                            + " to every node, and set 'key: cluster.key'");
        }
    }

    private static boolean isLoopback(String host) {
        InetAddress address = literal(host);
        return address == null ? host.equalsIgnoreCase("localhost") : address.isLoopbackAddress();
    }

    private static boolean isWildcard(String host) {
        InetAddress address = literal(host);
        return address != null && address.isAnyLocalAddress();
    }

    private static boolean isSameHost(String first, String second) {
        return canonical(first).equals(canonical(second));
    }

    private static String canonical(String host) {
        if (host.equalsIgnoreCase("localhost")) {
            return "127.0.0.1";
        }
        InetAddress address = literal(host);
        return address == null ? host.toLowerCase(Locale.ROOT) : address.getHostAddress();
    }

    /** Parses an IP address, ignoring a {@code %} zone. Returns null for a host name. */
    private static @Nullable InetAddress literal(String host) {
        int zone = host.indexOf('%');
        try {
            return InetAddress.ofLiteral(zone < 0 ? host : host.substring(0, zone));
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    // Every caller passes a literal format.
    @SuppressWarnings("AnnotateFormatMethod")
    private ConfigException fault(String format, Object... arguments) {
        return section.fault(listKey, format.formatted(arguments));
    }
}
