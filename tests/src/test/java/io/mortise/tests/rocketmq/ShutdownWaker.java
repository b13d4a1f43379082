// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import java.util.Arrays;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Speeds up the shutdown of 5.x remoting clients on the thread that makes this, until it is closed.
 *
 * <p>With its connections closed, such a client waits for its thread of connection events, which
 * looks only every 3 s whether it is to end. The clients that mqadmin makes cannot be set up
 * without that thread, so it is woken. Those of other clients wake too, and go on waiting.
 */
public final class ShutdownWaker implements AutoCloseable {
    private final Thread watched = Thread.currentThread();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());

    public ShutdownWaker() {
        var _ = timer.scheduleWithFixedDelay(this::look, 20, 20, TimeUnit.MILLISECONDS);
    }

    private void look() {
        if (watched.getState() == Thread.State.TIMED_WAITING
                && Arrays.stream(watched.getStackTrace())
                        .anyMatch(
                                it ->
                                        it.getMethodName().equals("shutdown")
                                                && it.getClassName()
                                                        .endsWith(".NettyRemotingClient"))) {
            var threads = new Thread[2 * watched.getThreadGroup().activeCount()];
            Arrays.stream(threads, 0, watched.getThreadGroup().enumerate(threads))
                    .filter(it -> it.getName().equals("NettyEventExecutor"))
                    .forEach(Thread::interrupt);
        }
    }

    @Override
    public void close() {
        timer.close();
    }
}
