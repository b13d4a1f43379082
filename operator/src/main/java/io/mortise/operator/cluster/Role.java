// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

/** The two kinds of pods. */
enum Role {
    MEMBER,
    BROKER;

    /** The names differ, because the members' disruption budget must not count broker nodes. */
    String application() {
        return this == MEMBER ? "mortise" : "mortise-broker";
    }
}
