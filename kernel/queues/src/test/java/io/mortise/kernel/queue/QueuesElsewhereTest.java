// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Queues whose shard another node leads. */
@Tag("no-rerun")
final class QueuesElsewhereTest {
    @Test
    void theyKeepNobodyWaitingAndAreRefused() {
        QueueWorld world = new QueueWorld();
        for (int i = 0; i < 20; i++) {
            world.declare("q" + i);
        }
        world.topics.named("__mortise_queues").elsewhere = shard -> shard % 2 == 0;
        world.crash();

        int here = 0;
        for (int i = 0; i < 20; i++) {
            String name = "q" + i;
            boolean led = world.registry.ledHere(TenantId.DEFAULT, name);
            here += led ? 1 : 0;
            assertThat(world.registry.find(TenantId.DEFAULT, name) != null).isEqualTo(led);
            if (!led) {
                assertThatThrownBy(() -> world.declare(name))
                        .isInstanceOfSatisfying(
                                RefusedException.class,
                                it ->
                                        assertThat(it.refusal().reason())
                                                .isEqualTo(Reason.NOT_LEADER));
            }
        }
        assertThat(here).isBetween(1, 19);
    }
}
