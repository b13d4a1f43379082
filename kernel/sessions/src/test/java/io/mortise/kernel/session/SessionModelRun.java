// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.ModelTransactions;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Session.End;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** One seeded run of {@link SessionModelSuite}: drives the clients and injects the faults. */
final class SessionModelRun {
    private final World world;
    private final Random random;
    private final boolean crashes;
    private final boolean failures;

    /** Whether wildcard filters cover so many partitions that sessions use position tables. */
    private final boolean wide;

    private final Map<String, SessionModelReader> readers = new LinkedHashMap<>();
    private final List<Client> watchers = new ArrayList<>();

    /** The number of the first message that a watcher must get, if it subscribed at QoS 1 or 2. */
    private final Map<Client, Integer> watchedFrom = new HashMap<>();

    private final SessionModelLedger ledger = new SessionModelLedger();
    private final SessionModelPublisher publisher;
    private @Nullable ModelTransactions transactions;

    SessionModelRun(World world, int seed, boolean crashes, boolean failures, boolean little) {
        this.world = world;
        this.random = new Random(seed + 1);
        this.crashes = crashes;
        this.failures = failures;
        this.wide = seed % 3 == 1;
        if (wide) {
            world.storage.addTopic("wide", PositionSaver.MAX_PARTITIONS_WITHOUT_TABLE + 1);
            world.run(200);
        }
        if (random.nextBoolean()) {
            world.storage.addTopic("t", 1 + random.nextInt(3));
            world.storage.addTopic("u", 1);
            world.run(50);
        }
        add("s1", 1, little ? List.of("t/a", "u") : List.of("#"));
        add("s2", 2, little ? List.of("t/c/#", "+/b", "q/1") : List.of("#"));
        publisher = new SessionModelPublisher(world, random, ledger, failures);
        if (world.node != null && crashes && seed % 3 == 0) {
            publisher.retainPages();
            failOver();
        }
        world.mixesNodes = true;
    }

    private void add(String id, int qos, List<String> filters) {
        Client client = world.connected(id, false, 100_000, 1 + random.nextInt(8));
        filters.forEach(filter -> client.subscribe(filter, qos));
        readers.put(id, new SessionModelReader(id, qos, filters, client));
    }

    SessionModelRun withTransactions() {
        if (log() == null) {
            world.storage.addTopic("t", 1);
            world.run(200);
        }
        transactions = new ModelTransactions(random, this::log, ledger);
        return this;
    }

    private @Nullable Partition log() {
        Topic topic = world.storage.topics().find(TenantId.DEFAULT, "t");
        return topic == null ? null : topic.partition(0);
    }

    void go() {
        int steps = 20 + random.nextInt(80);
        for (int i = 0; i < steps; i++) {
            step();
            if (transactions != null) {
                publisher.transact(transactions);
            }
        }
        settle();
        readers.values().forEach(ledger::check);
        checkWatchers(checkRetained());
        if (world.node != null && !failures) {
            checkSavedPositions();
        }
        world.close();
    }

    private void step() {
        comeBack();
        if (failures && random.nextInt(15) == 0) {
            world.storage.failSoon(random);
            return;
        }
        if (world.node != null && random.nextInt(6) == 0) {
            disturbLink(world.node);
        }
        SessionModelReader reader = readers.get(random.nextBoolean() ? "s1" : "s2");
        if (!publisher.connected()) {
            return;
        }
        switch (random.nextInt(15)) {
            case 0, 1, 2 -> publisher.publish(1 + random.nextInt(20));
            case 3, 4 -> publisher.publishExactlyOnce(1 + random.nextInt(5));
            case 5 -> {
                world.scheduler.runReady();
                world.registry.log().flush();
            }
            case 6 -> pass();
            case 7 -> slow(reader);
            case 8 -> quick(reader);
            case 9 -> reconnect(reader);
            case 10 -> {
                world.storage.disturb(random);
                world.registry.log().flush();
            }
            case 11 -> {
                if (crashes && random.nextInt(3) == 0) {
                    crash();
                }
            }
            case 12 -> publisher.retain();
            case 13 -> publisher.writerMoves();
            case 14 -> watch();
            default -> throw new IllegalStateException();
        }
    }

    private void disturbLink(SimulatedBrokerNode node) {
        if (failures || random.nextInt(8) > 0) {
            node.cutSoon(random);
            return;
        }
        // A client gives up while its request is held back, and connects to the active node.
        String id = "moving" + ledger.nextNumber();
        node.reconnect();
        world.run(30);
        SimulatedLink link = node.link();
        link.up.hold();
        var abandoned = new Client(world, 1);
        abandoned.open(node.sessions, id, node.loops.getFirst(), false, 100_000, null);
        world.run(1);
        abandoned.giveUp();
        Client moved = world.connectedDirectly(id);
        if (random.nextBoolean()) {
            link.up.resume();
        } else {
            node.reconnect();
        }
        world.run(50);
        assertThat(moved.closed).as("the end of a connection by an abandoned one").isNull();
    }

