// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.ModelTransactions;
import io.mortise.kernel.delivery.SessionStorage;
import io.mortise.kernel.link.Op;
import io.mortise.kernel.routing.FilterText;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Session.End;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * Random publishers, subscribers, slow receivers, full and cold partitions, disconnects, takeovers
 * and crashes; whatever was confirmed must arrive, in order, and exactly once where promised. With
 * a broker node, a crash is a failover, and its stream is cut too.
 */
@Tag("no-rerun")
public abstract class SessionModelSuite {
    /** Opens what the sessions of one run are kept on. */
    protected abstract SessionStorage open(FakeClock clock, FakeScheduler scheduler, long seed);

    World world(int seed) {
        return new World(seed, this::open);
    }

    /** How many runs there are, each from its own seed. */
    protected int runs() {
        return SEEDS;
    }

    private static final int SEEDS = Boolean.getBoolean("mortise.deep") ? 2_000 : 100;
    private static final List<String> ADDRESSES = List.of("t/a", "t/b", "t/c/d", "u", "/odd");

    @Test
    void nothingPromisedIsLostDoubledOrReordered() {
        for (int seed = 0; seed < runs(); seed++) {
            run(seed, true);
        }
    }

    @Test
    void withoutCrashesNothingComesTwice() {
        for (int seed = 0; seed < runs() / 2; seed++) {
            run(10_000 + seed, false);
        }
    }

    @Test
    void disksThatFailTakeNothingBackThatWasConfirmed() {
        for (int seed = 0; seed < runs() / 2; seed++) {
            run(20_000 + seed, true, true);
        }
    }

    @Test
    void readersOfLittleGetAllOfIt() {
        for (int seed = 0; seed < runs() / 2; seed++) {
            run(30_000 + seed, true, seed % 2 == 0, true);
        }
    }

    @Test
    void transactionsComeWhenTheyCommitAndHoldNothingBack() {
        for (int seed = 0; seed < runs(); seed++) {
            int number = 40_000 + seed;
            try {
                new Run(world(number), number, seed % 4 > 0, seed % 4 == 3, seed % 3 == 0)
                        .withTransactions()
                        .go();
            } catch (RuntimeException | AssertionError failed) {
                throw new AssertionError("seed " + number, failed);
            }
        }
    }

    private void run(int seed, boolean crashes) {
        run(seed, crashes, false);
    }

    final void run(int seed, boolean crashes, boolean failures) {
        run(seed, crashes, failures, false);
    }

    private void run(int seed, boolean crashes, boolean failures, boolean little) {
        try {
            new Run(world(seed), seed, crashes, failures, little).go();
        } catch (RuntimeException | AssertionError failed) {
            throw new AssertionError("seed " + seed + (crashes ? " with" : " without"), failed);
        }
    }

    /** One subscriber through all of its connections. */
    private static final class Reader {
        final String id;
        final int qos;
        final List<String> filters;
        final List<Client.Got> got = new ArrayList<>();
        Client client;

        Reader(String id, int qos, List<String> filters, Client client) {
            this.id = id;
            this.qos = qos;
            this.filters = filters;
            this.client = client;
        }

        boolean wants(String address) {
            return filters.stream().anyMatch(filter -> FilterText.matches(filter, address));
        }
    }

    private static final class Run implements ModelTransactions.Outcome {
        private final World world;
        private final Random random;
        private final boolean crashes;
        private final boolean failures;

        /** Whether wildcard filters cover so many partitions that sessions use position tables. */
        private final boolean wide;

        private final Map<String, Reader> readers = new LinkedHashMap<>();
        private final Map<String, Integer> published = new HashMap<>();
        private final Map<String, String> addresses = new HashMap<>();
        private final Set<String> confirmed = new HashSet<>();
        private final Map<Integer, String> inFlight = new LinkedHashMap<>();
        private final Set<Integer> received = new HashSet<>();
        private final Map<String, Integer> retained = new HashMap<>();
        private final List<Client> watchers = new ArrayList<>();

