// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.History.NONE;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;

import io.mortise.tests.cluster.History.Delivery;
import io.mortise.tests.cluster.History.Fault;
import io.mortise.tests.cluster.History.Guarantee;
import io.mortise.tests.cluster.History.Outcome;
import io.mortise.tests.cluster.History.Send;
import io.mortise.tests.cluster.History.Stored;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the violations in a {@link History}. It uses no clock and no I/O.
 *
 * <p>A message with an unknown outcome may be present or absent, and may be out of order. Once a
 * consumer has received it, however, it must stay in the topic.
 */
final class HistoryChecker {
    private static final int MAX_EXAMPLES = 10;

    enum Rule {
        NOTHING_ACKNOWLEDGED,
        LOST,
        INVENTED,
        REFUSED_BUT_PRESENT,
        REORDERED,
        DUPLICATED,
        DELIVERED_BUT_NOT_STORED,
        OFFSET_CHANGED,
        REDELIVERED_AFTER_SETTLEMENT,
        PARTIAL_TRANSACTION,
        NO_PROGRESS,
        REPLICAS_DIFFER
    }

    record Violation(String history, Rule rule, String detail) {
        @Override
        public String toString() {
            return history + ": " + rule + " " + detail;
        }
    }

    private record Position(int partition, long offset) {}

    private final History history;
    private final Map<String, Send> sendsByValue = new HashMap<>();
    private final List<Violation> violations = new ArrayList<>();

    private HistoryChecker(History history) {
        this.history = history;
        history.sends().forEach(send -> sendsByValue.put(send.value(), send));
    }

    /**
     * Returns the violations in a complete history.
     *
     * @param faults in the order of their times
     */
    static List<Violation> check(History history, List<Fault> faults) {
        var checker = new HistoryChecker(history);
        checker.checkAll(faults);
        return List.copyOf(checker.violations);
    }

    private void checkAll(List<Fault> faults) {
        if (acknowledged(history).findAny().isEmpty()) {
            report(Rule.NOTHING_ACKNOWLEDGED, "in " + history.sends().size() + " sends");
        }
        List<String> stored = history.stored().stream().map(Stored::value).toList();
        List<String> delivered = history.deliveries().stream().map(Delivery::value).toList();
        checkMessages("in the topic", stored, Guarantee.STORED_IN_ORDER, Guarantee.STORED_ONCE);
        checkMessages(
                "at the consumer",
                delivered,
                Guarantee.DELIVERED_IN_ORDER,
                Guarantee.DELIVERED_ONCE);
        Set<String> storedValues = Set.copyOf(stored);
        report(
                Rule.DELIVERED_BUT_NOT_STORED,
                "at the consumer",
                delivered.stream().filter(value -> !storedValues.contains(value)));
        checkOffsets();
        checkSettlements();
        checkTransactions(storedValues);
        checkProgress(faults);
    }

    private void checkMessages(String where, List<String> values, Guarantee order, Guarantee once) {
        Set<String> present = Set.copyOf(values);
        report(
                Rule.LOST,
                where,
                acknowledged(history).map(Send::value).filter(value -> !present.contains(value)));
        report(
                Rule.INVENTED,
                where,
                values.stream().filter(value -> !sendsByValue.containsKey(value)));
        report(
                Rule.REFUSED_BUT_PRESENT,
                where,
                history.sends().stream()
                        .filter(send -> send.outcome() == Outcome.REFUSED)
                        .map(Send::value)
                        .filter(present::contains));
        if (history.guarantees().contains(order)) {
            checkOrder(where, values);
        }
        if (history.guarantees().contains(once)) {
            Set<String> seen = new HashSet<>();
            report(Rule.DUPLICATED, where, values.stream().filter(value -> !seen.add(value)));
        }
    }

    private void checkOrder(String where, List<String> values) {
        Map<String, Integer> firstIndex = new HashMap<>();
        for (int i = 0; i < values.size(); i++) {
            firstIndex.putIfAbsent(values.get(i), i);
        }
        Map<Integer, Integer> previousIndexByPartition = new HashMap<>();
        List<String> reordered = new ArrayList<>();
        for (Send send : acknowledged(history).toList()) {
            Integer index = firstIndex.get(send.value());
            if (index != null) {
                Integer previous = previousIndexByPartition.put(send.partition(), index);
                if (previous != null && index < previous) {
                    reordered.add(send.value() + " before " + values.get(previous));
                }
            }
        }
        report(Rule.REORDERED, where, reordered.stream());
    }

