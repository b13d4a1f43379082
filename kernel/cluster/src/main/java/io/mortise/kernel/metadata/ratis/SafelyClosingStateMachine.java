// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.metadata.ratis;

import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

/**
 * A state machine that avoids a deadlock when Ratis 3.3.0 closes its log. Ratis joins the log's
 * cache eviction thread while it holds a lock for which that thread may be waiting, typically just
 * after a change of term. It closes the state machine first, so this class ends the thread earlier.
 */
public abstract class SafelyClosingStateMachine extends BaseStateMachine {
    @Override
    public final void close() {
        String prefix = RaftGroupMemberId.valueOf(getId(), getGroupId()) + "-cacheEviction";
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith(prefix)) {
                thread.interrupt();
                try {
                    thread.join();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }
}
