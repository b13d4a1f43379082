// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;

import io.mortise.secrets.SecretMask;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.logging.Formatter;
import java.util.logging.Level;
import java.util.logging.LogRecord;

/**
 * Formats each log record as one line of JSON with the fields {@code time}, {@code level}, {@code
 * logger}, {@code thread}, {@code message} and, if there is an exception, {@code stack}. The output
 * is ASCII, so it is valid JSON in any encoding of the handler. Secrets in URLs are masked.
 * Thread-safe.
 */
public final class JsonLogFormatter extends Formatter {
    private static final JsonFactory JSON =
            JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    @Override
    public String format(LogRecord event) {
        var line = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(line)) {
            json.writeStartObject();
            json.writeStringField("time", TIME.format(event.getInstant()));
            json.writeStringField("level", level(event.getLevel()));
            json.writeStringField("logger", event.getLoggerName());
            json.writeStringField("thread", thread(event));
            json.writeStringField("message", SecretMask.mask(String.valueOf(formatMessage(event))));
            if (event.getThrown() != null) {
                var stack = new StringWriter();
                event.getThrown().printStackTrace(new PrintWriter(stack));
                json.writeStringField("stack", SecretMask.mask(stack.toString().stripTrailing()));
            }
            json.writeEndObject();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return line + "\n";
    }

    /** Maps a level to the name that log collectors expect. */
    private static String level(Level level) {
        int value = level.intValue();
        if (value >= Level.SEVERE.intValue()) {
            return "ERROR";
        } else if (value >= Level.WARNING.intValue()) {
            return "WARN";
        } else if (value >= Level.CONFIG.intValue()) {
            return "INFO";
        }
        return value >= Level.FINE.intValue() ? "DEBUG" : "TRACE";
    }

    /**
     * Returns the name of the logging thread, or else its id. A record has only the id, but nearly
     * all handlers format it on the thread that logged it.
     */
    private static String thread(LogRecord event) {
        Thread current = Thread.currentThread();
        return current.threadId() == event.getLongThreadID() && !current.getName().isEmpty()
                ? current.getName()
                : Long.toString(event.getLongThreadID());
    }
}
