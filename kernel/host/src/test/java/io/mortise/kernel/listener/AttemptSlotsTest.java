// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.listener;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class AttemptSlotsTest {
    private final AttemptSlots slots = new AttemptSlots(2);
    private final List<String> granted = new ArrayList<>();

    private AttemptSlots.Waiter request(String name) {
        AttemptSlots.Waiter waiter = () -> granted.add(name);
        slots.request(waiter);
        return waiter;
    }

    @Test
    void aReleasedSlotGoesToTheFirstWaiterThatStillNeedsIt() {
        request("a");
        slots.request(() -> false);
        request("b");
        slots.cancel(request("cancelled"));
        slots.request(() -> false);
        request("c");
        request("d");
        assertThat(granted).containsExactly("a", "b");

        slots.release();
        assertThat(granted).containsExactly("a", "b", "c");

        slots.release();
        slots.release();
        request("e");
        request("f");
        assertThat(granted).containsExactly("a", "b", "c", "d", "e");
    }
}
