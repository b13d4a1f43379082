// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package org.apache.iceberg.util;

import org.apache.iceberg.relocated.com.google.common.util.concurrent.MoreExecutors;

import java.util.concurrent.ExecutorService;

/**
 * Replaces Iceberg's class of this name, and runs all work on the calling thread. Every commit
 * loads the class, and the original registers shutdown hooks that keep the plugin loaded for ever .
 * It has no scheduled pool, because the connector disables the background refresh of tokens.
 */
public final class ThreadPools {
    public static final int WORKER_THREAD_POOL_SIZE = 1;

    private ThreadPools() {}

    public static ExecutorService getWorkerPool() {
        return MoreExecutors.newDirectExecutorService();
    }

    public static ExecutorService getDeleteWorkerPool() {
        return getWorkerPool();
    }

    public static ExecutorService newExitingWorkerPool(String namePrefix, int poolSize) {
        return getWorkerPool();
    }

    public static ExecutorService newFixedThreadPool(String namePrefix, int poolSize) {
        return getWorkerPool();
    }
}