    /** Checks that messages acknowledged over one save interval ago are not redelivered. */
    private void checkSavedPositions() {
        world.run(6_000);
        world.node().kill();
        for (SessionModelReader reader : readers.values()) {
            Client returned = world.connectedDirectly(reader.id);
            world.run(200);
            assertThat(returned.got).as("%s after its node was killed", reader.id).isEmpty();
        }
    }

    /** Reconnects the clients that were disconnected because a log failed. */
    private void comeBack() {
        if (!publisher.connected()) {
            publisher.connectWriter();
        }
        for (SessionModelReader reader : readers.values()) {
            if (!reader.client.connected()) {
                connect(reader);
            }
        }
    }

    private void pass() {
        if (random.nextInt(8) == 0) {
            world.run(
                    wide && ledger.count() % 2 == 0 ? PositionTables.RENEW_MILLIS + 1_000 : 1_200);
        } else {
            world.scheduler.advanceNanos(random.nextInt(4_000_000));
        }
    }

    /** Adds a client that subscribes to the retained messages while they are being updated. */
    private void watch() {
        Client client = world.connected("w" + watchers.size(), true, 0, 1 + random.nextInt(3));
        int qos = random.nextInt(3);
        client.session()
                .subscribe(
                        List.of(World.subscription("r/#", qos)),
                        _ ->
                                watchedFrom.put(
                                        client, qos == 0 ? Integer.MAX_VALUE : ledger.count()));
        client.full = random.nextInt(4) == 0;
        client.answers = random.nextInt(4) > 0;
        watchers.add(client);
    }

    private void checkWatchers(Map<String, Integer> found) {
        for (Client watcher : watchers) {
            int from = watchedFrom.getOrDefault(watcher, Integer.MAX_VALUE);
            ledger.checkWatcher(watcher, from, found);
        }
    }

    private Map<String, Integer> checkRetained() {
        Client late = world.connected("late");
        late.subscribe("r/#", 1);
        late.subscribe("q/#", 1);
        world.run(200);
        return ledger.checkRetained(late);
    }

    private void slow(SessionModelReader reader) {
        if (random.nextBoolean()) {
            reader.client.full = true;
        } else {
            reader.client.answers = false;
        }
    }

    private void quick(SessionModelReader reader) {
        quick(reader.client);
    }

    private static void quick(Client client) {
        client.full = false;
        client.answers = true;
        if (client.connected()) {
            client.session().resume();
            client.answerAll();
        }
    }

    private void reconnect(SessionModelReader reader) {
        if (random.nextBoolean()) {
            reader.client.close(End.NORMAL);
            publisher.publish(random.nextInt(3));
            world.run(random.nextInt(30));
        }
        connect(reader);
    }

    private void connect(SessionModelReader reader) {
        Client client = world.connect(reader.id, false, 100_000, 1 + random.nextInt(8), null);
        client.held = reader.client.held;
        world.run(100);
        world.awaitAnswer(client);
        collect(reader);
        if (client.refused != null && failures) {
            reader.client.closed = client.refused;
            return; // the log is being read again: later
        }
        assertThat(client.session().present()).isTrue();
        reader.client = client;
        client.session().start();
    }

    private static void collect(SessionModelReader reader) {
        reader.got.addAll(reader.client.got);
        reader.client.got.clear();
    }

    /** Retained messages change on both sides of it, while a watcher is between two pages. */
    private void failOver() {
        watch();
        watchers.getLast().full = true;
        world.run(random.nextInt(20));
        publisher.retainSome();
        ledger.failedOver();
        world.crash();
        publisher.retainSome();
    }

    private void crash() {
        if (world.node != null) {
            failOver();
            return;
        }
        world.crash();
        watchers.clear();
        publisher.resumeAfterCrash();
        readers.values().forEach(this::connect);
    }

    private void settle() {
        world.storage.heal();
        if (world.node != null) {
            world.node.reconnect();
        }
        for (int i = 0; i < 3; i++) {
            world.run(1_000);
            comeBack();
            if (transactions != null) {
                transactions.complete();
            }
            readers.values().forEach(this::quick);
            watchers.removeIf(each -> failures || !each.connected());
            watchers.forEach(SessionModelRun::quick);
        }
        do { // a window of one takes its time over large transactions
            readers.values().forEach(SessionModelRun::collect);
            world.run(1_000);
        } while (readers.values().stream().anyMatch(it -> !it.client.got.isEmpty()));
        publisher.checkAllCompleted();
    }
}
