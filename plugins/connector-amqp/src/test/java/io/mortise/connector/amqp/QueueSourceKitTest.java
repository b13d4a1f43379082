// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.testing.connector.SourceConnectorTck;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.List;
import java.util.Map;

@Tag("system")
class QueueSourceKitTest extends SourceConnectorTck {
    @RegisterExtension static final Rabbit RABBIT = new Rabbit();

    private String queue = "";

    String queueType() {
        return "classic";
    }

    @BeforeEach
    void declare() throws Exception {
        queue = RABBIT.queue(Map.of("x-queue-type", queueType()));
    }

    @AfterEach
    void delete() throws Exception {
        RABBIT.run(it -> it.queueDelete(queue));
    }

    @Override
    protected SourceConnector connector() {
        return new AmqpSource();
    }

    @Override
    protected Map<String, String> settings() {
        return RABBIT.settings("queues", queue, "queue.type", queueType());
    }

    @Override
    protected void give(List<Long> numbers) throws Exception {
        RABBIT.publish(queue, numbers.stream().map("{\"id\":%d}"::formatted).toList());
    }

    @Override
    protected void away() throws Exception {
        RABBIT.server().control("stop_app");
    }

    @Override
    protected void back() throws Exception {
        RABBIT.server().control("start_app");
        // A stream comes back after its node; until then RabbitMQ drops what is published to it.
        ConnectorBroker.await(
                () -> {
                    RABBIT.run(it -> it.queueDeclarePassive(queue));
                    return true;
                },
                () -> queue + " stays down");
    }
}
