// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing;

import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Scheduler;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** A scheduler that runs each task on a new virtual thread. Closing it interrupts all tasks. */
public final class ThreadScheduler implements Scheduler, AutoCloseable {
    private final ClassLoader loader;
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    public ThreadScheduler(ClassLoader loader) {
        this.loader = loader;
    }

    @Override
    public void execute(Runnable task) {
        begin(task);
    }

    @Override
    public Registration schedule(Runnable task, long delayNanos) {
        return begin(
                        () -> {
                            if (slept(delayNanos)) {
                                task.run();
                            }
                        })
                ::interrupt;
    }

    @Override
    public Registration repeat(Runnable task, long delayNanos) {
        return begin(
                        () -> {
                            while (slept(delayNanos)) {
                                task.run();
                            }
                        })
                ::interrupt;
    }

    private static boolean slept(long nanos) {
        try {
            TimeUnit.NANOSECONDS.sleep(nanos);
            return true;
        } catch (InterruptedException cancelled) {
            return false;
        }
    }

    private Thread begin(Runnable task) {
        Thread thread =
                Thread.ofVirtual()
                        .unstarted(
                                () -> {
                                    try {
                                        task.run();
                                    } finally {
                                        threads.remove(Thread.currentThread());
                                    }
                                });
        thread.setContextClassLoader(loader);
        threads.add(thread);
        thread.start();
        return thread;
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
    }
}
