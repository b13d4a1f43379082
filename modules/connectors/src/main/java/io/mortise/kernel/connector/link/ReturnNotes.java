// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Collects the notes of one attempt to return topics, and refuses losses unless it is forced. */
final class ReturnNotes {
    private final boolean force;
    private final boolean fenced;
    private final Set<String> notes = new LinkedHashSet<>();

    /**
     * Creates an empty collection.
     *
     * @param fenced true if an earlier attempt has made topics read-only
     */
    ReturnNotes(boolean force, boolean fenced) {
        this.force = force;
        this.fenced = fenced;
    }

    boolean isForced() {
        return force;
    }

    void add(String note) {
        notes.add(note);
    }

    void unlessForced(String problem, String consequence) {
        if (!force) {
            throw refusal(problem + ". With --force, " + consequence);
        }
        add(problem + ": " + consequence);
    }

    RefusedException refusal(String why) {
        return new RefusedException(
                Reason.INVALID_REQUEST,
                fenced
                        ? why
                                + ". The topics stay read-only until you repeat the command, or"
                                + " cancel it with 'mortise link promote'"
                        : why);
    }

    List<String> all() {
        return List.copyOf(notes);
    }
}
