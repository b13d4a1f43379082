// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi;

/**
 * Describes why a request was refused.
 *
 * @param reason the machine-readable reason
 * @param message a human-readable text that names the resource, the value and the limit. It never
 *     contains a secret
 */
public record Refusal(Reason reason, String message) {
    /** Returns the remedy for this refusal. This is shorthand for {@code reason().remedy()}. */
    public Remedy remedy() {
        return reason.remedy();
    }

    /**
     * Wraps this refusal in an exception, for control operations that report their result through a
     * {@link java.util.concurrent.CompletionStage}.
     */
    public RefusedException asException() {
        return new RefusedException(this);
    }

    @Override
    public String toString() {
        return reason + ": " + message;
    }
}
