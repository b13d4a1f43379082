// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.load;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.protocol.ConsumerGroups;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.MemoryTopics;

import org.junit.jupiter.api.Test;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

class GroupMetricsTest {
    private final FakeClock clock = new FakeClock();
    private final FakeScheduler scheduler = new FakeScheduler(clock);
    private final BrokerMetrics metrics = new BrokerMetrics();
    private final Set<String> names = new HashSet<>();
    private int rounds;
    private boolean loading;

    /** Groups with a position in a topic that is gone; one named "gone" is deleted when asked. */
    private final ConsumerGroups protocol =
            new ConsumerGroups() {
                @Override
                public CompletionStage<Collection<String>> groupNames(TenantId tenant) {
                    rounds++;
                    return loading
                            ? CompletableFuture.failedFuture(
                                    new RefusedException(Reason.NOT_READY, "loading"))
                            : completedFuture(List.copyOf(names));
                }

                @Override
                public CompletionStage<Group> group(TenantId tenant, String name) {
                    return name.equals("gone")
                            ? CompletableFuture.failedFuture(
                                    new RefusedException(Reason.UNKNOWN_RESOURCE, name))
                            : completedFuture(
                                    new Group(
                                            name,
                                            "Empty",
                                            List.of(),
                                            List.of(new Position("deleted", 0, 7))));
                }
            };

    private GroupMetrics start() {
        return new GroupMetrics(
                metrics,
                scheduler,
                () -> Map.of("kafka", protocol),
                () -> List.of(TenantId.DEFAULT),
                new MemoryTopics(),
                (_, _) -> {});
    }

    private List<String> lags() {
        return metrics.text()
                .lines()
                .filter(it -> it.startsWith("mortise_consumer_group_lag_records"))
                .toList();
    }

    @Test
    void namesStayTextAndGoWithTheirGroups() {
        names.addAll(List.of("a\"} 1\nb\\", "gone", "x".repeat(256)));
        GroupMetrics running = start();
        scheduler.advanceNanos(SECONDS.toNanos(5));
        assertThat(lags())
                .containsExactly(
                        "mortise_consumer_group_lag_records{group=\"a\\\"} 1\\n"
                                + "b\\\\\",tenant=\"default\"} 0.0");
        assertThat(metrics.text()).contains("mortise_consumer_groups 2.0");

        names.clear();
        scheduler.advanceNanos(SECONDS.toNanos(5));
        assertThat(lags()).isEmpty();
        running.close();
    }

    @Test
    void totalsAreUnknownWhileTheGroupsCannotBeListed() {
        loading = true;
        GroupMetrics running = start();
        scheduler.advanceNanos(SECONDS.toNanos(5));
        assertThat(metrics.text())
                .contains("mortise_consumer_groups NaN", "mortise_consumer_groups_lag_records NaN");

        loading = false;
        scheduler.advanceNanos(SECONDS.toNanos(5));
        assertThat(metrics.text())
                .contains("mortise_consumer_groups 0.0", "mortise_consumer_groups_lag_records 0.0");
        running.close();
    }

    @Test
    void manyGroupsMakeFewSeriesAndAreAskedSeldom() {
        for (int i = 0; i < 2_000; i++) {
            names.add("group-" + i);
        }
        GroupMetrics running = start();
        scheduler.advanceNanos(SECONDS.toNanos(50));

        assertThat(lags()).hasSize(GroupMetrics.MAX_NAMED);
        assertThat(metrics.text()).contains("mortise_consumer_groups 2000.0");
        assertThat(rounds).isEqualTo(2);
        running.close();
    }
}
