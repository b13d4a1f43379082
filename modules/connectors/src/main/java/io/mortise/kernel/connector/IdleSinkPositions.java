// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.SinkPositions.Position;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkConnector.RecordIdentity;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;

/**
 * Reads and changes the positions of a sink that has no running tasks, in the form that operators
 * use: the next offset by {@code TOPIC-PARTITION}. Methods block.
 */
final class IdleSinkPositions {
    private static final String START = "earliest";
    private static final String END = "latest";

    private final TaskGroup group;
    private final SinkConnector connector;
    private final ConnectorDefinition definition;

    IdleSinkPositions(TaskGroup group, SinkConnector connector) {
        this.group = group;
        this.connector = connector;
        this.definition = group.definition();
    }

    private boolean keptThere() {
        return connector.keepsPositions(group.settings().connector());
    }

    private boolean hasExportLimits() {
        return !keptThere()
                && connector.recordIdentity(group.settings().connector()) == RecordIdentity.OFFSET;
    }

    /**
     * Returns the stored positions.
     *
     * @throws RefusedException if they cannot be determined at present
     */
    Map<String, String> read() {
        Map<SinkPartition, Long> positions =
                keptThere()
                        ? withTask((task, known) -> known)
                        : SinkPositions.offsets(new SinkPositions(group).read());
        Map<String, String> shown = new TreeMap<>();
        for (SinkPartition partition : partitions()) {
            // Omits dead letters and formerly selected topics.
            Long next = positions.get(partition);
            if (next != null) {
                shown.put(text(partition), next.toString());
            }
        }
        return shown;
    }

    /**
     * Changes the positions of the given partitions.
     *
     * @param wanted an offset, {@code earliest} or {@code latest} for each; null means {@code
     *     earliest}
     * @throws RefusedException if a partition or offset does not exist, or the positions cannot be
     *     changed
     */
    void write(Map<String, @Nullable String> wanted) {
        write(wanted, false);
    }

    /** Moves all positions to the start, and deletes a processor's state with the same write. */
    void reset() {
        Map<String, @Nullable String> all = new HashMap<>();
        read().keySet().forEach(partition -> all.put(partition, null));
        write(all, true);
    }

    private void write(Map<String, @Nullable String> wanted, boolean reset) {
        Map<SinkPartition, Position> next = new HashMap<>();
        List<String> carried = group.sinkTopics().names();
        wanted.forEach(
                (name, offset) -> {
                    Partition partition = partition(name, carried);
                    next.put(
                            new SinkPartition(partition.topic().name(), partition.index()),
                            new Position(offset(name, partition, offset), partition.leaderEpoch()));
                });
        if (keptThere()) {
            withTask(
                    (task, known) -> {
                        Map<SinkPartition, Long> offsets = new HashMap<>();
                        next.forEach(
                                (name, position) -> offsets.put(name, position.next().offset()));
                        task.moveTo(offsets);
                        return known;
                    });
        }
        PluginCall.call(
                group,
                () -> {
                    long epoch = group.context(0).epoch();
                    var positions = new SinkPositions(group);
                    if (keptThere()) {
                        TaskGroup.await(positions.noteEpochs(next));
                        TaskGroup.await(positions.noteExported(next));
                    }
                    TaskGroup.await(
                            keptThere()
                                    ? positions.noteTopics(next)
                                    : store(epoch, positions, next, reset));
                    if (hasExportLimits()) {
                        TaskGroup.await(positions.noteEpochs(next));
                    }
                    return true;
                });
    }

