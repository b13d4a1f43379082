// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import java.util.List;

/**
 * The sources of secrets to which connector settings may refer, and the node's part in their tasks.
 *
 * @param secretDirectories the directories with secret files, relative to the broker's home unless
 *     absolute; if empty, the directory {@code secrets} next to mortise.yaml
 * @param secretVariables the name prefixes of environment variables that hold secrets
 */
public record ConnectorsConfig(
        List<String> secretDirectories, List<String> secretVariables, Role role) {
    /** Whether a broker node has the role {@code connectors}. */
    public enum Role {
        NONE,
        /** The node also serves clients. */
        SHARED,
        /** The node has no other role. */
        DEDICATED
    }

    private static final List<String> VARIABLES = List.of("MORTISE_SECRET_");

    public ConnectorsConfig {
        secretDirectories = List.copyOf(secretDirectories);
        secretVariables = List.copyOf(secretVariables);
    }

    public ConnectorsConfig(List<String> secretDirectories, List<String> secretVariables) {
        this(secretDirectories, secretVariables, Role.NONE);
    }

    static ConnectorsConfig read(Section section, Role role) throws ConfigException {
        List<String> directories = HomePath.list(section, "secretDirectories");
        List<String> variables = section.list("secretVariables", VARIABLES);
        section.done();
        return new ConnectorsConfig(directories, variables, role);
    }
}
