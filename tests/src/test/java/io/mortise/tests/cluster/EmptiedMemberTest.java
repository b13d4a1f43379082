// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The smoke test of membership changes; {@link ReplaceMemberTest} has the other cases. */
@Tag("no-rerun")
class EmptiedMemberTest {
    @Test
    void aNodeWithAnEmptyDiskVotesAgain(@TempDir Path folder) throws Exception {
        try (var cluster = new EmbeddedCluster(folder, "")) {
            int emptied = cluster.start().passive();
            cluster.createTopic("orders", Map.of());
            cluster.produce("orders", List.of("before"));
            cluster.awaitVoters(emptied);

            cluster.loseDisk(emptied);
            cluster.start(emptied);

            assertThat(cluster.awaitVoters(emptied)).containsExactly(0, 1, 2);
            cluster.stop((emptied + 1) % EmbeddedCluster.NODES.size());
            cluster.produce("orders", List.of("after"));
            assertThat(cluster.read("orders")).containsExactly("0=before", "1=after");
        }
    }
}
