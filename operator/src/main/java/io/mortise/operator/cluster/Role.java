// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

/** The kinds of pods. */
enum Role {
    MEMBER("mortise"),
    BROKER("mortise-broker"),
    CONNECTORS("mortise-connectors"),
    JOURNAL("mortise-journal");

    private final String application;

    Role(String application) {
        this.application = application;
    }

    /** The names differ, because the members' disruption budget must not count other nodes. */
    String application() {
        return application;
    }

    /** Returns true if the pods form a Raft group, and each has an id, a volume and users. */
    boolean isStateful() {
        return this == MEMBER || this == JOURNAL;
    }

    /** Returns true if the pods check or run connectors, and so need their secrets. */
    boolean runsConnectors() {
        return this == MEMBER || this == CONNECTORS;
    }
}
