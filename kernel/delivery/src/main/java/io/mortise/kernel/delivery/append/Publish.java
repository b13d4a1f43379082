// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.append;

import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;

import org.jspecify.annotations.Nullable;

/**
 * The arguments of a publish that cannot take the fast path, because it must wait or needs further
 * processing.
 *
 * @param message the message, whose payload this object owns
 * @param exactlyOnce the identity of an exactly-once publish, or null
 */
public record Publish(
        PublishingClient who,
        Message message,
        byte @Nullable [] exactlyOnce,
        @Nullable PublishCallback callback,
        @Nullable SequencedListener sequenced) {
    public void refuse(Refusal refusal) {
        message.payload().release();
        if (callback != null) {
            callback.completed(refusal);
        }
    }
}
