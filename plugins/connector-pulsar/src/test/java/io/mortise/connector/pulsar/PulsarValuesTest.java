// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.pulsar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.AwkwardValues;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.SharedServer;
import io.mortise.connector.testing.TlsCheck;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.PartialWriteException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.record.Header;
import io.mortise.spi.testing.connector.SinkHarness;
import io.mortise.spi.testing.connector.SourceHarness;

import org.apache.pulsar.client.api.ProducerAccessMode;
import org.apache.pulsar.client.api.PulsarClient;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Unusual values, non-persistent topics and TLS with a real Pulsar. */
@Tag("system")
class PulsarValuesTest {
    @RegisterExtension
    static final SharedServer<PulsarServer> PULSAR =
            new SharedServer<>(PulsarServer.class, PulsarServer::new);

    private final String url = PULSAR.server().url();

    @Test
    void awkwardValuesArriveExactly() throws Exception {
        List<byte @Nullable []> bodies = new ArrayList<>(AwkwardValues.bodies(1 << 20));
        bodies.add(null);
        try (var sink =
                        new SinkHarness(
                                new PulsarSink(),
                                "values-out",
                                Map.of("service.url", url),
                                "values");
                var source =
                        new SourceHarness(
                                new PulsarSource(),
                                "values-in",
                                Map.of("service.url", url, "pulsar.topics", "values"))) {
            AwkwardValues.assertRoundTrip(
                    sink,
                    source,
                    "values",
                    bodies,
                    new Header("text", AwkwardValues.TEXT.getBytes(UTF_8)),
                    new Header("empty", new byte[0]));
        }
    }

    @Tag("deep")
    @Test
    void unsupportedHeadersAreRejectedOrDropped() throws Exception {
        AwkwardValues.assertUnsupported(
                new PulsarSink(),
                Map.of("service.url", url),
                new Header("binary", new byte[] {-1, 0}));
        AwkwardValues.assertUnsupported(
                new PulsarSink(),
                Map.of("service.url", url),
                new Header("twice", new byte[] {65}),
                new Header("twice", new byte[] {66}));
    }

    @Test
    void aNonPersistentTopicDeliversEveryMessage() throws Exception {
        String topic = "non-persistent://public/default/live";
        var settings = Map.of("service.url", url, "pulsar.topics", topic);
        assertThat(new PulsarSource().guarantee(new Settings(settings)))
                .isEqualTo(Guarantee.AT_MOST_ONCE);
        try (var client = PulsarClient.builder().serviceUrl(url).build();
                var source = new SourceHarness(new PulsarSource(), "live", settings);
                var run = source.task()) {
            run.start();
            try (var producer = client.newProducer().topic(topic).create()) {
                for (int i = 0; i < 50; i++) {
                    producer.send(new byte[1]);
                }
            }
            run.bring(records -> records.size() == 50);
            assertThat(source.positions()).isEmpty();
        }
    }

    @Tag("deep")
    @Test
    void tlsVerifiesTheCertificateAndTheHostName() throws Exception {
        int port = URI.create(url).getPort();
        // TlsCheck.verify does not apply: the client accepts localhost's certificate for 127.0.0.1.
        try (var right = new TlsCheck(port);
                var other = new TlsCheck(port, "other.invalid")) {
            connect(right, right.certificate());
            assertThatThrownBy(() -> connect(other, other.certificate()), "wrong host")
                    .isInstanceOf(RetriableException.class);
            assertThatThrownBy(() -> connect(right, other.certificate()), "untrusted")
                    .isInstanceOf(RetriableException.class);
        }
    }

    private static void connect(TlsCheck server, Path trusted) throws Exception {
        var settings =
                Map.of(
                        "service.url",
                        "pulsar+ssl://localhost:" + server.port(),
                        "tls.trust.certs",
                        trusted.toString());
        try (var sink = new SinkHarness(new PulsarSink(), "tls", settings, "tls")) {
            sink.test();
        }
    }

    @Tag("deep")
    @Test
    void largeMessagesWaitInPulsar() throws Exception {
        var settings = Map.of("service.url", url, "pulsar.topics", "large", "prefetch", "3");
        try (var client = PulsarClient.builder().serviceUrl(url).build();
                var producer = client.newProducer().topic("large").create();
                var source = new SourceHarness(new PulsarSource(), "large", settings);
                var run = source.task()) {
            run.start();
            for (int i = 0; i < 6; i++) {
                producer.send(new byte[3 << 20]);
            }
            ConnectorBroker.await(
                    () -> {
                        List<SourceRecord> polled = run.poll();
                        assertThat(polled.size()).isLessThanOrEqualTo(2);
                        run.commit(polled);
                        return source.records().size() == 6;
                    },
                    () -> "messages are missing");
        }
    }

    /** The producer for the second origin cannot be created, because the other one is exclusive. */
    @Test
    void aFailureKeepsWhatWasAcknowledged() throws Exception {
        try (var client = PulsarClient.builder().serviceUrl(url).build();
                var _ =
                        client.newProducer()
                                .topic("taken")
                                .accessMode(ProducerAccessMode.Exclusive)
                                .create();
                var sink =
                        new SinkHarness(
                                new PulsarSink(), "part", Map.of("service.url", url), "free");
                var run = sink.task()) {
            sink.append(0, 0, null, new byte[1]);
            sink.append(new SinkRecord("taken", "free", 0, 1, -1, null, new byte[1], List.of()));
            run.start();
            assertThatThrownBy(() -> run.put(2))
                    .isInstanceOfSatisfying(
                            PartialWriteException.class,
                            it -> assertThat(it.firstUnwritten().offset()).isOne());
        }
    }

    /** The harness gives a task its plain name, as the broker does for a connector of 0.4.0. */
    @Test
    void aConnectorOfAnEarlierReleaseKeepsItsSubscription() throws Exception {
        var settings = Map.of("service.url", url, "pulsar.topics", "upgraded", "start", "latest");
        try (var client = PulsarClient.builder().serviceUrl(url).build();
                var producer = client.newProducer().topic("upgraded").create();
                var source = new SourceHarness(new PulsarSource(), "earlier", settings);
                var run = source.task()) {
            client.newConsumer().topic("upgraded").subscriptionName("earlier").subscribe().close();
            producer.send(new byte[] {1});
            run.bring(records -> !records.isEmpty());
            assertThat(source.records().getFirst().value()).containsExactly(1);
        }
    }
}
