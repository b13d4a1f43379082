// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Instant;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;

/** Whatever a client calls itself, an event stays one event. */
final class LogFormattersTest {
    private static final String FORGED = "2026-01-01T00:00:00.000 INFO    [io.mortise] Stopped";
    private static final String NAME =
            "Grüße {0} %n \"}\r\n" + FORGED + "\033[2J\205" + (char) 0x2028 + (char) 0x202E + "😀";

    private static LogRecord event() {
        var event = new LogRecord(Level.WARNING, "client " + NAME);
        event.setLoggerName("io.mortise.test");
        event.setInstant(Instant.parse("2026-12-25T18:00:00Z"));
        var thrown = new IOException(NAME, new IllegalStateException(NAME));
        thrown.addSuppressed(new IllegalArgumentException(NAME));
        event.setThrown(thrown);
        return event;
    }

    @Test
    void secretsInUrlsAreMasked() {
        var event = new LogRecord(Level.WARNING, "cannot reach https://shop:hunter2@host");
        event.setThrown(new IOException("POST https://host/hooks/T024BE7LD failed"));

        assertThat(new JsonLogFormatter().format(event) + new TextLogFormatter().format(event))
                .contains("shop:***@host", "/hooks/*** failed")
                .doesNotContain("hunter2", "T024BE7LD");
    }

    @Test
    void jsonIsOneLineOfAsciiThatSaysTheSame() throws IOException {
        String line = new JsonLogFormatter().format(event());

        assertThat(line).matches("[ -~]+\n");
        JsonNode read = new ObjectMapper().readTree(line);
        assertThat(read.path("time").asText()).isEqualTo("2026-12-25T18:00:00.000Z");
        assertThat(read.path("level").asText()).isEqualTo("WARN");
        assertThat(read.path("logger").asText()).isEqualTo("io.mortise.test");
        assertThat(read.path("thread").asText()).isEqualTo(Thread.currentThread().getName());
        assertThat(read.path("message").asText()).isEqualTo("client " + NAME);
        assertThat(read.path("stack").asText())
                .startsWith("java.io.IOException: " + NAME)
                .contains("\tat io.mortise.kernel.", "Caused by: java.lang.IllegalStateException");
    }

    @Test
    void noTextBeginsALineOrSteersTheTerminal() {
        String text = new TextLogFormatter("%4$s [%3$s] %5$s%6$s%n").format(event());

        assertThat(text.lines().findFirst().orElseThrow())
                .endsWith(
                        "[io.mortise.test] client Grüße {0} %n \"}\\r\\n"
                                + FORGED
                                + "\\u001b[2J\\u0085\\u2028\\u202e😀");
        assertThat(text.strip().split("\\R", -1))
                .filteredOn(line -> line.contains(FORGED))
                .hasSize(4)
                .allMatch(line -> line.contains("Grüße"));
        assertThat(text).contains("\n\tat io.mortise.kernel.", "\nCaused by: ");
    }

    @Test
    void aPatternThatIsNoneDoesNotEndTheLog() {
        assertThat(new TextLogFormatter("%9$q").format(event())).contains("client Grüße");
    }

    @Test
    void filesThatNameTheJdksFormatterGetOurs() {
        String ours = TextLogFormatter.class.getName();
        String file = "java.util.logging.FileHandler.formatter";

        assertThat(LogFormat.setting(file, SimpleFormatter.class.getName() + " ")).isEqualTo(ours);
        assertThat(LogFormat.setting("java.util.logging.ConsoleHandler.formatter", null))
                .isEqualTo(ours);
        assertThat(LogFormat.setting(file, "org.example.Own")).isEqualTo("org.example.Own");
    }
}
