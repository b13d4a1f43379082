// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.prometheus;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.amqp.prometheus.Exposition.Type;

import org.junit.jupiter.api.Test;

import java.util.List;

class ExpositionTest {
    private final Exposition out = new Exposition();

    @Test
    void isPrometheusTextFormat() {
        assertThat(out.begin("queues", Type.GAUGE, "Queues there are")).isTrue();
        out.sample("queues", List.of(), 5L);
        assertThat(out.begin("bytes_total", Type.COUNTER, "Bytes")).isTrue();
        out.sample("bytes_total", List.of("vhost", "/", "queue", "a\"b\\c\nd"), 0.25);
        out.sample("bytes_total", List.of("vhost", "ä"), 1e12);
        assertThat(out)
                .hasToString(
                        """
                        # HELP queues Queues there are
                        # TYPE queues gauge
                        queues 5
                        # HELP bytes_total Bytes
                        # TYPE bytes_total counter
                        bytes_total{vhost="/",queue="a\\"b\\\\c\\nd"} 0.25
                        bytes_total{vhost="ä"} 1000000000000
                        """);
    }

    @Test
    void aMetricBeginsOnce() {
        out.begin("queues", Type.GAUGE, "Queues there are");
        assertThat(out.begin("queues", Type.GAUGE, "Queues there are")).isFalse();
        assertThat(out.toString().lines()).hasSize(2);
    }

    private record Thing(String name, double value) {
        List<String> labels() {
            return List.of("name", name);
        }
    }

    @Test
    void oneSampleForEachThingOrTheirSum() {
        List<Thing> things =
                List.of(new Thing("a", 1), new Thing("b", Double.NaN), new Thing("c", 2));
        Metric<Thing> size = Metric.gauge("size", "Size", Thing::value);
        size.each(out, "each_", things, Thing::labels);
        size.sum(out, "", things);
        Metric.gauge("head_timestamp", "When", Thing::value).sum(out, "", things);
        assertThat(out.toString().lines().filter(it -> !it.startsWith("#")))
                .containsExactly("each_size{name=\"a\"} 1", "each_size{name=\"c\"} 2", "size 3");
    }
}
