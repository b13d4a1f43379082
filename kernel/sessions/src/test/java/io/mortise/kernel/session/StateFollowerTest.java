// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.state.StateFollower;
import io.mortise.kernel.state.StateFollower.Progress;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Session;
import io.mortise.spi.broker.Sessions.Will;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.testing.VolatileFileLayer;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.reflect.Proxy;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;

/** A passive node's registry follows the logs that the world's active node writes. */
class StateFollowerTest {
    private final World world = new World(1);
    private final DeliveryServices services =
            world.newServices(
                    world.topics,
                    world.scheduler,
                    new VolatileFileLayer(),
                    (MemoryBudget)
                            Proxy.newProxyInstance(
                                    MemoryBudget.class.getClassLoader(),
                                    new Class<?>[] {MemoryBudget.class},
                                    (_, _, _) -> this.heapIsFull));
    private final SessionRegistry passive =
            new SessionRegistry(
                    services,
                    new QueueRegistry(services, world.metrics, 1),
                    world.random,
                    world.metrics);
    private final RetainedStore retained = (RetainedStore) passive.copies();
    private final StateFollower follower =
            new StateFollower(
                    passive.stateLogs(),
                    services,
                    (topic, index) -> this.stalled ? null : topic.partition(index));
    private boolean stalled;
    private boolean heapIsFull;
    private Client publisher;

    @BeforeEach
    void follow() {
        world.topics.add("doors", 1);
        publisher = world.connected("publisher");
        follower.start();
        retain("doors/1", "open");
        assertThat(follower.progress()).isEqualTo(Progress.CURRENT);
        assertThat(retained.at(TenantId.DEFAULT, "doors/1")).isNotNull();
    }

    private void retain(String address, String payload) {
        publisher.publish(World.message(address, payload, 1, true, -1));
        world.run(200);
    }

    private MemoryPartition shardOf(String address) {
        return requireNonNull(world.topics.named("__mortise_retained"))
                .partitions()
                .get(StateLog.shardIndex(StateLog.key(TenantId.DEFAULT, address)));
    }

    private void elect() {
        assertThat(follower.stop()).isDone();
        CompletionStage<Void> opened = retained.log().open();
        world.run(200);
        assertThat(opened).isCompleted();
    }

    private long replayedRecords() {
        return world.counters.getOrDefault("mortise_session_replayed_records_total", 0L);
    }

    @Test
    void anElectionReadsOnlyTheRecordsThatWereNotFollowed() {
        stalled = true;
        retain("doors/2", "open");
        long before = replayedRecords();

        elect();

        assertThat(replayedRecords() - before).isEqualTo(1);
        assertThat(retained.count()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTombstoneThatWasCompactedBeforeItWasReadStillDeletes(boolean resumesFollowing) {
        stalled = true;
        retain("doors/1", "");
        MemoryPartition shard = shardOf("doors/1");
        LongStream.range(0, shard.logEndOffset()).forEach(shard::compactAway);
        stalled = !resumesFollowing;
        world.run(500);

        elect();

        assertThat(retained.at(TenantId.DEFAULT, "doors/1")).isNull();
        assertThat(retained.count()).isZero();
    }

    @Test
    void aFullHeapEndsTheFollowingAndFreesTheStates() {
        heapIsFull = true;
        retain("doors/2", "open");

        assertThat(follower.progress()).isEqualTo(Progress.INCOMPLETE);
        assertThat(retained.at(TenantId.DEFAULT, "doors/1")).isNull();
        elect();
        assertThat(retained.count()).isEqualTo(2);
    }

    @Test
    void theFollowingResumesWhenTheHeapHasRoomAgain() {
        heapIsFull = true;
        retain("doors/2", "open");
        world.run(61_000);
        assertThat(follower.progress()).isEqualTo(Progress.INCOMPLETE);

        heapIsFull = false;
        world.run(121_000);

        assertThat(follower.progress()).isEqualTo(Progress.CURRENT);
        assertThat(retained.count()).isEqualTo(2);
    }

    @Test
    void aDamagedShardIsLeftForTheElection() {
        stalled = true;
        retain("doors/1", "ajar");
        retain("doors/1", "closed");
        shardOf("doors/1").damage(1, 2);
        stalled = false;
        world.run(500);

        assertThat(follower.progress()).isEqualTo(Progress.INCOMPLETE);
        elect();
        assertThat(requireNonNull(retained.at(TenantId.DEFAULT, "doors/1")).offset()).isEqualTo(2);
    }

    @Test
    void aPassiveNodePublishesNoWillThatFallsDueAndAppendsNothing() {
        Will will = new Will(World.message("doors/will", "offline", 1), 5);
        Client device = world.connect("device", false, 10, 100, will);
        world.run(50);
        device.close(Session.End.ABNORMAL);
        world.run(500);
        world.registry.close();
        world.run(500);
        long records = allRecords();

        world.run(30_000);

        assertThat(passive.log().inMemory()).isEqualTo(1);
        assertThat(allRecords()).isEqualTo(records);
    }

    private long allRecords() {
        return world.topics.every().stream()
                .flatMap(it -> it.partitions().stream())
                .mapToLong(MemoryPartition::logEndOffset)
                .sum();
    }
}
