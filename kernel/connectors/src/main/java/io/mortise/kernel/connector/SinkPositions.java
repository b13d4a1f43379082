// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.read.BlockingMessages;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.position.Positions;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A sink's positions as stored in the broker, for external systems that do not store them. Each
 * includes the topic id and a leader epoch, so that a recreated topic is read from its start and a
 * log that was truncated by a crash is read from the truncation point (KIP-320). Thread-safe.
 */
final class SinkPositions {
    private static final Logger LOG = LoggerFactory.getLogger(SinkPositions.class);

    private final TaskGroup group;
    private final ConnectorDefinition definition;

    SinkPositions(TaskGroup group) {
        this.group = group;
        this.definition = group.definition();
    }

    /**
     * A position to store.
     *
     * @param leaderEpoch the leader epoch of the records before the position
     * @param commitOrder true if open transactions may have been skipped before the position
     */
    record Position(LogPosition next, int leaderEpoch, boolean commitOrder) {
        Position(long offset, int leaderEpoch) {
            this(LogPosition.at(offset), leaderEpoch, false);
        }
    }

    /** Converts positions to the plain offsets that operators see. */
    static Map<SinkPartition, Long> offsets(Map<SinkPartition, LogPosition> positions) {
        Map<SinkPartition, Long> offsets = new HashMap<>();
        positions.forEach((partition, position) -> offsets.put(partition, position.offset()));
        return offsets;
    }

    /**
     * Returns the position of each partition that has one.
     *
     * @throws RefusedException if the positions are unavailable
     */
    Map<SinkPartition, LogPosition> read() {
        Map<SinkPartition, LogPosition> positions = new HashMap<>();
        kept().forEach((name, position) -> positions.put(name, position.next()));
        return positions;
    }

    /**
     * Returns the positions from which a task resumes. If the task needs offset order and its
     * predecessors read in commit order, it rewinds to the first record that they skipped and
     * delivers the records in between again. Blocks.
     *
     * @throws RefusedException if the positions are unavailable
     */
    Map<SinkPartition, LogPosition> resume(List<Partition> partitions, boolean byOffset)
            throws IOException {
        Map<SinkPartition, Position> kept = kept();
        Map<SinkPartition, LogPosition> positions = new HashMap<>();
        kept.forEach((name, position) -> positions.put(name, position.next()));
        for (Partition partition : partitions) {
            var name = new SinkPartition(partition.topic().name(), partition.index());
            Position position = kept.get(name);
            if (byOffset && position != null && position.commitOrder()) {
                long first =
                        BlockingMessages.firstOffsetToCome(
                                partition, group.services().scheduler(), position.next());
                positions.put(name, LogPosition.at(first));
            }
        }
        return positions;
    }

    private Map<SinkPartition, Position> kept() {
        Map<SinkPartition, Position> positions = new HashMap<>();
        group.services()
                .positions()
                .read(definition.tenant(), definition.name())
                .forEach((partition, text) -> read(partition, text.split(" ", -1), positions));
        return positions;
    }

    /**
     * Parses one stored position into {@code positions}.
     *
     * @param fields the offset, topic id and leader epoch, followed in commit order by {@link
     *     LogPosition#within}
     */
    private void read(String name, String[] fields, Map<SinkPartition, Position> positions) {
        int dash = name.lastIndexOf('-');
        int index = Integer.parseInt(name.substring(dash + 1));
        Topic topic = topic(name.substring(0, dash));
        if (topic == null || !topic.id().toString().equals(fields[1])) {
            return;
        }
        long next = Long.parseLong(fields[0]);
        int leaderEpoch = Integer.parseInt(fields[2]);
        boolean commitOrder = fields.length > 3;
        long within = commitOrder ? Long.parseLong(fields[3]) : LogPosition.OUTSIDE;
        Partition partition = topic.partition(index);
        if (partition != null) {
            long end = partition.endOffsetOf(leaderEpoch).endOffset();
            if (end >= 0 && end <= next) {
                within = LogPosition.OUTSIDE; // The commit marker was truncated.
            }
            if (end >= 0 && end < next) {
                LOG.warn(
                        "Connector {}: partition {} lost records {} to {} in a crash after they"
                            + " were exported; the new records at these offsets will be exported"
                            + " too",
                        definition.name(),
                        name,
                        end,
                        next - 1);
                next = end;
            }
        }
        positions.put(
                new SinkPartition(topic.name(), index),
                new Position(new LogPosition(next, within), leaderEpoch, commitOrder));
    }

