// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.core;

import io.mortise.spi.queue.QueueOptions.RetryDelay;

/** The reason why an unsettled message returns from a consumer to its queue. */
public enum ReturnReason {
    /** The consumer never received the message, so the return is not counted. */
    UNSEEN,

    /** The consumer received the message but did not process it, so the return is not counted. */
    GIVEN_BACK,
    RELEASED,
    FAILED;

    /** Returns true if the return counts towards the delivery limit. */
    public boolean isCounted() {
        return this == RELEASED || this == FAILED;
    }

    /** Returns the redelivery delay in milliseconds for a message with the given return count. */
    public long delayMillis(RetryDelay delay, int returns) {
        boolean waits = this == RELEASED && delay.released() || this == FAILED && delay.failed();
        return waits ? Math.min(delay.millis() * returns, delay.mostMillis()) : 0;
    }
}
