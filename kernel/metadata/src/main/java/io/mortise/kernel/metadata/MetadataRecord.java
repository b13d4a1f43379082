// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata;

import io.mortise.kernel.compaction.CompactionPoint;
import io.mortise.kernel.tier.RemoteRoot;
import io.mortise.spi.TopicId;
import io.mortise.spi.tiered.Manifest;

import java.util.Map;
import java.util.UUID;

/**
 * A single change to the metadata. Each type has a tag and a version in {@link RecordCodec}, and
 * adding a field raises the version. Fields are plain values, so that the encoding does not depend
 * on the structure of other classes.
 */
public sealed interface MetadataRecord {
    /** Sets the cluster id. This is the first record of every cluster. */
    record ClusterNamed(String clusterId) implements MetadataRecord {}

    /** Creates a topic. Its partitions follow as separate records in the same entry. */
    record TopicCreated(
            UUID id,
            String tenant,
            String name,
            boolean internal,
            boolean autoCreated,
            Map<String, String> configs)
            implements MetadataRecord {
        public TopicCreated {
            configs = Map.copyOf(configs);
        }
    }

    record TopicDeleted(UUID id) implements MetadataRecord {}

    /** Replaces all configs that are set on the topic itself. */
    record TopicConfigured(UUID id, Map<String, String> configs) implements MetadataRecord {
        public TopicConfigured {
            configs = Map.copyOf(configs);
        }
    }

    /**
     * Starts a new generation of the topic's logs on the given storage engine.
     *
     * @param partitions the topic's partition count at that time
     */
    record GenerationPut(UUID topic, int generation, String engine, int partitions)
            implements MetadataRecord {}

    /**
     * Has the records of all earlier generations moved to the engine of a generation, for as long
     * as that is the topic's last one.
     */
    record MoveRequested(UUID topic, int generation) implements MetadataRecord {}

    /** Adds or replaces a row of the partition map. */
    record PartitionPut(
            UUID topic, int partition, int leader, int server, int shard, int leaderEpoch)
            implements MetadataRecord {}

    /** Replaces the root of a partition's records in the object store. See {@link RemoteRoot}. */
    record RemoteRootPut(
            UUID topic,
            int partition,
            long start,
            long localStart,
            long end,
            String manifest,
            long bytes,
            long maxTimestamp,
            long oldestEnd,
            long oldestBytes,
            long oldestMillis,
            long compactedStart,
            long compactedEnd,
            long compactedBytes,
            long deleteHorizon)
            implements MetadataRecord {
        public static RemoteRootPut of(TopicId topic, int partition, RemoteRoot root) {
            Manifest manifest = root.manifest();
            CompactionPoint point = root.compaction();
            return new RemoteRootPut(
                    topic.uuid(),
                    partition,
                    root.start(),
                    root.localStart(),
                    root.end(),
                    manifest.name(),
                    manifest.bytes(),
                    manifest.maxTimestamp(),
                    manifest.oldestEnd(),
                    manifest.oldestBytes(),
                    manifest.oldestMillis(),
                    point.start(),
                    point.end(),
                    point.bytes(),
                    point.lastHorizonMillis());
        }

        RemoteRoot toRoot() {
            return new RemoteRoot(
                    start,
                    localStart,
                    end,
                    new Manifest(
                            manifest, bytes, maxTimestamp, oldestEnd, oldestBytes, oldestMillis),
                    new CompactionPoint(
                            compactedStart, compactedEnd, compactedBytes, deleteHorizon));
        }
    }

    record UserPut(String tenant, String name, String credential) implements MetadataRecord {
        @Override
        public String toString() {
            return "UserPut[" + tenant + ", " + name + "]";
        }
    }

    record UserRemoved(String tenant, String name) implements MetadataRecord {}

    record RulePut(
            String id,
            String tenant,
            String effect,
            String principal,
            String host,
            String resourceType,
            String patternType,
            String pattern,
            String operation)
            implements MetadataRecord {}

    record RuleRemoved(String id) implements MetadataRecord {}

    /** Version 1 has no {@code pinned}, which is then false. */
    record PluginPut(
            String id, String kind, String version, String hash, String wanted, boolean pinned)
            implements MetadataRecord {}

    record PluginRemoved(String id) implements MetadataRecord {}

    record ConnectorPut(
            String name,
            String tenant,
            String plugin,
            java.util.List<String> topics,
            Map<String, String> settings,
            boolean paused)
            implements MetadataRecord {
        public ConnectorPut {
            topics = java.util.List.copyOf(topics);
            settings = Map.copyOf(settings);
        }

        @Override
        public String toString() {
            return "ConnectorPut[" + name + ", " + plugin + "]";
        }
    }

    record ConnectorRemoved(String name) implements MetadataRecord {}

    /** Stores a named definition for a plugin. Only that plugin interprets the text. */
    record DefinitionPut(String plugin, String name, String text) implements MetadataRecord {}

    record DefinitionRemoved(String plugin, String name) implements MetadataRecord {}

    /** Marks all producer ids below {@code next} as allocated. */
    record ProducerIdsTaken(long next) implements MetadataRecord {}

    /** Allows the members of a cluster to write the formats of a {@link FeatureLevel}. */
    record FeatureLevelRaised(int level) implements MetadataRecord {}
}
