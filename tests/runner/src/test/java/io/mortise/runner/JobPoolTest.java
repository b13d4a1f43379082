// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

@Tag("system")
final class JobPoolTest {
    private final Path folder;

    JobPoolTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private Job job(String name, String group, String... command) {
        return new Job(name, group, folder, List.of(command), 0);
    }

    @Test
    void jobsOfOneGroupRunTogetherOnlyWhenNoOtherJobIsLeft() {
        Job first = job("cluster-1", "cluster");
        Job second = job("cluster-2", "cluster");
        Job other = job("mqtt", "mqtt");

        assertThat(JobPool.next(List.of(second, other), List.of(first))).isEqualTo(other);
        assertThat(JobPool.next(List.of(second, other), List.of())).isEqualTo(second);
        assertThat(JobPool.next(List.of(second), List.of(first, other))).isEqualTo(second);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aJobLeadsItsOwnSessionAndItsExitCodeIsReported() throws Exception {
        var out = new PrintStream(OutputStream.nullOutputStream(), false, UTF_8);
        String script = "[ $(cut -d' ' -f6 /proc/$$/stat) = $$ ] && exit 7";

        List<JobResult> results =
                new JobPool(folder, 1, Duration.ofMinutes(1), out)
                        .run(List.of(job("session", "session", "bash", "-c", script)));

        assertThat(results).extracting(JobResult::processFailure).containsExactly("exit code 7");
    }
}
