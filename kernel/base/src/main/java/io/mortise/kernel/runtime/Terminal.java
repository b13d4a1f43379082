// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import java.io.Console;
import java.util.function.Supplier;

/**
 * Shows a secret to the person who has started the process. A log is stored and shared, and must
 * not get it.
 */
public final class Terminal {
    private Terminal() {}

    /**
     * Prints a line if the standard input and output are a terminal.
     *
     * @param line called only if there is a terminal
     * @return false if there is none
     */
    @SuppressWarnings("SystemConsoleNull") // From JDK 25 on, it is null without a terminal.
    public static boolean print(Supplier<String> line) {
        Console console = System.console();
        if (console == null || !console.isTerminal()) {
            return false;
        }
        console.printf("%s%n", line.get()).flush();
        return true;
    }
}
