// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.network.Selector;

import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;

/**
 * Limits the size of the responses that Kafka clients accept. A client allocates the size given by
 * the first four bytes of a response, so connecting to a TLS or HTTP port could exhaust the
 * broker's heap and crash it.
 *
 * <p>The client's {@link Selector} has such a limit, but no setting controls it. A metrics reporter
 * is the only hook that can reach the selector before it connects.
 */
public final class AnswerLimit implements MetricsReporter {
    private static final String REPORTERS = "metric.reporters";
    static final String FETCH_BYTES = "fetch.max.bytes";

    /** Keeps the configured fetch size, which a {@link FetchLimit} may lower later. */
    private static final String CONFIGURED_BYTES = "mortise.fetch.max.bytes";

    /** The default for {@code fetch.max.bytes}. The response limit is twice the fetch size. */
    private static final int USUAL_FETCH_BYTES = 16 << 20;

    private int maxResponseBytes;

    /** Adds the response limit to a client configuration. */
    static void addTo(Map<String, Object> config) {
        config.putIfAbsent(FETCH_BYTES, USUAL_FETCH_BYTES);
        config.put(CONFIGURED_BYTES, config.get(FETCH_BYTES));
        Object others = config.getOrDefault(REPORTERS, JmxReporter.class.getName());
        config.put(
                REPORTERS,
                AnswerLimit.class.getName() + (others.toString().isBlank() ? "" : "," + others));
    }

    @Override
    public void configure(Map<String, ?> config) {
        long fetchBytes = Long.parseLong(String.valueOf(config.get(CONFIGURED_BYTES)).strip());
        maxResponseBytes = Math.clamp(2 * fetchBytes, 2 * USUAL_FETCH_BYTES, Integer.MAX_VALUE);
    }

    @Override
    public void metricChange(KafkaMetric metric) {
        if (!metric.metricName().name().equals("connection-count")) {
            return;
        }
        try {
            Object selector = field(metric.measurable(), "arg$1"); // captured by the lambda
            Field bound = Selector.class.getDeclaredField("maxReceiveSize");
            bound.setAccessible(true);
            bound.setInt(selector, maxResponseBytes);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "cannot limit the response size of this Kafka client", e);
        }
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    @Override
    public void init(List<KafkaMetric> metrics) {
        metrics.forEach(this::metricChange);
    }

    @Override
    public void metricRemoval(KafkaMetric metric) {}

    @Override
    public void close() {}
}
