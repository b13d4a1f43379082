// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.journal;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.record.PackId;
import io.mortise.kernel.remote.PackEpochs;
import io.mortise.spi.Registration;
import io.mortise.spi.testing.FakeClock;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The offsets of a ledger below which no pack gets a further stub, and may be deleted. */
class SettledPacksTest {
    private static final int GROUP = 1;
    private static final long EPOCH = 5;

    @AutoClose private final GroupMetadata metadata = new GroupMetadata();
    private final FakeClock clock = new FakeClock();
    private boolean graceDue;
    private final SettledPacks packs = start();

    SettledPacksTest() throws Exception {}

    private SettledPacks start() {
        return new SettledPacks(metadata.get(), clock, () -> graceDue);
    }

    private static PackId pack(long offset) {
        return new PackId(GROUP, EPOCH, offset);
    }

    private static GroupReport.Leader leader(long ledgerEnd, @Nullable String full) {
        var space = new GroupReport.Space(1 << 30, 0, Map.of(EPOCH, ledgerEnd));
        return new GroupReport.Leader(
                3, 1, List.of(), Set.of(), 0, 1, 1, EPOCH, full, true, null, space);
    }

    private static GroupReport.Leader full(long ledgerEnd) {
        return leader(ledgerEnd, "the disk is full");
    }

    /** Returns what a full group may delete once the epoch has ended. */
    private Map<Long, Long> released() {
        metadata.commit(new PackEpochs(EPOCH + 1, List.of()).toRecord());
        return SettledPacks.released(metadata.get().image(), GROUP, full(0));
    }

    @Test
    void theStubsOfAPackHaveAMinuteToArrive() {
        packs.settle(GROUP, leader(10, null));
        clock.advanceNanos(TimeUnit.SECONDS.toNanos(59));
        packs.settle(GROUP, leader(20, null));
        requireNonNull(packs.admit(pack(9))).close();

        clock.advanceNanos(TimeUnit.SECONDS.toNanos(1));
        packs.settle(GROUP, leader(30, null));

        assertThat(packs.admit(pack(9))).isNull();
        assertThat(packs.admit(pack(10))).isNotNull();
        assertThat(released()).containsExactly(Map.entry(EPOCH, 10L));
    }

    @Test
    void aPackWithAnUnansweredFrameIsNotReleased() {
        Registration answered = requireNonNull(packs.admit(pack(4)));
        requireNonNull(packs.admit(pack(4)));
        answered.close();

        packs.settle(GROUP, full(10));

        assertThat(released()).containsExactly(Map.entry(EPOCH, 4L));
    }

    @Test
    void theNextActiveNodeRefusesSettledPacks() {
        packs.settle(GROUP, full(10));

        SettledPacks successor = start();
        assertThat(successor.admit(pack(9))).isNull();
        assertThat(successor.admit(new PackId(GROUP + 1, EPOCH, 9))).isNotNull();
    }

    @Test
    void nothingSettlesBeforeAStartHasCommittedItsSparedEpochs() {
        graceDue = true;

        packs.settle(GROUP, full(10));

        assertThat(packs.admit(pack(0))).isNotNull();
        assertThat(released()).isEmpty();
    }

    @Test
    void aSparedEpochGetsNoMark() {
        metadata.commit(
                new PackEpochs(0, List.of()).withGrace(EPOCH + 1, clock.wallMillis()).toRecord());

        packs.settle(GROUP, full(10));

        assertThat(released()).isEmpty();
    }

    @Test
    void packsAreReleasedOnlyFromEndedEpochsOfAGroupThatLacksSpace() {
        packs.settle(GROUP, full(10));
        assertThat(SettledPacks.released(metadata.get().image(), GROUP, full(10))).isEmpty();

        assertThat(released()).isNotEmpty();
        assertThat(SettledPacks.released(metadata.get().image(), GROUP, leader(10, null)))
                .isEmpty();
    }
}
