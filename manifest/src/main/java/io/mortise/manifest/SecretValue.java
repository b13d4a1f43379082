// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The syntax of a secret field: the secret itself, or one reference {@code ${SCHEME:NAME}}. */
final class SecretValue {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{([a-z]+):([^{}]+)}");

    /**
     * Matches the syntax of shells and templates, Go's text for an unset value, and a reference
     * inside other text.
     */
    private static final Pattern PLACEHOLDER =
            Pattern.compile(
                    "\\$\\{[^{}]*}|\\$?\\{\\{[^{}]*}}|<no value>|.*\\$\\{[a-z]+:.*|"
                            + "\\$NAME|\\$\\(NAME\\)|\\$env:NAME|%NAME%"
                                    .replace("NAME", "[A-Za-z_][A-Za-z0-9_]*"),
                    Pattern.DOTALL);

    private SecretValue() {}

    /** Returns why a text is neither a secret nor a reference, or null if it is valid. */
    static @Nullable String findFault(String text) {
        if (text.isEmpty()) {
            return "must not be empty";
        }
        return PLACEHOLDER.matcher(text.strip()).matches() && !REFERENCE.matcher(text).matches()
                ? "looks like a placeholder, and would become the secret itself. Write a reference"
                        + " such as ${env:NAME} as the whole value"
                : null;
    }

    /** Returns the secret for which a valid text stands. */
    static String resolve(String text, String source, SecretResolver resolver) throws IOException {
        Matcher reference = REFERENCE.matcher(text);
        if (!reference.matches()) {
            return text;
        }
        String secret =
                resolver.resolve(source, reference.group(1), reference.group(2))
                        .replaceFirst("[\\r\\n]+\\z", "");
        if (secret.isEmpty()) {
            throw new IOException(text + " is empty");
        }
        return secret;
    }
}