        /**
         * The number of the first message that a watcher must get, if it subscribed at QoS 1 or 2.
         */
        private final Map<Client, Integer> watchedFrom = new HashMap<>();

        /** The publishes of QoS 1 that a broker node would send again. */
        private final Set<String> unanswered = new HashSet<>();

        /** Those that were unanswered at a failover, and may be stored twice. */
        private final Set<String> repeated = new HashSet<>();

        /** Publishes whose refusal a broker node could not pass on. Later ones may be stored. */
        private final Set<String> refusedUnheard = new HashSet<>();

        /** The QoS of what transactions wrote; it is published when they commit. */
        private final Map<String, Integer> written = new HashMap<>();

        /** Of a record that was committed, the first of its transaction. */
        private final Map<String, String> transactionOf = new HashMap<>();

        private @Nullable ModelTransactions transactions;
        private Client writer;
        private boolean failedOver;
        private int count;
        private int nextIdentifier;

        Run(World world, int seed, boolean crashes, boolean failures, boolean little) {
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
            writer = world.connected("writer", false, 100_000, 10);
            if (world.node != null && crashes && seed % 3 == 0) {
                retainPages();
                failOver();
            }
            world.mixesNodes = true;
        }

        /** Makes watchers search several pages before they reach the addresses that change. */
        private void retainPages() {
            for (int i = 0; i < 400; i++) {
                String payload = "m" + count++;
                published.put(payload, 0);
                addresses.put(payload, "r/-" + i);
                writer.publish(World.message("r/-" + i, payload, 0, true, -1));
            }
            world.run(100);
        }

        private void add(String id, int qos, List<String> filters) {
            Client client = world.connected(id, false, 100_000, 1 + random.nextInt(8));
            filters.forEach(filter -> client.subscribe(filter, qos));
            readers.put(id, new Reader(id, qos, filters, client));
        }

        Run withTransactions() {
            if (log() == null) {
                world.storage.addTopic("t", 1);
                world.run(200);
            }
            transactions = new ModelTransactions(random, this::log, this);
            return this;
        }

        private @Nullable Partition log() {
            Topic topic = world.storage.topics().find(TenantId.DEFAULT, "t");
            return topic == null ? null : topic.partition(0);
        }

        /** Batches are larger than any window, so connections end in the middle of them. */
        private void transact(ModelTransactions producers) {
            if (random.nextInt(3) == 0) {
                producers.endOne();
                return;
            }
            String address = ADDRESSES.get(random.nextInt(3));
            int qos = random.nextInt(4) == 0 ? 1 : 2;
            List<String> payloads = new ArrayList<>();
            for (int i = random.nextInt(20); i >= 0; i--) {
                payloads.add("m" + count++);
                written.put(payloads.getLast(), qos);
                addresses.put(payloads.getLast(), address);
            }
            producers.write(address.substring(2), payloads, qos, world.clock.wallMillis());
        }

        @Override
        public void committing(List<String> payloads) {
            for (String payload : payloads) {
                published.put(payload, written.get(payload));
                transactionOf.put(payload, payloads.getFirst());
            }
        }

        @Override
        public void committed(List<String> payloads) {
            confirmed.addAll(payloads);
        }

