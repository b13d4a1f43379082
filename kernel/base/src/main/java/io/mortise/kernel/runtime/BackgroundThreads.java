// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs each CPU-intensive task on a new low-priority platform thread. On Linux, where Java's thread
 * priorities have no effect, it raises the thread's nice value, so the thread gets about a quarter
 * of a contended processor.
 */
public final class BackgroundThreads implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundThreads.class);

    /** The nice value of the threads. Each step reduces a thread's CPU share; see sched(7). */
    private static final int NICE = 5;

    private final String name;

    /**
     * Creates an executor whose threads have the given name.
     *
     * @param name the thread name
     */
    public BackgroundThreads(String name) {
        this.name = name;
    }

    /** Returns the recommended number of concurrent tasks: half the processors, and at least 1. */
    public static int recommendedParallelism() {
        return Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    }

    @Override
    public void execute(Runnable task) {
        newThread(task).start();
    }

    /**
     * Returns an executor for short tasks of the kernel, with up to one thread for each processor.
     * Its threads end after a second without work, so it need not be closed.
     */
    public Executor pooled() {
        int size = Runtime.getRuntime().availableProcessors();
        ThreadFactory threads =
                task -> {
                    Thread thread = newThread(task);
                    // The creating thread may belong to a plugin.
                    thread.setContextClassLoader(BackgroundThreads.class.getClassLoader());
                    return thread;
                };
        var pool =
                new ThreadPoolExecutor(
                        size, size, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    private Thread newThread(Runnable task) {
        return Thread.ofPlatform()
                .name(name)
                .daemon()
                .inheritInheritableThreadLocals(false)
                .unstarted(
                        () -> {
                            Niceness.raise();
                            task.run();
                        });
    }

    /** Calls {@code setpriority(2)}, which on Linux affects only the calling thread. */
    private static final class Niceness {
        private static final int PROCESS = 0;
        private static final int CALLER = 0;
        private static final MethodHandle SET = find();

        private Niceness() {}

        @SuppressWarnings("restricted") // The native call accesses no memory.
        private static MethodHandle find() {
            MethodHandle none =
                    MethodHandles.empty(
                            MethodType.methodType(int.class, int.class, int.class, int.class));
            if (!System.getProperty("os.name").equals("Linux")) {
                return none;
            }
            Linker linker = Linker.nativeLinker();
            ValueLayout.OfInt number = ValueLayout.JAVA_INT;
            return linker.defaultLookup()
                    .find("setpriority")
                    .map(
                            it ->
                                    linker.downcallHandle(
                                            it,
                                            FunctionDescriptor.of(number, number, number, number)))
                    .orElse(none);
        }

        static void raise() {
            try {
                int failed = (int) SET.invokeExact(PROCESS, CALLER, NICE);
                if (failed != 0) {
                    LOG.debug(
                            "Could not lower the priority of a background thread; it runs at normal"
                                    + " priority");
                }
            } catch (Throwable bug) {
                throw new IllegalStateException(bug);
            }
        }
    }
}
