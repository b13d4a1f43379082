// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.core;

import io.mortise.kernel.queue.executor.QueueExecutor;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The pending calls of {@link io.mortise.spi.queue.QueueConsumer#caughtUp} on one dispatcher. They
 * are checked after each dispatch run has sent its messages, so a completion reaches the event loop
 * behind those messages. Confined to the queue's executor ({@code QueueExecutor}).
 */
final class CatchUpRequests {
    private static final long CHECK_MILLIS = 20;

    /** The wait for other consumers to accept or decline the messages that were sent to them. */
    private static final long MAX_TRANSIT_MILLIS = 200;

    /** The wait for a partition that is not open. */
    private static final long MAX_UNAVAILABLE_MILLIS = 3_000;

    /** The wait for anything else, such as reads that keep failing. */
    private static final long MAX_WAIT_MILLIS = 30_000;

    /** The dispatcher whose runs check the requests. */
    interface Host {
        void scheduleDispatch();

        /** Runs a task when the queue has read all records that have offsets now. */
        void afterAppended(Runnable then);

        /** Returns true if a partition that may hold messages is not open. */
        boolean lacksPartition();

        /** Returns true if another consumer may still decline a message that was sent to it. */
        boolean hasInTransitExcept(Attachment asking);
    }

    private final QueueExecutor executor;
    private final Host dispatcher;
    private final List<Request> requests = new ArrayList<>(1);
    private boolean checkScheduled;

    CatchUpRequests(QueueExecutor executor, Host dispatcher) {
        this.executor = executor;
        this.dispatcher = dispatcher;
    }

    boolean isEmpty() {
        return requests.isEmpty();
    }

    /** Runs {@code then} once a consumer or browser has been sent all that it can get. */
    void add(Attachment attachment, Runnable then) {
        var request = new Request(attachment, then);
        requests.add(request);
        if (attachment.isSaturated()) {
            check();
            return;
        }
        dispatcher.scheduleDispatch();
        dispatcher.afterAppended(
                () -> {
                    request.logsRead = true;
                    dispatcher.scheduleDispatch();
                });
    }

    /** Completes the requests that need not wait any longer. */
    void check() {
        requests.removeIf(Request::tryComplete);
        if (!requests.isEmpty() && !checkScheduled) {
            checkScheduled = true;
            executor.later(
                    () -> {
                        checkScheduled = false;
                        dispatcher.scheduleDispatch();
                    },
                    TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS));
        }
    }

    void completeAll() {
        requests.forEach(request -> request.then.run());
        requests.clear();
    }

    private long nowMillis() {
        return executor.durations().nowMillis();
    }

    private final class Request {
        private final Attachment attachment;
        private final Runnable then;
        private final long startMillis = nowMillis();

        /** True once the queue has read the records that were appended before this request. */
        private boolean logsRead;

        private long transitDeadlineMillis = Long.MAX_VALUE;

        Request(Attachment attachment, Runnable then) {
            this.attachment = attachment;
            this.then = then;
        }

        boolean tryComplete() {
            boolean complete = attachment.isSaturated() || isWaitOver(nowMillis());
            if (complete) {
                then.run();
            }
            return complete;
        }

        private boolean isWaitOver(long now) {
            if (now - startMillis >= MAX_WAIT_MILLIS) {
                return true;
            }
            boolean exhausted = logsRead && attachment.isExhausted();
            boolean late = now - startMillis >= MAX_UNAVAILABLE_MILLIS;
            if ((exhausted || late) && dispatcher.lacksPartition()) {
                return late;
            }
            if (!exhausted) {
                return false;
            }
            transitDeadlineMillis = Math.min(transitDeadlineMillis, now + MAX_TRANSIT_MILLIS);
            return now >= transitDeadlineMillis || !dispatcher.hasInTransitExcept(attachment);
        }
    }
}
