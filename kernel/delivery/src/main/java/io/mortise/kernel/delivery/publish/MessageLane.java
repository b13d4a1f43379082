// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.publish;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.PublishCallback;

/**
 * Appends the messages of a broker node's sessions in their order, through packs where their topics
 * ask for that. It ends with its stream. Thread-safe; callbacks run on any thread and must not
 * block.
 */
public interface MessageLane {
    /**
     * Completes a message that was certainly not stored when its stream closed. The others get
     * {@code NodeStream.BROKEN}.
     */
    Refusal UNSENT =
            new Refusal(
                    Reason.NOT_LEADER,
                    "the connection between the nodes has closed before the append");

    /** Returns true if this lane is the one for the packs of a topic. */
    boolean packs(TopicId topic);

    /** Returns true if the lane has room. Otherwise it runs a task once it may have some. */
    boolean hasRoom(Runnable otherwise);

    /** Appends a message, and calls back when it is durable or refused. */
    void add(LaneMessage message, PublishCallback done);
}
