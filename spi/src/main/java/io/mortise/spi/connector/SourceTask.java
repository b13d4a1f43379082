// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A running task of a source connector. Methods are called by one thread at a time, with the
 * plugin's class loader as the context class loader, and may block. The thread is interrupted if
 * the task must stop and the current call does not return.
 *
 * <p>A task reports a failure by throwing an exception. After a {@link RetriableException}, the
 * broker calls {@link #stop} and {@link #start} and retries with increasing backoff. Any other
 * exception fails the task until an operator restarts it.
 */
@ConsumerType
public interface SourceTask extends AutoCloseable {
    /**
     * Connects to the external system and resumes after the committed positions.
     *
     * @param positions the last committed {@link SourcePosition#offset} of each {@link
     *     SourcePosition#partition}, across all tasks of the connector; empty at the first start
     */
    void start(Map<String, String> positions) throws Exception;

    /**
     * Returns the next records, waiting at most one second for them.
     *
     * @return the available records in order, at most a few thousand; empty if there are none
     */
    List<SourceRecord> poll() throws Exception;

    /**
     * Called when the records of the last poll and their positions have been committed and are as
     * durable as their topics require. The external system may now discard them. After a crash,
     * this call may be missing for records that {@link #start} reports as committed.
     */
    default void committed(List<SourceRecord> records) throws Exception {}

    /**
     * Called like {@link #committed(List)}, for a task that needs the partitions and offsets of its
     * records. The broker calls this overload, which by default delegates to the other.
     *
     * @param places supplies one element per record, which is null if the record was skipped. Valid
     *     only during this call
     */
    default void committed(List<SourceRecord> records, Supplier<List<@Nullable Place>> places)
            throws Exception {
        committed(records);
    }

    /**
     * Returns the records that the task itself has skipped since the previous call, as {@code
     * errors.tolerance} allows. Called after each {@link #poll}. The broker counts these records
     * and stores their dead letters before it commits anything from that poll.
     */
    default List<Skipped> skipped() {
        return List.of();
    }

    /**
     * Returns the gaps in the input that the task has found since the previous call. Called after
     * each {@link #poll}. Unless {@code errors.tolerance} is {@code all}, the broker fails the task
     * at the first gap and commits nothing from that poll. A task must therefore report a gap no
     * later than the poll that moves a position past it.
     *
     * @since 1.2
     */
    default List<InputGap> gaps() {
        return List.of();
    }

    /**
     * Returns the positions that have advanced without producing records, so that the broker
     * commits them. Called after a {@link #poll} that returned no records. This keeps the committed
     * position of an idle source from becoming so old that the external system has discarded it.
     */
    default List<SourcePosition> positions() throws Exception {
        return List.of();
    }

    /**
     * Returns the source partitions that no longer exist, so that the broker deletes their
     * positions. Called after {@link #positions}, and committed together with its result.
     *
     * @since 1.6
     */
    default List<String> removedPartitions() {
        return List.of();
    }

    /**
     * Returns the reasons why the task's topics may differ from the external system, each with its
     * remedy. Called before each {@link #start} and after each {@link #poll}. For as long as a
     * reason is returned, the broker shows it in the status and raises an alarm for it.
     */
    default List<String> warnings() {
        return List.of();
    }

    /**
     * Returns the configs with which a missing topic can hold its copy of the external system's
     * records. Called after the {@link #poll} that returned the topic's first record, unless {@link
     * SourceConnector#topicConfig} has configs for it. The topic is created automatically, within
     * the limits for such topics. {@code retention.ms} and {@code retention.bytes} apply only if
     * they keep more than the broker's defaults.
     *
     * @return the topic configs, and optionally {@code partitions}
     */
    default Map<String, String> originConfig(String topic) throws Exception {
        return Map.of();
    }

    /**
     * Returns true if a record of the last {@link #poll} also becomes the retained MQTT message of
     * its address, or clears that if its value is empty. Such a record is rejected if its topic and
     * key are not an MQTT topic, if a header's name begins with {@code m.}, or if a record of that
     * poll has a position.
     */
    default boolean isRetained(SourceRecord record) {
        return false;
    }

    /** Disconnects from the external system. {@link #start} may be called again afterwards. */
    void stop();

    @Override
    void close();

    /** The partition and offset of a record in its topic. */
    record Place(int partition, long offset) {}

    /**
     * A record that a task has skipped.
     *
     * @param record the record, as far as the task could construct it
     * @param inTransform true if a transform failed, false if the conversion to bytes failed
     */
    record Skipped(SourceRecord record, boolean inTransform, String why) {}
}
