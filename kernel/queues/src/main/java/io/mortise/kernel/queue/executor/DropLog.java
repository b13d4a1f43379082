// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.executor;

import io.mortise.spi.TenantId;
import io.mortise.spi.queue.DeathReason;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;

/**
 * Logs the messages that the limits of an executor's queues have dropped. It writes one line for
 * each limit a second after the first drop, and then at most once a minute. Confined to the {@link
 * QueueExecutor}.
 */
public final class DropLog {
    private static final Logger LOG = LoggerFactory.getLogger(DropLog.class);
    private static final long FIRST_REPORT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_NAMED_QUEUES = 10;

    private final TenantId tenant;
    private final ObjLongConsumer<Runnable> later;
    private final Map<DeathReason, Drops> unreported = new EnumMap<>(DeathReason.class);
    private boolean scheduled;

    /**
     * Creates a log.
     *
     * @param later runs a task on the executor after a delay in nanoseconds
     */
    DropLog(TenantId tenant, ObjLongConsumer<Runnable> later) {
        this.tenant = tenant;
        this.later = later;
    }

    /** Records a dropped message. A rejection is its consumer's decision, and is not logged. */
    public void add(String queue, DeathReason reason) {
        if (reason == DeathReason.REJECTED) {
            return;
        }
        unreported.computeIfAbsent(reason, _ -> new Drops()).add(queue);
        if (!scheduled) {
            scheduled = true;
            later.accept(this::report, FIRST_REPORT_NANOS);
        }
    }

    private void report() {
        scheduled = !unreported.isEmpty();
        if (scheduled) {
            unreported.forEach(this::log);
            unreported.clear();
            later.accept(this::report, INTERVAL_NANOS);
        }
    }

    private void log(DeathReason reason, Drops drops) {
        String limit =
                switch (reason) {
                    case EXPIRED -> "time to live";
                    case OVERFLOW -> "length limit";
                    default -> "delivery limit";
                };
        LOG.atLevel(reason == DeathReason.EXPIRED ? Level.INFO : Level.WARN)
                .log(
                        "Queues of tenant {} without a dead letter target dropped messages at their"
                                + " {}: {}",
                        tenant,
                        limit,
                        drops);
    }

    /** The drops for one reason, by queue. */
    private static final class Drops {
        private final Map<String, long[]> named = new LinkedHashMap<>();
        private long others;

        void add(String queue) {
            if (named.size() < MAX_NAMED_QUEUES || named.containsKey(queue)) {
                named.computeIfAbsent(queue, _ -> new long[1])[0]++;
            } else {
                others++;
            }
        }

        @Override
        public String toString() {
            var text = new StringJoiner(", ");
            named.forEach((queue, count) -> text.add(count[0] + " in '" + queue + "'"));
            if (others > 0) {
                text.add(others + " in other queues");
            }
            return text.toString().replaceAll("\\p{Cntrl}", "?"); // Clients choose the names.
        }
    }
}
