// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.spi.Durability;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Takes the log of one partition from one storage engine to another, while it leads. As {@link
 * LogControl} for threads, and under its lock.
 */
final class EngineChange {
    private static final Logger LOG = LoggerFactory.getLogger(EngineChange.class);

    private final PartitionLog log;
    private final PartitionContext context;
    private final LogControl control;
    private final Generations generations;
    private final LogLeadership leadership;

    /** Guarded by the control's lock. */
    private @Nullable CompletableFuture<Void> underWay;

    EngineChange(PartitionLog log, PartitionContext context, LogControl control) {
        this.log = log;
        this.context = context;
        this.control = control;
        this.generations = control.generations();
        this.leadership = log.leadership();
    }

    /**
     * Completes when the partition has gone to another engine, or stays; null if it does not go.
     */
    @Nullable CompletableFuture<Void> underWay() {
        return underWay;
    }

    /**
     * Takes the log to another engine: what is sequenced meanwhile waits in the ring, and what the
     * engine before has is forced.
     */
    void begin(GenerationChain open) {
        EngineWriter from = leadership.holdBack();
        if (from == null) {
            return; // it is being closed, or opened again
        }
        underWay = new CompletableFuture<>();
        try {
            Durability strongest = Collections.max(levels(open));
            open.configure(log.settings().logConfig(strongest, 0));
            from.detach(log.rounds(), strongest == Durability.DISK)
                    .thenRunAsync(() -> moveOn(open), context.scheduler()::execute);
        } catch (IOException | RuntimeException e) {
            stay(open, e);
        }
    }

    private void moveOn(GenerationChain open) {
        control.lock.lock();
        try {
            PartitionSettings settings = PartitionSettings.of(log.topic());
            if (!leadership.isLeading()) {
                goOnWith(open); // it is being closed, or will be opened again
                return;
            }
            if (!open.equals(control.storage())) {
                settle(); // it was opened again
                control.follow();
                return;
            }
            if (Generations.behind(open, settings)) {
                generations.begin(open, settings, log.leaderEpoch());
                log.status().reserved(generations.reserve(open, open.endOffset()));
                log.configure(settings);
                generations.drop(open, open.startOffset());
            }
            leadership.goOn(open.active().engine().writer());
            settle();
            control.follow();
        } catch (IOException | RuntimeException e) {
            stay(open, e);
        } finally {
            control.lock.unlock();
        }
    }

    /**
     * Nothing may be told that it is as safe as the topic asks where it is not; the topic may have
     * asked for another level meanwhile.
     */
    private void goOnWith(GenerationChain open) {
        PartitionSettings settings = PartitionSettings.of(log.topic());
        if (levels(open).contains(settings.durability()) && follows(open, settings)) {
            log.configure(settings);
            leadership.goOn(open.active().engine().writer());
        }
        settle();
    }

    /**
     * Takes the engine back from its strongest level, at which a round that nobody forces would
     * never end; false if the log is opened anew instead.
     */
    private boolean follows(GenerationChain open, PartitionSettings settings) {
        try {
            open.configure(settings.logConfig(settings.durability(), 0));
            return true;
        } catch (IOException | RuntimeException e) {
            log.rounds().failed(open, new IOException("it keeps another level", e));
            return !leadership.isLeading(); // it is being closed: what waits is written first
        }
    }

    private static Set<Durability> levels(GenerationChain open) {
        return open.active().engine().engine().durabilities();
    }

    private void settle() {
        CompletableFuture<Void> done = underWay;
        underWay = null;
        if (done != null) {
            done.complete(null);
        }
    }

    /** The engine before goes on, if that is safe, until the next try. */
    private void stay(GenerationChain open, Exception cause) {
        LOG.error("{}: does not go to another storage engine yet", log, cause);
        if (generations.known()) {
            goOnWith(open);
            context.scheduler().schedule(control::followLater, control.longestDelayNanos());
        } else {
            settle(); // what waits must not go where a restart may not look for it
            log.rounds().failed(open, new IOException("its generations are not known", cause));
        }
    }
}