    /** Every offset that a client observed must hold the same record at the end. */
    private void checkOffsets() {
        Set<Stored> stored = Set.copyOf(history.stored());
        report(
                Rule.OFFSET_CHANGED,
                "since the acknowledgement",
                acknowledged(history)
                        .map(send -> new Stored(send.value(), send.partition(), send.offset()))
                        .filter(record -> record.offset() != NONE && !stored.contains(record)));
        report(
                Rule.OFFSET_CHANGED,
                "since the delivery",
                history.deliveries().stream()
                        .map(it -> new Stored(it.value(), it.partition(), it.offset()))
                        .filter(record -> record.offset() != NONE && !stored.contains(record)));
    }

    private void checkSettlements() {
        Set<Position> settled = new HashSet<>();
        List<String> repeated = new ArrayList<>();
        for (Delivery delivery : history.deliveries()) {
            var position = new Position(delivery.partition(), delivery.offset());
            if (settled.contains(position)) {
                repeated.add(delivery.value());
            }
            if (delivery.settled()) {
                settled.add(position);
            }
        }
        report(Rule.REDELIVERED_AFTER_SETTLEMENT, "at the consumer", repeated.stream());
    }

    private void checkTransactions(Set<String> stored) {
        Map<Integer, List<Send>> transactions =
                history.sends().stream()
                        .filter(send -> send.transaction() != NONE)
                        .collect(groupingBy(Send::transaction));
        report(
                Rule.PARTIAL_TRANSACTION,
                "in the topic",
                transactions.values().stream()
                        .map(sends -> sends.stream().map(Send::value).toList())
                        .filter(values -> values.stream().anyMatch(stored::contains))
                        .filter(values -> !stored.containsAll(values)));
    }

    private void checkProgress(List<Fault> faults) {
        for (int i = 0; i < faults.size(); i++) {
            Fault fault = faults.get(i);
            long nextNanos = i + 1 < faults.size() ? faults.get(i + 1).nanos() : Long.MAX_VALUE;
            if (nextAcknowledgementNanos(history, fault).orElse(Long.MAX_VALUE) >= nextNanos) {
                report(Rule.NO_PROGRESS, "of the publisher after " + fault.description());
            }
            if (history.guarantees().contains(Guarantee.DELIVERED_LIVE)
                    && nextDeliveryNanos(history, fault).orElse(Long.MAX_VALUE) >= nextNanos) {
                report(Rule.NO_PROGRESS, "of the consumer after " + fault.description());
            }
        }
    }

    /**
     * Returns the time of the first acknowledgement of a message that was sent after the fault.
     * Earlier messages do not count, because their acknowledgements may have been under way.
     */
    static OptionalLong nextAcknowledgementNanos(History history, Fault fault) {
        return acknowledged(history)
                .filter(send -> send.startNanos() > fault.nanos())
                .mapToLong(Send::endNanos)
                .min();
    }

    /** Returns the time of the first delivery of a message that was sent after the fault. */
    static OptionalLong nextDeliveryNanos(History history, Fault fault) {
        Set<String> later =
                history.sends().stream()
                        .filter(send -> send.startNanos() > fault.nanos())
                        .map(Send::value)
                        .collect(toSet());
        return history.deliveries().stream()
                .filter(delivery -> later.contains(delivery.value()))
                .mapToLong(Delivery::nanos)
                .min();
    }

    /** Returns true if the consumer has received every acknowledged message. */
    static boolean isDrained(History history) {
        Set<String> delivered = history.deliveries().stream().map(Delivery::value).collect(toSet());
        return acknowledged(history).map(Send::value).allMatch(delivered::contains);
    }

    /** Compares what two nodes served of one partition, and reports the first difference. */
    static List<Violation> compareReplicas(String name, List<?> expected, List<?> actual) {
        for (int i = 0; i < Math.max(expected.size(), actual.size()); i++) {
            Object left = i < expected.size() ? expected.get(i) : "nothing";
            Object right = i < actual.size() ? actual.get(i) : "nothing";
            if (!left.equals(right)) {
                String detail = "expected " + left + ", but read " + right;
                return List.of(new Violation(name, Rule.REPLICAS_DIFFER, detail));
            }
        }
        return List.of();
    }

    static Stream<Send> acknowledged(History history) {
        return history.sends().stream().filter(send -> send.outcome() == Outcome.DONE);
    }

    private void report(Rule rule, String where, Stream<?> offenders) {
        List<?> all = offenders.toList();
        if (!all.isEmpty()) {
            List<?> examples = all.subList(0, Math.min(all.size(), MAX_EXAMPLES));
            report(rule, where + " (" + all.size() + "): " + examples);
        }
    }

    private void report(Rule rule, String detail) {
        violations.add(new Violation(history.name(), rule, detail));
    }
}
