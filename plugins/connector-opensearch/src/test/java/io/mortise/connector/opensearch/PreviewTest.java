// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.opensearch;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.spi.testing.FreePorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

class PreviewTest {
    @Test
    void showsTheDocumentOrTheReason(@TempDir Path data) throws Exception {
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-opensearch")) {
            broker.topic("t", 1);
            broker.publish("t/a", "{\"n\": 1.10}");
            broker.publish("t/a", "21.5");
            JsonNode trial =
                    broker.request(
                            "POST",
                            "/connectors/try",
                            """
                            {"name": "c", "plugin": "connector-opensearch", "topics": ["t"],
                             "settings": {"connection.url": "http://127.0.0.1:%d"}}
                            """
                                    .formatted(FreePorts.next()));
            assertThat(trial.findValuesAsText("action")).containsExactly("index", "reject");
            assertThat(trial.at("/records/0/content").asText())
                    .contains("\"_index\":\"t\"", "{\"n\":1.10}");
        }
    }
}
