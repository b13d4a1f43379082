// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.settings;

import io.mortise.spi.Durability;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.storage.LogConfig;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/**
 * The topic settings that a partition uses.
 *
 * @param generation the number of times that the topic has changed its storage engine
 * @param engine the name of the storage engine
 * @param maxBatchBytes the maximum size of a record batch from a client
 * @param maxPayloadBytes the maximum payload of a message in a batch built by the broker
 * @param logAppendTime true if the broker sets the timestamps
 * @param timestampAfterMaxMillis how far in the future a valid timestamp may be
 * @param retentionMillis the maximum age of records, or -1 for no limit
 * @param defaultRetention true if that age is the default rather than configured
 * @param retentionBytes the maximum size of one partition, or -1 for no limit
 * @param retentionRecords the maximum number of records in one partition, or -1 for no limit
 * @param segmentMillis how much longer expired records may be kept if they share an extent with
 *     newer records
 * @param delete true if retention applies
 * @param compact the compaction settings, or null if the topic is not compacted
 * @param linkOwner the link that is the only writer, or null
 */
public record PartitionSettings(
        int generation,
        String engine,
        Durability durability,
        int maxBatchBytes,
        int maxPayloadBytes,
        boolean logAppendTime,
        long timestampAfterMaxMillis,
        long retentionMillis,
        boolean defaultRetention,
        long retentionBytes,
        long retentionRecords,
        int segmentBytes,
        long segmentMillis,
        boolean delete,
        @Nullable CompactionSettings compact,
        @Nullable String linkOwner) {
    private static final String MAX_MESSAGE_BYTES = "max.message.bytes";

    /** The largest message size that a topic can be configured with. */
    private static final int MAX_BYTES = 100 << 20;

    /** A timestamp that is further ahead does not keep records on the local disk. */
    private static final long MAX_LOCAL_FUTURE_MILLIS = TimeUnit.HOURS.toMillis(1);

    public static PartitionSettings of(Topic topic) {
        String cleanup = topic.config("cleanup.policy");
        int generation = topic instanceof GenerationalTopic it ? it.generation() : 0;
        return new PartitionSettings(
                generation,
                engine(topic, generation),
                topic.durability(),
                Integer.parseInt(topic.config(MAX_MESSAGE_BYTES)),
                maxPayloadBytes(topic),
                topic.config("message.timestamp.type").equals("LogAppendTime"),
                Long.parseLong(topic.config("message.timestamp.after.max.ms")),
                Long.parseLong(topic.config("retention.ms")),
                !isChosen(topic, "retention.ms"),
                Long.parseLong(topic.config("retention.bytes")),
                Long.parseLong(topic.config("retention.records")),
                Integer.parseInt(topic.config("segment.bytes")),
                Long.parseLong(topic.config("segment.ms")),
                cleanup.contains("delete"),
                cleanup.contains("compact") ? CompactionSettings.of(topic) : null,
                LinkOwner.of(topic));
    }

    /**
     * Returns the payload limit for batches built by the broker. Protocols have their own limits,
     * so the topic's limit applies only if it was configured explicitly.
     */
    public static int maxPayloadBytes(Topic topic) {
        return isChosen(topic, MAX_MESSAGE_BYTES)
                ? Integer.parseInt(topic.config(MAX_MESSAGE_BYTES))
                : MAX_BYTES;
    }

    private static boolean isChosen(Topic topic, String key) {
        return topic instanceof GenerationalTopic it
                ? it.chosen(key)
                : topic.configs().containsKey(key);
    }

    /** Returns the generation in which a partition was created. */
    public static Generation first(Topic topic, int partition) {
        int first = topic instanceof GenerationalTopic it ? it.firstGeneration(partition) : 0;
        return new Generation(first, engine(topic, first), 0);
    }

    private static String engine(Topic topic, int generation) {
        return topic instanceof GenerationalTopic it
                ? it.engineOf(generation)
                : topic.config("storage.engine");
    }

    /** Returns true if a record timestamp is valid: not negative and not too far in the future. */
    public boolean isValidTimestamp(long timestampMillis, long nowMillis) {
        return timestampMillis >= 0 && timestampMillis - nowMillis <= timestampAfterMaxMillis;
    }

    /** Returns the settings by which records leave the local disk. */
    public PartitionSettings withLocalRetention(TierSettings tier) {
        return new PartitionSettings(
                generation,
                engine,
                durability,
                maxBatchBytes,
                maxPayloadBytes,
                logAppendTime,
                Math.min(timestampAfterMaxMillis, MAX_LOCAL_FUTURE_MILLIS),
                tier.localRetentionMillis(),
                false,
                tier.localRetentionBytes(),
                -1,
                segmentBytes,
                segmentMillis,
                true,
                compact,
                linkOwner);
    }

    /** Returns these settings without the default retention. */
    public PartitionSettings withChosenRetention() {
        return new PartitionSettings(
                generation,
                engine,
                durability,
                maxBatchBytes,
                maxPayloadBytes,
                logAppendTime,
                timestampAfterMaxMillis,
                defaultRetention ? -1 : retentionMillis,
                false,
                retentionBytes,
                retentionRecords,
                segmentBytes,
                segmentMillis,
                delete,
                compact,
                linkOwner);
    }

    public LogConfig logConfig(Durability level, long startOffset) {
        return new LogConfig(level, segmentBytes, startOffset);
    }
}
