// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.opensearch;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.opensearch.sink.OpenSearchSink;
import io.mortise.connector.testing.SharedServer;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.testing.connector.SinkConnectorTck;
import io.mortise.spi.testing.connector.ValueSample;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** The sink as every sink. */
@Tag("system")
class OpenSearchSinkTest extends SinkConnectorTck {

    @RegisterExtension
    static final SharedServer<OpenSearchServer> OPENSEARCH =
            new SharedServer<>(OpenSearchServer.class, OpenSearchServer::new);

    private final OpenSearchServer server = OPENSEARCH.server();

    @Override
    protected SinkConnector connector() {
        return new OpenSearchSink();
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("connection.url", server.url());
    }

    @Override
    protected Collection<Long> arrived() throws Exception {
        List<Long> numbers = new ArrayList<>();
        for (JsonNode document : server.documents(topic())) {
            JsonNode id = document.path("_source").path("id");
            if (id.isNumber()) {
                numbers.add(id.asLong());
            }
        }
        return numbers;
    }

    @Override
    protected void away() throws Exception {
        server.gate().close();
    }

    @Override
    protected void back() throws Exception {
        server.gate().reopen();
    }

    @Override
    protected SampleReader sampleReader() {
        return number -> {
            JsonNode source =
                    server.ask("GET", topic() + "/_doc/" + topic() + "%230%23" + number, "")
                            .path("_source");
            JsonNode amount = source.path("amount");
            return new ValueSample(
                    source.path("text").textValue(),
                    amount.isNull() ? null : amount.decimalValue());
        };
    }
}
