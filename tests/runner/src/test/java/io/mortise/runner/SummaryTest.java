// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

final class SummaryTest {
    @Test
    void theLastLinesShowWhereAKilledJobWaited(@TempDir Path folder) throws IOException {
        Path log = folder.resolve("job.log");
        Files.writeString(
                log,
                """
                Running io.mortise.FirstTest
                Running io.mortise.HangingTest
                "main" #3 [71] prio=5 waiting on condition
                \tat jdk.internal.misc.Unsafe.park(java.base@25/Native Method)
                \tat io.mortise.HangingTest.waits(HangingTest.java:7)

                "mortise-timer" #9 [80] prio=5 runnable
                \tat io.mortise.Timer.run(Timer.java:1)
                """);
        var output = new ByteArrayOutputStream();
        var job = new JobResult("job", "killed after 25 minutes", log, List.of());

        new Summary(new RunResult(List.of(job), Map.of()), new PrintStream(output, true, UTF_8))
                .print();

        assertThat(output.toString(UTF_8).lines())
                .endsWith(
                        "\"main\" #3 [71] prio=5 waiting on condition",
                        "\tat io.mortise.HangingTest.waits(HangingTest.java:7)",
                        "",
                        "FAILED job: killed after 25 minutes, in io.mortise.HangingTest",
                        "0 passed, 1 failed, 0 skipped");
    }
}
