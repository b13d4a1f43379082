// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.ModelTransactions;
import io.mortise.spi.broker.Session.End;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** The publishing client of a model run, with its unfinished QoS 2 exchanges. */
final class SessionModelPublisher {
    private static final List<String> ADDRESSES = List.of("t/a", "t/b", "t/c/d", "u", "/odd");

    private final World world;
    private final Random random;
    private final SessionModelLedger ledger;
    private final boolean failures;

    private final Map<Integer, String> inFlight = new LinkedHashMap<>();
    private final Set<Integer> received = new HashSet<>();

    private Client writer;
    private int nextIdentifier;

    SessionModelPublisher(World world, Random random, SessionModelLedger ledger, boolean failures) {
        this.world = world;
        this.random = random;
        this.ledger = ledger;
        this.failures = failures;
        writer = world.connected("writer", false, 100_000, 10);
    }

    boolean connected() {
        return writer.connected();
    }

    /** Makes watchers search several pages before they reach the addresses that change. */
    void retainPages() {
        for (int i = 0; i < 400; i++) {
            String payload = "m" + ledger.nextNumber();
            ledger.published(payload, "r/-" + i, 0);
            writer.publish(World.message("r/-" + i, payload, 0, true, -1));
        }
        world.run(100);
    }

    /** Batches are larger than any window, so connections end in the middle of them. */
    void transact(ModelTransactions producers) {
        if (random.nextInt(3) == 0) {
            producers.endOne();
            return;
        }
        String address = ADDRESSES.get(random.nextInt(3));
        int qos = random.nextInt(4) == 0 ? 1 : 2;
        List<String> payloads = new ArrayList<>();
        for (int i = random.nextInt(20); i >= 0; i--) {
            payloads.add("m" + ledger.nextNumber());
            ledger.writtenInTransaction(payloads.getLast(), address, qos);
        }
        producers.write(address.substring(2), payloads, qos, world.clock.wallMillis());
    }

    private String address() {
        return ADDRESSES.get(random.nextInt(ADDRESSES.size()));
    }

    void publish(int messages) {
        for (int i = 0; i < messages; i++) {
            String payload = "m" + ledger.nextNumber();
            int qos = random.nextInt(2);
            String to = address();
            ledger.published(payload, to, qos);
            ledger.awaitingAnswer(payload);
            writer.session()
                    .publish(
                            World.message(to, payload, qos),
                            refusal -> {
                                ledger.answered(payload);
                                if (refusal == null && qos == 1) {
                                    ledger.confirmed(payload);
                                }
                            });
        }
    }

    void retain() {
        int which = random.nextInt(3);
        String address = "r/" + which;
        int qos = which == 0 ? 0 : 1; // an address has one, or QoS 0 goes ahead
        int number = ledger.nextNumber();
        ledger.published("m" + number, address, qos);
        ledger.awaitingAnswer("m" + number);
        writer.session()
                .publish(
                        World.message(address, "m" + number, qos, true, -1),
                        refusal -> {
                            ledger.answered("m" + number);
                            if (refusal == null && qos == 1) {
                                ledger.confirmed("m" + number);
                                ledger.retained(address, number);
                            }
                        });
    }

    void retainSome() {
        for (int i = random.nextInt(12); i > 0 && writer.connected(); i--) {
            retain();
            world.scheduler.advanceNanos(random.nextInt(4_000_000));
        }
    }

    void publishExactlyOnce(int messages) {
        for (int i = 0; i < messages; i++) {
            String payload = "m" + ledger.nextNumber();
            int id = 1 + nextIdentifier++ % 40;
            if (inFlight.containsKey(id)) {
                continue;
            }
            boolean retain = random.nextInt(5) == 0;
            String to = retain ? "q/" + random.nextInt(3) : address();
            ledger.published(payload, to, 2);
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
                                    ledger.refusedUnheard(what[1]);
                                }
                                return; // A disconnected client gets no response.
                            }
                            if (refusal == null) {
                                ledger.confirmed(what[1]);
                                if (what[0].startsWith("q/")) {
                                    int number = Integer.parseInt(what[1].substring(1));
                                    ledger.retainedIfNewer(what[0], number);
                                }
                                overTheNetwork(() -> releaseNow(id));
                            } else {
                                inFlight.remove(id); // The client received the refusal.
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

    /** Reconnects the writer. New messages must not overtake those that await an offset. */
    void writerMoves() {
        if (random.nextBoolean()) {
            writer.close(End.ABNORMAL);
        }
        connectWriter();
    }

    void connectWriter() {
        Client client = world.connect("writer", false, 100_000, 10, null);
        world.run(100);
        world.awaitAnswer(client);
        if (client.connected()) {
            writer = client;
            writer.session().start();
            sendAgain();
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

    void resumeAfterCrash() {
        writer = world.connected("writer", false, 100_000, 10);
        assertThat(writer.session().present()).isTrue();
        sendAgain();
    }

    void checkAllCompleted() {
        assertThat(inFlight).as("exactly-once publishes all done").isEmpty();
    }
}
