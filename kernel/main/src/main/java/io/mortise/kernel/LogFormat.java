// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.logging.LogManager;

/**
 * Chooses the formatter of the log handlers. The environment variable takes precedence over
 * logging.properties.
 */
final class LogFormat {
    private static final String VARIABLE = "MORTISE_LOG_FORMAT";
    private static final String CONSOLE = "java.util.logging.ConsoleHandler.formatter";
    private static final String SIMPLE = "java.util.logging.SimpleFormatter";

    private LogFormat() {}

    /**
     * Returns the effective value of a setting in logging.properties. The JDK's text formatter is
     * never used, because it lets a line break in a client's name start a new log line.
     *
     * @param configured the value in the file, or null if it is not set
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

    /** Returns true if the console log is JSON, so that no plain text may be printed there. */
    static boolean isJson() {
        String formatter = LogManager.getLogManager().getProperty(CONSOLE);
        return formatter != null && formatter.strip().equals(JsonLogFormatter.class.getName());
    }

    /**
     * Returns an error message if the environment variable has an invalid value, otherwise null.
     */
    static @Nullable String fault() {
        return switch (asked()) {
            case "", "json", "text" -> null;
            default ->
                    "%s is '%s', but must be text or json"
                            .formatted(VARIABLE, System.getenv(VARIABLE));
        };
    }

    private static String asked() {
        String asked = System.getenv(VARIABLE);
        return asked == null ? "" : asked.strip().toLowerCase(Locale.ROOT);
    }
}
