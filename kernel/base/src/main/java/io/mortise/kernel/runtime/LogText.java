// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.runtime;

/** Prepares a client's text for the broker's log. */
public final class LogText {
    private LogText() {}

    /** Replaces control characters, so that the client cannot forge log lines. */
    public static String printable(String text) {
        return text.replaceAll("\\p{Cc}", "?");
    }
}
