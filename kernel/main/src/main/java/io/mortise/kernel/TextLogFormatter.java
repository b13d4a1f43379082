// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel;

import io.mortise.secrets.SecretMask;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.ZoneId;
import java.util.IllegalFormatException;
import java.util.logging.Formatter;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;

/**
 * Formats log records like {@link java.util.logging.SimpleFormatter}, with the same format setting,
 * but prevents forged log lines: line breaks, other control characters and bidirectional formatting
 * characters are written as Java escape sequences. Secrets in URLs are masked. Thread-safe.
 */
public final class TextLogFormatter extends Formatter {
    private static final String SETTING = "java.util.logging.SimpleFormatter.format";
    private static final String USUAL = "%1$tFT%1$tT.%1$tL %4$-7s [%3$s] %5$s%6$s%n";

    private final String pattern;

    /** Called by {@code java.util.logging}. */
    public TextLogFormatter() {
        this(System.getProperty(SETTING, configured()));
    }

    TextLogFormatter(String pattern) {
        this.pattern = pattern;
    }

    private static String configured() {
        String configured = LogManager.getLogManager().getProperty(SETTING);
        return configured == null ? USUAL : configured;
    }

    @Override
    public String format(LogRecord event) {
        String logger = escaped(String.valueOf(event.getLoggerName()));
        String method = event.getSourceMethodName();
        String source =
                event.getSourceClassName() == null
                        ? logger
                        : event.getSourceClassName() + (method == null ? "" : " " + method);
        Object[] parts = {
            event.getInstant().atZone(ZoneId.systemDefault()),
            source,
            logger,
            event.getLevel().getLocalizedName(),
            escaped(SecretMask.mask(String.valueOf(formatMessage(event)))),
            event.getThrown() == null ? "" : System.lineSeparator() + stack(event.getThrown())
        };
        try {
            return pattern.formatted(parts);
        } catch (IllegalFormatException wrong) {
            return USUAL.formatted(parts); // Keep logging, as the JDK does.
        }
    }

    private static String stack(Throwable thrown) {
        var text = new StringWriter();
        thrown.printStackTrace(
                new PrintWriter(text) {
                    /**
                     * Called once for each line of the stack trace, including those with exception
                     * messages.
                     */
                    @Override
                    public void println(Object line) {
                        println(escaped(SecretMask.mask(String.valueOf(line))));
                    }
                });
        return text.toString();
    }

    private static String escaped(String text) {
        var out = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            switch (next) {
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append(next);
                default -> {
                    if (steersTerminals(next)) {
                        out.append("\\u%04x".formatted((int) next));
                    } else {
                        out.append(next);
                    }
                }
            }
        }
        return out.toString();
    }

    /**
     * Returns true for control characters, line and paragraph separators, and bidirectional
     * embeddings, overrides and isolates.
     */
    private static boolean steersTerminals(char c) {
        return Character.isISOControl(c)
                || (c >= 0x2028 && c <= 0x202E)
                || (c >= 0x2066 && c <= 0x2069);
    }
}
