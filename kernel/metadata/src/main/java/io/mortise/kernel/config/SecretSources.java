// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.Set;

/**
 * The places from which the secrets of a plugin's settings were read.
 *
 * @param variables the environment variables to which the settings refer
 * @param files the absolute paths of the files to which the settings refer
 * @param exposedFile the file in which the settings are written if every user of the machine can
 *     read it, otherwise null
 */
public record SecretSources(Set<String> variables, Set<Path> files, @Nullable Path exposedFile) {
    static final SecretSources NONE = new SecretSources(Set.of(), Set.of(), null);

    public SecretSources {
        variables = Set.copyOf(variables);
        files = Set.copyOf(files);
    }
}
