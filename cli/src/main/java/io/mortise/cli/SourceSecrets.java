// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import org.jspecify.annotations.Nullable;

import java.io.Console;
import java.util.Map;

/** Reads the secrets for a system from which a command imports. They are never arguments. */
final class SourceSecrets {
    private SourceSecrets() {}

    /** Returns a variable without the line ends after it, or null if it is empty or not set. */
    static @Nullable String find(Map<String, String> environment, String variable) {
        String value = environment.getOrDefault(variable, "");
        return value.isEmpty() ? null : value.replaceFirst("[\\r\\n]+\\z", "");
    }

    /** Returns a user's password from a variable, or else asks for it on the terminal. */
    @SuppressWarnings("SystemConsoleNull") // Since Java 25, it is null again without a terminal.
    static String password(
            Map<String, String> environment, String variable, String system, String user) {
        String given = find(environment, variable);
        if (given != null) {
            return given;
        }
        Console console = System.console();
        char[] typed =
                console == null || !console.isTerminal()
                        ? null
                        : console.readPassword("%s password of %s: ", system, Printable.line(user));
        if (typed == null) {
            throw CommandFailure.misused("set " + variable + " to the password of '" + user + "'");
        }
        return new String(typed);
    }
}
