// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A single node pays nothing for the cluster. */
@Tag("system")
class SingleNodeLoadsNoRatisTest {
    @Test
    void aSingleNodeLoadsNoClassOfRatis(@TempDir Path folder) throws Exception {
        Path classes = folder.resolve("classes.log");
        try (var broker =
                new BrokerProcess(folder)
                        .under(
                                "env",
                                "MORTISE_AOT=off",
                                "MORTISE_JAVA_OPTS=-Xlog:class+load:file=" + classes)) {
            broker.start();
            broker.command("topic", "create", "plain");
            broker.command("status");
            assertThat(broker.stop()).isZero();
        }

        List<String> loaded = Files.readAllLines(classes);
        assertThat(loaded)
                .anyMatch(line -> line.contains(" io.mortise.kernel.partition.core.EngineWriter "));
        assertThat(loaded)
                .filteredOn(
                        line ->
                                line.contains(" org.apache.ratis.")
                                        || line.contains(" io.mortise.kernel.cluster.ratis."))
                .isEmpty();
    }
}
