// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import org.osgi.annotation.versioning.ConsumerType;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * A connector from topics to topics. Its tasks receive records as a sink's do, and write to {@link
 * TaskContext#output}. After each {@link SinkTask#flush}, the broker commits the emitted records,
 * the changes of state and the input positions in one transaction.
 *
 * <p>A task follows these rules, which {@link RecordProcessor} implements for the simple case:
 *
 * <ul>
 *   <li>{@code start} discards everything that the task has in memory, loads {@link Output#state}
 *       and returns an empty map. It is called again on the same object after a failure.
 *   <li>{@code flush} returns null. By then, all effects of the records passed to {@code put} are
 *       in the output. A processor with state is flushed about five times per second while idle.
 *   <li>A rejected record has no effect. If {@code put} throws a {@link RejectedRecordException} or
 *       a {@link PartialWriteException}, the later records have none either; the broker then calls
 *       {@code flush} and commits the earlier ones. After any other exception it commits nothing.
 * </ul>
 *
 * <p>{@link #keepsPositions} must return false, and records always arrive in offset order. If
 * {@link #preview} returns null, a trial run uses a real task with an empty state, and shows its
 * output without storing it. A processor that changes another system must therefore implement
 * {@code preview}.
 */
@ConsumerType
public interface ProcessorConnector extends SinkConnector {
    /**
     * Returns the names of all topics that tasks may emit to. The user who defines the connector
     * must be allowed to write to them, and none may be an input. A missing topic is created as for
     * any publisher. Called only with valid settings.
     */
    List<String> outputs(Settings settings);

    /**
     * Returns how to create an output that is missing, as {@link SourceConnector#topicConfig} does.
     */
    default Map<String, String> topicConfig(Settings settings, String topic) {
        return Map.of();
    }

    /**
     * Returns the names of the compacted topics that tasks read with {@link Output#lookup}. The
     * user who defines the connector must be allowed to read them. The broker keeps the latest
     * committed value of each key on its heap, and starts a task only after it has loaded them.
     * Filters, formats and transforms do not apply. Called only with valid settings.
     */
    default List<String> tables(Settings settings) {
        return List.of();
    }

    /**
     * Returns the key under which {@link Output#lookup} finds a record of a table. Must accept any
     * bytes, depend only on them, and be thread-safe.
     *
     * <p>The default decodes UTF-8, and maps each byte of a malformed sequence to the unpaired
     * surrogate U+DC00 plus its value, so that different keys stay different.
     */
    default String tableKey(byte[] recordKey) {
        ByteBuffer bytes = ByteBuffer.wrap(recordKey);
        CharBuffer text = CharBuffer.allocate(recordKey.length);
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        while (decoder.decode(bytes, text, true).isError()) {
            text.put((char) (Character.MIN_LOW_SURROGATE + Byte.toUnsignedInt(bytes.get())));
        }
        return text.flip().toString();
    }

    /**
     * Returns the limit on the state: its keys and values in UTF-8, and {@link
     * Output#STATE_ENTRY_BYTES} for each entry. The connector fails if a commit would exceed it, or
     * if the broker's heap has no room for the state. Called only with valid settings.
     */
    default long maxStateBytes(Settings settings) {
        return Output.MAX_STATE_BYTES;
    }

    /**
     * Describes the settings on which the meaning of the state depends, such as the grouping and
     * the window size of a query. If state was stored with another signature, the connector fails
     * until an operator resets its positions, which also deletes the state.
     *
     * <p>A processor with state has one task, which receives all its partitions merged in append
     * order. Records of Kafka producers are merged by their timestamps.
     *
     * @return a text of any length, or an empty string for a processor without state
     */
    default String stateSignature(Settings settings) {
        return "";
    }

    /**
     * Returns true if a state that was stored with another signature is valid under these settings
     * as well, for example because it holds no partial results. The task then starts with it.
     */
    default boolean acceptsState(Settings settings, Map<String, String> state) {
        return false;
    }

    /**
     * Returns true if a task emits a record for each one that it accepts. A loop of such processors
     * never ends, so the broker refuses the definition that would close it.
     */
    default boolean emitsEveryRecord(Settings settings) {
        return false;
    }

    /**
     * Returns true if the results add up all records so far, and would therefore be wrong if a
     * record replaces an earlier one with its key. The broker then refuses a compacted input.
     *
     * @since 1.3
     */
    default boolean accumulatesRecords(Settings settings) {
        return false;
    }

    /**
     * Returns the names of the counters for {@link Output#increment}, such as {@code late_records}.
     * They appear in the connector's status and metrics, and are not stored.
     */
    default List<String> counters(Settings settings) {
        return List.of();
    }

    @Override
    default Guarantee guarantee(Settings settings) {
        return Guarantee.EXACTLY_ONCE;
    }

    /** Does nothing, which suits a processor that uses no other system. */
    @Override
    default void test(TaskContext context) throws Exception {}

    @Override
    default boolean needsOriginalTimestamps() {
        return true;
    }
}
