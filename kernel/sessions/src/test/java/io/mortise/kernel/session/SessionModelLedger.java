// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.ModelTransactions;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Records what a model run has published and confirmed, and checks deliveries against it. */
final class SessionModelLedger implements ModelTransactions.Outcome {
    private final Map<String, Integer> published = new HashMap<>();
    private final Map<String, String> addresses = new HashMap<>();
    private final Set<String> confirmed = new HashSet<>();
    private final Map<String, Integer> retained = new HashMap<>();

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

    private boolean failedOver;
    private int count;

    /** Returns a number that is greater than that of every earlier message. */
    int nextNumber() {
        return count++;
    }

    int count() {
        return count;
    }

    void published(String payload, String address, int qos) {
        published.put(payload, qos);
        addresses.put(payload, address);
    }

    void writtenInTransaction(String payload, String address, int qos) {
        written.put(payload, qos);
        addresses.put(payload, address);
    }

    void awaitingAnswer(String payload) {
        unanswered.add(payload);
    }

    void answered(String payload) {
        unanswered.remove(payload);
    }

    void confirmed(String payload) {
        confirmed.add(payload);
    }

    void refusedUnheard(String payload) {
        refusedUnheard.add(payload);
    }

    void retained(String address, int number) {
        retained.put(address, number);
    }

    void retainedIfNewer(String address, int number) {
        retained.merge(address, number, Math::max);
    }

    void failedOver() {
        repeated.addAll(unanswered);
        failedOver = true;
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

    /**
     * Checks that a watcher got the confirmed messages numbered {@code from} or higher, and ended
     * with the retained messages in {@code found}.
     */
    void checkWatcher(Client watcher, int from, Map<String, Integer> found) {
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

    /** Checks the retained messages of a new subscriber, and returns their numbers by address. */
    Map<String, Integer> checkRetained(Client late) {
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

    void check(SessionModelReader reader) {
        List<String> payloads = reader.got.stream().map(Client.Got::payload).toList();
        assertThat(published.keySet()).as("%s invents nothing", reader.id).containsAll(payloads);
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

    private void checkOnce(SessionModelReader reader) {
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

    private void checkOrder(SessionModelReader reader) {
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
