// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.attention;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.node.Finding;
import io.mortise.kernel.traffic.RefusalReport.Refused;
import io.mortise.spi.Reason;
import io.mortise.spi.TenantId;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Finds the protocols whose publishers keep being refused, and the full queues that refuse them.
 * Used by one thread at a time.
 */
public final class RefusedPublishers {
    private static final Finding.Kind REFUSED =
            new Finding.Kind(
                    30,
                    "publisher-refused",
                    0,
                    "Correct the publisher, or the rule, quota or limit that refuses it");

    private static final Finding.Kind QUEUE_FULL =
            new Finding.Kind(
                    35,
                    "queue-full",
                    0,
                    "Start more consumers, raise the queue's length limit, or use 'mortise queue"
                            + " move'");

    /** A single burst of refusals is not listed. */
    private static final long MIN_SPAN_NANOS = TimeUnit.SECONDS.toNanos(12);

    /** The time without a refusal after which the finding ends. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(40);

    /** The source is the name of a full queue, and otherwise the id of the protocol's plugin. */
    private record Key(String tenant, String source, String reason) {}

    private record Streak(Refused sum, long firstNanos, long lastNanos) {
        Streak plus(Streak later) {
            return new Streak(sum.plus(later.sum), firstNanos, later.lastNanos);
        }
    }

    private final Map<Key, Streak> streaks = new HashMap<>();

    /** Adds the refusals since the last call, and returns the current findings. */
    public Stream<Finding> update(List<Refused> refusals, long nowNanos) {
        streaks.values().removeIf(it -> nowNanos - it.lastNanos() > QUIET_NANOS);
        for (Refused it : refusals) {
            streaks.merge(
                    new Key(it.tenant(), isFullQueue(it) ? it.message() : it.plugin(), it.reason()),
                    new Streak(it, nowNanos, nowNanos),
                    Streak::plus);
        }
        return streaks.values().stream()
                .filter(it -> it.lastNanos() - it.firstNanos() >= MIN_SPAN_NANOS)
                .map(it -> finding(it.sum(), nowNanos - it.firstNanos()))
                .toList()
                .stream();
    }

    private static boolean isFullQueue(Refused refused) {
        return refused.reason().equals(Refused.QUEUE_FULL);
    }

    private static Finding finding(Refused sum, long lastedNanos) {
        if (isFullQueue(sum)) {
            return new Finding(
                    QUEUE_FULL,
                    new TenantId(sum.tenant()),
                    sum.message(),
                    "it has reached its length limit, and refused %d publishes"
                            .formatted(sum.count()),
                    Finding.link("queues", sum.message()),
                    lastedNanos,
                    AdminCall::seesClients);
        }
        String protocol = sum.plugin().replaceFirst("^protocol-", "");
        return new Finding(
                REFUSED,
                new TenantId(sum.tenant()),
                protocol + " " + sum.reason().toLowerCase(Locale.ROOT).replace('_', '-'),
                "%d publishes were refused. The last: %s".formatted(sum.count(), sum.message()),
                link(sum),
                lastedNanos,
                AdminCall::seesClients);
    }

    private static String link(Refused sum) {
        if (sum.reason().equals(Reason.NOT_AUTHORIZED.name())) {
            return "#/rules";
        } else if (sum.reason().equals(Reason.QUOTA_EXCEEDED.name())) {
            return Finding.link("tenants", sum.tenant());
        }
        return sum.reason().startsWith("STORAGE_") ? "#/storage" : "#/clients";
    }
}
