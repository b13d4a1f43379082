// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import io.mortise.testing.protocol.Login;
import io.mortise.testing.protocol.ProtocolClient;
import io.mortise.testing.protocol.ProtocolTck;
import io.mortise.tests.distribution.Shipped;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

import java.net.InetSocketAddress;
import java.nio.file.Path;

/** Runs the protocol kit against the shipped bundle, with RabbitMQ's client. */
@Tag("system")
class AmqpKitTest extends ProtocolTck {
    @Override
    protected Path bundle(Path scratch) {
        return Shipped.bundle("protocol-amqp");
    }

    @Override
    protected String listener() {
        return "amqp";
    }

    @Override
    protected ProtocolClient connect(InetSocketAddress address, @Nullable Login login)
            throws Exception {
        return new AmqpKitClient(address, login);
    }

    @Override
    protected void prepare(InetSocketAddress address, Login owner, String topic) throws Exception {
        try (var client = new AmqpKitClient(address, owner)) {
            client.declareQueue(topic);
        }
    }
}
