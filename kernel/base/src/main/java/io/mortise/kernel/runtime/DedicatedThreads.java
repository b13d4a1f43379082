// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

/** Starts platform threads for long-running loops, such as a disk writer. */
public final class DedicatedThreads {
    private DedicatedThreads() {}

    /** Starts a daemon thread that runs {@code work} until that returns. */
    public static void start(String name, Runnable work) {
        Thread.ofPlatform().name(name).daemon().inheritInheritableThreadLocals(false).start(work);
    }

    /** Like the other method, with a context class loader instead of the system's. */
    public static void start(String name, ClassLoader loader, Runnable work) {
        start(
                name,
                () -> {
                    Thread.currentThread().setContextClassLoader(loader);
                    work.run();
                });
    }
}
