// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.broker.Session.End;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Many sessions with the same filter return to messages that they have missed. */
class ReturningFleetTest {
    private static final int DEVICES = 600;

    @Test
    void eachSessionGetsItsOwnMessagesWithoutCheckingAllOthers() {
        World world = new World(1);
        world.topics.add("t", 1);
        for (int i = 0; i < DEVICES; i++) {
            Client device = world.connected("device" + i, false, 3600, 10);
            device.subscribe("t/all/#", 1);
            device.subscribe("t/+/" + i % 2, 1);
            device.close(End.ABNORMAL);
        }
        Client publisher = world.connected("p");
        for (String key : List.of("all/0", "all/secret", "half/0", "half/1")) {
            publisher.publish("t/" + key, key, 1);
        }
        world.run(100);
        world.denied.add("READ t/all/secret");
        world.accessChecks = 0;

        for (int i = 0; i < DEVICES; i++) {
            Client device = world.connected("device" + i, false, 3600, 10);
            world.run(1);
            assertThat(device.payloads()).containsExactly("all/0", "half/" + i % 2);
        }

        assertThat(world.accessChecks).isLessThan(50 * DEVICES);
    }
}
