// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi;

/**
 * Carries a {@link Refusal} out of a control operation or through a {@link
 * java.util.concurrent.CompletionStage}. It has no stack trace, because a refusal is an expected
 * outcome rather than a bug.
 */
public final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Refusal refusal;

    public RefusedException(Refusal refusal) {
        super(refusal.toString(), null, false, false);
        this.refusal = refusal;
    }

    public RefusedException(Reason reason, String message) {
        this(new Refusal(reason, message));
    }

    /** Returns the refusal that this exception carries. */
    public Refusal refusal() {
        return refusal;
    }
}
