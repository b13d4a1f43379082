// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import io.mortise.kernel.config.MetadataConfig.Carrier;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.kernel.topic.TopicPolicy;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Reads mortise.yaml. */
public final class BrokerConfigReader {
    private static final List<String> ROLES = List.of("meta", "journal", "broker");

    private enum Roles {
        ALL,
        STANDBY,
        BROKER,
        JOURNAL
    }

    private final String file;
    private final Map<String, String> environment;

    /** True if every user of the machine can read the file. */
    private final boolean exposed;

    private BrokerConfigReader(String file, Map<String, String> environment, boolean exposed) {
        this.file = file;
        this.environment = environment;
        this.exposed = exposed;
    }

    /**
     * Parses and validates a configuration.
     *
     * @param file the file name, for error messages
     * @param text the YAML text, or an empty string for the defaults
     */
    public static BrokerConfig read(String file, String text) throws ConfigException {
        return read(file, Yaml.parse(file, text), System.getenv(), false);
    }

    static BrokerConfig read(
            String file, Yaml.Mapping root, Map<String, String> environment, boolean exposed)
            throws ConfigException {
        return new BrokerConfigReader(file, environment, exposed).read(new Section(file, "", root));
    }

    /** Returns the valid top-level keys, which it collects by reading an empty configuration. */
    static Set<String> topLevel() throws ConfigException {
        var empty = new Section("", "", new Yaml.Mapping(1, Map.of(), Map.of()));
        new BrokerConfigReader("", Map.of(), false).read(empty);
        return empty.known();
    }

    private BrokerConfig read(Section root) throws ConfigException {
        int nodeId = root.integer("nodeId", 0, 0, Integer.MAX_VALUE);
        Roles roles = roles(root);
        int eventLoops = root.integer("eventLoops", EventLoops.ofThisProcess(), 1, 1_024);
        Map<String, ListenerConfig> listeners =
                new ListenersReader(file).read(root.section("listeners"));
        TopicPolicy topics = topics(root.section("topics"));
        HeldMessagesConfig held = HeldMessagesConfig.read(root.section("heldMessages"));
        LogsConfig logs = LogsConfig.read(root.section("logs"));
        Map<String, PluginSection> plugins = plugins(root.section("plugins"));
        ConnectorsConfig connectors = ConnectorsConfig.read(root.section("connectors"));
        MonitoringConfig monitoring = MonitoringConfig.read(root.section("monitoring"));
        ClientsConfig clients = ClientsConfig.read(root.section("clients"));
        Section security = root.section("security");
        boolean anonymous = security.flag("anonymous", true);
        String where = where(security, "anonymous", "security.anonymous");
        UsersFileMode usersFileMode =
                security.choice("usersFile", UsersFileMode.class, UsersFileMode.ADDITIVE);
        boolean signed = security.flag("requireSignedPlugins", false);
        security.done();
        Section metadataSection = root.section("metadata");
        Carrier carrier = metadataSection.choice("carrier", Carrier.class, Carrier.LOCAL);
        var clusterReader = new ClusterReader(root.section("cluster"));
        ClusterConfig cluster =
                switch (roles) {
                    case ALL -> clusterReader.read(nodeId, carrier, listeners.values());
                    case STANDBY -> clusterReader.readStandby(nodeId, carrier, listeners.values());
                    case BROKER -> clusterReader.readBrokerNode(connectorsRole(root));
                    case JOURNAL ->
                            clusterReader.readJournalNode(nodeId, carrier, listeners.values());
                };
        MetadataConfig metadata = metadata(metadataSection, carrier, nodeId);
        RemoteStorageConfig remote =
                RemoteStorageConfig.read(root.section("remoteStorage"), metadata, topics);
        if (remote.store() != null) {
            // An optional plugin runs only with settings.
            plugins.merge(
                    "storage-tiered",
                    new PluginSection(
                            Map.of("cacheBytes", roles == Roles.BROKER ? "0" : "1GB"),
                            root.where("remoteStorage")),
                    (given, implied) -> given.settings().isEmpty() ? implied : given);
        }
        Section state = root.section("state");
        String index = state.text("index", BrokerConfig.IN_MEMORY);
        String indexWhere = where(state, "index", "state.index");
        state.done();
        root.done();
        return new BrokerConfig(
                nodeId,
                eventLoops,
                listeners,
                topics,
                held,
                logs,
                plugins,
                connectors,
                monitoring,
                metadata,
                anonymous,
                where,
                usersFileMode,
                signed,
                index,
                indexWhere,
                cluster,
                clients,
                remote);
    }

    private static ConnectorsRole connectorsRole(Section root) throws ConfigException {
        List<String> roles = root.list("roles", ROLES);
        if (!roles.contains("connectors")) {
            return ConnectorsRole.NONE;
        }
        return roles.contains("broker") ? ConnectorsRole.SHARED : ConnectorsRole.DEDICATED;
    }

