// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections.sasl;

import io.mortise.spi.Refusal;
import io.mortise.spi.security.Admission;

/**
 * One client's authentication exchange with one SASL mechanism. Confined to the connection's event
 * loop.
 */
public interface SaslExchange {
    /**
     * Handles the client's next message and calls {@code next} exactly once, immediately or later.
     */
    void respond(byte[] message, Next next);

    /** Receives the result of one SASL message. */
    interface Next {
        /** Called with a challenge to which the client must respond. */
        void challenge(byte[] challenge);

        /**
         * Called when authentication succeeds.
         *
         * @param last the final message for the client; may be empty
         */
        void accepted(Admission admission, byte[] last);

        /** Called when authentication fails. */
        void refused(Refusal refusal);
    }
}
