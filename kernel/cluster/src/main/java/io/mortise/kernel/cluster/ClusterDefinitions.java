// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.kernel.cluster.member.Roster;
import io.mortise.kernel.metadata.ClusterEntries;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;
import io.mortise.kernel.metadata.MetadataRecord.FeatureLevelRaised;
import io.mortise.kernel.metadata.MetadataRecord.PartitionPut;
import io.mortise.kernel.metadata.PartitionEntry;
import io.mortise.kernel.metadata.PluginDefinitions;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.topic.TopicPolicy;
import io.mortise.spi.Registration;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The cluster's own metadata entries: its roster and its section {@code topics}. */
public final class ClusterDefinitions {
    private static final String OWNER = ClusterEntries.CLUSTER;

    private static final String ROSTER = "members";
    private static final String TOPICS = "topics";

    /** Stored only if the chosen number equals the default, since any other number implies it. */
    private static final String CHOSEN = "partitionsChosen";

    private static final ObjectMapper JSON =
            new ObjectMapper().enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);

    private ClusterDefinitions() {}

    static @Nullable Roster roster(MetadataImage image) {
        String text = image.definitions().find(new DefinitionKey(OWNER, ROSTER));
        return text == null ? null : Roster.parse(text);
    }

    static MetadataRecord put(Roster roster) {
        return new DefinitionPut(OWNER, ROSTER, roster.toJson());
    }

    /** Passes the stored roster and each later one to a listener, which must not block. */
    static Registration onRoster(Metadata metadata, Consumer<Roster> listener) {
        return follow(metadata, ROSTER, text -> listener.accept(Roster.parse(text)));
    }

    static @Nullable String topicsText(MetadataImage image) {
        return image.definitions().find(new DefinitionKey(OWNER, TOPICS));
    }

    static MetadataRecord putTopics(String text) {
        return new DefinitionPut(OWNER, TOPICS, text);
    }

    /** Returns the stored form of a section, which is equal for equal sections. */
    public static String text(TopicPolicy topics) {
        ObjectNode section = JSON.valueToTree(topics);
        if (!topics.partitionsChosen() || topics.partitions() != TopicPolicy.DEFAULT.partitions()) {
            section.remove(CHOSEN);
        }
        return section.toString();
    }

    /** Returns true if all nodes of a cluster at this level can read the stored form. */
    static boolean isReadableAt(FeatureLevel level, String topics) {
        return level.includes(FeatureLevel.SAFE_DEFAULTS) || !topics.contains('"' + CHOSEN + "\":");
    }

    /** Returns the cluster's section, or this node's while the cluster has none. */
    public static TopicPolicy topics(MetadataImage image, TopicPolicy own) {
        String text = topicsText(image);
        return text == null ? own : parseTopics(text);
    }

    /** Like {@link #onRoster}, for the section {@code topics}. */
    public static Registration onTopics(Metadata metadata, Consumer<TopicPolicy> listener) {
        return follow(metadata, TOPICS, text -> listener.accept(parseTopics(text)));
    }

    static TopicPolicy parseTopics(String text) {
        try {
            ObjectNode section = JSON.readValue(text, ObjectNode.class);
            if (!section.has(CHOSEN)) {
                section.put(
                        CHOSEN,
                        section.path("partitions").asInt() != TopicPolicy.DEFAULT.partitions());
            }
            return JSON.treeToValue(section, TopicPolicy.class);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Registration follow(
            Metadata metadata, String wanted, Consumer<String> listener) {
        return new PluginDefinitions(metadata, OWNER)
                .onChange(
                        (name, text) -> {
                            if (name.equals(wanted) && text != null) {
                                listener.accept(text);
                            }
                        });
    }

    /** Returns the records that turn a single node's metadata into a cluster's. */
    public static List<MetadataRecord> founding(
            MetadataImage image, Roster roster, TopicPolicy topics) {
        List<MetadataRecord> records =
                new ArrayList<>(
                        List.of(
                                new FeatureLevelRaised(FeatureLevel.LATEST.number()),
                                put(roster),
                                putTopics(text(topics))));
        // Other nodes would not open a partition that names this one, and would drop its batches.
        for (TopicEntry topic : image.topics().values()) {
            for (PartitionEntry row : topic.partitions()) {
                if (row.leader() != PartitionEntry.ACTIVE_NODE) {
                    records.add(
                            new PartitionPut(
                                    topic.id().uuid(),
                                    row.partition(),
                                    PartitionEntry.ACTIVE_NODE,
                                    PartitionEntry.ACTIVE_NODE,
                                    row.shard(),
                                    row.leaderEpoch()));
                }
            }
        }
        return records;
    }
}
