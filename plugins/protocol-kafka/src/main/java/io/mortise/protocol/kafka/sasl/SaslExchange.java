// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.sasl;

import io.mortise.spi.Refusal;
import io.mortise.spi.security.Admission;

/** One client's way through one mechanism. On its event loop. */
public interface SaslExchange {
    /** Takes the client's next message, and tells {@code next} once: at once or later. */
    void respond(byte[] message, Next next);

    /** What follows a message. */
    interface Next {
        /** The client has to answer this. */
        void challenge(byte[] challenge);

        /**
         * It is over.
         *
         * @param last for the client; may be empty
         */
        void accepted(Admission admission, byte[] last);

        /** It is over. */
        void refused(Refusal refusal);
    }
}
