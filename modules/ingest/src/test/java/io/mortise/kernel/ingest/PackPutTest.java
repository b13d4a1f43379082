// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.record.PackId;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The repetition of a put that fails or is slow. */
class PackPutTest {
    private static final PackId FIRST = new PackId(PackId.OBJECT_STORE, 1, 1);
    private static final PackId SECOND = new PackId(PackId.OBJECT_STORE, 1, 2);
    private static final Attempt FAILS =
            () -> {
                throw new IOException("no route");
            };

    private final FakeScheduler scheduler = new FakeScheduler(new FakeClock());
    private final Queue<Attempt> attempts = new ArrayDeque<>();
    private final List<String> failures = new ArrayList<>();

    private interface Attempt {
        PackId run() throws IOException;
    }

    private final class ScriptedStore implements PackStore {
        @Override
        public boolean isReady() {
            return failures.isEmpty();
        }

        @Override
        public PackId put(byte[] content) throws IOException {
            return attempts.remove().run();
        }

        @Override
        public void failed(String why) {
            failures.add(why);
        }
    }

    private CompletableFuture<PackId> put(int bytes, Attempt... script) {
        attempts.addAll(List.of(script));
        var result = new PackPut(new byte[bytes], new ScriptedStore(), scheduler).start();
        scheduler.runReady();
        return result.toCompletableFuture();
    }

    /** Returns an attempt during which the timers of the given time run. */
    private Attempt taking(int seconds, PackId result) {
        return () -> {
            scheduler.advanceNanos(TimeUnit.SECONDS.toNanos(seconds));
            return result;
        };
    }

    @Test
    void aQuickPutIsNotRepeated() {
        assertThat(put(100, () -> FIRST, () -> SECOND)).isCompletedWithValue(FIRST);

        scheduler.advanceNanos(TimeUnit.MINUTES.toNanos(1));
        assertThat(attempts).hasSize(1);
        assertThat(failures).isEmpty();
    }

    @Test
    void aFailedPutIsRepeatedAsANewPack() {
        assertThat(put(100, FAILS, () -> SECOND)).isCompletedWithValue(SECOND);
        assertThat(failures).isEmpty();
    }

    @Test
    void twoFailuresMakeTheStoreUnready() {
        assertThat(put(100, FAILS, FAILS, () -> FIRST)).isCompletedExceptionally();
        assertThat(failures).containsExactly("a put has failed: no route");
    }

    @Test
    void theRepetitionOvertakesASlowPut() {
        assertThat(put(100, taking(3, FIRST), () -> SECOND)).isCompletedWithValue(SECOND);
    }

    @Test
    void aSlowPutCountsAlthoughItsRepetitionFails() {
        assertThat(put(100, taking(3, FIRST), FAILS)).isCompletedWithValue(FIRST);
        assertThat(failures).isEmpty();
    }

    @Test
    void aLargePackGetsMoreTime() {
        assertThat(put(4 << 20, taking(7, FIRST), () -> SECOND)).isCompletedWithValue(FIRST);
    }

    @Test
    void aPutThatCompletesAfterItsDeadlineIsNotUsed() {
        assertThat(put(100, taking(60, FIRST), taking(60, SECOND))).isCompletedExceptionally();
        assertThat(failures).containsExactly("a put has not completed in time");
    }
}
