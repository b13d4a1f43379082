// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The launcher's default heap, for machines and cgroups that are simulated in a folder. */
final class HeapSizeTest {
    private static final Path SCRIPT =
            Path.of(System.getProperty("mortise.root"), "distribution/src/main/bin/heap-size");

    @TempDir private Path root;

    @Test
    void aQuarterOfTheMachineWithinBounds() throws Exception {
        assertThat(heapMegabytes()).as("nothing is known").isEqualTo(512);
        int[][] cases = {{600, 300}, {1500, 512}, {16_384, 4_096}, {262_144, 8_192}};
        for (int[] each : cases) {
            machine(each[0]);
            assertThat(heapMegabytes()).isEqualTo(each[1]);
        }
    }

    @Test
    void halfOfTheLowestLimitInVersion2() throws Exception {
        machine(262_144);
        write("proc/self/cgroup", "0::/system.slice/mortise.service");
        write("sys/fs/cgroup/system.slice/mortise.service/memory.max", "max");
        assertThat(heapMegabytes()).isEqualTo(8_192);
        write("sys/fs/cgroup/system.slice/mortise.service/memory.max", 128L << 30);
        assertThat(heapMegabytes()).as("compressed pointers").isEqualTo(30_720);
        write("sys/fs/cgroup/system.slice/memory.max", 3L << 30);
        assertThat(heapMegabytes()).isEqualTo(1_536);
    }

    @Test
    void halfOfAContainersLimitInVersion1() throws Exception {
        machine(4_096);
        write("proc/self/cgroup", "5:cpu,cpuacct:/docker/a\n4:memory:/docker/a\n0::/");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");
        assertThat(heapMegabytes()).isEqualTo(1_024);
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", 64L << 30);
        assertThat(heapMegabytes()).as("more than the machine has").isEqualTo(1_024);
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", 384L << 20);
        assertThat(heapMegabytes()).isEqualTo(192);
    }

    private void machine(long megabytes) throws IOException {
        write("proc/meminfo", "MemTotal:       " + megabytes * 1024 + " kB\nMemFree: 1 kB");
    }

    private void write(String name, Object content) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content + "\n");
    }

    private int heapMegabytes() throws Exception {
        Process script =
                new ProcessBuilder("bash", SCRIPT.toString(), root.toString())
                        .redirectErrorStream(true)
                        .start();
        return Integer.parseInt(
                new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip());
    }
}
