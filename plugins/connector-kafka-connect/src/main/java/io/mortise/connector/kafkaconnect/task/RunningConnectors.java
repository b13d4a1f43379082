// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.task;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Shares one {@link RunningConnector} among all tasks of a connector. Thread-safe. A connector that
 * hangs while starting or stopping blocks only its own tasks.
 */
public final class RunningConnectors {
    private final Map<Key, Share> shares = new HashMap<>();

    /**
     * Includes the epoch, so that later tasks get a new instance even if an earlier task never
     * ends.
     */
    private record Key(Definition definition, long epoch) {}

    /** A reference-counted connector instance. Each task closes it exactly once. */
    final class Share implements AutoCloseable {
        private final Key key;
        private final ReentrantLock starting = new ReentrantLock();
        private volatile @Nullable RunningConnector connector;

        /** Guarded by {@link #shares}. */
        private int tasks;

        /** Whether the connector has been allowed to start. Guarded by {@link #shares}. */
        private boolean admitted;

        private Share(Key key) {
            this.key = key;
        }

        /**
         * Starts the connector unless another task has. The context class loader must be the
         * plugin's loader.
         */
        RunningConnector start(TaskContext context, Offsets offsets)
                throws ReflectiveOperationException, InterruptedException {
            starting.lockInterruptibly();
            try {
                RunningConnector started = connector;
                if (started == null) {
                    admit();
                    started = RunningConnector.start(key.definition(), context, offsets);
                    connector = started;
                }
                return started;
            } finally {
                starting.unlock();
            }
        }

        private void admit() {
            synchronized (shares) {
                for (Share other : shares.values()) {
                    Definition running = other.key.definition();
                    if (other.admitted
                            && HostedPostgres.wouldTakePublication(key.definition(), running)) {
                        throw new RefusedException(
                                Reason.INVALID_CONFIG,
                                "it would remove the tables of connector "
                                        + running.name()
                                        + " from their PostgreSQL publication; give each connector"
                                        + " its own publication.name");
                    }
                }
                admitted = true;
            }
        }

        private boolean failed() {
            RunningConnector started = connector;
            return started != null && started.failed();
        }

        /** The last task stops the connector. */
        @Override
        public void close() {
            synchronized (shares) {
                if (--tasks > 0) {
                    return;
                }
                shares.remove(key, this);
            }
            RunningConnector started = connector;
            if (started != null) {
                started.stop();
            }
        }
    }

    /**
     * Joins the share of the connector's other tasks, or creates one if there is none or its
     * connector has failed.
     */
    Share join(Definition definition, long epoch) {
        synchronized (shares) {
            Share share =
                    shares.compute(
                            new Key(definition, epoch),
                            (key, known) ->
                                    known == null || known.failed() ? new Share(key) : known);
            share.tasks++;
            return share;
        }
    }
}
