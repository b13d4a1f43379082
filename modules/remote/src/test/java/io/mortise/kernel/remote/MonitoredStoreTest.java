// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.Objects.requireNonNull;

import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.MemoryObjectStore;
import io.mortise.spi.testing.TestMetrics;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;

class MonitoredStoreTest {
    private final FakeClock clock = new FakeClock();
    private final MonitoredStore store =
            new MonitoredStore(clock, new TestMetrics(), () -> "the plugin is stopped");

    @Test
    void aReadThatHangsIsAnOutageUntilItReturns() throws IOException {
        store.attach(
                new MemoryObjectStore() {
                    @Override
                    public byte[] read(String key, long position, int maxLength) {
                        assertThat(store.outage()).isNull();
                        clock.advanceNanos(TimeUnit.MINUTES.toNanos(1));
                        assertThat(requireNonNull(store.outage()).reason())
                                .isEqualTo("it does not answer");
                        return new byte[1];
                    }
                },
                getClass().getClassLoader());
        assertThat(store.read("a", 0, 1)).hasSize(1);
        assertThat(store.outage()).isNull();
    }

    @Test
    void aListingDoesNotEndTheOutageOfPuts() throws IOException {
        assertThatThrownBy(() -> store.put("a", ByteBuffer.allocate(1)))
                .hasMessage("the plugin is stopped");
        store.attach(new MemoryObjectStore(), getClass().getClassLoader());
        requireNonNull(store.attachment()).setWritable(true);
        store.list(StoreKeys.EPOCHS, _ -> {});
        assertThat(store.outage()).isNotNull();
        store.put("a", ByteBuffer.allocate(1));
        assertThat(store.outage()).isNull();
    }

    @Test
    void aNewlyAttachedStoreIsReadOnly() throws IOException {
        store.attach(new MemoryObjectStore(), getClass().getClassLoader());
        requireNonNull(store.attachment()).setWritable(true);
        var foreign = new MemoryObjectStore();
        foreign.put("a", ByteBuffer.allocate(1));
        store.attach(foreign, getClass().getClassLoader());

        assertThatThrownBy(() -> store.put("b", ByteBuffer.allocate(1)))
                .hasMessage("the store is not claimed");
        assertThatThrownBy(() -> store.delete(List.of("a"))).hasMessage("the store is not claimed");
        assertThat(foreign.objects()).containsOnlyKeys("a");
        assertThat(store.outage()).isNull();
    }
}
