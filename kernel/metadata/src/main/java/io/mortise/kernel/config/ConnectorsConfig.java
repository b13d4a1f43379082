// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import java.util.List;

/**
 * The sources of secrets to which connector settings may refer.
 *
 * @param secretDirectories the directories with secret files, relative to the broker's home unless
 *     absolute; if empty, the directory {@code secrets} next to mortise.yaml
 * @param secretVariables the name prefixes of environment variables that hold secrets
 */
public record ConnectorsConfig(List<String> secretDirectories, List<String> secretVariables) {
    private static final List<String> VARIABLES = List.of("MORTISE_SECRET_");

    public ConnectorsConfig {
        secretDirectories = List.copyOf(secretDirectories);
        secretVariables = List.copyOf(secretVariables);
    }

    static ConnectorsConfig read(Section section) throws ConfigException {
        List<String> directories = HomePath.list(section, "secretDirectories");
        List<String> variables = section.list("secretVariables", VARIABLES);
        section.done();
        return new ConnectorsConfig(directories, variables);
    }
}
