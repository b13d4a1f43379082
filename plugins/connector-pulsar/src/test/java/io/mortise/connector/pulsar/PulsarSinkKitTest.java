// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.pulsar;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.SharedServer;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.connector.SinkConnectorTck;
import io.mortise.spi.testing.connector.SinkHarness;

import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Schema;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;

/** The kit's rules, exactly once, into topics of two partitions. */
@Tag("system")
class PulsarSinkKitTest extends SinkConnectorTck {
    private static final Pattern ID = Pattern.compile("\"id\":(\\d+)");

    @RegisterExtension
    static final SharedServer<PulsarServer> PULSAR =
            new SharedServer<>(PulsarServer.class, PulsarServer::new);

    private static PulsarServer pulsar;
    private static PulsarClient client;

    private final String target = "kit-" + UUID.randomUUID();
    private final SinkConnector connector = new OneTaskAtATime();

    @BeforeAll
    static void start() throws Exception {
        pulsar = PULSAR.server();
        client = PulsarClient.builder().serviceUrl(pulsar.url()).build();
    }

    @AfterAll
    static void end() throws Exception {
        client.shutdown();
    }

    @BeforeEach
    void create() throws Exception {
        pulsar.partitions("PUT", target, 2);
    }

    @Override
    protected SinkConnector connector() {
        return connector;
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("service.url", pulsar.url(), "pulsar.topic", target, "deduplication", "true");
    }

    @Override
    protected byte[] unfit(long number) {
        return new byte[6 << 20];
    }

    @Override
    protected Collection<Long> arrived() throws Exception {
        List<Long> numbers = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            try (var reader =
                    client.newReader(Schema.BYTES)
                            .topic(target + "-partition-" + i)
                            .startMessageId(MessageId.earliest)
                            .create()) {
                while (reader.hasMessageAvailable()) {
                    byte[] value = reader.readNext().getValue();
                    ID.matcher(value == null ? "" : new String(value, UTF_8))
                            .results()
                            .forEach(it -> numbers.add(Long.valueOf(it.group(1))));
                }
            }
        }
        return numbers;
    }

    @Override
    protected void away() throws Exception {
        pulsar.signal("STOP");
    }

    @Override
    protected void back() throws Exception {
        pulsar.signal("CONT");
    }

    @Test
    void messageThatOnlyTheServerRefusesIsRejected() throws Exception {
        pulsar.limitMessageSize(target, 1_000);
        // The server applies a topic's policy after it has answered the request.
        Await.until("the limit", () -> refusesLargeMessage(0) && refusesLargeMessage(1));
        var settings = new HashMap<>(settings());
        settings.put("errors.tolerance", "all");
        try (var harness = new SinkHarness(new PulsarSink(), "limited", settings, topic());
                var run = harness.task()) {
            harness.append(0, 0, null, value(0));
            harness.append(0, 1, null, new byte[2_000]);
            harness.append(0, 2, null, value(2));
            run.finish();
            assertThat(run.rejected()).map(it -> it.source().offset()).containsExactly(1L);
            assertThat(arrived()).containsExactly(0L, 2L);
        }
    }

    private boolean refusesLargeMessage(int partition) {
        String topic = target + "-partition-" + partition;
        try (var producer = client.newProducer().topic(topic).enableBatching(false).create()) {
            producer.send(new byte[2_000]);
            return false;
        } catch (PulsarClientException e) {
            return e instanceof PulsarClientException.NotAllowedException;
        }
    }

    /**
     * The kit leaves the task of a dead broker connected, and Pulsar gives a producer's name to one
     * connection only. This cuts the connection, as the end of a process does.
     */
    private static final class OneTaskAtATime implements SinkConnector {
        private final PulsarSink sink = new PulsarSink();
        private @Nullable SinkTask last;

        @Override
        public SinkTask task(TaskContext context) {
            if (last != null) {
                last.stop();
            }
            last = sink.task(context);
            return last;
        }

        @Override
        public String name() {
            return sink.name();
        }

        @Override
        public String description() {
            return sink.description();
        }

        @Override
        public List<Setting> settings() {
            return sink.settings();
        }

        @Override
        public List<SettingFault> validate(Settings settings) {
            return sink.validate(settings);
        }

        @Override
        public void test(TaskContext context) throws Exception {
            sink.test(context);
        }

        @Override
        public Guarantee guarantee(Settings settings) {
            return sink.guarantee(settings);
        }
    }
}