    /**
     * A processor keeps its state if no position moves back, so that an operator can pass a gap.
     * Records that are read again would be counted twice.
     */
    private CompletionStage<Void> store(
            long epoch, SinkPositions positions, Map<SinkPartition, Position> next, boolean reset)
            throws InterruptedException {
        List<String> state =
                group.backend().readSettled(epoch).keySet().stream()
                        .filter(ProcessorState::owns)
                        .toList();
        if (!reset && !state.isEmpty() && connector instanceof ProcessorConnector) {
            if (movesBack(positions.read(), next)) {
                throw new RefusedException(
                        Reason.INVALID_REQUEST,
                        "the connector's state includes the records before its current positions."
                                + " Before you move them back, "
                                + ProcessorState.resetAdvice(definition.name()));
            }
            return group.backend().write(definition.name(), epoch, positions.texts(next));
        }
        Map<String, @Nullable String> changes = new HashMap<>(positions.texts(next));
        state.forEach(key -> changes.put(key, null));
        return group.backend()
                .write(definition.name(), epoch, changes)
                .thenCompose(_ -> group.backend().chunks(epoch).retain(0, 0));
    }

    private static boolean movesBack(
            Map<SinkPartition, LogPosition> current, Map<SinkPartition, Position> next) {
        return next.entrySet().stream()
                .anyMatch(
                        it ->
                                it.getValue()
                                                .next()
                                                .compareTo(
                                                        current.getOrDefault(
                                                                it.getKey(), LogPosition.at(0)))
                                        < 0);
    }

    private Partition partition(String name, List<String> carried) {
        int dash = name.lastIndexOf('-');
        String topicName = name.substring(0, Math.max(0, dash));
        Topic topic = group.services().topics().find(definition.tenant(), topicName);
        for (int i = 0; topic != null && i < topic.partitionCount(); i++) {
            if (name.equals(topicName + "-" + i) && carried.contains(topicName)) {
                Partition partition = topic.partition(i);
                if (partition == null) {
                    throw new RefusedException(Reason.NOT_READY, name + " is not open yet");
                }
                return partition;
            }
        }
        throw new RefusedException(
                Reason.INVALID_REQUEST,
                "'"
                        + name
                        + "' is not a partition that connector "
                        + definition.name()
                        + " reads: write TOPIC-PARTITION, such as "
                        + (carried.isEmpty() ? "orders" : carried.getFirst())
                        + "-0");
    }

    private static long offset(String name, Partition partition, @Nullable String wanted) {
        long first = partition.logStartOffset();
        long end = partition.highWatermark();
        if (wanted == null || wanted.strip().equalsIgnoreCase(START)) {
            return first;
        }
        if (wanted.strip().equalsIgnoreCase(END)) {
            return end;
        }
        try {
            long offset = Long.parseLong(wanted.strip());
            if (offset >= first && offset <= end) {
                return offset;
            }
        } catch (NumberFormatException wrong) {
            // Reported below, like an offset that is out of range.
        }
        throw new RefusedException(
                Reason.OFFSET_OUT_OF_RANGE,
                "'%s' is not a valid position of %s; allowed: %d to %d, %s, %s"
                        .formatted(wanted, name, first, end, START, END));
    }

    private static String text(SinkPartition partition) {
        return partition.topic() + "-" + partition.partition();
    }

    /** An action on a started task and the positions that it reported. */
    private interface Connected {
        Map<SinkPartition, Long> use(SinkTask task, Map<SinkPartition, Long> known)
                throws Exception;
    }

    private Map<SinkPartition, Long> withTask(Connected connected) {
        Callable<Map<SinkPartition, Long>> call =
                () -> {
                    try (SinkTask task = connector.task(group.context(0))) {
                        try {
                            return connected.use(task, task.start(partitions()));
                        } finally {
                            task.stop();
                        }
                    } catch (UnsupportedOperationException e) {
                        throw new RefusedException(
                                Reason.UNSUPPORTED, definition.plugin() + ": " + e.getMessage());
                    }
                };
        return PluginCall.call(group, call);
    }

    private List<SinkPartition> partitions() {
        List<SinkPartition> partitions = new ArrayList<>();
        for (String name : group.sinkTopics().names()) {
            Topic topic = group.services().topics().find(definition.tenant(), name);
            for (int i = 0; topic != null && i < topic.partitionCount(); i++) {
                partitions.add(new SinkPartition(name, i));
            }
        }
        return partitions;
    }
}
