// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.session.SessionFrames.Change;
import io.mortise.kernel.session.SessionFrames.Outcomes;
import io.mortise.kernel.session.SessionFrames.Publish;
import io.mortise.kernel.session.SessionFrames.PublishRun;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.PublishCallback;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Collects the consecutive publishes of a session to one topic, which become one request. The
 * active node then numbers and answers them once. Confined to the session's event loop.
 */
final class OpenRun {
    private static final int MAX_MESSAGES = 256;
    private static final int MAX_BYTES = 64 << 10;

    private final List<Publish> publishes = new ArrayList<>(1);
    private final List<PublishCallback> callbacks = new ArrayList<>(1);
    private final Repetition repetition;
    private Object destination;
    private int bytes;

    /**
     * Begins a run, which takes over the payload of each message.
     *
     * @param destination the message's partition, or its tenant if that does not exist yet
     */
    OpenRun(Publish first, Object destination, Repetition repetition, PublishCallback callback) {
        this.repetition = repetition;
        this.destination = destination;
        append(first, callback);
    }

    private static Object topicOf(Object destination) {
        return destination instanceof PartitionKey partition ? partition.topic() : destination;
    }

    /** Adds a message, unless it must begin another run. */
    boolean add(
            Publish next,
            Object nextDestination,
            Repetition nextRepetition,
            PublishCallback callback) {
        if (nextRepetition != repetition
                || !topicOf(nextDestination).equals(topicOf(destination))) {
            return false;
        }
        if (!nextDestination.equals(destination)) {
            destination = topicOf(destination);
        }
        append(next, callback);
        return true;
    }

    private void append(Publish publish, PublishCallback callback) {
        publishes.add(publish);
        callbacks.add(callback);
        bytes += publish.sizeHint();
    }

    boolean isFull() {
        return publishes.size() >= MAX_MESSAGES || bytes >= MAX_BYTES;
    }

    /** Returns what the run waits for on the active node: its partition, topic or tenant. */
    Object destination() {
        return destination;
    }

    Repetition repetition() {
        return repetition;
    }

    Change request() {
        return publishes.size() == 1 ? publishes.getFirst() : new PublishRun(publishes);
    }

    /** Releases the messages. Called when the request has been encoded. */
    void releaseMessages() {
        publishes.forEach(it -> it.message().payload().release());
        publishes.clear();
    }

    /** Passes the response to the callbacks. A refusal of the request applies to all messages. */
    void answered(ByteBuf body, @Nullable Refusal refusal) {
        List<@Nullable Refusal> refusals = Outcomes.read(body).refusals();
        for (int i = 0; i < callbacks.size(); i++) {
            callbacks.get(i).completed(refusals.isEmpty() ? refusal : refusals.get(i));
        }
    }
}
