// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

final class JobPoolTest {
    private final Path folder;

    JobPoolTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private Job job(String name, String area, String... command) {
        return new Job(name, area, folder, List.of(command), 0, area.equals("clusters"));
    }

    @Test
    void jobsOfOneAreaRunTogetherOnlyWhenNoOtherJobIsLeft() {
        Job first = job("kafka-1", "kafka");
        Job second = job("kafka-2", "kafka");
        Job other = job("mqtt", "mqtt");

        assertThat(JobPool.next(List.of(second, other), List.of(first), 2)).contains(other);
        assertThat(JobPool.next(List.of(second, other), List.of(), 2)).contains(second);
        assertThat(JobPool.next(List.of(second), List.of(first, other), 2)).contains(second);
    }

    @Test
    void oneClusterRunsForEveryTwoProcessors() {
        Job first = job("clusters-1", "clusters");
        Job second = job("clusters-2", "clusters");
        Job other = job("mqtt", "mqtt");

        assertThat(JobPool.next(List.of(first), List.of(), 1)).contains(first);
        assertThat(JobPool.next(List.of(second), List.of(first), 3)).isEmpty();
        assertThat(JobPool.next(List.of(second, other), List.of(first), 2)).contains(other);
        assertThat(JobPool.next(List.of(second, other), List.of(first), 4)).contains(second);
    }

    @Test
    void aClusterNeverRunsWithMoreJobsThanProcessors() {
        Job cluster = job("clusters", "clusters");
        Job mqtt = job("mqtt", "mqtt");
        Job kafka = job("kafka", "kafka");

        assertThat(JobPool.next(List.of(kafka), List.of(cluster, mqtt), 2)).isEmpty();
        assertThat(JobPool.next(List.of(cluster), List.of(kafka, mqtt), 2)).isEmpty();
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
