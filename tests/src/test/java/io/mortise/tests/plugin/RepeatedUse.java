// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.plugin;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A client that uses the broker once, and then keeps doing so in the background despite failures.
 */
public final class RepeatedUse implements AutoCloseable {
    /** One use, which throws if it is not served. */
    public interface Use {
        void run() throws Exception;
    }

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

    /** Throws if the first use fails. */
    public RepeatedUse(Use use) throws Exception {
        use.run();
        var _ = thread.scheduleWithFixedDelay(() -> attempt(use), 0, 20, TimeUnit.MILLISECONDS);
    }

    private static void attempt(Use use) {
        try {
            use.run();
        } catch (Exception | AssertionError _) {
            // The version under test is expected to fail.
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
