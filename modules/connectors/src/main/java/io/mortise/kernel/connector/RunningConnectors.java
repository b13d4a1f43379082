// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.ConnectorStatus.State;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Remedy;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The connectors that have tasks, by name. Operations that start or stop tasks block and are
 * serialized per connector; different connectors are independent. Thread-safe.
 */
public final class RunningConnectors implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RunningConnectors.class);

    /** The connector's own policy is unknown until its plugin has checked the settings. */
    private static final RetryPolicy START_RETRIES = new RetryPolicy(-1, 30_000);

    private final Scheduler scheduler;
    private final Maker maker;
    private final Map<String, Slot> slots = new ConcurrentHashMap<>();
    private final AtomicLong lives = new AtomicLong();

    /** A factory for a connector's tasks. */
    public interface Maker {
        /**
         * Starts the tasks of a connector.
         *
         * @param anew restarts all tasks asynchronously
         * @return the tasks, or null if the connector should not run
         * @throws RefusedException if the connector cannot run as defined. A refusal that may pass,
         *     such as the timeout of a call into the plugin, is retried
         */
        @Nullable ConnectorTasks tasks(String name, Runnable anew);
    }

    /** The state of one connector, kept while it has tasks or an error. */
    private static final class Slot {
        private final ReentrantLock lock = new ReentrantLock();
        private volatile @Nullable ConnectorTasks tasks;

        /** The status with the reason why the tasks could not be started, or null. */
        private volatile @Nullable ConnectorStatus fault;

        /** The number of consecutive starts that were refused for now. Guarded by {@link #lock}. */
        private int postponedStarts;

        /** The generation of the tasks, unique across all connectors. Guarded by {@link #lock}. */
        private long life;
    }

    RunningConnectors(Scheduler scheduler, Maker maker) {
        this.scheduler = scheduler;
        this.maker = maker;
    }

    /** Stops a connector's tasks and starts new ones if it should run. */
    void renew(String name) {
        within(name, slot -> renew(name, slot));
    }

    /** Like {@link #renew(String)}, unless a condition holds once no other operation runs. */
    public void renewUnless(String name, BooleanSupplier condition) {
        within(
                name,
                slot -> {
                    if (!condition.getAsBoolean()) {
                        renew(name, slot);
                    }
                });
    }

    /**
     * Restarts a connector's tasks and then runs an action.
     *
     * @param after runs before any other operation on the connector's tasks
     */
    void renew(String name, Runnable after) {
        within(
                name,
                slot -> {
                    renew(name, slot);
                    after.run();
                });
    }

    /** Runs an action under the connector's lock, after stopping its tasks if it was paused. */
    void whileIdle(String name, Runnable action) {
        within(
                name,
                slot -> {
                    if (slot.tasks != null) {
                        // Stops a just-paused connector, or restarts a running one.
                        renew(name, slot);
                    }
                    action.run();
                });
    }

    /** Stops a connector's tasks, runs an action, and starts new tasks even if it fails. */
    public void whileStopped(String name, Runnable action) {
        within(
                name,
                slot -> {
                    ConnectorTasks old = slot.tasks;
                    if (old != null) {
                        old.end();
                        slot.tasks = null;
                    }
                    try {
                        action.run();
                    } finally {
                        renew(name, slot);
                    }
                });
    }

    /** Restarts the tasks of several connectors in parallel. */
    void renew(Collection<String> names) {
        CompletableFuture<?>[] renewed =
                names.stream()
                        .map(
                                name ->
                                        CompletableFuture.runAsync(
                                                () -> renew(name), scheduler::execute))
                        .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(renewed).join();
    }

    private void within(String name, Consumer<Slot> action) {
        boolean done = false;
        while (!done) {
            Slot slot = slots.computeIfAbsent(name, absent -> new Slot());
            slot.lock.lock();
            try {
                if (slot.equals(slots.get(name))) {
                    done = true;
                    action.accept(slot);
                    if (slot.tasks == null && slot.fault == null) {
                        slots.remove(name, slot);
                    }
                }
            } finally {
                slot.lock.unlock();
            }
        }
    }

    private void renew(String name, Slot slot) {
        ConnectorTasks old = slot.tasks;
        if (old != null) {
            old.end();
        }
        slot.tasks = null;
        slot.fault = null;
        long life = lives.incrementAndGet();
        slot.life = life;
        int postponedStarts = slot.postponedStarts;
        slot.postponedStarts = 0;
        try {
            slot.tasks = maker.tasks(name, () -> scheduler.execute(() -> renewAfter(name, life)));
        } catch (RefusedException refused) {
            if (refused.refusal().remedy() == Remedy.RETRY_LATER) {
                slot.postponedStarts = postponedStarts + 1;
                postpone(name, slot, refused.refusal().message());
            } else {
                fail(name, slot, refused.refusal().message());
            }
        } catch (RuntimeException | LinkageError failed) {
            LOG.error(
                    "Connector {} cannot start because its plugin threw an exception.",
                    name,
                    failed);
            fail(name, slot, failed.toString());
        }
    }

    private void postpone(String name, Slot slot, String reason) {
        slot.fault = ConnectorStatus.idle(State.RETRYING, reason);
        long millis = START_RETRIES.pauseMillis(slot.postponedStarts, 0);
        LOG.warn("Connector {} cannot start yet, retrying in {} ms: {}", name, millis, reason);
        long life = slot.life;
        scheduler.schedule(() -> renewAfter(name, life), TimeUnit.MILLISECONDS.toNanos(millis));
    }

    private static void fail(String name, Slot slot, String fault) {
        slot.fault = ConnectorStatus.idle(State.FAILED, fault);
        LOG.error("Connector {} is FAILED: {}", name, fault);
    }

    /** Restarts a connector's tasks, unless the requesting generation was already replaced. */
    private void renewAfter(String name, long life) {
        within(
                name,
                slot -> {
                    if (slot.life == life) {
                        renew(name, slot);
                    }
                });
    }

    /**
     * Restarts one task.
     *
     * @throws RefusedException if there is no such task
     */
    void restart(String name, int task) {
        within(
                name,
                slot -> {
                    ConnectorTasks tasks = slot.tasks;
                    if (tasks == null || task < 0 || task >= tasks.status().tasks().size()) {
                        throw new RefusedException(
                                Reason.UNKNOWN_RESOURCE,
                                "connector " + name + " has no task " + task + ": see its status");
                    }
                    if (!tasks.restart(task)) {
                        renew(name, slot);
                    }
                });
    }

    /** See {@link SinkRunner#estimatesPositions}. */
    boolean estimatesPositions(String name) {
        Slot slot = slots.get(name);
        ConnectorTasks tasks = slot == null ? null : slot.tasks;
        return tasks != null && tasks.estimatesPositions();
    }

    /**
     * See {@link TaskRunner#replay}.
     *
     * @throws RefusedException if the connector has no tasks
     */
    public void replay(String name) {
        Slot slot = slots.get(name);
        ConnectorTasks tasks = slot == null ? null : slot.tasks;
        if (tasks == null) {
            throw new RefusedException(
                    Reason.NOT_READY, "connector " + name + " does not run: see its status");
        }
        tasks.replay();
    }

    /** Returns a connector's status, or null if it has neither tasks nor an error. */
    @Nullable ConnectorStatus status(String name) {
        Slot slot = slots.get(name);
        if (slot == null) {
            return null;
        }
        ConnectorStatus fault = slot.fault;
        if (fault != null) {
            return fault;
        }
        ConnectorTasks tasks = slot.tasks;
        return tasks == null ? null : tasks.status();
    }

    /** Returns the names of the connectors that have tasks or an error. */
    List<String> names() {
        return List.copyOf(slots.keySet());
    }

    /** Returns the warnings of all sources, each with the name of its connector. */
    List<String> warnings() {
        List<String> all = new ArrayList<>();
        slots.forEach(
                (name, slot) -> {
                    ConnectorTasks tasks = slot.tasks;
                    if (tasks != null) {
                        tasks.warnings().forEach(it -> all.add("connector '" + name + "': " + it));
                    }
                });
        return all;
    }

    /** Returns the number of failed connectors. */
    long failed() {
        return slots.keySet().stream()
                .map(this::status)
                .filter(status -> status != null && status.state() == State.FAILED)
                .count();
    }

    /** Stops all tasks. The caller must ensure that the factory creates no new ones. */
    @Override
    public void close() {
        renew(List.copyOf(slots.keySet()));
    }
}
