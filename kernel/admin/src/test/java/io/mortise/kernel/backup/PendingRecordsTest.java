// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.partition.ReclaimablePartition;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.storage.LogExtent;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.UUID;

final class PendingRecordsTest {
    private static final TopicId ID = new TopicId(new UUID(1, 1));
    private static final Topic TOPIC =
            fake(Topic.class, Map.of("id", ID, "name", "jobs", "tenant", new TenantId("acme")));

    @Test
    void backlogsWithinTheBudgetAreComplete() {
        var pending = new PendingRecords(partitions(), _ -> List.of(0L, 150L, 200L), 2_500);

        assertThat(starts(pending)).containsExactly(10L, 150L, 200L);
        assertThat(pending.gaps().records()).isZero();
        assertThat(pending.gaps().ranges()).isEmpty();
    }

    @Test
    void aLargeBacklogLosesItsOldestRecordsAndDisplacesNoSmallOne() {
        var pending = new PendingRecords(partitions(), _ -> List.of(20L, 180L, 200L), 1_400);

        assertThat(starts(pending)).containsExactly(80L, 180L, 200L);
        assertThat(pending.gaps().records()).isEqualTo(60);
        assertThat(pending.gaps().ranges())
                .singleElement()
                .asString()
                .startsWith("topic 'jobs' partition 0 of tenant 'acme': offsets 20 to 79");
    }

    private static List<Long> starts(PendingRecords pending) {
        return List.of(pending.start(ID, 0), pending.start(ID, 1), pending.start(ID, 2));
    }

    private static List<Partition> partitions() {
        return List.of(partition(0), partition(1), partition(2));
    }

    /** Returns a log with the offsets 10 to 199, each of which has 10 bytes. */
    private static Partition partition(int index) {
        List<LogExtent> extents =
                List.of(
                        new LogExtent(0, 100, 1_000, 0),
                        new LogExtent(100, 200, 1_000, 0),
                        new LogExtent(200, 200, 0, -1));
        return fake(
                ReclaimablePartition.class,
                Map.of("topic", TOPIC, "index", index, "logStartOffset", 10L, "extents", extents));
    }

    private static <T> T fake(Class<T> type, Map<String, Object> answers) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, _) -> answers.get(method.getName())));
    }
}
