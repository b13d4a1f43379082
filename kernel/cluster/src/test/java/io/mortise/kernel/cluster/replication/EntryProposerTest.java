// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.cluster.group.GroupLog;
import io.mortise.kernel.partition.Replicas;
import io.mortise.kernel.partition.core.Replication;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FakeClock;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Runs the proposing thread on a clock that stands still unless a test advances it. */
@Timeout(60)
final class EntryProposerTest {
    private static final ReplicationOptions OPTIONS = ReplicationOptions.of(1_000, 1 << 30, 1);

    private final FakeClock clock = new FakeClock();
    private final BlockingQueue<Integer> bodySizes = new LinkedBlockingQueue<>();
    private final EntryProposer proposer =
            new EntryProposer(
                    proxy(
                            GroupLog.class,
                            (_, _, arguments) ->
                                    bodySizes.add(
                                            ((byte[]) arguments[0]).length - EntryHeader.BYTES)),
                    new Replicas(proxy(Replication.class, (_, _, _) -> null)),
                    OPTIONS,
                    clock,
                    1,
                    () -> 0,
                    _ -> {});
    private final Thread thread = Thread.ofPlatform().daemon().unstarted(proposer);

    @BeforeEach
    void start() {
        thread.start();
    }

    @AfterEach
    void stop() throws InterruptedException {
        proposer.stop(new RefusedException(Reason.NOT_READY, "the test has ended"));
        thread.join();
    }

    @Test
    void loneOperationsNeverWait() throws InterruptedException {
        for (int sequence = 0; sequence < 100; sequence++) {
            submit(10);
            assertThat(bodySizes.take()).isEqualTo(10);
            proposer.applied(sequence);
        }
    }

    @Test
    void operationsBehindASmallEntryShareTheNextOne() throws InterruptedException {
        proposeSmallEntry();
        submit(20);
        assertThat(bodySizes.poll(100, TimeUnit.MILLISECONDS)).isNull();
        submit(30);

        proposer.applied(0);

        assertThat(bodySizes.take()).isEqualTo(50);
    }

    @Test
    void aSlowCommitDelaysTheNextEntryOnlyBriefly() throws InterruptedException {
        proposeSmallEntry();
        submit(20);

        clock.advanceNanos(TimeUnit.MILLISECONDS.toNanos(8));

        assertThat(bodySizes.take()).isEqualTo(20);
    }

    @Test
    void largeEntriesDoNotWaitForEachOther() throws InterruptedException {
        for (int i = 0; i < OPTIONS.entriesInFlight(); i++) {
            submit(OPTIONS.entryBytes());
            assertThat(bodySizes.take()).isEqualTo(OPTIONS.entryBytes());
        }
    }

    private void proposeSmallEntry() throws InterruptedException {
        submit(10);
        assertThat(bodySizes.take()).isEqualTo(10);
        Await.until("the proposer waits", () -> thread.getState() == Thread.State.TIMED_WAITING);
    }

    private void submit(int bytes) {
        var _ = proposer.submit(ByteBuffer.allocate(bytes));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
