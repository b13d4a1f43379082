// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.directory.DataDirectory;
import io.mortise.kernel.node.PendingMigration;
import io.mortise.kernel.runtime.DiskFileLayer;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

class PendingMigrationTest {
    @TempDir private Path folder;

    @ParameterizedTest
    @CsvSource({"1, 1", "3, 0"})
    void onlyTheFirstVersionIsMigratedOnceAlsoAfterAFailedStart(int version, int expected)
            throws Exception {
        Files.writeString(
                folder.resolve("meta.properties"),
                "format.version=" + version + "\ncluster.id=x\nnode.id=3\n");
        var files = new DiskFileLayer(folder);
        PendingMigration.detect(files);
        DataDirectory.open(files, "data", 3, null, new Random(1)).close();

        var migrations = new AtomicInteger();
        for (int start = 0; start < 2; start++) {
            PendingMigration.detect(files);
            PendingMigration.run(files, migrations::incrementAndGet);
        }
        assertThat(migrations).hasValue(expected);
    }
}
