// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.partition.file.PartitionFiles;
import io.mortise.spi.LogId;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.testing.VolatileFileLayer;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.UUID;

final class PartitionFilesTest {
    private static final int UUID_LENGTH = 36;

    /** As version 0.3.0 left them. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "0/079d316d-f0f0-48b2-8174-d08ae2e8132d-15",
                "3/cc0216c2-de80-41d5-ab5a-3c305f4d2a71-1",
                "8/783dbb95-aa82-4937-9f2f-b45f83afbef3-13",
                "14/b10b9060-edd4-427a-9cf5-7b96b90fd15d-1",
            })
    void filesStayWhereTheyAre(String path) {
        String name = path.substring(path.indexOf('/') + 1);
        var topic = new TopicId(UUID.fromString(name.substring(0, UUID_LENGTH)));
        int partition = Integer.parseInt(name.substring(UUID_LENGTH + 1));
        var id = new LogId(TenantId.DEFAULT, topic, partition, 1);
        var files = new VolatileFileLayer();
        assertThat(PartitionFiles.file(files, id, ".place", 1, 1).path())
                .isEqualTo(path + ".place");
    }
}
