// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.delivery.BlockingMessages;
import io.mortise.kernel.delivery.LogPosition;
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
 * Where a sink goes on whose other system keeps no positions. Beside each are the id of its topic
 * and a leader epoch: a topic that is deleted and made again is carried from its start, and a log
 * that lost its end in a crash from there (KIP-320). Any thread.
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
     * A position to keep.
     *
     * @param leaderEpoch under which there were records up to it
     * @param commitOrder whether open transactions may have been passed over on the way to it
     */
    record Position(LogPosition next, int leaderEpoch, boolean commitOrder) {
        Position(long offset, int leaderEpoch) {
            this(LogPosition.at(offset), leaderEpoch, false);
        }
    }

    /** The offsets at which these positions lie, as people see them. */
    static Map<SinkPartition, Long> offsets(Map<SinkPartition, LogPosition> positions) {
        Map<SinkPartition, Long> offsets = new HashMap<>();
        positions.forEach((partition, position) -> offsets.put(partition, position.offset()));
        return offsets;
    }

    /**
     * The position of each partition that has one.
     *
     * @throws RefusedException they are not known now
     */
    Map<SinkPartition, LogPosition> read() {
        Map<SinkPartition, LogPosition> positions = new HashMap<>();
        kept().forEach((name, position) -> positions.put(name, position.next()));
        return positions;
    }

    /**
     * Where a task goes on in its partitions. If it needs rising offsets and earlier ones did not,
     * it goes back to what these passed over, and carries what lies between once more. Blocks.
     *
     * @throws RefusedException they are not known now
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
     * @param fields offset, id of the topic, leader epoch; in commit order, {@link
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
                within = LogPosition.OUTSIDE; // its marker is gone
            }
            if (end >= 0 && end < next) {
                LOG.warn(
                        "Connector {}: {} lost its records {} to {} in a crash; they had been"
                                + " carried, and others have their place",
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
     * For a sink whose other system keeps the positions, and so knows topics by name only: notes
     * which topics they belong to. Completes when that is durable.
     *
     * @param theirs the next offsets as the other system has them
     * @throws RefusedException one belongs to a deleted topic: going on there would skip records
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
                                + " was deleted and made again, and the other system has the"
                                + " positions of the old one. Pause the connector and change its"
                                + " positions, or remove them in the other system");
            }
            fresh.put(name, new Position(next, partition.leaderEpoch()));
        }
        return fresh.isEmpty() ? CompletableFuture.completedFuture(null) : noteTopics(fresh);
    }

    /**
     * Notes the topics that the other system's positions belong to. Like those positions, the notes
     * outlive the connector.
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
     * Completes when they are durable, or fails with a {@link RefusedException}.
     *
     * @param epoch of the task that writes them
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
