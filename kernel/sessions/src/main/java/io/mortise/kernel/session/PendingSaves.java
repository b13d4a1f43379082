// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.append.LoopTurn;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The sessions that wait for the next round to save their positions. */
final class PendingSaves {
    private final Queue<Runnable> saves = new ConcurrentLinkedQueue<>();

    /** Thread-safe. */
    void add(LoopTurn turn, Runnable save) {
        saves.add(() -> turn.execute(save));
    }

    /** Starts the oldest saves on their event loops. Called by one thread at a time. */
    void runRound(int maxSaves) {
        for (int i = Math.min(maxSaves, saves.size()); i > 0; i--) {
            saves.remove().run();
        }
    }
}
