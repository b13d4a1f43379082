// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.TenantId;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.MemoryQueue;

import org.junit.jupiter.api.Test;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

class DeadLetterCompletionTest {
    private final MemoryQueue queue = new MemoryQueue(new QueueSpec(TenantId.DEFAULT, "q", true));
    private final FakeScheduler scheduler = new FakeScheduler(new FakeClock());
    private final DeadLetterCompletion departures =
            new DeadLetterCompletion(queue, Runnable::run, scheduler);

    private CompletableFuture<Void> await(boolean forHeld) {
        CompletableFuture<Void> told = new CompletableFuture<>();
        departures.await(forHeld, told);
        return told;
    }

    private void depart(int left) {
        queue.dead(left);
        departures.departed();
    }

    @Test
    void nobodyWaitsWhereNothingIsDead() {
        assertThat(await(false)).isCompleted();
        assertThat(await(true)).isCompleted();
    }

    @Test
    void whoWaitsIsToldWhenThoseOfThatTimeAreGone() {
        queue.dead(2);
        CompletableFuture<Void> first = await(false);
        depart(1);
        assertThat(first).isNotDone();
        queue.dead(5); // of others, later
        CompletableFuture<Void> second = await(false);
        depart(4);
        assertThat(first).isCompleted();
        assertThat(second).isNotDone();
        departures.end();
        assertThat(second).isCompleted();
    }

    @Test
    void lettersThatNoQueueTakesKeepOnlyThoseWhoAskForThem() {
        queue.dead(1);
        departures.held(1);
        assertThat(await(false)).isCompleted();
        CompletableFuture<Void> all = await(true);
        assertThat(all).isNotDone();
        departures.held(-1);
        assertThat(all).isNotDone();
        depart(0);
        assertThat(all).isCompleted();
    }

    @Test
    void refusedMessagesAreWaitedForThoughTheQueueNeverHadThem() {
        departures.refused(1);
        CompletableFuture<Void> told = await(false);
        assertThat(told).isNotDone();
        departures.refused(-1);
        assertThat(told).isCompleted();
    }

    @Test
    void nobodyWaitsForLongerThanTwoSeconds() {
        queue.dead(1);
        CompletableFuture<Void> told = await(true);
        scheduler.advanceNanos(TimeUnit.MILLISECONDS.toNanos(1_900));
        assertThat(told).isNotDone();
        scheduler.advanceNanos(TimeUnit.MILLISECONDS.toNanos(200));
        assertThat(told).isCompleted();
    }
}
