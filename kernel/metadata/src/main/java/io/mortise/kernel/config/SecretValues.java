// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import io.mortise.kernel.runtime.WholeFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the secrets of users.yaml. A value is either the secret itself, or one reference: {@code
 * ${env:NAME}} or {@code ${file:PATH}}. Unlike a connector's settings, the file belongs to the
 * operator, so it may refer to any variable and any file.
 */
final class SecretValues {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{(env|file):([^{}]+)}");

    /**
     * Matches unresolved placeholders: shell or template syntax, or a reference inside other text.
     */
    private static final Pattern PLACEHOLDER =
            Pattern.compile("\\$\\{[^{}]*}|\\{\\{[^{}]*}}|.*\\$\\{(env|file):.*", Pattern.DOTALL);

    private final Path usersFile;
    private final Map<String, String> environment;

    /**
     * Creates a resolver for the secrets of one file.
     *
     * @param usersFile the file against whose directory relative paths are resolved
     */
    SecretValues(Path usersFile, Map<String, String> environment) {
        this.usersFile = usersFile;
        this.environment = environment;
    }

    /** Returns the secret of a setting, or null if the setting is absent. */
    @Nullable String read(Section section, String key) throws ConfigException {
        String value = section.optional(key);
        if (value == null) {
            return null;
        }
        Matcher reference = REFERENCE.matcher(value);
        if (!reference.matches()) {
            if (PLACEHOLDER.matcher(value).matches()) {
                throw section.fault(
                        key,
                        "the value looks like a placeholder, and would become the secret itself."
                                + " Write ${env:NAME} or ${file:PATH} as the whole value");
            }
            return value;
        }
        String name = reference.group(2);
        String secret =
                reference.group(1).equals("env") ? environment.get(name) : file(section, key, name);
        if (secret == null) {
            throw section.fault(key, "the environment variable " + name + " is not set");
        }
        // Editors and "echo" add a line break, which is not part of the secret.
        secret = secret.replaceFirst("[\\r\\n]+\\z", "");
        if (secret.isEmpty()) {
            throw section.fault(key, value + " is empty");
        }
        return secret;
    }

    private String file(Section section, String key, String name) throws ConfigException {
        try {
            Path file = usersFile.resolveSibling(HomePath.of(section, key, name));
            return ConfigDirectory.decoded(file.toString(), WholeFile.read(file));
        } catch (IOException | InvalidPathException unreadable) {
            throw section.fault(key, String.valueOf(unreadable.getMessage()));
        }
    }
}
