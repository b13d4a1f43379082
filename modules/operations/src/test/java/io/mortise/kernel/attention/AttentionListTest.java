// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.attention;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.kernel.node.Finding;
import io.mortise.spi.TenantId;
import io.mortise.spi.testing.FakeClock;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

final class AttentionListTest {
    private static final Finding.Kind AT_ONCE = new Finding.Kind(1, "at-once", 0, "");
    private static final Finding.Kind LATER = new Finding.Kind(2, "later", 20, "");

    private final FakeClock clock = new FakeClock();
    private final BrokerMetrics metrics = new BrokerMetrics();
    private final AttentionList list = new AttentionList(metrics, clock);
    private final List<Finding> findings = new ArrayList<>();

    AttentionListTest() {
        list.watch(findings::stream);
    }

    private void add(Finding.Kind kind, String tenant, String name) {
        findings.add(new Finding(kind, new TenantId(tenant), name, "", "", 0, _ -> true));
    }

    private void updateAfter(int seconds) {
        clock.advanceNanos(TimeUnit.SECONDS.toNanos(seconds));
        list.update();
    }

    private long series() {
        return metrics.text()
                .lines()
                .filter(it -> it.startsWith("mortise_attention_age_seconds{"))
                .count();
    }

    @Test
    void aFindingIsListedAfterItsGraceAndKeepsItsAge() {
        add(LATER, "default", "a");
        updateAfter(0);
        updateAfter(19);
        assertThat(list.entries()).isEmpty();

        updateAfter(2);
        assertThat(list.entries()).map(list::ageSeconds).containsExactly(21L);
        assertThat(series()).isOne();

        findings.clear();
        updateAfter(1);
        assertThat(list.entries()).isEmpty();
        assertThat(series()).isZero();
    }

    @Test
    void aListThatWasNotUpdatedForAMinuteIsStale() {
        updateAfter(0);
        clock.advanceNanos(TimeUnit.SECONDS.toNanos(59));
        assertThat(list.staleSeconds()).isEmpty();
        clock.advanceNanos(TimeUnit.SECONDS.toNanos(2));
        assertThat(list.staleSeconds()).hasValue(61);
        updateAfter(0);
        assertThat(list.staleSeconds()).isEmpty();
    }

    @Test
    void eachTenantHasItsOwnLimitAndAllShareThatOfTheSeries() {
        for (int i = 0; i < 20 * 150; i++) {
            add(AT_ONCE, "tenant-" + i % 20, "name-" + i);
        }

        updateAfter(0);

        assertThat(list.entries()).hasSize(20 * AttentionList.MAX_PER_KIND);
        assertThat(series()).isEqualTo(AttentionList.MAX_SERIES);
    }
}
