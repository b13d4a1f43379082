// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.logging.LogManager;

/** Which formatter the handlers of the log get: as the environment says, else as their file. */
final class LogFormat {
    private static final String VARIABLE = "MORTISE_LOG_FORMAT";
    private static final String CONSOLE = "java.util.logging.ConsoleHandler.formatter";
    private static final String SIMPLE = "java.util.logging.SimpleFormatter";

    private LogFormat() {}

    /**
     * A setting of logging.properties as it counts. The JDK's formatter of text is never used: it
     * lets a line break in a client's name begin a line.
     *
     * @param configured what the file says; null: nothing
     */
    static @Nullable String setting(String name, @Nullable String configured) {
        if (!name.endsWith("Handler.formatter")) {
            return configured;
        }
        if (asked().equals("json")) {
            return JsonLogFormatter.class.getName();
        }
        boolean simple =
                configured == null ? name.equals(CONSOLE) : configured.strip().equals(SIMPLE);
        return simple || asked().equals("text") ? TextLogFormatter.class.getName() : configured;
    }

    /** Whether whoever reads the terminal expects nothing but JSON there. */
    static boolean isJson() {
        String formatter = LogManager.getLogManager().getProperty(CONSOLE);
        return formatter != null && formatter.strip().equals(JsonLogFormatter.class.getName());
    }

    /** What is wrong with the environment's choice; null: nothing. */
    static @Nullable String fault() {
        return switch (asked()) {
            case "", "json", "text" -> null;
            default ->
                    "%s is '%s'; it is text or json".formatted(VARIABLE, System.getenv(VARIABLE));
        };
    }

    private static String asked() {
        String asked = System.getenv(VARIABLE);
        return asked == null ? "" : asked.strip().toLowerCase(Locale.ROOT);
    }
}
