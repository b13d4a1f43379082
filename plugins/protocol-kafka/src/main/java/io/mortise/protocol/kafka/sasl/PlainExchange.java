// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.sasl;

import io.mortise.connections.sasl.SaslClient;
import io.mortise.connections.sasl.SaslExchange;
import io.mortise.spi.security.ClientOrigin;

import java.util.Objects;

/**
 * The PLAIN mechanism (RFC 4616), in which the client sends one message with a user name and
 * password.
 */
record PlainExchange(SaslClient client, ClientOrigin origin) implements SaslExchange {
    @Override
    public void respond(byte[] message, Next next) {
        PlainToken token = PlainToken.parse(message);
        client.authenticate(
                token.username(),
                token.password(),
                origin,
                (admission, refusal) -> {
                    if (admission == null) {
                        next.refused(Objects.requireNonNull(refusal));
                    } else {
                        next.accepted(admission, new byte[0]);
                    }
                });
    }
}
