// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.position.Positions;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A sink's positions as stored in the broker, for external systems that do not store them. Each
 * includes the topic id and a leader epoch, so that a recreated topic is read from its start and a
 * log that was truncated by a crash is read from the truncation point (KIP-320). Thread-safe.
 */
final class SinkPositions {
    private static final Logger LOG = LoggerFactory.getLogger(SinkPositions.class);

    private static final String EXPORT_NOTES = "/exported";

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
        group.backend()
                .read(definition.name())
                .forEach((key, text) -> read(key, text.split(" ", -1), positions));
        return positions;
    }

    static Map<String, String> withoutState(Positions store, TenantId tenant, String name) {
        return store.read(tenant, name, key -> !ProcessorState.owns(key));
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
        TaskBackend store = group.backend();
        Map<String, String> lasting = store.read(topicNotes());
        // Release 0.4.0 stored the notes under the connector's own name.
        Map<String, String> noted = new HashMap<>(store.read(definition.name()));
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
            if (text == null && next > 0 && group.services().restoredEpoch() < 0) {
                LOG.warn(
                        "Connector {}: the external system has position {} for {}, which this"
                            + " broker has no record of exporting. If the broker was restored from"
                            + " a backup that is older than the connector, set the position to"
                            + " where the backup ends",
                        definition.name(),
                        next,
                        key);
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
        return write(topicNotes(), group.backend().epoch(topicNotes()), positions);
    }

    /** Records the leader epochs for {@link DivergenceCheck}. They also outlive the connector. */
    CompletionStage<Void> noteEpochs(Map<SinkPartition, Position> positions)
            throws InterruptedException {
        return write(epochNotes(), group.backend().epoch(epochNotes()), positions);
    }

    /** Returns the epochs of {@link #noteEpochs}, except those of deleted topics. */
    Map<Partition, Integer> notedEpochs(Collection<Partition> partitions) {
        return parse(epochNotes(), partitions, fields -> Integer.parseInt(fields[2]));
    }

    /** Returns the entries of {@link #noteEpochs} with their offsets, for {@link OffsetReuse}. */
    Map<Partition, Position> notedLimits(Collection<Partition> partitions) {
        return parse(epochNotes(), partitions, SinkPositions::plainPosition);
    }

    /** Returns the positions as they were stored, even if the log has lost records before them. */
    Map<Partition, Position> unadjusted(Collection<Partition> partitions) {
        return parse(definition.name(), partitions, SinkPositions::plainPosition);
    }

    private static Position plainPosition(String[] fields) {
        return new Position(Long.parseLong(fields[0]), Integer.parseInt(fields[2]));
    }

    /** The branches of a log as of a leader epoch. */
    record NotedBranches(LogBranches branches, int leaderEpoch) {}

    /** Records the branches of logs. They outlive the connector. */
    CompletionStage<Void> noteBranches(Map<Partition, NotedBranches> branches)
            throws InterruptedException {
        Map<String, String> texts = new HashMap<>();
        branches.forEach(
                (partition, noted) ->
                        texts.put(
                                key(partition),
                                noted.branches().text()
                                        + " "
                                        + partition.topic().id()
                                        + " "
                                        + noted.leaderEpoch()));
        return group.backend().write(branchNotes(), group.backend().epoch(branchNotes()), texts);
    }

    Map<Partition, NotedBranches> notedBranches(Collection<Partition> partitions) {
        return parse(
                branchNotes(),
                partitions,
                fields ->
                        new NotedBranches(
                                LogBranches.parse(fields[0]), Integer.parseInt(fields[2])));
    }

    private <T> Map<Partition, T> parse(
            String name, Collection<Partition> partitions, Function<String[], T> parser) {
        Map<String, String> texts = group.backend().read(name);
        Map<Partition, T> parsed = new HashMap<>();
        for (Partition partition : partitions) {
            String[] fields = fieldsOf(partition, texts);
            if (fields != null) {
                parsed.put(partition, parser.apply(fields));
            }
        }
        return parsed;
    }

    /**
     * Records how far a sink has exported whose external system stores the positions. The offsets
     * serve only {@link #lastKnown}: a task never resumes from them.
     */
    CompletionStage<Void> noteExported(Map<SinkPartition, Position> positions)
            throws InterruptedException {
        return write(exportNotes(), group.backend().epoch(exportNotes()), positions);
    }

    /**
     * Returns the next offsets as far as the broker knows them without the external system. Omits a
     * partition that was exported without {@link #noteExported}, as by release 0.6.0.
     *
     * @param keptHere true if the broker stores the positions
     */
    Map<Partition, Long> lastKnown(List<Partition> partitions, boolean keptHere) {
        TaskBackend store = group.backend();
        Map<String, String> texts = store.read(keptHere ? definition.name() : exportNotes());
        Map<String, String> connected = store.read(topicNotes());
        Map<Partition, Long> offsets = new LinkedHashMap<>();
        for (Partition partition : partitions) {
            String[] fields = fieldsOf(partition, texts);
            if (fields != null) {
                long next = Long.parseLong(fields[0]);
                long end = partition.endOffsetOf(Integer.parseInt(fields[2])).endOffset();
                offsets.put(partition, end < 0 ? next : Math.min(next, end));
            } else if (keptHere || fieldsOf(partition, connected) == null) {
                offsets.put(partition, partition.logStartOffset());
            }
        }
        return offsets;
    }

    /**
     * Counts a topic's records after the offsets that the broker has stored or noted for a sink.
     * Needs no plugin.
     */
    static long lastKnownLag(Positions store, ConnectorDefinition sink, Topic topic) {
        Map<String, String> texts = lastKnownTexts(store, sink);
        long lag = 0;
        for (int i = 0; i < topic.partitionCount(); i++) {
            Partition partition = topic.partition(i);
            if (partition != null) {
                String[] fields = fieldsOf(partition, texts);
                long next =
                        Math.max(
                                partition.logStartOffset(),
                                fields == null ? 0 : Long.parseLong(fields[0]));
                lag += Math.max(0, partition.lastStableOffset() - next);
            }
        }
        return lag;
    }

    /**
     * Returns the positions that the broker has stored or noted for a sink, for those of the
     * partitions that have one. Needs no plugin.
     */
    static Map<Partition, Position> lastKnownPositions(
            Positions store, ConnectorDefinition sink, List<Partition> partitions) {
        Map<String, String> texts = lastKnownTexts(store, sink);
        Map<Partition, Position> positions = new HashMap<>();
        for (Partition partition : partitions) {
            String[] fields = fieldsOf(partition, texts);
            if (fields != null) {
                int leaderEpoch = Integer.parseInt(fields[2]);
                boolean commitOrder = fields.length > 3;
                long next = Long.parseLong(fields[0]);
                long end = partition.endOffsetOf(leaderEpoch).endOffset();
                LogPosition position =
                        end >= 0 && end <= next
                                ? LogPosition.at(end)
                                : new LogPosition(
                                        next,
                                        commitOrder
                                                ? Long.parseLong(fields[3])
                                                : LogPosition.OUTSIDE);
                positions.put(partition, new Position(position, leaderEpoch, commitOrder));
            }
        }
        return positions;
    }

    private static Map<String, String> lastKnownTexts(Positions store, ConnectorDefinition sink) {
        Map<String, String> texts = new HashMap<>(withoutState(store, sink.tenant(), sink.name()));
        texts.putAll(store.read(sink.tenant(), sink.name() + EXPORT_NOTES));
        return texts;
    }

    /** Splits a partition's text. Returns null if there is none, or it is of a deleted topic. */
    private static String @Nullable [] fieldsOf(Partition partition, Map<String, String> texts) {
        String text = texts.get(key(partition));
        if (text == null) {
            return null;
        }
        String[] fields = text.split(" ", -1);
        return fields[1].equals(partition.topic().id().toString()) ? fields : null;
    }

    private static String key(Partition partition) {
        return partition.topic().name() + "-" + partition.index();
    }

    private String branchNotes() {
        return definition.name() + "/branches";
    }

    private String exportNotes() {
        return definition.name() + EXPORT_NOTES;
    }

    private String epochNotes() {
        return definition.name() + "/epochs";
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
        return group.backend().write(name, epoch, texts(positions));
    }

    /** Returns positions in their stored form. */
    Map<String, String> texts(Map<SinkPartition, Position> positions) {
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
        return texts;
    }

    private static String text(Position position, Topic topic) {
        LogPosition next = position.next();
        String text = next.offset() + " " + topic.id() + " " + position.leaderEpoch();
        return position.commitOrder() ? text + " " + next.within() : text;
    }
}
