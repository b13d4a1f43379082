// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.ConfigDirectory;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.spi.TenantId;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.testing.Await;
import io.mortise.tests.distribution.Shipped;
import io.mortise.tests.tracing.OtlpReceiver.Received;
import io.mortise.tests.tracing.TracedClients.Way;
import io.netty.util.ResourceLeakDetector;
import io.opentelemetry.proto.trace.v1.Span.SpanKind;
import io.opentelemetry.proto.trace.v1.Status.StatusCode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The shipped bundles, real clients, and a collector of the test's own. */
@Timeout(300)
@Tag("system")
final class TracingTest {
    private static final String PLUGIN = "tracing-otlp";
    private static final String PARENT = "00f067aa0ba902b7";
    private static final String STATE = "shop=a1,rojo=00f0";
    private static final AtomicInteger TRACES = new AtomicInteger();
    private static final ResourceLeakDetector.Level LEAKS = ResourceLeakDetector.getLevel();

    @TempDir private static Path directory;
    private static OtlpReceiver collector;
    private static EmbeddedBroker broker;
    private static TracedClients clients;
    private static String settings = "";

    @BeforeAll
    static void start() throws Exception {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED); // it holds classes
        collector = new OtlpReceiver();
        write(usual());
        broker =
                EmbeddedBroker.builder(directory.resolve("data"))
                        .bundles(Shipped.home().resolve("plugins"))
                        .config(new ConfigDirectory(directory))
                        .start();
        for (String topic : List.of("factory", "batches")) {
            byte[] body = ("{\"name\": \"" + topic + "\", \"partitions\": 1}").getBytes(UTF_8);
            var create = new Request("POST", "/api/v1/topics", Map.of(), "application/json", body);
            assertThat(broker.administration().handle(create).toCompletableFuture().join().status())
                    .isEqualTo(200);
        }
        clients =
                new TracedClients(
                        broker, Files.readString(directory.resolve("data/admin.token")).strip());
    }

    @AfterEach
    void asAtFirst() throws Exception {
        collector.answer(200);
        if (!settings.equals(usual())) {
            restart(usual());
        }
    }

    @AfterAll
    static void stop() throws Exception {
        try (var _ = collector;
                var _ = broker;
                var _ = clients) {
            ResourceLeakDetector.setLevel(LEAKS);
        }
    }

    private static String usual() {
        return "endpoint: '"
                + collector.endpoint()
                + "', headers: 'Authorization=Basic%20YTpi+/==', serviceName: plant,"
                + " resourceAttributes: 'deployment.environment.name=test'";
    }

    private static void write(String next) throws Exception {
        settings = next;
        Files.writeString(
                directory.resolve("mortise.yaml"), "plugins:\n  tracing-otlp: {" + next + "}\n");
    }

    private static void restart(String next) throws Exception {
        broker.plugins().stop(PLUGIN);
        write(next);
        assertThat(broker.plugins().start(PLUGIN).state()).isEqualTo(PluginState.ACTIVE);
    }

    private static String newTrace() {
        return "4bf92f3577b34da6a3ce929d%08x".formatted(TRACES.incrementAndGet());
    }

    private static Map<String, String> context(String trace) {
        return Map.of("traceparent", "00-" + trace + "-" + PARENT + "-01", "tracestate", STATE);
    }

    /** To a topic that nobody reads. */
    private static void publishAlone(Map<String, String> headers) {
        clients.mqtt().publish(TracedClients.message("alone", MqttQos.AT_LEAST_ONCE, headers));
    }

    /** Returns when the spans of everything that was acknowledged before have come. */
    private static void awaitEarlierSpans() {
        String last = newTrace();
        publishAlone(context(last));
        collector.await(last, 1);
    }

    private static double metric(String name) {
        return broker.administration()
                .metrics()
                .lines()
                .filter(it -> it.startsWith("mortise_tracing_") && it.contains(name))
                .mapToDouble(it -> Double.parseDouble(it.substring(it.lastIndexOf(' '))))
                .sum();
    }

    @ParameterizedTest
    @EnumSource
    void contextReachesEveryProtocolAndEachStepHasASpan(Way way) throws Exception {
        String trace = newTrace();
        long before = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
        clients.publish(way, context(trace));

        clients.receive()
                .forEach(
                        (protocol, headers) -> {
                            if (way == Way.AMQP_BYTES && protocol.equals("amqp")) {
                                assertThat(headers).containsEntry("traceparent", "no text");
                            } else {
                                assertThat(headers)
                                        .as(protocol)
                                        .containsAllEntriesOf(context(trace));
                            }
                        });
        List<Received> spans = collector.await(trace, 4);
        long after = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
        assertThat(spans)
                .extracting(Received::what)
                .containsExactlyInAnyOrder(
                        way.protocol + " publish factory",
                        "mqtt deliver factory",
                        "kafka deliver factory",
                        "amqp deliver factory");
        for (Received each : spans) {
            boolean publish = each.what().contains("publish");
            long slack = TimeUnit.MINUTES.toNanos(1); // of the epoch, not of the machine's start
            assertThat(each.parentId()).isEqualTo(PARENT);
            assertThat(each.span().getTraceState()).isEqualTo(STATE);
            assertThat(each.span().getKind())
                    .isEqualTo(publish ? SpanKind.SPAN_KIND_CONSUMER : SpanKind.SPAN_KIND_PRODUCER);
            assertThat(each.span().getStartTimeUnixNano())
                    .isBetween(before - slack, each.span().getEndTimeUnixNano())
                    .isLessThan(after + slack);
            assertThat(each.authorization()).isEqualTo("Basic YTpi+/==");
            assertThat(each.attributes())
                    .containsEntry("service.name", "plant")
                    .containsEntry("deployment.environment.name", "test")
                    .containsEntry("messaging.system", "mortise")
                    .containsEntry("messaging.destination.name", "factory")
                    .containsEntry("messaging.message.body.size", "4");
        }
    }

    @Test
    void theContextOfAMessageWinsOverThatOfItsRequest() throws Exception {
        Map<String, String> own = Map.of("traceparent", context(newTrace()).get("traceparent"));
        clients.post(context(newTrace()), own);

        assertThat(clients.receive().get("mqtt")).isEqualTo(own);
    }

    @ParameterizedTest
    @CsvSource({"none,all", "gzip,1", "lz4,0", "snappy,all"})
    void eachTracedRecordOfABatchHasItsOffset(String compression, String acks) {
        String first = newTrace();
        String third = newTrace();
        try (var producer = clients.producer(compression, acks)) {
            for (var headers : List.of(context(first), Map.<String, String>of(), context(third))) {
                var _ = producer.send(TracedClients.record("batches", headers));
            }
        }

        assertThat(offset(third) - offset(first)).isEqualTo(2);
        Await.until("the log's end", () -> end("batches") == offset(third) + 1);
    }

    private static long offset(String trace) {
        Map<String, String> attributes = collector.await(trace, 1).getFirst().attributes();
        assertThat(attributes).containsEntry("messaging.destination.partition.id", "0");
        return Long.parseLong(attributes.get("messaging.kafka.offset"));
    }

    private static long end(String topic) {
        return broker.broker().topics().find(TenantId.DEFAULT, topic).partition(0).logEndOffset();
    }

    @ParameterizedTest
    @EnumSource
    void everyQosHasItsSpan(MqttQos qos) {
        String trace = newTrace();
        clients.mqtt().publish(TracedClients.message("/no/topic", qos, context(trace)));

        Received span = collector.await(trace, 1).getFirst();
        assertThat(span.what()).isEqualTo("mqtt publish mqtt");
        assertThat(span.attributes())
                .containsEntry("mortise.address", "/no/topic")
                .containsEntry("messaging.client.id", "sensor-1")
                .containsEntry("client.address", "127.0.0.1");
    }

    @Test
    void aRefusedPublishIsAnError() {
        String trace = newTrace();
        var message = TracedClients.message("__mortise_x", MqttQos.AT_LEAST_ONCE, context(trace));
        assertThatThrownBy(() -> clients.mqtt().publish(message)).hasMessageContaining("PUBACK");

        Received span = collector.await(trace, 1).getFirst();
        assertThat(span.span().getStatus().getCode()).isEqualTo(StatusCode.STATUS_CODE_ERROR);
        assertThat(span.attributes()).containsKey("error.type");
    }

    @Test
    void aRedeliveryAndADeadLetterStayInTheTrace() throws Exception {
        String trace = newTrace();
        Channel channel = clients.channel();
        channel.queueDeclare("dead", true, false, false, Map.of());
        channel.queueDeclare(
                "work",
                true,
                false,
                false,
                Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "dead"));
        var properties = new AMQP.BasicProperties.Builder().headers(Map.copyOf(context(trace)));
        channel.basicPublish("", "work", properties.build(), new byte[0]);
        channel.basicReject(take(channel, "work"), true);
        channel.basicReject(take(channel, "work"), false);
        channel.basicAck(take(channel, "dead"), false);

        assertThat(collector.await(trace, 4))
                .filteredOn(it -> it.what().contains("deliver"))
                .extracting(
                        it ->
                                it.attributes().get("messaging.destination.subscription.name")
                                        + " "
                                        + it.attributes().containsKey("mortise.redelivered"))
                .containsExactly("work false", "work true", "dead false");
    }

    private static long take(Channel channel, String queue) throws Exception {
        var got = channel.basicGet(queue, false);
        while (got == null) { // each try is a round trip
            got = channel.basicGet(queue, false);
        }
        return got.getEnvelope().getDeliveryTag();
    }

    @Test
    void whatIsNotSampledOrMalformedPassesWithoutASpan() throws Exception {
        String trace = newTrace();
        for (String traceparent :
                List.of(
                        "00-" + trace + "-" + PARENT + "-00",
                        "00-" + trace + "-0000000000000000-01",
                        "ff-" + trace + "-" + PARENT + "-01",
                        "00-" + trace + "-" + PARENT + "-üß",
                        "01-" + trace + "-" + PARENT + "-01-" + "x".repeat(10_000),
                        trace,
                        "")) {
            Map<String, String> headers = Map.of("traceparent", traceparent);
            clients.publish(Way.KAFKA, headers);
            assertThat(clients.receive().values()).containsOnly(headers);
        }
        clients.publish(Way.MQTT, Map.of());
        clients.receive();

        awaitEarlierSpans();
        assertThat(collector.of(trace)).isEmpty();
        assertThat(collector.all())
                .noneMatch(it -> it.what().contains("factory") && it.parentId().isEmpty());
    }

    @Test
    void ratiosChooseTracesByIdAndBeginNewOnes() throws Exception {
        restart(usual() + ", sampleRatio: 0.5, rootSampleRatio: '0.25'");
        String low = "1".repeat(16) + "0000000000000001";
        String high = "1".repeat(16) + "7fffffffffffffff";
        publishAlone(context(high));
        for (int i = 0; i < 8; i++) {
            publishAlone(Map.of());
        }
        publishAlone(Map.of("TraceParent", context(low).get("traceparent")));

        collector.await(low, 1);
        assertThat(collector.of(high)).isEmpty();
        assertThat(collector.all()).filteredOn(it -> it.parentId().isEmpty()).hasSize(2);
    }

    @Test
    void aCollectorThatRefusesLosesSpansUntilItIsBack() {
        collector.answer(401);
        publishAlone(context(newTrace()));
        Await.until("a dropped span", () -> metric("export_failed") > 0);

        collector.answer(200);
        awaitEarlierSpans();
        Await.until("an exported span", () -> metric("exported") > 0);
    }

    @Test
    void aSilentCollectorHoldsUpNobodyAndThePluginStillUnloads() throws Exception {
        restart(usual() + ", queueSpans: 4, timeoutSeconds: 300");
        collector.answer(OtlpReceiver.SILENT);
        publishAlone(context(newTrace()));
        Await.until("an export that hangs", () -> collector.unanswered() > 0);
        for (int i = 0; i < 5; i++) {
            clients.publish(Way.MQTT, context(newTrace()));
            clients.receive();
        }
        Await.until("dropped spans", () -> metric("queue_full") >= 5 * 4 - 4);

        List<String> threads = new ArrayList<>();
        broker.plugins().stop(PLUGIN);
        assertThat(broker.plugins().doctor())
                .allMatch(finding -> finding.contains("held softly, by caches only"));
        Thread.getAllStackTraces().keySet().forEach(it -> threads.add(it.getName()));
        assertThat(threads).noneMatch(it -> it.startsWith("jdkhttp-executor"));

        Map<String, String> headers = context(newTrace());
        clients.publish(Way.AMQP_TEXT, headers);
        assertThat(clients.receive().get("mqtt")).isEqualTo(headers);
    }

    @Test
    void aStopExportsWhatIsLeft() throws Exception {
        awaitEarlierSpans(); // the exporter has its connection
        String trace = newTrace();
        publishAlone(context(trace));
        restart(usual());

        assertThat(collector.await(trace, 1)).hasSize(1);
    }
}
