// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.prometheus;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.management.Answer;
import io.mortise.protocol.amqp.management.ManagementContext;
import io.mortise.protocol.amqp.management.Request;
import io.mortise.protocol.amqp.management.TestApi;
import io.mortise.spi.TenantId;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpHeaders;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

class MetricsResponderTest {
    private final ManagementContext inside = new TestApi().inside();
    private final MetricsResponder responder = new MetricsResponder(inside);

    @BeforeEach
    void declareQueues() {
        VirtualHost host = inside.hosts().of(TenantId.DEFAULT);
        for (String name : List.of("orders", "mail")) {
            host.declare(
                            new DeclaredQueue.Request(name, true, false, null, FieldTable.EMPTY),
                            Runnable::run)
                    .toCompletableFuture()
                    .join();
        }
    }

    private Answer ask(String method, String uri) {
        return responder
                .admit(
                        new Request(method, uri, new DefaultHttpHeaders(), -1),
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 50_000),
                        new EmbeddedChannel().eventLoop())
                .answer(new byte[0]);
    }

    private List<String> samples(String uri) {
        Answer answer = ask("GET", uri);
        assertThat(answer.status()).isEqualTo(200);
        return String.valueOf(answer.body()).lines().filter(it -> !it.startsWith("#")).toList();
    }

    @Test
    void sumsOrASampleForEachQueue() {
        assertThat(samples("/metrics"))
                .contains("rabbitmq_queues 2", "rabbitmq_queue_messages_ready 0")
                .noneMatch(it -> it.contains("queue=\"mail\""));
        assertThat(samples("/metrics/per-object/"))
                .contains(
                        "rabbitmq_queues 2",
                        "rabbitmq_queue_messages_ready{vhost=\"/\",queue=\"mail\"} 0",
                        "rabbitmq_queue_messages_ready{vhost=\"/\",queue=\"orders\"} 0");
    }

    @Test
    void onlyWhatIsAskedFor() {
        String family = "/metrics/detailed?family=queue_consumer_count";
        assertThat(samples(family).stream().filter(it -> !it.contains("_info")))
                .containsExactlyInAnyOrder(
                        "rabbitmq_detailed_queue_consumers{vhost=\"/\",queue=\"mail\"} 0",
                        "rabbitmq_detailed_queue_consumers{vhost=\"/\",queue=\"orders\"} 0");
        assertThat(samples(family + "&queue=%5Eo")).noneMatch(it -> it.contains("mail"));
        assertThat(samples(family + "&vhost=eu")).noneMatch(it -> it.contains("queue_consumers"));
        assertThat(ask("GET", family + "&queue=(").status()).isEqualTo(400);
        assertThat(ask("GET", "/").status()).isEqualTo(404);
        assertThat(ask("POST", "/metrics").status()).isEqualTo(405);
    }

    /** Prometheus drops a scrape as a whole when one line is wrong. */
    @ParameterizedTest
    @ValueSource(strings = {"/metrics", "/metrics/per-object"})
    void everySampleFollowsItsMetricAndComesOnce(String uri) {
        Set<String> metrics = new HashSet<>();
        Set<String> seen = new HashSet<>();
        String metric = "";
        for (String line : String.valueOf(ask("GET", uri).body()).lines().toList()) {
            String[] words = line.split(" ", 4);
            if (words[0].equals("#")) {
                assertThat(words[1]).isIn("HELP", "TYPE");
                assertThat(words[1].equals("HELP")).isEqualTo(metrics.add(words[2]));
                metric = words[2];
            } else {
                assertThat(line)
                        .matches(metric + "(_bucket|_sum|_count)?(\\{[a-z_]+=\".*\"})? [-+.\\w]+");
                assertThat(seen.add(line.substring(0, line.lastIndexOf(' ')))).as(line).isTrue();
            }
        }
    }
}
