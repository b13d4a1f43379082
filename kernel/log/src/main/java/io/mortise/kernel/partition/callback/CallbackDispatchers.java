// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.callback;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Holds one {@link CallbackDispatcher} per executor, so that a single task per write round runs the
 * callbacks of all partitions.
 */
public final class CallbackDispatchers {
    private final List<CallbackDispatcher> dispatchers = new ArrayList<>();

    /**
     * Returns the dispatcher of an executor, creating it if needed. Called on any thread when a
     * partition has no callback queue for the executor yet.
     */
    synchronized CallbackDispatcher of(Executor executor) {
        dispatchers.removeIf(CallbackDispatcher::isExecutorCollected);
        for (CallbackDispatcher dispatcher : dispatchers) {
            if (dispatcher.usesExecutor(executor)) {
                return dispatcher;
            }
        }
        var dispatcher = new CallbackDispatcher(executor);
        dispatchers.add(dispatcher);
        return dispatcher;
    }
}
