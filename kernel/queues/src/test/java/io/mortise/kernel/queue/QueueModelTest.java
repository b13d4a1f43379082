// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Random operations, failures, crashes and clocks that are set, against a plain list of what the
 * queue holds. A seed that fails is run alone with {@code -Dqueue.seed=N}.
 */
@Tag("no-rerun")
class QueueModelTest {
    /** Seeds from here on write transactions, too. */
    private static final int WITH_TRANSACTIONS = 100_000;

    /**
     * Seeds from here on use selectors and a browser, and give messages back. Every fourth has
     * transactions.
     */
    private static final int WITH_SELECTORS = 300_000;

    @ParameterizedTest
    @ValueSource(
            ints = {1, 101, 201, 301, WITH_TRANSACTIONS, 2 * WITH_TRANSACTIONS, WITH_SELECTORS})
    void agreesWithAPlainList(int first) {
        Long only = Long.getLong("queue.seed");
        for (long seed = first; seed < first + Integer.getInteger("queue.seeds", 25); seed++) {
            if (only == null || only == seed) {
                run(seed);
            }
        }
    }

    private static void run(long seed) {
        try {
            var model = new QueueModel(seed);
            if (seed % 2 == 1) {
                model.world.followWithPassiveNode(seed);
            }
            model.selects = seed >= WITH_SELECTORS;
            boolean transacts = model.selects ? seed % 4 == 0 : seed >= WITH_TRANSACTIONS;
            (transacts ? model.withTransactions() : model).run();
        } catch (AssertionError | RuntimeException failed) {
            throw new AssertionError("seed " + seed + ": " + failed.getMessage(), failed);
        }
    }
}
