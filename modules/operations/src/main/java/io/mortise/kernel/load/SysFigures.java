// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.load;

import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.kernel.metrics.Readings;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import java.math.BigDecimal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Publishes MQTT and session metrics with the names and formats that Mosquitto uses below {@code
 * $SYS/broker/}. They are listed in docs/administration/monitoring.md. Not thread-safe.
 */
public final class SysFigures {
    private static final String CONNECTED = "mortise_session_connected";
    private static final String DISCONNECTED = "mortise_session_disconnected";
    private static final String HEAP = "mortise_process_heap_bytes";
    private static final String PACKETS_IN = "mortise_mqtt_received_packets_total";
    private static final String PACKETS_OUT = "mortise_mqtt_sent_packets_total";
    private static final String BYTES_IN = "mortise_mqtt_received_bytes_total";
    private static final String BYTES_OUT = "mortise_mqtt_sent_bytes_total";
    private static final String PUBLISHES = "mortise_mqtt_publishes_total";
    private static final String DELIVERIES = "mortise_mqtt_deliveries_total";
    private static final String DROPPED = "mortise_session_qos0_dropped_messages_total";

    /** A {@code $SYS} topic whose value is the sum of the given metrics. */
    private record Figure(String topic, List<String> metrics) {
        Figure(String topic, String... metrics) {
            this(topic, List.of(metrics));
        }

        long of(Readings readings) {
            long sum = 0;
            for (String metric : metrics) {
                sum += readings.count(metric);
            }
            return sum;
        }
    }

    private static final List<Figure> COUNTS =
            List.of(
                    new Figure("clients/total", CONNECTED, DISCONNECTED),
                    new Figure("clients/connected", CONNECTED),
                    new Figure("clients/active", CONNECTED),
                    new Figure("clients/disconnected", DISCONNECTED),
                    new Figure("clients/inactive", DISCONNECTED),
                    new Figure("clients/maximum", "mortise_session_connected_peak"),
                    new Figure("clients/expired", "mortise_session_expired_total"),
                    new Figure("subscriptions/count", "mortise_session_subscriptions"),
                    new Figure(
                            "shared_subscriptions/count", "mortise_session_shared_subscriptions"),
                    new Figure("retained messages/count", "mortise_session_retained_messages"),
                    new Figure("heap/current", HEAP),
                    new Figure("messages/received", PACKETS_IN),
                    new Figure("messages/sent", PACKETS_OUT),
                    new Figure("bytes/received", BYTES_IN),
                    new Figure("bytes/sent", BYTES_OUT),
                    new Figure("publish/messages/received", PUBLISHES),
                    new Figure("publish/messages/sent", DELIVERIES),
                    new Figure("publish/messages/dropped", DROPPED),
                    new Figure(
                            "publish/bytes/received", "mortise_mqtt_received_payload_bytes_total"),
                    new Figure("publish/bytes/sent", "mortise_mqtt_sent_payload_bytes_total"));

    /** Counters whose increase per minute is published as a moving average. */
    private static final List<Figure> LOADS =
            List.of(
                    new Figure("load/messages/received", PACKETS_IN),
                    new Figure("load/messages/sent", PACKETS_OUT),
                    new Figure("load/bytes/received", BYTES_IN),
                    new Figure("load/bytes/sent", BYTES_OUT),
                    new Figure("load/publish/received", PUBLISHES),
                    new Figure("load/publish/sent", DELIVERIES),
                    new Figure("load/publish/dropped", DROPPED),
                    new Figure("load/sockets", "mortise_mqtt_connections_opened_total"),
                    new Figure(
                            "load/connections",
                            "mortise_session_opened_total",
                            "mortise_mqtt_connects_refused_total"));

    private static final List<Integer> LOAD_MINUTES = List.of(1, 5, 15);

    private final BrokerMetrics metrics;
    private final Clock clock;
    private final BiConsumer<String, String> changed;
    private final Set<String> wanted = new HashSet<>();
    private final Map<String, String> shown = new HashMap<>();
    private final Map<String, Double> averages = new HashMap<>();
    private final long startNanos;
    private Readings before;
    private long beforeNanos;
    private long mostHeapBytes;

    private SysFigures(BrokerMetrics metrics, Clock clock, BiConsumer<String, String> changed) {
        this.metrics = metrics;
        this.clock = clock;
        this.changed = changed;
        COUNTS.forEach(it -> wanted.addAll(it.metrics()));
        LOADS.forEach(it -> wanted.addAll(it.metrics()));
        this.before = metrics.read(wanted::contains);
        this.startNanos = clock.nanoTime();
        this.beforeNanos = startNanos;
    }

    /**
     * Reports all values now, and then the changed values at each interval until the returned
     * registration is closed.
     *
     * @param intervalSeconds the interval, or 0 to report nothing
     * @param version the Mortise version
     * @param changed receives the topic below {@code $SYS/broker/} and its payload
     */
    public static Registration start(
            BrokerMetrics metrics,
            Clock clock,
            Scheduler scheduler,
            long intervalSeconds,
            String version,
            BiConsumer<String, String> changed) {
        if (intervalSeconds == 0) {
            return () -> {};
        }
        var figures = new SysFigures(metrics, clock, changed);
        figures.show("version", "mortise version " + version);
        figures.update();
        return scheduler.repeat(figures::update, TimeUnit.SECONDS.toNanos(intervalSeconds));
    }

    private void update() {
        Readings now = metrics.read(wanted::contains);
        long nowNanos = clock.nanoTime();
        show("uptime", TimeUnit.NANOSECONDS.toSeconds(nowNanos - startNanos) + " seconds");
        for (Figure count : COUNTS) {
            show(count.topic(), Long.toString(count.of(now)));
        }
        mostHeapBytes = Math.max(mostHeapBytes, now.count(HEAP));
        show("heap/maximum", Long.toString(mostHeapBytes));
        double minutes = Math.max(1, nowNanos - beforeNanos) / 60e9;
        for (Figure load : LOADS) {
            average(load.topic(), (load.of(now) - load.of(before)) / minutes, minutes);
        }
        before = now;
        beforeNanos = nowNanos;
    }

    /** Updates the exponential moving averages with the latest rate, like Unix load averages. */
    private void average(String load, double perMinute, double minutes) {
        for (int span : LOAD_MINUTES) {
            String topic = load + "/" + span + "min";
            double earlier = averages.getOrDefault(topic, 0.0);
            double average = perMinute + (earlier - perMinute) * Math.exp(-minutes / span);
            averages.put(topic, average);
            show(topic, BigDecimal.valueOf(Math.round(average * 100), 2).toPlainString());
        }
    }

    private void show(String topic, String text) {
        if (!text.equals(shown.put(topic, text))) {
            changed.accept(topic, text);
        }
    }
}
