// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.connector.convert.Stage;
import io.mortise.kernel.delivery.MemoryTopics;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask.RejectedRecord;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Dead letters whose topic another node leads: each answer takes its time. */
final class DeadLetterWriterTest {
    private final FakeScheduler scheduler = new FakeScheduler(new FakeClock());
    private final MemoryTopics topics = new MemoryTopics(scheduler);
    private final MemoryTopics.MemoryTopic dead = topics.add("dead", 1);

    /** Returns a backend that can only append. */
    private TaskBackend backend() {
        var retained = new RetainedRecords(() -> null, scheduler, new FakeClock());
        return (TaskBackend)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {TaskBackend.class},
                        (_, _, _) -> new LocalAppends(null, retained, _ -> {}));
    }

    /** What {@link DeadLetterWriter#keep} throws, which waits on a thread of its own; or null. */
    private @Nullable Throwable keep() {
        dead.answerNanos = 1_000_000;
        var definition =
                new ConnectorDefinition(
                        "c",
                        TenantId.DEFAULT,
                        "plugin",
                        List.of("t"),
                        Map.of(
                                "errors.deadletterqueue.topic.name",
                                "dead",
                                "errors.tolerance",
                                "all"),
                        false);
        DeadLetterWriter letters =
                new DeadLetterWriter(
                        definition,
                        "dead",
                        topics,
                        backend(),
                        "t"::equals,
                        0,
                        "Sink",
                        false,
                        false);
        var record = new SinkRecord("t", "t", 0, 7, 1, new byte[] {1}, new byte[] {2}, List.of());
        var kept =
                CompletableFuture.runAsync(
                        () ->
                                letters.keep(
                                        Stage.TASK_PUT,
                                        List.of(new RejectedRecord(record, "why")),
                                        1),
                        task -> Thread.ofVirtual().start(task));
        while (!kept.isDone()) {
            scheduler.advanceNanos(1_000_000);
            Thread.onSpinWait();
        }
        return kept.isCompletedExceptionally() ? kept.exceptionNow() : null;
    }

    @Test
    void waitsUntilTheyAreDurable() {
        assertThat(keep()).isNull();
        assertThat(dead.partitions().getFirst().highWatermark()).isEqualTo(1);
    }

    @Test
    void tellsARefusalThatComesLate() {
        dead.unlead();
        assertThat(keep())
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        it -> assertThat(it.refusal().reason()).isEqualTo(Reason.NOT_READY));
    }
}
