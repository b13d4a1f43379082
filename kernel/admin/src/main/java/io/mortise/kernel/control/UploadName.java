// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.control;

import io.mortise.spi.Refusal;

/** Replaces an upload's temporary file name in messages with the name that the sender gave. */
final class UploadName {
    private final String name;
    private String kept = "";

    /**
     * Creates the replacement.
     *
     * @param name the sender's file name, or an empty string if none was given
     */
    UploadName(String name) {
        this.name = name.isEmpty() ? "the bundle" : name;
    }

    void keptAs(String file) {
        kept = file.substring(file.lastIndexOf('/') + 1);
    }

    String in(String message) {
        return kept.isEmpty() ? message : message.replace(kept, name);
    }

    Refusal in(Refusal refusal) {
        return new Refusal(refusal.reason(), in(refusal.message()));
    }
}
