// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.partition.core.BacklogReaders;
import io.mortise.kernel.partition.core.BacklogReaders.Need;
import io.mortise.kernel.partition.core.BacklogReaders.Request;
import io.mortise.kernel.partition.core.PartitionContext;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/** Answers the requests of all logs' backlog holds with one survey of the readers. Thread-safe. */
final class BacklogSurveys {
    private static final Logger LOG = LoggerFactory.getLogger(BacklogSurveys.class);

    /** Surveys are skipped so that they take only 5 % of the time. */
    private static final int SPACING = 20;

    /** A survey that takes less does not delay the next one. */
    private static final long FREE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final PartitionContext context;
    private final Collection<PartitionLog> logs;
    private final ReentrantLock lock = new ReentrantLock();

    /** Guarded by the lock. */
    private long nextSurveyNanos;

    BacklogSurveys(PartitionContext context, Collection<PartitionLog> logs) {
        this.context = context;
        this.logs = logs;
        this.nextSurveyNanos = context.clock().nanoTime();
    }

    /** Returns the logs that may now remove more records. May block. */
    List<PartitionLog> run() {
        BacklogReaders readers = context.readers().backlogs();
        if (readers == null || !context.readers().areRecovered()) {
            return List.of();
        }
        lock.lock();
        try {
            return settle(readers);
        } finally {
            lock.unlock();
        }
    }

    private List<PartitionLog> settle(BacklogReaders readers) {
        List<PartitionLog> asking = new ArrayList<>();
        List<Request> requests = new ArrayList<>();
        for (PartitionLog log : logs) {
            Request request = log.trimming().backlog().takeRequest();
            if (request != null) {
                asking.add(log);
                requests.add(request);
            }
        }
        List<Need> needs = requests.isEmpty() ? null : surveyIfDue(readers, requests);
        List<PartitionLog> advanced = new ArrayList<>();
        for (int i = 0; i < requests.size(); i++) {
            Need need = needs == null ? null : needs.get(i);
            if (asking.get(i).trimming().backlog().settle(requests.get(i), need, readers)) {
                advanced.add(asking.get(i));
            }
        }
        return advanced;
    }

    private @Nullable List<Need> surveyIfDue(BacklogReaders readers, List<Request> requests) {
        long beganNanos = context.clock().nanoTime();
        if (beganNanos - nextSurveyNanos < 0) {
            return null;
        }
        try {
            return readers.survey(requests);
        } catch (RuntimeException e) {
            LOG.warn(
                    "Cannot determine which old records sessions have pending; retrying at the next"
                            + " check",
                    e);
            return null;
        } finally {
            long excessNanos = context.clock().nanoTime() - beganNanos - FREE_NANOS;
            nextSurveyNanos = beganNanos + Math.clamp(SPACING * excessNanos, 0, MAX_PAUSE_NANOS);
        }
    }
}
