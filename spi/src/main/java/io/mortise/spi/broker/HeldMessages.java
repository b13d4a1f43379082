// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Stores messages outside their topics until they are due, or until their owner releases or cancels
 * them.
 *
 * <p>A held message is stored on disk and is invisible to readers. When it is due, it is appended
 * to its partition exactly once, with the time of the append as its timestamp. The messages of one
 * partition are appended in the order of their due times, and messages with equal due times in the
 * order in which they were held. The messages of a deleted topic are dropped.
 *
 * <p>Methods may be called from any thread and return immediately. Calls from one thread take
 * effect in order. Stages complete on a kernel thread, which must not be blocked, or fail with a
 * {@link io.mortise.spi.RefusedException}. After a retriable refusal, it is unknown whether the
 * call took effect. The caller must check that the client is authorized to write to the topic.
 */
@ProviderType
public interface HeldMessages {
    /** The maximum time by which a due time may be in the future: 366 days. */
    long MAX_DELAY_MILLIS = 366 * 24 * 60 * 60 * 1000L;

    /**
     * The name of the topic config that delays messages which clients publish without a due time.
     */
    String DELAY_CONFIG = "delivery.delay.ms";

    /**
     * The name under which a link learns the {@link #count} of a remote topic. In Kafka's protocol,
     * it is the only config of the resource {@code TOPIC/held.messages}.
     */
    String COUNT_CONFIG = "held.messages";

    /** Holds a single message. See {@link #hold(String, Topic, int, List, Once)}. */
    default CompletionStage<Long> hold(
            String owner, Topic topic, int partition, HeldMessage message) {
        return hold(owner, topic, partition, List.of(message), null);
    }

    /**
     * Holds messages for a partition atomically: either all of them are held, or none.
     *
     * <p>The stage completes once the messages would survive a broker crash. The call is refused
     * with {@code TOO_LARGE} if a message exceeds the topic's {@code max.message.bytes}, with
     * {@code INVALID_REQUEST} if a delay exceeds {@link #MAX_DELAY_MILLIS}, with {@code
     * QUOTA_EXCEEDED} while the topic or tenant has too many held messages, and with {@code BUSY}
     * while too much data is waiting to be written.
     *
     * @param owner the name under which the messages can be released or cancelled. Use only a few
     *     distinct names, such as the name of the protocol
     * @param once the key by which a repeated call is recognized, or null to hold the messages
     *     again on every call
     * @return a stage with the id of the first message, or with -1 if the messages were held
     *     before. The other messages have the following ids. Ids are not negative and are never
     *     reused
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
     * neither. Nothing is reserved, so messages that are admitted but not yet held can exceed a
     * limit.
     *
     * @return a stage that fails for the same reasons as that of {@code hold}
     */
    CompletionStage<Admitted> admit(
            String owner,
            Topic topic,
            int partition,
            List<HeldMessage> messages,
            @Nullable Once once);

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
     * Releases an {@linkplain HeldMessage#UNDECIDED undecided} message, so that it is appended when
     * it is due.
     *
     * @param dueMillis the due time in milliseconds since the Unix epoch, or 0 to append the
     *     message immediately
     * @return a stage that completes with true once the decision would survive a broker crash, or
     *     with false if the owner has no such undecided message
     */
    CompletionStage<Boolean> release(String owner, long id, long dueMillis);

    /**
     * Drops a message that is undecided or not yet due.
     *
     * @return a stage that completes with true once the cancellation would survive a broker crash,
     *     or with false if the owner has no such message or it is too late to cancel it
     */
    CompletionStage<Boolean> cancel(String owner, long id);

    /**
     * Reads a held message with its current due time. The stage completes with null if the owner
     * has no such message, or it is no longer held.
     */
    CompletionStage<@Nullable Held> read(String owner, long id);

    /**
     * Returns the ids of an owner's undecided messages in ascending order. This scans all held
     * messages.
     */
    CompletionStage<List<Long>> undecided(String owner);

    /** Returns the number of a topic's held messages, delayed or undecided. */
    CompletionStage<Long> count(Topic topic);

    /**
     * A key that makes a repeated call idempotent. The last eight numbers of each source are
     * remembered for one day.
     *
     * @param source the name of the sender, at most 255 characters
     */
    record Once(String source, long number) {}

    /**
     * A message that is currently held.
     *
     * @param heldMillis the time at which the message was first held, in milliseconds since the
     *     Unix epoch
     */
    record Held(long id, Topic topic, int partition, long heldMillis, HeldMessage message) {}
}
