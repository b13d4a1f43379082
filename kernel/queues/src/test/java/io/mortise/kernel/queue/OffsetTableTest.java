// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.queue.offset.OffsetTable;
import io.mortise.kernel.timer.TimerWheel;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Random;
import java.util.TreeMap;

class OffsetTableTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void isAMap(long seed) {
        Random random = new Random(seed);
        OffsetTable table = new OffsetTable();
        TreeMap<Long, Long> model = new TreeMap<>();
        long next = 0;
        for (int i = 0; i < 20_000; i++) {
            next += random.nextInt(3);
            long offset = random.nextInt(8) == 0 ? random.nextLong(next + 1) : next;
            if (random.nextInt(5) < (i / 4_000 % 2 == 0 ? 3 : 1)) {
                long number = random.nextLong(1L << 50);
                table.put(offset, number);
                model.put(offset, number);
            } else {
                long oldest = model.isEmpty() || random.nextBoolean() ? offset : model.firstKey();
                Long removed = model.remove(oldest);
                assertThat(table.remove(oldest)).isEqualTo(removed == null ? -1 : removed);
            }
            assertThat(table.get(offset)).isEqualTo(model.getOrDefault(offset, -1L));
            assertThat(table.size()).isEqualTo(model.size());
        }
        ByteBuf bytes = Unpooled.buffer();
        table.write(bytes, number -> number + 1);
        TreeMap<Long, Long> read = new TreeMap<>();
        OffsetTable.read(bytes, (offset, number) -> read.put(offset, number - 1));
        assertThat(read).isEqualTo(model);
        assertThat(bytes.isReadable()).isFalse();
    }

    /** What a delayed message takes, when the table has just grown. */
    @Test
    void aMessageThatWaitsForItsTimeTakesLessThanAHundredBytes() {
        TimerWheel<String> wheel = new TimerWheel<>(0);
        OffsetTable timers = new OffsetTable();
        int count = (1 << 20) + 1;
        for (int i = 0; i < count; i++) {
            timers.put(i, wheel.add(i, "it", i));
        }
        assertThat((wheel.sizeBytes() + timers.sizeBytes()) / count).isLessThan(100);
    }
}
