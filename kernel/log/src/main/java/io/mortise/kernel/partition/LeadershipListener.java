// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Partition;

/**
 * Notified when this node gains or loses the leadership of a partition. Called on the scheduler of
 * the {@link LogHost}.
 */
public interface LeadershipListener {
    /** Called when leadership is lost. Pending appends have failed, and new ones are refused. */
    void lost(Partition partition, Refusal why);

    /** Called when leadership is gained, with a new {@link Partition#leaderEpoch}. */
    void won(Partition partition);
}
