// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

class SharedWindowTest {
    private final SharedWindow window = new SharedWindow(64);
    private final List<String> granted = new ArrayList<>();

    private void request(String destination, int count) {
        for (int i = 0; i < count; i++) {
            window.whenReserved(destination, () -> granted.add(destination));
        }
    }

    @Test
    void eachSilentDestinationTakesHalfOfWhatIsFree() {
        request("a", 100);
        request("b", 100);
        request("c", 100);

        assertThat(granted.stream().collect(Collectors.groupingBy(it -> it, Collectors.counting())))
                .isEqualTo(Map.of("a", 32L, "b", 16L, "c", 8L));
    }

    @Test
    void aDestinationThatAnswersGetsAllItsRequestsThrough() {
        request("silent", 100);
        granted.clear();
        request("healthy", 100);

        for (int answered = 0; answered < granted.size(); answered++) {
            window.release("healthy", 1);
        }

        assertThat(granted).hasSize(100).containsOnly("healthy");
    }

    @Test
    void manyWaitersThatReleaseAtOnceNeedNoDeepStack() {
        request("a", 32);
        for (int i = 0; i < 100_000; i++) {
            window.whenReserved("a", () -> window.release("a", 1));
        }
        request("a", 1);

        window.release("a", 1);

        assertThat(granted).hasSize(33);
    }
}
