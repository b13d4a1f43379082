// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.http.aws;

import com.fasterxml.jackson.databind.JsonNode;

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
 * Detects that SQS may have deleted unread messages, which the service does not report. Not
 * thread-safe.
 *
 * <p>The position of the queue estimates when its oldest unread message was sent: it is the time of
 * the oldest message of the last response, or the service's time if that response was empty. There
 * is a gap if the position is older than the retention period. SQS delivers messages only roughly
 * in order, so there is also a gap if a received message was about to expire.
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

    /** The estimated time of the oldest unread message. */
    private long positionMillis;

    /** The time of the last poll before the position was stored. */
    private long storedMillis;

    private long retentionMillis;

    /**
     * Messages that were sent before this time cause no gap. They were already about to expire when
     * the connector was created or passed a gap.
     */
    private long acceptedMillis;

    /** The gap that the next {@link #check} returns, or null. */
    private @Nullable InputGap backlogGap;

    /**
     * The time between two checks, and by which the stored position may lag. A message with less
     * time left is about to expire.
     */
    private long intervalMillis = MAX_INTERVAL_MILLIS;

    private long nextCheckNanos;

    SqsRetention(TaskContext context, AwsClient client, Map<String, String> positions) {
        this.context = context;
        this.client = client;
        this.url = context.settings().text(SqsSource.QUEUE);
        this.name = url.substring(url.lastIndexOf('/') + 1);
        this.polledMillis = parse(positions.getOrDefault(name, NOW));
        this.positionMillis = polledMillis;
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
        if (backlogGap != null) {
            InputGap gap = backlogGap;
            backlogGap = null;
            acceptLosses();
            return gap;
        }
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
        retentionMillis = TimeUnit.SECONDS.toMillis(seconds);
        intervalMillis = Math.clamp(retentionMillis / 10, 1_000, MAX_INTERVAL_MILLIS);
        nextCheckNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(intervalMillis);

        InputGap gap = null;
        if (polledMillis > 0 && client.serverMillis() - positionMillis > retentionMillis) {
            gap = gap("was last read up to " + Instant.ofEpochMilli(positionMillis));
        }
        if (polledMillis == 0 || gap != null) {
            acceptLosses();
        }
        return gap;
    }

    private void acceptLosses() {
        polledMillis = client.serverMillis();
        positionMillis = polledMillis;
        acceptedMillis = expiringBeforeMillis();
    }

    /** Returns the time before which a message must have been sent to be about to expire. */
    private long expiringBeforeMillis() {
        return polledMillis - retentionMillis + intervalMillis;
    }

    private InputGap gap(String evidence) {
        return new InputGap(
                "SQS may have deleted unread messages of %s, which keeps them for %d s and %s"
                        .formatted(
                                name, TimeUnit.MILLISECONDS.toSeconds(retentionMillis), evidence),
                1,
                "To continue without them, pause the connector, run 'mortise connector positions %s --set %s=%s', and resume it"
                        .formatted(context.connector(), name, NOW));
    }

    /**
     * Notes the messages of the client's last response. A gap that they reveal is left to the next
     * {@link #check}, so that the broker stores these messages before they expire.
     */
    void received(JsonNode messages) {
        polledMillis = client.serverMillis();
        positionMillis = polledMillis;
        for (JsonNode message : messages) {
            long sentMillis = message.at("/Attributes/SentTimestamp").asLong(polledMillis);
            positionMillis = Math.min(positionMillis, Math.max(sentMillis, acceptedMillis));
            if (sentMillis >= acceptedMillis && sentMillis < expiringBeforeMillis()) {
                backlogGap =
                        gap(
                                "has a backlog that reaches back to "
                                        + Instant.ofEpochMilli(sentMillis));
            }
        }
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
        return List.of(new SourcePosition(name, Long.toString(positionMillis)));
    }
}
