// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.state;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

class PackedStatesTest {
    private final PackedStates packed = new PackedStates();

    private static @Nullable String text(@Nullable ByteBuf state) {
        return state == null ? null : state.toString(UTF_8);
    }

    @Test
    void behavesLikeAMapWhileItGrowsAndShrinks() {
        Random random = new Random(1);
        Map<String, String> model = new HashMap<>();
        for (int step = 0; step < 60_000; step++) {
            String key = "default/ger\u00e4t-" + random.nextInt(3_000);
            assertThat(text(packed.get(key))).isEqualTo(model.get(key));
            assertThat(text(packed.remove(key))).isEqualTo(model.remove(key));
            if (random.nextInt(100) < (step / 15_000 % 2 == 0 ? 90 : 2)) {
                model.put(key, "state " + step);
                packed.add(key, step, Unpooled.copiedBuffer(model.get(key), UTF_8));
            }
            assertThat(packed.size()).isEqualTo(model.size());
        }
        assertThat(packed.entries().stream().map(PackedStates::key))
                .containsExactlyInAnyOrderElementsOf(model.keySet());
    }

    @Test
    void reportsTheEarliestDeadlinesFirst() {
        for (int i = 0; i < 100; i++) {
            packed.add("k" + i, 1_000 - i, Unpooled.EMPTY_BUFFER);
        }
        assertThat(due(901, 10)).isEmpty();
        assertThat(due(2_000, 2)).containsOnly("k99", "k98");
        packed.remove("k99");
        assertThat(due(904, 10)).containsOnly("k98", "k97");
    }

    private List<String> due(long beforeMillis, int max) {
        List<String> keys = new ArrayList<>();
        packed.due(beforeMillis, max, (key, _) -> keys.add(key));
        return keys;
    }
}
