// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.spi.connector.InputGap;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.function.LongConsumer;

/**
 * Decides what a task does at a gap in its topics, tables or external system. The task stops,
 * unless the connector tolerates errors. Thread-safe.
 */
final class GapPolicy {
    private static final Logger LOG = LoggerFactory.getLogger(GapPolicy.class);

    private final TaskGroup group;
    private final LongConsumer counter;

    /** The counter receives the size of each gap that is reported. */
    GapPolicy(TaskGroup group, LongConsumer counter) {
        this.group = group;
        this.counter = counter;
    }

    /**
     * Reports a gap that the task may pass.
     *
     * @throws InputGapException if the task must stop
     */
    void pass(InputGap gap) {
        requireTolerated(gap);
        report(gap);
    }

    /** Throws an {@link InputGapException} if the task must stop at the gap. */
    void requireTolerated(InputGap gap) {
        if (!group.toleratesErrors()) {
            throw new InputGapException(gap);
        }
    }

    /** Logs and counts a gap. */
    void report(InputGap gap) {
        LOG.warn(
                "Connector {}: {}",
                group.definition().name(),
                group.settings().redaction().apply(gap.description()));
        counter.accept(gap.size());
    }
}
