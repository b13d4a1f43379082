// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import io.mortise.testing.protocol.Login;
import io.mortise.testing.protocol.ProtocolClient;
import io.mortise.testing.protocol.ProtocolTck;
import io.mortise.tests.distribution.Shipped;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

import java.net.InetSocketAddress;
import java.nio.file.Path;

/** Runs the protocol kit against the shipped bundle, with Apache Kafka's clients. */
@Tag("system")
class KafkaKitTest extends ProtocolTck {
    @Override
    protected Path bundle(Path scratch) {
        return Shipped.bundle("protocol-kafka");
    }

    @Override
    protected String listener() {
        return "kafka";
    }

    @Override
    protected ProtocolClient connect(InetSocketAddress address, @Nullable Login login) {
        return new KafkaKitClient(address, login);
    }
}
