// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.record.Header;
import io.mortise.spi.testing.connector.ProcessorConnectorTck;
import io.mortise.spi.testing.connector.ProcessorHarness;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

class CopyProcessorTest extends ProcessorConnectorTck {
    @Override
    protected ProcessorConnector connector() {
        return new CopyProcessor();
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("output.topic", "out");
    }

    @Test
    void keepsKeyTimeHeadersAndTombstones() throws Exception {
        byte[] key = {-1, 0};
        List<Header> headers = List.of(new Header("unit", new byte[] {'C'}));
        try (var harness = new ProcessorHarness(connector(), "c", settings(), "in")) {
            harness.start();
            harness.put(List.of(new SinkRecord("in", "in", 0, 3, 77, key, null, headers)));
            harness.commit(true);
            assertThat(harness.emitted())
                    .singleElement()
                    .usingRecursiveComparison()
                    .isEqualTo(new SourceRecord("out", -1, 77, key, null, headers, null));
        }
    }

    @Test
    void keepsTheExpiryAndSkipsExpiredMessages(@TempDir Path data) throws Exception {
        try (var broker = ConnectorBroker.start(data, "connector-copy")) {
            broker.topic("valve", 1);
            broker.topic("copied", 1);
            broker.publishExpiring("valve/a", "stale", 0);
            broker.publishExpiring("valve/b", "open", 3_600);

            var copy =
                    broker.receive(
                                    "copied/#",
                                    1,
                                    () ->
                                            broker.connector(
                                                    "c",
                                                    "connector-copy",
                                                    "valve",
                                                    "{\"output.topic\": \"copied\"}"))
                            .getFirst();

            assertThat(copy.getMessageExpiryInterval().orElseThrow()).isBetween(3_000L, 3_600L);
            assertThat(broker.read("copied", 1)).map(ConsumerRecord::value).containsExactly("open");
        }
    }

    @Test
    void separatesValidFromInvalidMessages(@TempDir Path data) throws Exception {
        try (var broker = ConnectorBroker.start(data, "connector-copy", "formats")) {
            broker.topic("factory", 1);
            broker.topic("valid", 1);
            broker.publish("factory/a/temp", "{\"celsius\":20}");
            broker.publish("factory/a/speed", "7");
            broker.publish("factory/b/temp", "{}");
            broker.produce("factory", "c/temp", "{\"celsius\":22}");
            broker.connector(
                    "c",
                    "connector-copy",
                    "factory",
                    """
                    {"output.topic": "valid", "topics.filter": "factory/+/temp",
                     "value.format": "json-schema",
                     "value.format.schema": "{\\"required\\": [\\"celsius\\"]}"}
                    """);
            assertThat(broker.awaitState("c", "FAILED").toString()).contains("factory-0 offset 2");
            broker.request(
                    "PATCH",
                    "/connectors/c",
                    """
                    {"settings": {"errors.tolerance": "all",
                                  "errors.deadletterqueue.topic.name": "invalid"}}
                    """);

            assertThat(broker.read("valid", 2))
                    .map(it -> it.key() + " " + it.value())
                    .containsExactly("a/temp {\"celsius\":20}", "c/temp {\"celsius\":22}");
            assertThat(broker.read("invalid", 1))
                    .map(ConsumerRecord::key)
                    .containsExactly("b/temp");
            assertThat(broker.request("POST", "/connectors/c/try", null).findValuesAsText("action"))
                    .containsExactly("emit", "reject", "emit");
        }
    }
}
