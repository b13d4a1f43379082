// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.TenantId;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Objects;

/** The removal of retained messages that have expired. */
@Tag("no-rerun")
class RetainedExpiryTest {
    private static final long NEVER = -1;

    private final World world = new World(1);

    private void retain(String address, String payload, long expirySeconds) {
        world.connected("publisher")
                .publish(World.message(address, payload, 1, true, expirySeconds));
        world.run(100);
    }

    private List<String> retained() {
        Client subscriber = world.connected("subscriber");
        subscriber.subscribe("t/#", 1);
        world.run(100);
        return subscriber.payloads();
    }

    private long count() {
        return world.registry.tenantState().retainedMessages(TenantId.DEFAULT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anExpiredMessageFreesItsQuotasAndItsMemory(boolean restart) {
        retain("t/a", "older", NEVER);
        retain("t/a", "expiring", 10);
        if (restart) {
            world.crash();
        }
        world.run(8_000);
        assertThat(retained()).containsExactly("expiring");

        world.run(4_000);
        assertThat(count()).isZero();
        assertThat(world.registry.tenantState().retainedBytes(TenantId.DEFAULT)).isZero();

        world.run(75_000);
        assertThat(world.registry.retained().stored().log().inMemory()).isZero();
        assertThat(world.registry.retained().at(TenantId.DEFAULT, "t/a")).isNull();
        world.crash();
        assertThat(retained()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {NEVER, 100, 0xFFFF_FFFFL})
    void aNewerMessageStays(long expirySeconds) {
        retain("t/a", "expiring", 2);
        retain("t/a", "newer", expirySeconds);
        world.run(5_000);
        assertThat(retained()).containsExactly("newer");

        world.crash();
        world.run(5_000);
        assertThat(retained()).containsExactly("newer");
    }

    @Test
    void aNewerMessageOfAnotherPartitionStaysWhileItsCopyIsNotStored() {
        retain("t/a", "expiring", 2);
        var _ =
                world.registry
                        .retained()
                        .stored()
                        .placed(
                                World.message("t/a", "newer", 1, true, NEVER),
                                world.topics.add("other", 1),
                                0,
                                0,
                                0,
                                world.clock.wallMillis());

        world.run(80_000);

        assertThat(count()).isZero();
        assertThat(retained()).containsExactly("newer");
    }

    @Test
    void aRefusedRemovalIsRepeated() {
        retain("t/a", "expiring", 2);
        Objects.requireNonNull(world.topics.named("__mortise_retained")).fill();
        world.run(5_000);
        assertThat(count()).isOne();

        world.topics.heal();
        world.run(2_000);
        assertThat(count()).isZero();
    }
}
