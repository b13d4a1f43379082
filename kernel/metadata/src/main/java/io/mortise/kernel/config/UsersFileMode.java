// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

/** The setting {@code security.usersFile}: what the broker does with users.yaml when it starts. */
public enum UsersFileMode {
    /** Adds the users and rules that are missing, and logs the other differences. */
    ADDITIVE,

    /** Makes the stored users and rules equal to those of the file. */
    AUTHORITATIVE
}
