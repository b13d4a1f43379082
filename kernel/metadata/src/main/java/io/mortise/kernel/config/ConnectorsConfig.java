// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import java.util.List;

/**
 * What the settings of connectors may refer to.
 *
 * @param secretDirectories of files with secrets; relative ones lie in the home; empty: {@code
 *     secrets} beside mortise.yaml
 * @param secretVariables how the names of environment variables begin that hold secrets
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
