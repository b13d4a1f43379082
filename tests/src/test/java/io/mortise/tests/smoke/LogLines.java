// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.smoke;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/** What one logger says until this is closed. */
public final class LogLines extends Handler implements AutoCloseable {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final Logger logger;
    private final @Nullable Level before;
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

    /** Everything from FINE on. */
    public LogLines(String name) {
        this(name, Level.FINE);
    }

    LogLines(String name, Level level) {
        logger = Logger.getLogger(name);
        before = logger.getLevel();
        logger.setLevel(level);
        logger.addHandler(this);
    }

    /** Waits up to a minute for a line that contains a text, and takes it and all before it. */
    public String await(String part) throws InterruptedException {
        List<String> others = new ArrayList<>();
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        String line = lines.poll(TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
        while (line != null && !line.contains(part)) {
            others.add(line);
            line = lines.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
        assertThat(line).as("a line with '%s' among %s", part, others).isNotNull();
        return String.valueOf(line);
    }

    /** Whether it has said nothing. */
    boolean isEmpty() {
        return lines.isEmpty();
    }

    @Override
    public void publish(LogRecord line) {
        lines.add(new SimpleFormatter().formatMessage(line));
    }

    @Override
    public void flush() {
        // nothing is held back
    }

    @Override
    public void close() {
        logger.removeHandler(this);
        logger.setLevel(before);
    }
}
