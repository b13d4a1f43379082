// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Session.End;
import io.mortise.spi.broker.Sessions.Will;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Subscription.RetainHandling;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Single faults and limits of the sessions on a broker node. */
class LentSessionTest {
    private final World world = new World(1).withBrokerNode();
    private final SimulatedBrokerNode node = world.node();

    private MemoryPartition topic(String name) {
        MemoryPartition partition = world.topics.add(name, 1).partitions().getFirst();
        world.run(20);
        return partition;
    }

    private Client persistent(String id, int window) {
        return world.connected(id, false, 100_000, window);
    }

    private static Will will(String address) {
        return new Will(World.message(address, "offline", 1), 0);
    }

    @Test
    void aFullActiveNodeRefusesTheSubscriptionsThatItWouldKeep() {
        topic("t");
        Client stored = persistent("stored", 10);
        stored.subscribe("t/old", 1);
        Client clean = world.connected("clean");

        node.sessions.activeHeap(true);

        stored.subscribe("t/new", 1);
        assertThat(stored.refusedFor()).isEqualTo(Reason.QUOTA_EXCEEDED);
        clean.subscribe("$share/g/t/#", 1);
        assertThat(clean.refusedFor()).isEqualTo(Reason.QUOTA_EXCEEDED);
        stored.subscribe("t/old", 0);
        clean.subscribe("t/" + "x".repeat(1_000), 1);
        assertThat(stored.refused).isNull();
        assertThat(clean.refused).isNull();

        node.sessions.activeHeap(false);
        stored.subscribe("t/new", 1);
        assertThat(stored.refused).isNull();
    }

    @Test
    void aRepeatedPublishIsStoredOnceAndKeepsItsOutcome() {
        MemoryPartition log = topic("t");
        Client sender = world.connected("clean");
        List<@Nullable Refusal> outcomes = new ArrayList<>();
        world.denied.add("WRITE t/denied");
        node.link().down.hold();
        sender.session().publish(World.message("t/a", "first", 1), outcomes::add);
        sender.session().publish(World.message("t/denied", "second", 1), outcomes::add);
        sender.session().publishExactlyOnce(1, World.message("t/a", "third", 2), outcomes::add);
        world.run(20);
        world.denied.clear();
        log.forceNanos = 50_000_000;
        sender.session().publish(World.message("t/a", "still pending", 1), outcomes::add);
        world.run(5);

        node.reconnect();

        world.run(20);
        assertThat(outcomes)
                .map(it -> it == null ? "ok" : it.reason().name())
                .containsExactly("ok", "NOT_AUTHORIZED", "ok");
        world.run(50);
        assertThat(outcomes).hasSize(4).last().isNull();
        assertThat(log.highWatermark()).isEqualTo(3);
        assertThat(sender.connected()).isTrue();
    }

    @Test
    void aSessionWithARequestIsNamedBeforeIdleOnes() {
        MemoryPartition log = topic("t");
        List<Client> fleet =
                IntStream.range(0, 2 * SessionListing.MAX_ROUND_SESSIONS)
                        .mapToObj(i -> persistent("device" + i, 10))
                        .toList();
        List<Boolean> listingAtAnswer = new ArrayList<>();

        node.loops.getFirst().hang(true); // The first round of the listing cannot end.
        node.reconnect();
        world.run(20);
        fleet.forEach(
                it ->
                        it.session()
                                .publish(
                                        World.message("t/a", "now", 1),
                                        _ -> listingAtAnswer.add(node.borrower().isListing())));
        world.run(50);

        assertThat(listingAtAnswer)
                .hasSizeGreaterThan(SessionListing.MAX_ROUND_SESSIONS * 3 / 4)
                .containsOnly(true);
        node.loops.getFirst().hang(false);
        world.run(50);
        assertThat(node.borrower().isListing()).isFalse();
        assertThat(log.highWatermark()).isEqualTo(fleet.size());
        assertThat(fleet).allMatch(Client::connected);
    }

