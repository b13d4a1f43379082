// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.retention;

import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.core.PartitionMetrics;
import io.mortise.kernel.runtime.PluginResources;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.RetentionHold;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/** The holds that readers have placed on one partition against its retention. Thread-safe. */
public final class RetentionHolds {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionHolds.class);

    private final Partition partition;

    /** Applies retention at the given time, after a rescue has allowed it to continue. */
    private final LongConsumer retention;

    private final Clock clock;
    private final Scheduler scheduler;
    private final PartitionMetrics metrics;
    private final List<Hold> holds = new CopyOnWriteArrayList<>();

    /** The number of open registrations from {@link #suspendRescues}. */
    private final AtomicInteger rescueSuspensions = new AtomicInteger();

    RetentionHolds(Partition partition, PartitionContext context, LongConsumer retention) {
        this.retention = retention;
        this.partition = partition;
        this.clock = context.clock();
        this.scheduler = context.scheduler();
        this.metrics = context.metrics();
    }

    public RetentionHold add(
            long offset, RetentionHold.Policy policy, RetentionHold.Holder holder) {
        var hold = new Hold(offset, policy, holder);
        holds.add(hold);
        hold.tracking = PluginResources.of(holder).track(Runnable::run, hold);
        return hold;
    }

    /**
     * Suspends rescues until the returned registration is closed. If a rescue is in progress, the
     * partition is also pinned at its current start offset.
     */
    public Registration suspendRescues() {
        rescueSuspensions.incrementAndGet();
        boolean moving = holds.stream().anyMatch(hold -> hold.rescuing.get());
        RetentionHold kept =
                add(
                        moving ? partition.logStartOffset() : Long.MAX_VALUE,
                        RetentionHold.Policy.PIN,
                        (_, _, _) -> CompletableFuture.completedFuture(null));
        var once = new AtomicBoolean();
        return () -> {
            if (once.compareAndSet(false, true)) {
                kept.close();
                rescueSuspensions.decrementAndGet();
            }
        };
    }

    /** Returns true if a backup or a pinning hold needs the records below an offset in place. */
    public boolean pinsBelow(long offset) {
        return rescueSuspensions.get() > 0
                || holds.stream()
                        .anyMatch(
                                hold ->
                                        hold.policy == RetentionHold.Policy.PIN
                                                && hold.needed.get() < offset);
    }

    /** Returns the highest start offset, at most {@code wanted}, that the holds allow. */
    public long allowed(long wanted) {
        long allowed = wanted;
        for (Hold hold : holds) {
            if (hold.policy != RetentionHold.Policy.DROP_OLDEST) {
                allowed = Math.min(allowed, hold.needed.get());
            }
        }
        return allowed;
    }

    /**
     * Asks the {@code RESCUE} holders to copy the records that they need below {@code wanted}.
     * Retention continues when a copy completes.
     */
    void rescue(long wanted) {
        for (Hold hold : holds) {
            long needed = hold.needed.get();
            if (needed < wanted && hold.policy == RetentionHold.Policy.RESCUE) {
                hold.rescue(needed, wanted);
            }
        }
    }

    /** Advances the holds that the new start offset has overtaken and notifies their holders. */
    public void onStartAdvanced(long offset) {
        for (Hold hold : holds) {
            long needed = hold.needed.get();
            if (needed < offset) {
                metrics.overtakenHolds.add(1);
                hold.moveTo(offset);
                scheduler.execute(() -> hold.notifyHolder(needed, offset));
            }
        }
    }

    private final class Hold implements RetentionHold {
        private final AtomicLong needed;
        private final Policy policy;
        private final Holder holder;
        private final AtomicBoolean rescuing = new AtomicBoolean();
        private volatile Registration tracking = PluginResources.UNTRACKED;

        Hold(long offset, Policy policy, Holder holder) {
            this.needed = new AtomicLong(offset);
            this.policy = policy;
            this.holder = holder;
        }

        @Override
        public void moveTo(long offset) {
            needed.accumulateAndGet(offset, Math::max);
        }

        private void rescue(long from, long to) {
            if (!rescuing.compareAndSet(false, true)) {
                return;
            }
            // Checked after setting the flag; stay() uses the opposite order, so at least one of
            // the two sees the other.
            if (rescueSuspensions.get() > 0) {
                rescuing.set(false);
                return;
            }
            scheduler.execute(
                    () -> holder.leaves(partition, from, to).whenComplete((_, e) -> done(to, e)));
        }

        private void done(long to, @Nullable Throwable failure) {
            if (failure == null) {
                moveTo(to);
            } else {
                LOG.warn(
                        "{}: cannot copy the messages that queues need, so retention waits",
                        partition,
                        failure);
            }
            rescuing.set(false);
            if (failure == null) {
                scheduler.execute(() -> retention.accept(clock.wallMillis()));
            }
        }

        private void notifyHolder(long from, long to) {
            holder.leaves(partition, from, to)
                    .whenComplete(
                            (_, e) -> {
                                if (e != null) {
                                    LOG.warn(
                                            "A reader of {} failed to handle the deletion of"
                                                    + " records that it had not read",
                                            partition,
                                            e);
                                }
                            });
        }

        @Override
        public void close() {
            tracking.close();
            holds.remove(this);
        }
    }
}
