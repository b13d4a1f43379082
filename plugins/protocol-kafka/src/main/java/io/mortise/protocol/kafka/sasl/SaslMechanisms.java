// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.sasl;

import io.mortise.connections.sasl.SaslClient;
import io.mortise.connections.sasl.SaslExchange;
import io.mortise.connections.sasl.ScramExchange;
import io.mortise.spi.security.ClientOrigin;
import io.mortise.spi.security.ScramMechanism;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The offered SASL mechanisms, which depend on the running authenticators. Thread-safe. */
public final class SaslMechanisms {
    private static final String PLAIN = "PLAIN";
    private static final String OAUTHBEARER = "OAUTHBEARER";

    private final Security security;
    private final RandomGenerator random;

    /**
     * Creates the set of mechanisms.
     *
     * @param random generates nonces, so it must be cryptographically secure
     */
    public SaslMechanisms(Security security, RandomGenerator random) {
        this.security = security;
        this.random = random;
    }

    /** Returns the names of the offered mechanisms. */
    public List<String> offered() {
        List<String> names = new ArrayList<>(List.of(PLAIN));
        if (security.acceptsProofs()) {
            Stream.of(ScramMechanism.values()).forEach(it -> names.add(it.saslName()));
        }
        if (security.acceptsTokens()) {
            names.add(OAUTHBEARER);
        }
        return names;
    }

    /** Starts an exchange, or returns null if the mechanism is not offered. */
    public @Nullable SaslExchange begin(String name, SaslClient client, ClientOrigin origin) {
        if (!offered().contains(name)) {
            return null;
        }
        for (ScramMechanism mechanism : ScramMechanism.values()) {
            if (mechanism.saslName().equals(name)) {
                return new ScramExchange(client, mechanism, random);
            }
        }
        return name.equals(PLAIN)
                ? new PlainExchange(client, origin)
                : new BearerExchange(client, origin);
    }
}