        void go() {
            int steps = 20 + random.nextInt(80);
            for (int i = 0; i < steps; i++) {
                step();
                if (transactions != null) {
                    transact(transactions);
                }
            }
            settle();
            readers.values().forEach(this::check);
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
            Reader reader = readers.get(random.nextBoolean() ? "s1" : "s2");
            if (!writer.connected()) {
                return;
            }
            switch (random.nextInt(15)) {
                case 0, 1, 2 -> publish(1 + random.nextInt(20));
                case 3, 4 -> publishExactlyOnce(1 + random.nextInt(5));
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
                case 12 -> retain();
                case 13 -> writerMoves();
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
            String id = "moving" + count++;
            node.reconnect();
            world.run(30);
            SimulatedLink link = node.link();
            link.up.hold();
            var abandoned = new Client(world, 1);
            abandoned.open(node.sessions, id, node.loops.getFirst(), false, 100_000, null);
            world.run(1);
            abandoned.giveUp();
            Client moved = world.connectedDirectly(id);
            if (random.nextBoolean() && link.node.supports(Op.CONFIRM_OPEN)) {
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
            for (Reader reader : readers.values()) {
                Client returned = world.connectedDirectly(reader.id);
                world.run(200);
                assertThat(returned.got).as("%s after its node was killed", reader.id).isEmpty();
            }
        }

        /** Whoever was sent away because a log failed connects again. */
        private void comeBack() {
            if (!writer.connected()) {
                connectWriter();
            }
            for (Reader reader : readers.values()) {
                if (!reader.client.connected()) {
                    connect(reader);
                }
            }
        }

        private void sendAgain() {
            for (int id : List.copyOf(inFlight.keySet())) {
                if (received.contains(id)) {
                    release(id);
                } else {
                    send(id);
                }
            }
        }

        private void pass() {
            if (random.nextInt(8) == 0) {
                world.run(wide && count % 2 == 0 ? PositionTables.RENEW_MILLIS + 1_000 : 1_200);
            } else {
                world.scheduler.advanceNanos(random.nextInt(4_000_000));
            }
        }

        private String address() {
            return ADDRESSES.get(random.nextInt(ADDRESSES.size()));
        }

        private void publish(int messages) {
            for (int i = 0; i < messages; i++) {
                String payload = "m" + count++;
                int qos = random.nextInt(2);
                published.put(payload, qos);
                String to = address();
                addresses.put(payload, to);
                unanswered.add(payload);
                writer.session()
                        .publish(
                                World.message(to, payload, qos),
                                refusal -> {
                                    unanswered.remove(payload);
                                    if (refusal == null && qos == 1) {
                                        confirmed.add(payload);
                                    }
                                });
            }
        }

        private void retain() {
            int which = random.nextInt(3);
            String address = "r/" + which;
            int qos = which == 0 ? 0 : 1; // an address has one, or QoS 0 goes ahead
            int number = count++;
            published.put("m" + number, qos);
            addresses.put("m" + number, address);
            unanswered.add("m" + number);
            writer.session()
                    .publish(
                            World.message(address, "m" + number, qos, true, -1),
                            refusal -> {
                                unanswered.remove("m" + number);
                                if (refusal == null && qos == 1) {
                                    confirmed.add("m" + number);
                                    retained.put(address, number);
                                }
                            });
        }

        /** Somebody who wants to know how things stand, while they change. */
        private void watch() {
            Client client = world.connected("w" + watchers.size(), true, 0, 1 + random.nextInt(3));
            int qos = random.nextInt(3);
            client.session()
                    .subscribe(
                            List.of(World.subscription("r/#", qos)),
                            _ -> watchedFrom.put(client, qos == 0 ? Integer.MAX_VALUE : count));
            client.full = random.nextInt(4) == 0;
            client.answers = random.nextInt(4) > 0;
            watchers.add(client);
        }

        /** They get what is published after their subscription, and end with what is retained. */
        private void checkWatchers(Map<String, Integer> found) {
            for (Client watcher : watchers) {
                int from = watchedFrom.getOrDefault(watcher, Integer.MAX_VALUE);
                assertThat(watcher.payloads())
                        .as("watched since m%d", from)
                        .containsAll(
                                confirmed.stream()
                                        .filter(
                                                it ->
                                                        addresses.get(it).startsWith("r/")
                                                                && Integer.parseInt(it.substring(1))
                                                                        >= from)
                                        .toList());
                Map<String, Integer> last = new HashMap<>();
                for (Client.Got each : watcher.got) {
                    last.put(each.address(), Integer.parseInt(each.payload().substring(1)));
                }
                found.forEach(
                        (address, number) -> {
                            // A crash may leave a message only in its topic, or only retained. Its
                            // publisher then has no acknowledgement.
                            int newest = Math.max(number, last.getOrDefault(address, -1));
                            boolean interrupted = failedOver && unanswered.contains("m" + newest);

                            boolean atMostOnce = failedOver && address.equals("r/0");
                            if (address.startsWith("r/") && !interrupted && !atMostOnce) {
                                assertThat(last).as("watched").containsEntry(address, number);
                            }
                        });
            }
        }

        private Map<String, Integer> checkRetained() {
            Client late = world.connected("late");
            late.subscribe("r/#", 1);
            late.subscribe("q/#", 1);
            world.run(200);
            Map<String, Integer> found = new HashMap<>();
            for (Client.Got each : late.got) {
                assertThat(each.retained()).isTrue();
                int number = Integer.parseInt(each.payload().substring(1));
                assertThat(found.put(each.address(), number)).isNull();
            }
            retained.forEach(
                    (address, number) ->
                            assertThat(found.getOrDefault(address, -1))
                                    .as("retained message of %s", address)
                                    .isGreaterThanOrEqualTo(number));
            return found;
        }

        private void publishExactlyOnce(int messages) {
            for (int i = 0; i < messages; i++) {
                String payload = "m" + count++;
                published.put(payload, 2);
                int id = 1 + nextIdentifier++ % 40;
                if (inFlight.containsKey(id)) {
                    published.remove(payload);
                    continue;
                }
                boolean retain = random.nextInt(5) == 0;
                String to = retain ? "q/" + random.nextInt(3) : address();
                addresses.put(payload, to);
                inFlight.put(id, to + " " + payload);
                send(id);
            }
        }

        private void send(int id) {
            String[] what = inFlight.get(id).split(" ");
            Client at = writer;
            at.session()
                    .publishExactlyOnce(
                            id,
                            World.message(what[0], what[1], 2, what[0].startsWith("q/"), -1),
                            refusal -> {
                                if (!at.connected()) {
                                    if (refusal != null && failures && world.node != null) {
                                        refusedUnheard.add(what[1]);
                                    }
                                    return; // nobody hears of it
                                }
                                if (refusal == null) {
                                    confirmed.add(what[1]);
                                    if (what[0].startsWith("q/")) {
                                        int number = Integer.parseInt(what[1].substring(1));
                                        retained.merge(what[0], number, Math::max);
                                    }
                                    overTheNetwork(() -> releaseNow(id));
                                } else {
                                    inFlight.remove(id); // told that it failed
                                }
                            });
        }

        private void overTheNetwork(Runnable answer) {
            world.clientScheduler().schedule(answer, random.nextInt(5_000_000));
        }

        private void releaseNow(int id) {
            received.add(id);
            releaseAgain(id);
        }

        private void releaseAgain(int id) {
            if (writer.connected() && received.contains(id)) {
                release(id);
            }
        }

        private void released(int id) {
            received.remove(id);
            inFlight.remove(id);
        }

        private void release(int id) {
            Client at = writer;
            at.session()
                    .release(
                            id,
                            (known, refusal) -> {
                                if (refusal != null) {
                                    overTheNetwork(() -> releaseAgain(id));
                                } else if (at.connected()) {
                                    overTheNetwork(() -> released(id));
                                }
                            });
        }

        private void slow(Reader reader) {
            if (random.nextBoolean()) {
                reader.client.full = true;
            } else {
                reader.client.answers = false;
            }
        }

        private void quick(Reader reader) {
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

        private void reconnect(Reader reader) {
            if (random.nextBoolean()) {
                reader.client.close(End.NORMAL);
                publish(random.nextInt(3));
                world.run(random.nextInt(30));
            }
            connect(reader);
        }

        /** What its old connection could not place yet is not overtaken. */
        private void writerMoves() {
            if (random.nextBoolean()) {
                writer.close(End.ABNORMAL);
            }
            connectWriter();
        }

        private void connectWriter() {
            Client client = world.connect("writer", false, 100_000, 10, null);
            world.run(100);
            world.awaitAnswer(client);
            if (client.connected()) {
                writer = client;
                writer.session().start();
                sendAgain();
            }
        }

        private void connect(Reader reader) {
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

        private static void collect(Reader reader) {
            reader.got.addAll(reader.client.got);
            reader.client.got.clear();
        }

        /** Retained messages change on both sides of it, while a watcher is between two pages. */
        private void failOver() {
            watch();
            watchers.getLast().full = true;
            world.run(random.nextInt(20));
            retainSome();
            repeated.addAll(unanswered);
            failedOver = true;
            world.crash();
            retainSome();
        }

        private void retainSome() {
            for (int i = random.nextInt(12); i > 0 && writer.connected(); i--) {
                retain();
                world.scheduler.advanceNanos(random.nextInt(4_000_000));
            }
        }

        private void crash() {
            if (world.node != null) {
                failOver();
                return;
            }
            world.crash();
            watchers.clear();
            writer = world.connected("writer", false, 100_000, 10);
            assertThat(writer.session().present()).isTrue();
            sendAgain();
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
                watchers.forEach(Run::quick);
            }
            do { // a window of one takes its time over large transactions
                readers.values().forEach(Run::collect);
                world.run(1_000);
            } while (readers.values().stream().anyMatch(it -> !it.client.got.isEmpty()));
            assertThat(inFlight).as("exactly-once publishes all done").isEmpty();
        }

        private void check(Reader reader) {
            List<String> payloads = reader.got.stream().map(Client.Got::payload).toList();
            assertThat(published.keySet())
                    .as("%s invents nothing", reader.id)
                    .containsAll(payloads);
            assertThat(payloads)
                    .as("%s gets all", reader.id)
                    .containsAll(
                            confirmed.stream()
                                    .filter(payload -> reader.wants(addresses.get(payload)))
                                    .toList());
            assertThat(payloads).allMatch(payload -> reader.wants(addresses.get(payload)));
            checkOnce(reader);
            checkOrder(reader);
        }

        private void checkOnce(Reader reader) {
            Map<String, Integer> times = new HashMap<>();
            reader.got.forEach(each -> times.merge(each.payload(), 1, Integer::sum));
            times.forEach(
                    (payload, n) -> {
                        int qos = Math.min(published.get(payload), reader.qos);
                        if (qos != 1) {
                            assertThat(n).as("%s got %s", reader.id, payload).isEqualTo(1);
                        }
                    });
            Set<String> seen = new HashSet<>();
            for (Client.Got each : reader.got) {
                assertThat(
                                seen.add(each.payload())
                                        || each.duplicate()
                                        || repeated.contains(each.payload()))
                        .as("%s got %s again unmarked", reader.id, each)
                        .isTrue();
            }
        }

        private void checkOrder(Reader reader) {
            Map<String, Integer> last = new HashMap<>();
            Set<String> seen = new HashSet<>();
            for (Client.Got each : reader.got) {
                if (each.qos() > 0
                        && published.get(each.payload()) > 0
                        && !refusedUnheard.contains(each.payload())
                        && seen.add(each.payload())) {
                    int number = Integer.parseInt(each.payload().substring(1));
                    String lane =
                            transactionOf.getOrDefault(each.payload(), each.address())
                                    + " "
                                    + published.get(each.payload());
                    assertThat(number)
                            .as("%s at %s", reader.id, lane)
                            .isGreaterThan(last.getOrDefault(lane, -1));
                    last.put(lane, number);
                }
            }
        }
    }
}