    @Test
    void aRepeatedOpenIsOneConnection() {
        topic("wills");
        Client watcher = world.connectedDirectly("watcher");
        watcher.subscribe("wills/#", 1);
        node.link().down.hold();
        Client device = world.connect("device", false, 100_000, 10, will("wills/device"));
        world.run(50);

        node.reconnect();

        world.run(500);
        assertThat(device.session().present()).isFalse();
        assertThat(watcher.got).isEmpty();
        device.close(End.ABNORMAL);
        world.run(500);
        assertThat(watcher.payloads()).containsExactly("offline");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAbandonedOpenLeavesALaterSessionAlone(boolean confirmed) {
        topic("t");
        Client watcher = world.connectedDirectly("watcher");
        watcher.subscribe("t/will", 1);
        SimulatedLink link = node.link();
        link.up.hold();
        Client abandoned = world.connect("device", true, 100_000, 10, will("t/will"));
        world.run(5);
        if (confirmed) { // The node confirms, but that response is late.
            link.down.hold();
            link.up.resume();
            world.run(5);
            link.up.hold();
            link.down.resume();
            world.run(5);
        }
        abandoned.giveUp();
        Client moved = world.connectedDirectly("device");
        moved.subscribe("t/command", 1);
        moved.close(End.NORMAL);
        watcher.publish("t/command", "open", 1);
        world.run(20);

        link.up.resume();
        world.run(500);

        assertThat(watcher.got).isEmpty();
        Client returned = persistent("device", 10);
        world.run(50);
        assertThat(returned.payloads()).containsExactly("open");
    }

    @Test
    void aFullActiveNodeLimitsOnlyTheGrowthOfItsLentSessions() {
        var lending = new SessionLending(world.registry, world.services, world.metrics);
        long fleet = Runtime.getRuntime().maxMemory();
        lending.lent.set(fleet);
        assertThat(lending.admit()).isNull();

        world.memoryIsLow = true;
        assertThat(lending.admit()).isNull();
        lending.lent.set(2 * fleet);
        assertThat(lending.admit()).extracting(Refusal::reason).isEqualTo(Reason.QUOTA_EXCEEDED);

        lending.adopted();
        assertThat(lending.admit()).isNull();
    }

    @Test
    void aBusyWorkerGetsNoJobThatAnIdleOneCanDo() {
        topic("jobs");
        Client busy = world.connected("busy", true, 0, 1);
        busy.answers = false;
        busy.subscribe("$share/g/jobs/slow", 1);
        busy.subscribe("$share/g/jobs/quick", 1);
        Client idle = world.subscribed("idle", "$share/g/jobs/quick", 1);
        Client sender = world.connected("sender");
        sender.publish("jobs/slow", "slow", 1);
        world.run(500);

        for (String job : World.numbers(0, 6)) {
            sender.publish("jobs/quick", job, 1);
            world.run(10);
        }

        assertThat(idle.payloads()).isEqualTo(World.numbers(0, 6));
        idle.close(End.NORMAL);
        busy.answerAll();
        sender.publish("jobs/quick", "later", 1);
        world.run(50);
        assertThat(busy.payloads()).containsExactly("slow", "later");
    }

    @Test
    void aWorkerThatStopsReadingReturnsItsJobsInOrderAndGetsNoExpiredOne() {
        topic("jobs");
        Client worker = world.subscribed("worker", "$share/g/jobs/#", 1);
        Client sender = world.connected("sender");
        worker.full = true;
        sender.publish(World.message("jobs/a", "expiring", 1, false, 1));
        World.numbers(0, 200).forEach(job -> sender.publish("jobs/a", job, 1));
        world.run(3_000);

        worker.full = false;
        worker.session().resume();

        world.run(500);
        assertThat(worker.payloads()).isEqualTo(World.numbers(0, 200));
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void aGroupThatIsLeftBeforeItsSubackKeepsNoMessages(boolean lent, boolean disconnects) {
        topic("jobs");
        Subscription shared = World.subscription("$share/g/jobs/#", 1);
        Client hasty = lent ? world.connected("hasty") : new Client(world, 10);
        if (!lent) {
            world.openDirectly(hasty, "hasty", true, 0, null);
            world.run(50);
        }

        hasty.session().subscribe(List.of(shared), _ -> {});
        if (disconnects) {
            hasty.close(End.NORMAL);
        } else {
            hasty.session().unsubscribe(List.of(shared.filter()), (_, _) -> {});
        }
        world.run(500);
        world.connected("sender").publish("jobs/a", "for nobody", 1);
        world.run(50);

        Client later = world.subscribed("later", "$share/g/jobs/#", 1);
        world.run(50);
        assertThat(later.got).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0,false,1", "1,true,1", "1,false,2"})
    void aLostAcknowledgementRepeatsOnlyWhatIsPromisedAtLeastOnce(
            int qos, boolean neverRepeats, int deliveries) {
        topic("jobs");
        Client worker = world.connected("worker");
        if (neverRepeats) {
            worker.session().neverStoreTwice();
        }
        worker.subscribe("$share/g/jobs/#", 0);
        Client sender = world.connectedDirectly("sender");
        world.run(50);
        node.link().up.hold();
        sender.publish("jobs/a", "job", qos);
        world.run(50);

        node.reconnect();
        world.run(500);

        assertThat(worker.payloads()).hasSize(deliveries).containsOnly("job");
    }

    @Test
    void aRepeatedSubscriptionKeepsTheOrderOfValuesAtAFailover() {
        topic("t");
        Client sender = world.connected("sender");
        World.numbers(0, 600)
                .forEach(n -> sender.publish(World.message("t/" + n, "old", 1, true, -1)));
        Client reader = persistent("reader", 10);
        reader.subscribe("t/#", 1);
        world.run(1_000);
        reader.got.clear();
        reader.answers = false;
        reader.subscribe("t/#", 1);
        World.numbers(1, 4).forEach(n -> sender.publish(World.message("t/99", n, 1, true, -1)));
        world.run(100);

        world.crash();
        reader.answers = true;
        reader.answerAll();
        world.run(2_000);

        assertThat(reader.payloads())
                .filteredOn(it -> !it.equals("old"))
                .isEqualTo(World.numbers(1, 4));
    }

    @Test
    void aStalledPartitionDelaysOnlyItsOwnClients() {
        topic("stalled").forceNanos = TimeUnit.HOURS.toNanos(1);
        topic("healthy");
        Client other = persistent("other", 10);
        other.publish(World.message("healthy/state", "retained", 1, true, -1));
        List<Client> flooding =
                IntStream.range(0, 60).mapToObj(i -> world.connected("flood" + i)).toList();
        List<Client> searching =
                IntStream.range(0, 300).mapToObj(i -> world.connected("search" + i)).toList();
        flooding.getFirst().publish(World.message("stalled/state", "retained", 1, true, -1));
        for (int i = 0; i < flooding.size(); i++) {
            flooding.get(i).publish("stalled/" + i, "x".repeat(400_000), 1);
        }
        world.run(20);
        searching.forEach(
                it ->
                        it.session()
                                .subscribe(
                                        List.of(World.subscription("stalled/state", 1)), _ -> {}));
        world.run(20);

        other.publish("healthy/a", "before", 0);
        other.subscribe("healthy/#", 1);
        other.publish("healthy/a", "after", 1);
        world.run(50);

        assertThat(other.payloads()).containsExactly("retained", "after");
        assertThat(flooding).allMatch(it -> it.answered == 0);
        assertThat(searching).allMatch(it -> it.got.isEmpty());
    }

    @Test
    void aSubscriptionDoesNotGetItsClientsEarlierPublishOfQos0() {
        topic("t").forceNanos = 10_000_000;
        Client client = world.connected("client");

        client.publish("t/a", "before", 0);
        client.subscribe("t/#", 1);
        client.publish("t/a", "after", 0);
        world.run(50);

        assertThat(client.payloads()).containsExactly("after");
    }

    @Test
    void aHungEventLoopEndsTheListingsProgressAndDoesNotBlockTheNextLease() {
        var hung = new Client(world, 1);
        hung.open(node.sessions, "hung", node.loops.getFirst(), false, 100_000, null);
        var running = new Client(world, 1);
        running.open(node.sessions, "running", node.loops.getLast(), false, 100_000, null);
        world.run(50);
        node.loops.getFirst().hang(true);

        world.crash();

        assertThat(node.borrower().takeListingProgress()).isTrue();
        world.run(1_000);
        assertThat(node.borrower().takeListingProgress()).isFalse();

        node.sessions.abandonAll(NodeStream.BROKEN);
        world.crash();
        assertThat(node.borrower().isListing()).isFalse();
        assertThat(world.connectedDirectly("hung").session().present()).isTrue();
        node.loops.getFirst().hang(false);
        world.run(50);
        assertThat(List.of(hung, running)).noneMatch(Client::connected);
    }

    /** Fails over while a broker node cannot name a session, and returns that session's client. */
    private Client failOverWithUnnamedSession(long expirySeconds, Subscription subscription) {
        topic("t");
        var lent = new Client(world, 1);
        lent.open(node.sessions, "lent", node.loops.getFirst(), false, expirySeconds, null);
        world.run(50);
        lent.subscribe(subscription);
        node.loops.getFirst().hang(true);
        world.crash();
        assertThat(node.borrower().isListing()).isTrue();
        return lent;
    }

    private void nameSessions() {
        node.loops.getFirst().hang(false);
        world.run(200);
        assertThat(node.borrower().isListing()).isFalse();
    }

    @Test
    void onlyASessionThatIsStoredAsConnectedWaitsForTheLists() {
        Client lent = failOverWithUnnamedSession(100_000, World.subscription("t/1", 1));
        var returning = new Client(world, 1);
        world.openDirectly(returning, "lent", false, 100_000, null);

        assertThat(world.connectedDirectly("new").connected()).isTrue();
        assertThat(returning.isAnswered()).isFalse();
        nameSessions();
        assertThat(returning.session().present()).isTrue();
        assertThat(lent.connected()).isFalse();
    }

    @Test
    void aSessionThatIsNamedAfterItsClientIdWasTakenIsClosed() {
        Client lent = failOverWithUnnamedSession(0, World.subscription("t/1", 1));

        Client successor = world.connectedDirectly("lent");
        nameSessions();

        assertThat(successor.connected()).isTrue();
        assertThat(lent.connected()).isFalse();
    }

    @Test
    void anExclusiveSubscriptionOfANewClientWaitsForTheLists() {
        Subscription exclusive =
                new Subscription(
                        new AddressFilter("t/1"), 1, false, false, RetainHandling.SEND, 0, true);
        Client lent = failOverWithUnnamedSession(0, exclusive);
        List<@Nullable Refusal> answer = new ArrayList<>();

        world.connectedDirectly("rival").session().subscribe(List.of(exclusive), answer::addAll);
        world.run(200);
        assertThat(answer).isEmpty();
        nameSessions();

        assertThat(answer).extracting(Refusal::reason).containsExactly(Reason.QUOTA_EXCEEDED);
        assertThat(lent.connected()).isTrue();
    }

    /** The active node has the same rule for its own clients. */
    @Test
    void acknowledgementsJustAfterAConnectAreSaved() {
        topic("doors");
        Client door = world.connectedDirectly("door");
        door.subscribe("doors/1", 1);
        world.connected("sender").publish("doors/1", "open", 1);
        world.run(2_000);
        assertThat(door.payloads()).containsExactly("open");

        world.crash();

        door = world.connectedDirectly("door");
        world.run(100);
        assertThat(door.got).isEmpty();
    }
}
