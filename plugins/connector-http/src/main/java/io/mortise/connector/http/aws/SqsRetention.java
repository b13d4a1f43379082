// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.http.aws;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.InputGap;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Finds a pause between two polls that is longer than the queue's retention period, in which SQS
 * may have deleted messages. The service's time of the last poll is stored as the position of the
 * queue. Not thread-safe.
 */
final class SqsRetention {
    private static final String ATTRIBUTE = "MessageRetentionPeriod";
    private static final String NOW = "now";
    private static final long MAX_INTERVAL_MILLIS = 60_000;

    private final TaskContext context;
    private final AwsClient client;
    private final String url;
    private final String name;

    /** The time of the last poll, or 0 before the first check of a new connector. */
    private long polledMillis;

    private long storedMillis;

    /** The time between two checks, and by which the stored position may lag. */
    private long intervalMillis = MAX_INTERVAL_MILLIS;

    private long nextCheckNanos;

    SqsRetention(TaskContext context, AwsClient client, Map<String, String> positions) {
        this.context = context;
        this.client = client;
        this.url = context.settings().text(SqsSource.QUEUE);
        this.name = url.substring(url.lastIndexOf('/') + 1);
        this.polledMillis = parse(positions.getOrDefault(name, NOW));
        this.storedMillis = polledMillis;
        this.nextCheckNanos = context.plugin().clock().nanoTime();
    }

    private long parse(String position) {
        if (position.equals(NOW)) {
            return 0;
        }
        if (!position.matches("\\d{1,18}")) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "the position of %s is '%s', but must be now or milliseconds since 1970"
                            .formatted(name, position));
        }
        return Long.parseLong(position);
    }

    /** Returns the gap since the last poll, or null. Asks the service only if a check is due. */
    @Nullable InputGap check() throws Exception {
        long nowNanos = context.plugin().clock().nanoTime();
        if (nowNanos - nextCheckNanos < 0) {
            return null;
        }
        long seconds =
                client.call(
                                "GetQueueAttributes",
                                Map.of("QueueUrl", url, "AttributeNames", List.of(ATTRIBUTE)))
                        .requiredAt("/Attributes/" + ATTRIBUTE)
                        .asLong();
        long retentionMillis = TimeUnit.SECONDS.toMillis(seconds);
        intervalMillis = Math.clamp(retentionMillis / 10, 1_000, MAX_INTERVAL_MILLIS);
        nextCheckNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(intervalMillis);

        InputGap gap = null;
        if (polledMillis > 0 && client.serverMillis() - polledMillis > retentionMillis) {
            gap = gap(seconds);
        }
        if (polledMillis == 0 || gap != null) {
            polledMillis = client.serverMillis();
        }
        return gap;
    }

    private InputGap gap(long retentionSeconds) {
        return new InputGap(
                "SQS may have deleted unread messages of %s, which keeps them for %d s and was last polled at %s"
                        .formatted(name, retentionSeconds, Instant.ofEpochMilli(polledMillis)),
                1,
                "To continue without them, pause the connector, run 'mortise connector positions %s --set %s=%s', and resume it"
                        .formatted(context.connector(), name, NOW));
    }

    /** Notes that the client's last request has asked for messages successfully. */
    void polled() {
        polledMillis = client.serverMillis();
    }

    boolean isPositionDue() {
        return polledMillis - storedMillis >= intervalMillis;
    }

    /** Returns the position for the broker to store, if it is due. */
    List<SourcePosition> takePosition() {
        if (!isPositionDue()) {
            return List.of();
        }
        storedMillis = polledMillis;
        return List.of(new SourcePosition(name, Long.toString(polledMillis)));
    }
}
