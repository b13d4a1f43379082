// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.testing.connector.SinkConnectorTck;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

@Tag("system")
class AmqpSinkKitTest extends SinkConnectorTck {
    @RegisterExtension static final Rabbit RABBIT = new Rabbit();
    private static final Pattern ID = Pattern.compile("\"id\":(\\d+)");

    private final List<Long> arrived = new ArrayList<>();
    private String queue = "";

    @BeforeEach
    void declare() throws Exception {
        queue = RABBIT.queue(Map.of());
    }

    @Override
    protected SinkConnector connector() {
        return new AmqpSink();
    }

    @Override
    protected Map<String, String> settings() {
        return RABBIT.settings("queue", queue);
    }

    @Override
    protected byte[] unfit(long number) {
        return new byte[Rabbit.MAX_MESSAGE_BYTES + 1];
    }

    @Override
    protected Collection<Long> arrived() throws Exception {
        for (String body : RABBIT.takeBodies(queue)) {
            ID.matcher(body).results().forEach(it -> arrived.add(Long.valueOf(it.group(1))));
        }
        return arrived;
    }

    @Override
    protected void away() throws Exception {
        RABBIT.server().control("stop_app");
    }

    @Override
    protected void back() throws Exception {
        RABBIT.server().control("start_app");
    }
}
