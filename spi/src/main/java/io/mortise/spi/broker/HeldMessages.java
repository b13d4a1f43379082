// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Keeps messages aside until they are due, or until their owner has decided. A held message is on
 * the disk and nobody sees it. Then it is appended to its partition, once, with the time of that
 * append as its timestamp. Messages of one partition are appended in the order of their due times,
 * and with equal ones in the order in which they were held. Those of a deleted topic are dropped.
 *
 * <p>Any thread; every call returns at once, and calls of one thread take effect in their order.
 * Stages complete on a thread of the kernel, which must not be blocked, or fail with a {@link
 * io.mortise.spi.RefusedException}; after one that may be retried it is not known whether the call
 * took effect. Whether a client may write to the topic is the caller's to ask.
 */
@ProviderType
public interface HeldMessages {
    /** How far ahead a due time may be: 366 days. */
    long MOST_DELAY_MILLIS = 366 * 24 * 60 * 60 * 1000L;

    /** The topic config that delays what clients publish without a time of its own. */
    String DELAY_CONFIG = "delivery.delay.ms";

    /** Holds one message: see {@link #hold(String, Topic, int, List, Once)}. */
    default CompletionStage<Long> hold(
            String owner, Topic topic, int partition, HeldMessage message) {
        return hold(owner, topic, partition, List.of(message), null);
    }

    /**
     * Holds messages for a partition, all or none.
     *
     * @param owner who may decide on them: one of few names, such as a protocol's
     * @param once null: they are held however often this is called
     * @return once they outlive kill -9, the id of the first; the others' follow it. An id is not
     *     negative and never given again; -1 if they were held before. Refused as {@code TOO_LARGE}
     *     past the topic's {@code max.message.bytes}, as {@code INVALID_REQUEST} past {@link
     *     #MOST_DELAY_MILLIS}, as {@code QUOTA_EXCEEDED} while its topic or tenant holds too many,
     *     and as {@code BUSY} while too much waits to be written
     */
    CompletionStage<Long> hold(
            String owner,
            Topic topic,
            int partition,
            List<HeldMessage> messages,
            @Nullable Once once);

    /**
     * Checks the limits of {@link #hold(String, Topic, int, List, Once)} without storing anything.
     * This is for a caller that stores other data along with the messages and must store both or
     * neither. Nothing is reserved, so a limit can be exceeded by what is admitted but not yet
     * held.
     *
     * @return refused for the same reasons as {@code hold}
     */
    default CompletionStage<Admitted> admit(
            String owner,
            Topic topic,
            int partition,
            List<HeldMessage> messages,
            @Nullable Once once) {
        return CompletableFuture.completedFuture(
                () -> hold(owner, topic, partition, messages, once));
    }

    /** Messages that have passed the limits. An instance that is not needed can be dropped. */
    @ProviderType
    interface Admitted {
        /**
         * Holds the messages and completes with the id of the first, or -1 if they were held
         * before. Fails only if the topic was deleted, storage fails or the broker stops. Call it
         * at most once.
         */
        CompletionStage<Long> hold();
    }

    /**
     * Decides that an {@linkplain HeldMessage#UNDECIDED undecided} message is to be appended.
     *
     * @param dueMillis since 1970; 0: at once
     * @return true once that outlives kill -9; false if the owner has no such undecided message
     */
    CompletionStage<Boolean> release(String owner, long id, long dueMillis);

    /**
     * Drops a message that is undecided or not due yet.
     *
     * @return true once that outlives kill -9; false if the owner has none such, or it is too late
     */
    CompletionStage<Boolean> cancel(String owner, long id);

    /** A message as long as it is held, with its due time of now; otherwise null. */
    CompletionStage<@Nullable Held> read(String owner, long id);

    /** The ids of an owner's undecided messages, rising. Looks at all that are held. */
    CompletionStage<List<Long>> undecided(String owner);

    /**
     * Makes a repeated call harmless: the last eight numbers of a source are remembered for a day.
     *
     * @param source at most 255 characters
     */
    record Once(String source, long number) {}

    /**
     * A message that is held.
     *
     * @param heldMillis since when, since 1970
     */
    record Held(long id, Topic topic, int partition, long heldMillis, HeldMessage message) {}
}
