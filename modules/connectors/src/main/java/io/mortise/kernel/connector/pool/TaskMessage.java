// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.pool;

import com.fasterxml.jackson.annotation.JsonTypeInfo;

import io.mortise.kernel.connector.ConnectorStatus.TaskStatus;
import io.mortise.kernel.connector.TaskBackend;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The messages between the active node and a node with the role {@code connectors}. Their names and
 * components are a format: a released one never changes. Those of the node's tasks correspond to
 * the methods of {@link TaskBackend}.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "type")
sealed interface TaskMessage {
    // From the active node.

    /**
     * Is refused with the reason if the node cannot run a connector.
     *
     * @param pluginSettings see {@code TaskGroup.pluginSettingHashes}
     */
    record Check(String connector, Map<String, String> pluginSettings) implements TaskMessage {}

    /** Starts the tasks with these indexes out of {@code count}, or all if none is named. */
    record Start(String connector, List<Integer> tasks, int count) implements TaskMessage {}

    /** Is answered when the tasks have ended. */
    record Stop(String connector) implements TaskMessage {}

    record ReplayLetters(String connector) implements TaskMessage {}

    // From the other node.

    /** Offers the node to the pool. Like {@link Check}, it belongs to no assignment. */
    record Join() implements TaskMessage {}

    record Report(
            List<TaskStatus> tasks, List<String> warnings, boolean estimates, List<Held> holds)
            implements TaskMessage {}

    record Held(UUID topic, int partition, long offset) {}

    /** Asks for a new generation of all tasks. */
    record Renew() implements TaskMessage {}

    /** Is refused if the author of the connector has lost a right. */
    record Sync() implements TaskMessage {}

    record GetEpoch(String name) implements TaskMessage {}

    record GetBrokerId() implements TaskMessage {}

    record ReadPositions(String name) implements TaskMessage {}

    record ReadSettled(long epoch) implements TaskMessage {}

    record WritePositions(String name, long epoch, Map<String, @Nullable String> changes)
            implements TaskMessage {}

    /** Closes the chunks that were opened before. */
    record OpenChunks(long epoch) implements TaskMessage {}

    /** The answer is true if the chunk exists, and has it as data. */
    record ReadChunk(long number) implements TaskMessage {}

    /** Has the chunk as data. */
    record WriteChunk(long number) implements TaskMessage {}

    record DeleteChunks(long from, long to, boolean outside) implements TaskMessage {}

    record CreateTopic(
            String name, int partitions, Map<String, String> configs, TaskBackend.Creation creation)
            implements TaskMessage {}

    /** Has a batch as data, which waits for the {@link Commit} of its write. */
    record AddBatch(long write, UUID topic, int partition, List<RetainedCopy> retained)
            implements TaskMessage {}

    /** A record of the batch as a retained message. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record RetainedCopy(String address, byte[] payload, List<Header> headers) {}

    /**
     * Appends the batches of a write.
     *
     * @param producer the number that the node has given to a producer, or null for no transaction
     */
    record Commit(
            long write,
            int batches,
            @Nullable Long producer,
            long epoch,
            boolean counted,
            Map<String, @Nullable String> positions)
            implements TaskMessage {}

    /** Has the entry as data. */
    record AppendJournal(String name) implements TaskMessage {}

    /** The answer is the next offset or -1, and has entries with their lengths as data. */
    record ReadJournal(String name, long offset) implements TaskMessage {}

    record Discard(long write) implements TaskMessage {}

    record CloseProducer(long producer) implements TaskMessage {}
}
