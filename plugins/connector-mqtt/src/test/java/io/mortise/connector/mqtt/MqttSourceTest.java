// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mqtt;

import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.testing.connector.SourceConnectorTck;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

import java.util.Collections;
import java.util.List;
import java.util.Map;

@Tag("system")
class MqttSourceTest extends SourceConnectorTck {
    private static Mosquitto server;

    @BeforeAll
    static void startServer() throws Exception {
        server = new Mosquitto();
    }

    @AfterAll
    static void stopServer() throws Exception {
        server.close();
    }

    @Override
    protected SourceConnector connector() {
        return new MqttSource();
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("url", server.url(), "filter", "items/#");
    }

    @Override
    protected void give(List<Long> numbers) throws Exception {
        server.publish(
                Collections.nCopies(numbers.size(), "items/a"),
                numbers.stream().map("{\"id\":%d}"::formatted).toList());
    }

    @Override
    protected void away() throws Exception {
        server.stop();
    }

    @Override
    protected void back() throws Exception {
        server.restart();
    }
}
