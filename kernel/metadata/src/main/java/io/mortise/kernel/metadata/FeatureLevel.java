// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.metadata;

/**
 * The sets of stored and transmitted formats. The nodes of a cluster are upgraded one at a time, so
 * each writes only the formats of the level that all support. A change that adds a format adds a
 * level, and lists it in docs/internals/cluster-formats.md.
 */
public enum FeatureLevel {
    /** The formats of release 0.6.0. */
    INITIAL(1, 3),
    /** The metadata stores the level. */
    STORED_LEVEL(2, 4),
    /** A sink with positions in its target stores the leader epochs that it has exported. */
    SINK_EPOCHS(3, 4),

    /**
     * A session stores which of its filters were requested with a replay, and a delayed message may
     * be retained.
     */
    MQTT_PREFIXES(4, 4),

    /**
     * The members can change, and the metadata has them and the section {@code topics}. Nodes fetch
     * installed plugins from each other. The Kafka source's positions have leader epochs.
     */
    MEMBERSHIP(5, 4),

    /**
     * Topics can be tiered: the metadata has roots and claims, and the object store its first
     * format.
     */
    REMOTE_STORAGE(6, 4),

    /**
     * Broker nodes can register: the metadata has their leases, and the peer link their streams.
     */
    BROKER_NODES(7, 4),

    /** The metadata has tenants, groups of users and quotas. */
    TENANTS_GROUPS_AND_QUOTAS(8, 4),

    /** Broker nodes number their requests, so that a repeated one is applied once. */
    NUMBERED_REQUESTS(9, 5),

    /**
     * Broker nodes append in frames and write packs. Topics have a write path, and logs have stubs.
     */
    PACKS(10, 5),

    /** The metadata has journal groups, and stubs may name their packs. */
    JOURNAL_GROUPS(11, 5),

    /**
     * A processor's state above 8 MiB is stored in chunks beside its positions. SQL queries store
     * more than single windows.
     */
    CHUNKED_STATE(12, 5),

    /** The metadata has the greetings that relays send before TLS. */
    RELAYED_GREETINGS(13, 5),

    /** Broker nodes report the traffic of their clients. */
    TRAFFIC_REPORTS(14, 5),

    /**
     * AMQP 1.0: records may have the headers {@code m.b} and {@code m.t}, and selectors are typed.
     */
    AMQP_1_0(15, 5),

    /** An AMQP policy may have the field {@code key-restricted}. */
    RESTRICTED_POLICY_KEYS(16, 5),

    /**
     * AMQP's queues and policies store the author of their dead letter route, and the topics of
     * exchanges have a mark that tells whether they have copies.
     */
    DEAD_LETTER_RIGHTS(17, 6),

    /**
     * The metadata has the moves of topics to another engine, and members answer requests about
     * their storage.
     */
    TOPIC_MOVES(18, 6),

    /** The state of a queue has the notes that consumers have added to its messages. */
    MESSAGE_NOTES(19, 6),

    /** The metadata has the installed drivers and connectors, whose jars the nodes exchange. */
    SHARED_JARS(20, 6),

    /**
     * Nodes with the role {@code connectors} run the tasks of connectors, and broker nodes test
     * plugins.
     */
    CONNECTOR_NODES(21, 6),

    /** A topic may have the config {@code link.owner}, and then only that link appends to it. */
    LINKS(22, 6),

    /** The metadata has what users.yaml last supplied. */
    SAFE_DEFAULTS(23, 7);

    /** The highest level that this release supports. */
    public static final FeatureLevel LATEST = values()[values().length - 1];

    private final int number;
    private final int formatVersion;

    FeatureLevel(int number, int formatVersion) {
        this.number = number;
        this.formatVersion = formatVersion;
    }

    /**
     * Returns the level with a number.
     *
     * @throws IllegalArgumentException if this release does not support it
     */
    public static FeatureLevel of(int number) {
        for (FeatureLevel level : values()) {
            if (level.number == number) {
                return level;
            }
        }
        throw new IllegalArgumentException(
                "the cluster has feature level %d, but this release supports %d and below. Upgrade this node"
                        .formatted(number, LATEST.number));
    }

    public int number() {
        return number;
    }

    /** Returns the format version of a data directory and of a backup at this level. */
    public int formatVersion() {
        return formatVersion;
    }

    /** Returns true if the formats of {@code other} may be written at this level. */
    public boolean includes(FeatureLevel other) {
        return number >= other.number;
    }
}
