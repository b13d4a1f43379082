// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.client;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.client.ClientEvents.Event;
import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.protocol.ClientSupervision.Client;
import io.mortise.spi.security.Principal;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Events that cannot be stored are counted, and later ones are stored again. */
class ClientEventsTest {
    private final FakeClock clock = new FakeClock();
    private final FakeScheduler scheduler = new FakeScheduler(clock);
    private final List<String> keys = new ArrayList<>();
    private final ClientEvents events =
            new ClientEvents(
                    true,
                    this::append,
                    scheduler::execute,
                    clock,
                    new BrokerMetrics().kernel(),
                    450);
    private boolean unavailable;

    @Test
    void aFullQueueDropsNewEventsAndKeepsTheOrderOfTheOthers() {
        List.of("a", "b", "c").forEach(this::record);
        assertThat(events.status().queued()).isEqualTo(2);
        assertThat(events.status().dropped()).isOne();
        assertThat(events.status().lastError()).contains("queue is full");

        scheduler.runReady();
        record("d");
        scheduler.runReady();

        assertThat(keys).containsExactly("a", "b", "d");
        assertThat(events.status().queued()).isZero();
    }

    @Test
    void aFailedStoreDropsItsEventsAndIsTriedAgain() {
        unavailable = true;
        List.of("a", "b").forEach(this::record);
        scheduler.runReady();
        unavailable = false;
        record("c");
        scheduler.runReady();

        assertThat(keys).containsExactly("c");
        assertThat(events.status())
                .isEqualTo(
                        new ClientEvents.Status(
                                true, "mortise-client-events", 1, 0, 2, "no metadata"));
    }

    private void record(String clientId) {
        var remote = InetSocketAddress.createUnresolved("host", 1);
        events.record(new Client(clientId, Principal.ANONYMOUS, remote), "connected", Map.of());
    }

    private List<@Nullable Refusal> append(TenantId tenant, List<Event> batch) {
        assertThat(tenant).isEqualTo(TenantId.DEFAULT);
        if (unavailable) {
            throw new RefusedException(Reason.METADATA_UNAVAILABLE, "no metadata");
        }
        batch.forEach(it -> keys.add(new String(it.key(), UTF_8)));
        return Collections.nCopies(batch.size(), null);
    }
}
