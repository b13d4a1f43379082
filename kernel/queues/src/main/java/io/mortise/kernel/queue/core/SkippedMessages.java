// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.core;

import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.executor.QueueExecutor;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Tracks the ready queues that have skipped messages because no consumer accepted them. They are
 * read again when a consumer is attached or the access rules change. Confined to the queue's
 * executor ({@code QueueExecutor}).
 */
final class SkippedMessages {
    private static final Logger LOG = LoggerFactory.getLogger(SkippedMessages.class);
    private static final long CHECK_NANOS = 1_000_000_000L;

    /** The ready messages of one partition. */
    interface Line {
        boolean hasSkipped();

        void offerSkippedAgain();

        /** Removes the messages that retention has deleted. No read finds that for skipped ones. */
        void removeDeleted();
    }

    private final QueueExecutor executor;
    private final String name;
    private final BooleanSupplier ended;
    private final Set<Line> lines = new LinkedHashSet<>();

    /** The version of the rules at the last check. It is unknown for the first skipped messages. */
    private long rulesVersion = -1;

    private boolean checkScheduled;
    private boolean warned;

    SkippedMessages(QueueExecutor executor, String name, BooleanSupplier ended) {
        this.executor = executor;
        this.name = name;
        this.ended = ended;
    }

    void add(Line line, RecordView record) {
        lines.add(line);
        checkLater();
        if (!warned) {
            warned = true;
            LOG.warn(
                    "No consumer of {} may read a message to '{}' and accepts its size. Such"
                            + " messages wait for one that does, as long as their topic keeps them",
                    name,
                    record.address());
        }
    }

    boolean isEmpty() {
        return lines.isEmpty();
    }

    void offerAgain() {
        lines.forEach(Line::offerSkippedAgain);
        lines.clear();
    }

    /** Returns true if messages were skipped under rules that may have changed since. */
    boolean isOutdated() {
        return !lines.isEmpty() && executor.services().security().version() != rulesVersion;
    }

    void offerAgainIfRulesChanged() {
        long version = executor.services().security().version();
        if (version != rulesVersion) {
            rulesVersion = version;
            offerAgain();
        }
    }

    private void checkLater() {
        if (!checkScheduled && !lines.isEmpty()) {
            checkScheduled = true;
            executor.later(this::check, CHECK_NANOS);
        }
    }

    private void check() {
        checkScheduled = false;
        if (ended.getAsBoolean()) {
            return;
        }
        offerAgainIfRulesChanged();
        lines.forEach(Line::removeDeleted);
        lines.removeIf(line -> !line.hasSkipped());
        checkLater();
    }
}