    /**
     * Checks and records the topic ids for a sink whose external system stores the positions and
     * knows topics only by name. The stage completes when the ids are durable.
     *
     * @param theirs the next offsets according to the external system
     * @throws RefusedException if a position belongs to a deleted topic, so that resuming from it
     *     would skip records
     */
    CompletionStage<Void> requireSameTopics(
            List<Partition> partitions, Map<SinkPartition, Long> theirs)
            throws InterruptedException {
        Positions store = group.services().positions();
        Map<String, String> lasting = store.read(definition.tenant(), topicNotes());
        // Release 0.4.0 stored the notes under the connector's own name.
        Map<String, String> noted =
                new HashMap<>(store.read(definition.tenant(), definition.name()));
        noted.putAll(lasting);
        Map<SinkPartition, Position> fresh = new HashMap<>();
        for (Partition partition : partitions) {
            var name = new SinkPartition(partition.topic().name(), partition.index());
            String key = name.topic() + "-" + name.partition();
            String text = noted.get(key);
            boolean same =
                    text == null
                            || text.split(" ", -1)[1].equals(partition.topic().id().toString());
            if (same && lasting.containsKey(key)) {
                continue;
            }
            long next = theirs.getOrDefault(name, 0L);
            if (!same && next > 0) {
                throw new RefusedException(
                        Reason.OFFSET_OUT_OF_RANGE,
                        "topic "
                                + name.topic()
                                + " was deleted and recreated, but the external system has the"
                                + " positions of the old topic. Pause the connector and change its"
                                + " positions, or remove them in the external system");
            }
            fresh.put(name, new Position(next, partition.leaderEpoch()));
        }
        return fresh.isEmpty() ? CompletableFuture.completedFuture(null) : noteTopics(fresh);
    }

    /**
     * Records the topics to which the external system's positions belong. Like those positions,
     * these entries outlive the connector.
     */
    CompletionStage<Void> noteTopics(Map<SinkPartition, Position> positions)
            throws InterruptedException {
        return write(topicNotes(), group.epoch(topicNotes()), positions);
    }

    private String topicNotes() {
        return definition.name() + "/topics";
    }

    private @Nullable Topic topic(String name) {
        return group.services().topics().find(definition.tenant(), name);
    }

    /**
     * Stores positions. The stage completes when they are durable, or fails with a {@link
     * RefusedException}.
     *
     * @param epoch the epoch of the writing task
     */
    CompletionStage<Void> write(long epoch, Map<SinkPartition, Position> positions) {
        return write(definition.name(), epoch, positions);
    }

    private CompletionStage<Void> write(
            String name, long epoch, Map<SinkPartition, Position> positions) {
        Map<String, String> texts = new HashMap<>();
        positions.forEach(
                (partition, position) -> {
                    Topic topic = topic(partition.topic());
                    if (topic != null) {
                        texts.put(
                                partition.topic() + "-" + partition.partition(),
                                text(position, topic));
                    }
                });
        return group.services().positions().write(definition.tenant(), name, epoch, texts);
    }

    private static String text(Position position, Topic topic) {
        LogPosition next = position.next();
        String text = next.offset() + " " + topic.id() + " " + position.leaderEpoch();
        return position.commitOrder() ? text + " " + next.within() : text;
    }
}
