// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * A line as a user types it, run by bash against a broker on other ports than the usual ones. A
 * tool that is not installed fails the test.
 */
final class Tool implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 60;

    private final String line;
    private final ChildProcess process;

    private Tool(String line, ChildProcess process) {
        this.line = line;
        this.process = process;
    }

    /** Starts a line and lets it run. */
    static Tool start(BrokerProcess broker, String line) throws IOException {
        String addressed =
                line.replace("localhost:9092", broker.bootstrap())
                        .replace("mosquitto_pub", "mosquitto_pub -p " + broker.mqttPort())
                        .replace("mosquitto_sub", "mosquitto_sub -p " + broker.mqttPort());
        return new Tool(line, ChildProcess.bash(addressed));
    }

    /**
     * Runs a line to its end.
     *
     * @return the lines that it printed, without what kcat says about itself
     */
    static List<String> run(BrokerProcess broker, String line)
            throws IOException, InterruptedException {
        try (Tool tool = start(broker, line)) {
            tool.process.succeeds();
            return tool.lines();
        }
    }

    /** What it printed so far, without what kcat says about itself. */
    List<String> lines() {
        return process.output().lines().filter(it -> !it.startsWith("% ")).toList();
    }

    /**
     * Whether it prints what is expected before {@code seconds} are over.
     *
     * @param expected told of all lines so far
     */
    boolean prints(Predicate<List<String>> expected, long seconds)
            throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (!expected.test(lines())) {
            if (System.nanoTime() > deadline) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(20);
        }
        return true;
    }

    /** Waits until it prints what is expected. */
    void await(Predicate<List<String>> expected) throws IOException, InterruptedException {
        assertThat(prints(expected, TIMEOUT_SECONDS)).as("%s: %s", line, lines()).isTrue();
    }

    @Override
    public void close() {
        process.close();
    }
}
