// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.MemoryTopics;
import io.mortise.kernel.delivery.SessionStorage;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;

/** The sessions run on a broker node, whose stream is cut at random bytes. */
class LentSessionModelTest extends SessionModelSuite {
    @Override
    World world(int seed) {
        return super.world(seed).withBrokerNode();
    }

    @Override
    protected int runs() {
        return super.runs() / 4;
    }

    @Override
    protected SessionStorage open(FakeClock clock, FakeScheduler scheduler, long seed) {
        return new MemoryTopics(scheduler);
    }
}
