// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.SinkPositions.Position;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Remedy;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Stores a sink task's positions in the broker asynchronously. One write is in flight at a time,
 * and later updates wait for the next write. Confined to the task's thread.
 */
final class PositionWriter {
    private static final Logger LOG = LoggerFactory.getLogger(PositionWriter.class);

    private final SinkPositions positions;
    private final String connector;
    private final long epoch;
    private final Map<SinkPartition, Position> waiting = new HashMap<>();
    private Map<SinkPartition, Position> written = Map.of();
    private CompletableFuture<Void> writing = CompletableFuture.completedFuture(null);
    private boolean failing;

    /**
     * Creates a writer.
     *
     * @param epoch the task's epoch
     */
    PositionWriter(SinkPositions positions, String connector, long epoch) {
        this.positions = positions;
        this.connector = connector;
        this.epoch = epoch;
    }

    /** Records that the external system has durably stored all records before a position. */
    void moved(SinkPartition partition, Position next) {
        waiting.put(partition, next);
    }

    /**
     * Writes the pending positions, unless a write is in flight.
     *
     * @throws RefusedException if a write failed permanently, for example because newer tasks have
     *     fenced this one
     */
    void write() throws InterruptedException {
        if (writing.isDone()) {
            conclude();
            if (!waiting.isEmpty()) {
                written = Map.copyOf(waiting);
                waiting.clear();
                writing = positions.write(epoch, written).toCompletableFuture();
            }
        }
    }

    /**
     * Blocks until all positions are durable.
     *
     * @return false if they cannot be written now and remain pending
     * @throws RefusedException if a write failed permanently, for example because newer tasks have
     *     fenced this one
     */
    boolean finish() throws InterruptedException {
        conclude();
        write();
        conclude();
        return waiting.isEmpty();
    }

    private void conclude() throws InterruptedException {
        try {
            writing.get();
            failing = false;
        } catch (ExecutionException failed) {
            writing = CompletableFuture.completedFuture(null);
            written.forEach(waiting::putIfAbsent);
            if (!(failed.getCause() instanceof RefusedException refused)) {
                throw new IllegalStateException(failed.getCause());
            }
            if (refused.refusal().remedy() != Remedy.RETRY_LATER) {
                throw refused;
            }
            if (!failing) {
                failing = true;
                LOG.warn(
                        "Connector {} cannot store its positions and will retry; a crash before"
                                + " then would deliver records again: {}",
                        connector,
                        refused.refusal().message());
            }
        }
    }
}
