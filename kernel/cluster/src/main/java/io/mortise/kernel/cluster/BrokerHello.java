// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * The request with which a broker node opens a stream.
 *
 * @param token identifies its lease, and is chosen at random for each
 * @param registered true if it has held that lease, which must then still exist
 * @param anonymous true if it admits clients without credentials
 */
public record BrokerHello(
        String token, boolean registered, String version, int maxFeatureLevel, boolean anonymous) {
    /** The outcomes of the request. */
    public enum Outcome {
        ACCEPTED,
        EXPIRED,
        REFUSED
    }

    /**
     * The active node's response.
     *
     * @param authenticators the plugins that must run before the node admits clients
     */
    public record Answer(
            Outcome outcome,
            String why,
            int id,
            long term,
            int timeoutSeconds,
            List<String> authenticators) {
        /** The answer of an elected node until it has replayed the sessions. */
        public static final Answer RECOVERING =
                refusal(Outcome.REFUSED, "it is recovering the sessions");

        public static Answer refusal(Outcome outcome, String why) {
            return new Answer(outcome, why, -1, 0, 0, List.of());
        }
    }

    BrokerHello withNewToken(RandomGenerator random) {
        return new BrokerHello(
                new UUID(random.nextLong(), random.nextLong()).toString(),
                false,
                version,
                maxFeatureLevel,
                anonymous);
    }

    BrokerHello asRegistered() {
        return new BrokerHello(token, true, version, maxFeatureLevel, anonymous);
    }
}
