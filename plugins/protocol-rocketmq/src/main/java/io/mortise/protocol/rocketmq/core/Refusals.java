// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.CompletionException;

/** Converts the failures of completion stages to refusals. */
public final class Refusals {
    private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);

    private Refusals() {}

    /**
     * Returns the refusal that caused a failure. Any other exception is a bug, which is logged and
     * reported as INTERNAL_ERROR.
     */
    public static Refusal of(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof RefusedException refused) {
            return refused.refusal();
        }
        LOG.error("A RocketMQ request failed", failure);
        return new Refusal(Reason.INTERNAL_ERROR, "internal error; see the broker log for details");
    }
}