    private static Roles roles(Section root) throws ConfigException {
        Set<String> roles = new TreeSet<>(root.list("roles", ROLES));
        if (!roles.isEmpty() && Set.of("broker", "connectors").containsAll(roles)) {
            if (root.integer("nodeId", 0, 0, Integer.MAX_VALUE) != 0) {
                throw root.fault(
                        "nodeId",
                        "must not be set on a broker node, which gets its id from the cluster");
            }
            return Roles.BROKER;
        }
        if (roles.equals(Set.of("journal"))) {
            for (String name : List.of("topics", "remoteStorage")) {
                if (!root.section(name).keys().isEmpty()) {
                    throw root.fault(
                            name, "has no effect on a journal node: set it on the members");
                }
            }
            return Roles.JOURNAL;
        }
        if (roles.equals(Set.of("standby"))) {
            return Roles.STANDBY;
        }
        if (!roles.equals(new TreeSet<>(ROLES))) {
            throw root.fault(
                    "roles",
                    "value "
                            + roles
                            + " is not allowed; allowed: "
                            + ROLES
                            + ", [connectors], [broker, connectors], [broker], [journal] or"
                            + " [standby]");
        }
        return Roles.ALL;
    }

    private static TopicPolicy topics(Section section) throws ConfigException {
        Section autoCreate = section.section("autoCreate");
        boolean enabled = autoCreate.flag("enabled", TopicPolicy.DEFAULT.autoCreate());
        int limit =
                autoCreate.integer(
                        "limit", TopicPolicy.DEFAULT.autoCreateLimit(), 0, Integer.MAX_VALUE);
        autoCreate.done();
        Section defaults = section.section("defaults");
        int partitions =
                defaults.integer(
                        "partitions",
                        TopicPolicy.DEFAULT.partitions(),
                        1,
                        TopicPolicy.MAX_PARTITIONS);
        section.done();
        return new TopicPolicy(
                partitions, configs(defaults), enabled, limit, defaults.has("partitions"));
    }

    /** Validates the topic defaults one by one, so that an error names the right line. */
    private static Map<String, String> configs(Section defaults) throws ConfigException {
        Map<String, String> configs = new TreeMap<>(defaults.flattened().settings());
        configs.remove("partitions");
        configs.replaceAll(Quantity::plain);
        for (Map.Entry<String, String> config : configs.entrySet()) {
            try {
                TopicPolicy.checkDefault(config.getKey(), config.getValue());
            } catch (RefusedException e) {
                throw defaults.fault(
                        config.getKey(), e.refusal().message() + Quantity.hint(config.getKey()));
            }
        }
        return configs;
    }

    private Map<String, PluginSection> plugins(Section section) throws ConfigException {
        Map<String, PluginSection> plugins = new LinkedHashMap<>();
        for (String id : section.keys()) {
            var secrets = new SecretValues(Path.of(file), environment);
            plugins.put(id, secrets.readPlugin(section.section(id), exposed));
        }
        return plugins;
    }

    private MetadataConfig metadata(Section section, Carrier carrier, int nodeId)
            throws ConfigException {
        List<Peer> peers = new ArrayList<>();
        for (String peer : section.list("peers", List.of())) {
            peers.add(peer(section, peer));
        }
        String clusterId = section.optional("clusterId");
        section.done();
        if (carrier == Carrier.LOCAL) {
            alone(section);
        } else {
            grouped(section, nodeId, clusterId, peers);
        }
        return new MetadataConfig(carrier, clusterId, peers);
    }

    private static void alone(Section section) throws ConfigException {
        for (String key : List.of("peers", "clusterId")) {
            if (section.has(key)) {
                throw section.fault(key, "requires the carrier 'ratis'");
            }
        }
    }

    private static void grouped(
            Section section, int nodeId, @Nullable String clusterId, List<Peer> peers)
            throws ConfigException {
        if (peers.stream().noneMatch(peer -> peer.id() == nodeId)) {
            throw section.fault(
                    "peers",
                    "list every node as id@host:port, including this node (" + nodeId + ")");
        }
        if (clusterId == null || !clusterId.matches("[A-Za-z0-9_-]{22}")) {
            throw section.fault(
                    "clusterId",
                    "must be 22 characters of [A-Za-z0-9_-] and the same on every node. If the node"
                        + " with the lowest id has data, use its cluster id (data/meta.properties);"
                        + " otherwise choose any");
        }
    }

    private static Peer peer(Section section, String text) throws ConfigException {
        int at = text.indexOf('@');
        int colon = text.lastIndexOf(':');
        try {
            if (at > 0 && colon > at + 1) {
                return new Peer(
                        Integer.parseInt(text.substring(0, at)),
                        text.substring(at + 1, colon),
                        Integer.parseInt(text.substring(colon + 1)));
            }
        } catch (NumberFormatException e) {
            // Rejected below.
        }
        throw section.fault("peers", "value '" + text + "' is not allowed; allowed: id@host:port");
    }

    private String where(Section section, String key, String path) {
        return section.has(key)
                ? section.where(key) + ": " + path
                : file + ": " + path + " (not set)";
    }
}
