// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.handler;

import io.mortise.protocol.mqtt.session.ClientConnection;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.Metrics.Counter;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The failure metric and log of one kind of topic rule. MQTT 3.1.1 and QoS 0 have no error reply,
 * so these may be the only record of a failure. Logs at most one warning a minute. Thread-safe.
 */
public final class RuleFailures {
    private static final Logger LOG = LoggerFactory.getLogger(RuleFailures.class);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long NEVER = Long.MIN_VALUE;

    private final String action;
    private final Counter counter;
    private final AtomicLong warnedNanos = new AtomicLong(NEVER);

    private RuleFailures(String action, Counter counter) {
        this.action = action;
        this.counter = counter;
    }

    /** Registers the counter of failed rewrites. */
    public static RuleFailures ofRewrites(Metrics metrics) {
        return new RuleFailures(
                "rewrite a topic of",
                metrics.counter(
                        "mortise_mqtt_rewrites_failed_total",
                        "Topics and filters refused because a rule gave no valid result"));
    }

    /** Registers the counter of failed automatic subscriptions. */
    public static RuleFailures ofAutoSubscriptions(Metrics metrics) {
        return new RuleFailures(
                "make an automatic subscription for",
                metrics.counter(
                        "mortise_mqtt_auto_subscriptions_failed_total",
                        "Automatic subscriptions that could not be made"));
    }

    void report(ClientConnection connection, String cause) {
        counter.add(1);
        long now = connection.connection().channel().eventLoop().ticker().nanoTime();
        long last = warnedNanos.get();
        boolean due = last == NEVER || now - last >= WARNING_INTERVAL_NANOS;
        if (due && warnedNanos.compareAndSet(last, now)) {
            LOG.warn("Cannot {} {}: {}", action, connection, printable(cause));
        } else if (LOG.isDebugEnabled()) {
            LOG.debug("Cannot {} {}: {}", action, connection, printable(cause));
        }
    }

    /** A cause may quote a client identifier, which must not forge a line of the log. */
    private static String printable(String cause) {
        return cause.replaceAll("\\p{Cc}", "?");
    }
}
