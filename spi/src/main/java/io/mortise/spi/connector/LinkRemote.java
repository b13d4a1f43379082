// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import io.mortise.spi.connector.LinkTask.GroupOffset;
import io.mortise.spi.connector.LinkTask.RemoteTopic;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A connection to the source of a link, for all but the copying itself: to verify the copy, to
 * watch promoted topics, and to write back. It connects at its first use, and is used by one thread
 * at a time. Methods block, and throw a {@link RetriableException} if the source is unavailable.
 * After any exception but a {@link RefusedWriteException}, the broker only calls {@link #close}.
 *
 * @since 1.1
 */
@ConsumerType
public interface LinkRemote extends AutoCloseable {
    /** Describes those topics that the link's settings select and the filter accepts. */
    List<RemoteTopic> topics(Predicate<String> filter) throws Exception;

    /**
     * Returns the topics that the settings select and the filter accepts, but that {@link #topics}
     * omits because they are missing, offline or forbidden. Each has a sentence that names it and
     * the cause.
     *
     * @since 1.4
     */
    default Map<String, String> unreadableTopics(Predicate<String> filter) throws Exception {
        return Map.of();
    }

    /**
     * Describes the named groups, and those of the source's other groups that the filter accepts,
     * whether or not the settings select them. The default knows only the named groups' offsets.
     *
     * @since 1.4
     */
    default List<RemoteGroup> groups(Set<String> named, Predicate<String> others) throws Exception {
        return committedOffsets(named).entrySet().stream()
                .map(it -> new RemoteGroup(it.getKey(), true, false, Set.of(), it.getValue()))
                .toList();
    }

    /**
     * Returns the rights that the link lacks to {@link #write} to the topics, and to {@link
     * #commitOffsets} for the groups. Changes neither, and does not disturb a running task.
     *
     * @since 1.4
     */
    default List<MissingRight> missingRights(Set<String> topics, Set<String> groups)
            throws Exception {
        return List.of();
    }

    /** Reads committed records from an offset. Returns within a second if none arrive. */
    Slice read(String topic, int partition, long offset) throws Exception;

    /** Ends the open transaction of the task's earlier connections, and prepares {@link #write}. */
    void fence() throws Exception;

    /**
     * Begins a transaction, and writes each record to the partition that it names.
     *
     * @return the offset that each record has in the source
     * @throws RefusedWriteException if the source refuses a record or a topic
     */
    long[] write(List<SinkRecord> records) throws Exception;

    /** Commits the transaction. After an exception, its outcome is unknown. */
    void commit() throws Exception;

    /** Returns the committed offsets of groups in the source. An unknown group has none. */
    Map<String, List<GroupOffset>> committedOffsets(Set<String> groups) throws Exception;

    /** Sets offsets of a group in the source. Fails if the group has members. */
    void commitOffsets(String group, List<GroupOffset> offsets) throws Exception;

    @Override
    void close();

    /**
     * All committed records in a range of offsets, which may be empty.
     *
     * @param start the offset that was requested, or the partition's start offset if that is higher
     * @param next the offset after the range
     */
    record Slice(long start, long next, List<SinkRecord> records) {}

    /**
     * A group in the source.
     *
     * @param readable false if the link may not describe it, so that nothing else is known
     * @param assigned the topics that its members read; empty if that is unknown
     * @param offsets its committed offsets in all topics
     * @since 1.4
     */
    record RemoteGroup(
            String name,
            boolean readable,
            boolean hasMembers,
            Set<String> assigned,
            List<GroupOffset> offsets) {}

    /**
     * A right that the link lacks in the source.
     *
     * @param topic empty unless the right is to a topic
     * @param group empty unless the right is to a group
     * @param message a sentence that names the right
     * @since 1.4
     */
    record MissingRight(String topic, String group, String message) {}
}
