// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import io.mortise.kernel.cluster.replication.Replicator;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Decides whether a journal node takes packs, and carries out the members' orders. Thread-safe. */
final class GroupLeadership {
    /** The active node admits no stubs of a group that has not reported to it. */
    private static final long ORDERS_VALID_NANOS = TimeUnit.SECONDS.toNanos(15);

    private record Accepted(long packsFrom, long nanos) {}

    private final int group;
    private final Replicator replicator;
    private final LogHost logs;
    private final Ledgers ledgers;
    private final Clock clock;
    private volatile boolean elected;
    private volatile @Nullable Accepted accepted;
    private volatile @Nullable String fullDisk;

    GroupLeadership(int group, Replicator replicator, LogHost logs, Ledgers ledgers, Clock clock) {
        this.group = group;
        this.replicator = replicator;
        this.logs = logs;
        this.ledgers = ledgers;
        this.clock = clock;
    }

    /** Called when this node is elected and has applied all earlier entries. Blocks. */
    void begin() {
        if (GroupRecord.of(replicator.metadata().image()) == null) {
            store(GroupRecord.unregistered(group));
        }
        elected = true;
    }

    GroupRecord record() {
        return Objects.requireNonNullElse(
                GroupRecord.of(replicator.metadata().image()), GroupRecord.unregistered(group));
    }

    private void store(GroupRecord record) {
        Stages.join(
                replicator.metadata().change(_ -> Metadata.Change.of(List.of(record.toRecord()))));
    }

    boolean isLeading() {
        return elected && replicator.role() == Replicator.Role.ACTIVE;
    }

    boolean takesPacks() {
        Accepted last = accepted;
        return isLeading()
                && fullDisk == null
                && last != null
                && clock.nanoTime() - last.nanos < ORDERS_VALID_NANOS;
    }

    long packsFrom() {
        Accepted last = accepted;
        return last == null ? 0 : last.packsFrom;
    }

    /** Describes a full disk of any node of the group, or returns null. */
    @Nullable String checkDisks() {
        String found =
                logs.fullDisks().isEmpty()
                        ? replicator.fullDisk()
                        : "the disk of its leader is full";
        fullDisk = found;
        return found;
    }

    /** Stops taking packs, and keeps all ledgers. */
    void refused() {
        accepted = null;
    }

    /** Carries out accepted orders, if this node is the leader. Blocks. */
    void obey(GroupOrders orders) {
        GroupRecord wanted = orders.record();
        if (!isLeading() || wanted == null) {
            return;
        }
        if (!wanted.equals(record())) {
            store(wanted);
        }
        accepted = new Accepted(orders.packsFrom(), clock.nanoTime());
        ledgers.epochs().filter(orders::releases).forEach(ledgers::delete);
        if (orders.releasedBelow() != null) {
            orders.releasedBelow().forEach(ledgers::deleteBelow);
        }
    }
}
