// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.admission.ClientAdmissions;
import io.mortise.kernel.listener.Transport.LoopThreads;
import io.mortise.kernel.traffic.LoopTraffic;
import io.mortise.kernel.traffic.TrafficRecorder;
import io.mortise.spi.broker.Broker;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.InternalThreadLocalMap;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The event loops of a plugin, and the clients that are admitted on them. Two runs share them
 * during a {@link Handover}, and they end with the last run. Thread-safe.
 */
final class PluginLoops {
    private static final Logger LOG = LoggerFactory.getLogger(PluginLoops.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final LoopThreads threads;
    private final EventLoopGroup group;
    private final Map<EventExecutor, LoopTraffic> traffic = new HashMap<>();
    private final Set<EventExecutor> used = ConcurrentHashMap.newKeySet();
    private final @Nullable ClientAdmissions admissions;

    /** The class loaders of the runs that use the loops, oldest first. Guarded by this. */
    private final List<ClassLoader> users = new ArrayList<>();

    /**
     * Creates the loops for their first run.
     *
     * @param broker null if the plugin admits no clients
     */
    PluginLoops(
            Transport transport,
            TrafficRecorder recorder,
            String pluginId,
            int count,
            ClassLoader loader,
            @Nullable Broker broker) {
        this.threads = new LoopThreads(pluginId, loader);
        this.group = transport.group(count, threads);
        group.forEach(loop -> traffic.put(loop, recorder.open(pluginId, loop)));
        this.admissions = broker == null ? null : new ClientAdmissions(broker, group);
        users.add(loader);
    }

    LoopTraffic traffic(EventLoop loop) {
        return requireNonNull(traffic.get(loop));
    }

    void markUsed(EventLoop loop) {
        used.add(loop);
    }

    /**
     * Returns true if a loop has been given a connection. The threads of the others do not start.
     */
    boolean wasUsed(EventExecutor loop) {
        return used.contains(loop);
    }

    EventLoopGroup group() {
        return group;
    }

    @Nullable ClientAdmissions admissions() {
        return admissions;
    }

    /** Adds a run. The context class loader stays until {@link #useNewestLoader} is called. */
    synchronized void retain(ClassLoader loader) {
        users.add(loader);
    }

    /** Removes a run, and ends the threads if it was the last one. Blocks. */
    synchronized void release(ClassLoader loader) {
        users.remove(loader);
        if (users.isEmpty()) {
            shutDown();
        } else {
            useNewestLoader();
        }
    }

    /** Makes the newest run's loader the context class loader of the threads. Blocks. */
    synchronized void useNewestLoader() {
        ClassLoader loader = users.getLast();
        threads.useLoader(loader);
        runOnEach(
                _ -> {
                    Thread.currentThread().setContextClassLoader(loader);
                    // Netty's other caches of handler classes are weak.
                    InternalThreadLocalMap.get().typeParameterMatcherFindCache().clear();
                    InternalThreadLocalMap.get().typeParameterMatcherGetCache().clear();
                });
    }

    /** Runs a task on each loop. Returns the first failure or timeout, or null. Blocks. */
    @Nullable String runOnEach(Consumer<EventLoop> task) {
        String failure = null;
        for (EventExecutor loop : group) {
            var result = loop.submit(() -> task.accept((EventLoop) loop));
            boolean done = result.awaitUninterruptibly(TIMEOUT.toMillis());
            if (failure == null && !result.isSuccess()) {
                LOG.warn(
                        "A task of a plugin upgrade has failed or timed out on an event loop",
                        result.cause());
                failure = done ? String.valueOf(result.cause()) : "an event loop did not respond";
            }
        }
        return failure;
    }

    private void shutDown() {
        traffic.values().forEach(LoopTraffic::close);
        if (admissions != null) {
            admissions.close();
        }
        group.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(TIMEOUT.toMillis());
        try {
            for (Thread thread : threads.made()) {
                if (!thread.join(TIMEOUT)) {
                    LOG.warn(
                            "Event loop thread '{}' did not end in time and may keep its plugin's"
                                    + " classes in memory",
                            thread.getName());
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
