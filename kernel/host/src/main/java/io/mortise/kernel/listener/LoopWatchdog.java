// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Metrics.Counter;
import io.mortise.spi.runtime.Clock;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.SingleThreadEventExecutor;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Logs event loops that are blocked, which stalls all their connections. Each {@link #tick} submits
 * a probe task to the loops that are in use.
 */
final class LoopWatchdog {
    private static final Logger LOG = LoggerFactory.getLogger(LoopWatchdog.class);
    private static final long STUCK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Native methods in which a loop waits for its sockets. */
    private static final Set<String> WAITS =
            Set.of("epollWait", "epollWait0", "epollWait1", "wait", "poll", "wakeup");

    private final Clock clock;
    private final List<Watched> watched = new CopyOnWriteArrayList<>();
    private final Counter stalls;
    private long lastTickNanos;

    LoopWatchdog(Clock clock, Counter stalls) {
        this.stalls = stalls;
        this.clock = clock;
    }

    /**
     * Watches the event loops of a group.
     *
     * @param inUse selects the loops to probe. A probe would start the thread of an unused loop
     */
    Registration watch(String pluginId, EventLoopGroup group, Predicate<EventExecutor> inUse) {
        List<Watched> added = new ArrayList<>();
        for (EventExecutor loop : group) {
            if (loop instanceof SingleThreadEventExecutor executor) {
                added.add(new Watched(pluginId, executor, inUse));
            }
        }
        watched.addAll(added);
        return () -> watched.removeAll(added);
    }

    /** Returns the number of stalls detected so far. */
    long stalls() {
        return stalls.value();
    }

    /** Checks all loops. Called a few times per second, and never concurrently. */
    void tick() {
        long now = clock.nanoTime();
        boolean late = now - lastTickNanos > 3 * STUCK_NANOS;
        lastTickNanos = now;
        for (Watched loop : watched) {
            loop.check(now, late);
        }
    }

    private static boolean loading(StackTraceElement[] stack) {
        for (StackTraceElement frame : stack) {
            if (frame.getMethodName().equals("<clinit>")
                    || frame.getClassName().equals("java.lang.ClassLoader")) {
                return true;
            }
        }
        return false;
    }

    /** One watched loop. Only the ticking thread uses its fields, except for {@code alive}. */
    private final class Watched {
        private final String pluginId;
        private final SingleThreadEventExecutor loop;
        private final Predicate<EventExecutor> inUse;
        private volatile boolean alive = true;
        private long askedNanos;
        private boolean reported;

        Watched(String pluginId, SingleThreadEventExecutor loop, Predicate<EventExecutor> inUse) {
            this.pluginId = pluginId;
            this.loop = loop;
            this.inUse = inUse;
        }

        /**
         * Probes the loop, or reports it if the previous probe is overdue.
         *
         * @param late true if this tick was itself late, so the whole process stalled, not the loop
         */
        void check(long now, boolean late) {
            long sinceNanos = now - askedNanos;
            if (alive) {
                reportEnd(sinceNanos);
                ask(now);
            } else if (late) {
                askedNanos = now;
            } else if (!reported && sinceNanos >= STUCK_NANOS) {
                report(sinceNanos);
            }
        }

        private void ask(long now) {
            if (inUse.test(loop) && !loop.isShuttingDown()) {
                askedNanos = now;
                alive = false;
                loop.execute(() -> alive = true);
            }
        }

        private void report(long nanos) {
            var thread = loop.threadProperties();
            StackTraceElement[] stack = thread.stackTrace();
            if (stack.length == 0 || WAITS.contains(stack[0].getMethodName())) {
                return; // The loop is not blocked, but is waiting for a CPU.
            }
            reported = true;
            stalls.add(1);
            String top =
                    Arrays.stream(stack)
                            .limit(5)
                            .map(StackTraceElement::toString)
                            .collect(Collectors.joining(" < "));
            // Loading a class for the first time also stalls the loop, but only once.
            LOG.atLevel(loading(stack) ? Level.INFO : Level.WARN)
                    .log(
                            "Event loop '{}' of plugin '{}' is stuck for {} ms, which delays all"
                                    + " its connections; stack: {}",
                            thread.name(),
                            pluginId,
                            TimeUnit.NANOSECONDS.toMillis(nanos),
                            top);
        }

        private void reportEnd(long nanos) {
            if (reported) {
                reported = false;
                LOG.info(
                        "Event loop '{}' of plugin '{}' resumed after {} ms",
                        loop.threadProperties().name(),
                        pluginId,
                        TimeUnit.NANOSECONDS.toMillis(nanos));
            }
        }
    }
}
