// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.delivery.MemoryTopics;
import io.mortise.kernel.delivery.SessionStorage;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;

/**
 * Each crash is a failover to a passive node that has followed the state logs, with or without an
 * index. Its state must equal a fresh replay.
 */
class FollowedSessionModelTest extends SessionModelSuite {
    @Override
    World world(int seed) {
        return super.world(seed).withPassiveNode();
    }

    @Override
    protected int runs() {
        return super.runs() / 4;
    }

    @Override
    protected SessionStorage open(FakeClock clock, FakeScheduler scheduler, long seed) {
        return seed % 3 == 0
                ? new IndexedSessionModelTest().open(clock, scheduler, seed)
                : new MemoryTopics(scheduler);
    }
}
