// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.kafkaconnect.camel;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.testing.FakeClock;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

class MovedFilesTest {
    private final FakeClock clock = new FakeClock();
    private final MovedFiles moved = new MovedFiles(clock, Map.of());

    @Test
    void growthDuringARestartIsAGap() throws Exception {
        moved.add("in/.done/a b", 3);
        SourcePosition position = moved.takeChanges().stored().getFirst();
        clock.advanceNanos(TimeUnit.DAYS.toNanos(2));
        var restarted =
                new MovedFiles(
                        clock, Map.of(position.partition(), position.offset(), "lines", "1 2 3 a"));
        restarted.check(_ -> 5);
        assertThat(restarted.takeChanges().removed()).as("before the gap is reported").isEmpty();
        assertThat(restarted.takeGaps().getFirst().description())
                .isEqualTo(
                        "the file in/.done/a b has grown to 5 bytes after its first 3 were stored");
        assertThat(restarted.takeChanges().removed()).containsExactly(position.partition());
    }

    @Test
    void unchangedFileIsCheckedRarelyAndForgottenAfterADay() throws Exception {
        moved.add("in/.done/a", 3);
        var checks = new AtomicInteger();
        for (int minute = 0; minute <= 24 * 60; minute++) {
            moved.check(
                    _ -> {
                        checks.incrementAndGet();
                        return 3;
                    });
            clock.advanceNanos(TimeUnit.MINUTES.toNanos(1));
        }
        assertThat(checks).hasValueBetween(10, 15);
        assertThat(moved.takeGaps()).isEmpty();
        assertThat(moved.takeChanges().removed()).hasSize(1);
    }
}
