// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import org.jspecify.annotations.Nullable;

/**
 * The reference model's decision about a request or a message.
 *
 * @param clause the only requirement from which the decision follows, or null if it follows from
 *     the basic rules
 */
record Verdict(Decision decision, @Nullable Clause clause) {
    static final Verdict ALLOW = new Verdict(Decision.ALLOW, null);
    static final Verdict DENY = new Verdict(Decision.DENY, null);

    /** The access would be harmless, but the manual lets the broker refuse it as a precaution. */
    static final Verdict EITHER = new Verdict(Decision.EITHER, null);

    enum Decision {
        DENY,
        EITHER,
        ALLOW
    }

    static Verdict of(boolean allowed) {
        return allowed ? ALLOW : DENY;
    }

    static Verdict allowBy(Clause clause) {
        return new Verdict(Decision.ALLOW, clause);
    }

    static Verdict denyBy(Clause clause) {
        return new Verdict(Decision.DENY, clause);
    }

    /** Returns true if the test fails unless the access happens, so that it is worth a wait. */
    boolean isRequired() {
        return decision == Decision.ALLOW;
    }

    /** Returns the stricter verdict, for an access that needs both. */
    Verdict and(Verdict other) {
        return rank() <= other.rank() ? this : other;
    }

    /** Returns the more permissive verdict, for an access that needs either. */
    Verdict or(Verdict other) {
        return rank() >= other.rank() ? this : other;
    }

    /** Returns this verdict for a request that the broker may refuse, unless a condition holds. */
    Verdict requiredIf(boolean condition) {
        return condition ? this : and(EITHER);
    }

    private int rank() {
        return switch (decision) {
            case DENY -> clause == null ? 0 : 1;
            case EITHER -> 2;
            case ALLOW -> clause == null ? 4 : 3;
        };
    }
}
