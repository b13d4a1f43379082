// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.rules;

import static java.util.Objects.requireNonNull;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;

/** Thrown if a rule gives no valid topic for a client. Has no stack trace, as clients cause it. */
public final class RuleException extends Exception {
    private static final long serialVersionUID = 1;

    RuleException(String rule, String problem) {
        super(rule + ": " + problem, null, false, false);
    }

    /** Returns the refusal of the request that the rule was applied to. */
    public Refusal refusal() {
        return new Refusal(Reason.INVALID_TOPIC_NAME, requireNonNull(getMessage()));
    }
}
