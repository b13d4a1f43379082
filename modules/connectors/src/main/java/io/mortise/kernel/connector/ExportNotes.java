// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.SinkPositions.Position;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Stores the offsets of a {@link SinkBacklog} for a sink whose external system has the positions,
 * so that the lag is known after a start without that system. Delivery does not depend on them, so
 * a refused write does not fail the task. Confined to the task's thread.
 */
final class ExportNotes {
    private static final Logger LOG = LoggerFactory.getLogger(ExportNotes.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final TaskGroup group;
    private final SinkBacklog backlog;
    private final Map<SinkPartition, Position> pending = new HashMap<>();
    private long storedNanos;

    ExportNotes(TaskGroup group, SinkBacklog backlog) {
        this.group = group;
        this.backlog = backlog;
        this.storedNanos = group.plugin().clock().nanoTime();
    }

    /** Returns true if a second has passed since the last {@link #store}. */
    boolean isDue() {
        return group.plugin().clock().nanoTime() - storedNanos >= INTERVAL_NANOS;
    }

    /** Stores the offsets that have changed. Blocks. */
    void store() throws InterruptedException {
        pending.putAll(backlog.takeChanges());
        if (!pending.isEmpty()) {
            try {
                TaskGroup.await(new SinkPositions(group).noteExported(pending));
                pending.clear();
            } catch (RefusedException e) {
                LOG.debug("Connector {} cannot note its progress", group.definition().name(), e);
            }
        }
        storedNanos = group.plugin().clock().nanoTime();
    }
}
