// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;

/**
 * An external system to which a {@link RecordWriter} sends requests. It may receive a record more
 * than once, and ahead of one that it refuses. Methods are called on the task's thread.
 *
 * @since 1.2
 */
@ConsumerType
public interface RecordTarget {
    /** A record and its part of a request. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Part(SinkRecord record, byte[] bytes) {}

    /**
     * The answer with which the system has refused a request.
     *
     * @param blamesRecord true if the answer is known to mean that a record of the request is
     *     invalid, and false if it could also mean an outage
     */
    record Refusal(String answer, boolean blamesRecord) {}

    /**
     * Returns the bytes that represent a record in a request.
     *
     * @throws RejectedRecordException if the system could never store the record unchanged
     */
    byte[] encode(SinkRecord record) throws RejectedRecordException;

    /** Returns true if a request with this many encoded bytes must not take another record. */
    boolean isFull(long bytes);

    /**
     * Sends one request.
     *
     * @return null if all its records are durable
     * @throws RetriableException if the system is unreachable, or says that it is busy
     */
    @Nullable Refusal send(List<Part> parts) throws Exception;

    /**
     * Returns true if a record that the system has accepted may be sent again only to find out
     * whether the system works.
     */
    boolean allowsProbes();
}
