// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static io.mortise.kernel.delivery.TransactionWriter.end;
import static io.mortise.kernel.delivery.TransactionWriter.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.connector.ConnectorStatus.State;
import io.mortise.kernel.connector.MemorySystem.Moment;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import java.util.stream.IntStream;

/** Sinks over a partition that transactions write to. */
@Tag("no-rerun")
class SinkTransactionTest {
    private final MemorySystem system = new MemorySystem();
    private ConnectorNode node = new ConnectorNode();

    SinkTransactionTest() throws IOException {
        node.topic("t", 1);
        system.needsOffsetOrder = false;
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    private Partition log() {
        return node.partition("t", 0);
    }

    private void start(Map<String, String> settings) {
        node.install(system);
        node.connector("c", List.of("t"), settings);
    }

    private void awaitTexts(String... texts) {
        Await.until("there is " + List.of(texts), () -> system.arrived.size() >= texts.length);
        assertThat(system.arrived).containsExactly(texts);
    }

    private void awaitPosition(long offset) {
        Await.until("the position is " + offset, () -> node.next("c", "t-0") == offset);
    }

    /**
     * Stops the connector, so that its positions are durable, and begins on what a crash leaves.
     */
    private void restart() throws IOException {
        node.runtime.close();
        var left = node.crashed();
        node.close();
        node = ConnectorNode.after(left);
        node.install(system);
    }

    @Test
    void goesOnBehindWhatIsOpenAndGetsItAtItsCommitAlsoAfterARestart() throws IOException {
        write(log(), 1, "k", "open");
        write(log(), 2, "k", "aborted");
        write(log(), 3, "k", "committed");
        end(log(), 3, true);
        node.append("t", 0, "plain");
        start(Map.of());
        awaitTexts("committed", "plain");
        awaitPosition(5);

        restart();
        end(log(), 2, false);
        end(log(), 1, true);
        node.append("t", 0, "last");

        awaitTexts("committed", "plain", "open", "last");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSinkThatGoesByOffsetsWaits(boolean keepsPositions) {
        system.keepsPositions = keepsPositions;
        system.needsOffsetOrder = !keepsPositions;
        node.append("t", 0, "before");
        write(log(), 1, "k", "open");
        node.append("t", 0, "plain");
        start(Map.of());
        awaitTexts("before");
        awaitPosition(1);

        end(log(), 1, true);

        awaitTexts("before", "open", "plain");

        write(log(), 1, "k", "aborted");
        node.append("t", 0, "last");
        end(log(), 1, false);

        awaitTexts("before", "open", "plain", "last");
        awaitPosition(log().highWatermark()); // a marker at the end is no lag
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSinkThatBeginsToGoByOffsetsGetsWhatItHadPassedOver(boolean committedMeanwhile)
            throws IOException {
        node.append("t", 0, "before");
        write(log(), 1, "k", "open");
        node.append("t", 0, "plain");
        start(Map.of());
        awaitTexts("before", "plain");
        awaitPosition(3);
        node.runtime.close();
        if (committedMeanwhile) {
            end(log(), 1, true);
            node.append("t", 0, "last");
        }

        system.needsOffsetOrder = true;
        restart();
        if (!committedMeanwhile) {
            end(log(), 1, true);
            node.append("t", 0, "last");
        }

        awaitTexts("before", "plain", "open", "plain", "last");
    }

    @Test
    void saysWhatRetentionTookOfATransactionWhileItWasAway() throws Exception {
        write(log(), 1, "k", "gone");
        write(log(), 1, "k", "left");
        node.append("t", 0, "plain");
        start(Map.of());
        awaitTexts("plain");
        awaitPosition(3);
        node.runtime.close();
        end(log(), 1, true);
        node.append("t", 0, "last");
        var deleted = new CompletableFuture<Boolean>();
        log().advanceStart(1, Runnable::run, refusal -> deleted.complete(refusal == null));
        assertThat(deleted.get()).isTrue();

        List<String> lines = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger(SinkReader.class.getName());
        logger.setFilter(line -> lines.add(line.getMessage()));
        try {
            restart();

            awaitTexts("plain", "left", "last");
            assertThat(lines)
                    .singleElement()
                    .asString()
                    .contains("retention deleted records of a transaction between offsets 0 and 0");
        } finally {
            logger.setFilter(null);
        }
    }

    @Test
    void goesOnInTheMiddleOfALargeTransactionAfterFailures() {
        List<String> all = IntStream.range(0, 3_000).mapToObj(i -> i + " ".repeat(500)).toList();
        for (int i = 0; i < all.size(); i += 100) {
            write(log(), 1, "k", all.subList(i, i + 100).toArray(String[]::new));
            write(log(), 2, "k", "open");
        }
        end(log(), 1, true);
        var puts = new AtomicInteger();
        system.step =
                (moment, task) -> {
                    if (moment == Moment.PUT && puts.incrementAndGet() % 4 == 0) {
                        throw new RetriableException("away", new IOException("no route"));
                    }
                };
        start(Map.of("batch.max.records", "350"));

        awaitTexts(all.toArray(String[]::new));
        assertThat(system.epochs).hasSizeGreaterThan(2);
    }

    @Test
    void stopsBeforeARecordOfATransactionThatIsRefused() throws IOException {
        write(log(), 1, "k", "first", "bad", "last");
        node.append("t", 0, "plain");
        end(log(), 1, true);
        node.append("t", 0, "behind");
        start(Map.of());
        node.await("c", State.FAILED);
        assertThat(system.arrived).containsExactly("plain", "first");

        system.bad = "nothing";
        restart();

        awaitTexts("plain", "first", "bad", "last", "behind");
    }
}
