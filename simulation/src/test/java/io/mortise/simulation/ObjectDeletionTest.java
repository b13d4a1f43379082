// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.broker.Partition;
import io.mortise.spi.testing.FakeClock;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** When a node deletes objects: after starts, as a copy, and in a full store. */
@Tag("no-rerun")
final class ObjectDeletionTest {
    /** The longest time to the end of the next cycle. */
    private static final int CYCLE_SECONDS = 40;

    private final FakeClock clock = new FakeClock();
    private final RandomGenerator random = new SplittableRandom(1);
    private final SimulatedBucket bucket =
            new SimulatedBucket(random, new Trace(false), PlantedDefect.NONE);
    private TieredNode node = new TieredNode(clock, random, bucket, false);
    private String oldTopic = "";

    @BeforeEach
    void start() throws IOException {
        node.restart();
        for (int i = 0; i < 3; i++) {
            node.append("old");
            node.append("live");
            node.runSeconds(2);
        }
        oldTopic = node.folder("old");
        sync(false);
    }

    @AfterEach
    void stop() {
        node.kill();
        bucket.heal();
    }

    private void sync(boolean takeOver) {
        node.await(node.service().sync(takeOver));
    }

    private void runHours(int hours) {
        node.runSeconds(CYCLE_SECONDS);
        clock.jumpWallMillis(TimeUnit.HOURS.toMillis(hours));
        node.runSeconds(CYCLE_SECONDS);
    }

    @Test
    void aStartKeepsEveryObjectForADay() throws IOException {
        node.delete("old");
        List<String> before = bucket.keys("");
        node.restart();
        node.append("live");
        runHours(23);
        assertThat(bucket.keys("")).containsAll(before);
        assertThat(node.service().newerObjects()).isNull();

        runHours(1);
        assertThat(bucket.keys(oldTopic)).isEmpty();
        assertThat(bucket.keys("roots/")).isEmpty();
        assertThat(bucket.keys("epochs/")).hasSize(1);
        assertThat(node.service().graceEndMillis()).isNull();
        node.checkRecords();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8, 23})
    void frequentRestartsDelayADeletionByAtMostThreeDays(int hours) throws IOException {
        node.restart();
        node.runSeconds(5);
        node.delete("old");
        for (int passed = 0; passed + hours <= 72; passed += hours) {
            node.append("live");
            runHours(hours);
            node.restart();
        }
        node.runSeconds(5);
        assertThat(node.service().graceEndMillis()).isNotNull();
        assertThat(bucket.keys(oldTopic)).isEmpty();
        node.checkRecords();
    }

    @ParameterizedTest
    @ValueSource(strings = {"live", "created-later"})
    void newerObjectsAreKeptUntilATakeOver(String topic) throws IOException {
        TieredNode copy = node.snapshot();
        node.append(topic);
        node.runSeconds(2);
        node.kill();
        List<String> before = bucket.keys("");
        node = copy;
        node.restart();
        for (int i = 0; i < 5; i++) {
            node.append("live");
        }
        runHours(48);
        node.restart();
        sync(false);
        assertThat(node.service().newerObjects())
                .contains(topic.equals("live") ? "topic 'live'" : "an unknown topic");
        assertThat(bucket.keys("")).containsAll(before);

        bucket.forgetOwner();
        sync(true);
        assertThat(bucket.keys("")).containsAll(before);
        node.life().remote().checkNoOrphans(node::await, false);
        node.checkRecords();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStoreThatRefusesEveryPutIsEmptied(boolean byRetention) {
        bucket.fill();
        node.append("live");
        node.runSeconds(20);
        Partition live = node.partition("live");
        assertThat(live.localStartOffset()).isLessThan(live.highWatermark());

        if (byRetention) {
            node.expire("old");
        } else {
            node.delete("old");
        }
        node.runSeconds(60);
        assertThat(bucket.keys(oldTopic)).isEmpty();
        assertThat(live.localStartOffset()).isEqualTo(live.highWatermark());
    }

    @Test
    void aSyncEndsTheGracePeriodInAFullStore() throws IOException {
        bucket.fill();
        node.restart();
        node.delete("old");
        node.runSeconds(60);
        assertThat(bucket.keys(oldTopic)).isNotEmpty();

        assertThatThrownBy(() -> sync(false))
                .hasMessageContainingAll("the store is full", "objects were deleted");
        assertThat(bucket.keys(oldTopic)).isEmpty();
        sync(false);
        node.checkRecords();
    }

    @Test
    void anOriginalWithoutRemoteRecordsTakesItsStoreBack() throws IOException {
        node.delete("old");
        node.delete("live");
        sync(false);
        TieredNode copy = node.snapshot();
        copy.restart();
        copy.append("new");
        copy.runSeconds(CYCLE_SECONDS);
        copy.kill();
        assertThat(bucket.keys("logs/")).isNotEmpty();

        sync(true);
        sync(false);
        assertThat(bucket.keys("logs/")).isEmpty();
    }

    @Test
    void aCopyThatHasGrownWithoutItsStoreStillFindsNewerObjects() throws IOException {
        TieredNode copy = node.snapshot();
        node.append("live");
        node.runSeconds(2);
        node.kill();
        node = copy;
        bucket.disconnect();
        node.restart();
        for (int i = 0; i < 5; i++) {
            node.append("live");
            node.append("new-" + i);
        }
        node.kill();
        bucket.heal();
        node.restart();
        sync(false);
        assertThat(node.service().newerObjects()).contains("that this broker lacks");
    }

    @Test
    void aCopyThatDeletesTheTopicAtOnceStillFindsItsNewerObjects() throws IOException {
        TieredNode copy = node.snapshot();
        node.append("live");
        node.runSeconds(2);
        node.kill();
        node = copy;
        bucket.disconnect();
        node.restart();
        node.delete("live");
        bucket.heal();
        sync(false);
        assertThat(node.service().newerObjects()).contains("topic 'live'");
    }
}
