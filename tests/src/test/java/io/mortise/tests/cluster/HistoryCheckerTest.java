// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.History.Guarantee.DELIVERED_IN_ORDER;
import static io.mortise.tests.cluster.History.Guarantee.DELIVERED_LIVE;
import static io.mortise.tests.cluster.History.Guarantee.DELIVERED_ONCE;
import static io.mortise.tests.cluster.History.Guarantee.STORED_IN_ORDER;
import static io.mortise.tests.cluster.History.Guarantee.STORED_ONCE;
import static io.mortise.tests.cluster.History.NONE;
import static io.mortise.tests.cluster.History.Outcome.DONE;
import static io.mortise.tests.cluster.History.Outcome.REFUSED;
import static io.mortise.tests.cluster.History.Outcome.UNKNOWN;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.cluster.History.Delivery;
import io.mortise.tests.cluster.History.Fault;
import io.mortise.tests.cluster.History.Guarantee;
import io.mortise.tests.cluster.History.Outcome;
import io.mortise.tests.cluster.History.Send;
import io.mortise.tests.cluster.History.Stored;
import io.mortise.tests.cluster.HistoryChecker.Rule;
import io.mortise.tests.cluster.HistoryChecker.Violation;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The checker must report each kind of bad history, and accept what the protocols allow. */
class HistoryCheckerTest {
    private final List<Send> sends = new ArrayList<>();
    private final List<Delivery> deliveries = new ArrayList<>();
    private final List<Stored> stored = new ArrayList<>();
    private final List<Fault> faults = new ArrayList<>();
    private long nanos;

    @Test
    void acceptsAHistoryThatKeepsEveryGuarantee() {
        send(DONE, "a");
        send(REFUSED, "b");
        fault("the kill");
        send(DONE, "c");
        storeAndDeliver("a", "c");
        assertThat(check(Guarantee.values())).isEmpty();
    }

    @Test
    void acceptsUnknownOutcomesThatAreAbsentPresentOrLate() {
        send(UNKNOWN, "absent", "present", "late");
        send(DONE, "a");
        storeAndDeliver("present", "a", "late");
        assertThat(check(Guarantee.values())).isEmpty();
    }

    @Test
    void rejectsAHistoryWithoutAcknowledgements() {
        assertThat(rules()).containsExactly(Rule.NOTHING_ACKNOWLEDGED);
        send(UNKNOWN, "a");
        storeAndDeliver("a");
        assertThat(rules()).containsExactly(Rule.NOTHING_ACKNOWLEDGED);
    }

    @Test
    void findsAnAcknowledgedMessageThatIsLost() {
        send(DONE, "a", "b", "c");
        store("a", "c");
        deliver("a");
        assertThat(check())
                .map(Violation::toString)
                .containsExactly(
                        "test: LOST in the topic (1): [b]",
                        "test: LOST at the consumer (2): [b, c]");
        assertThat(HistoryChecker.isDrained(history())).isFalse();
        deliver("b", "c");
        assertThat(HistoryChecker.isDrained(history())).isTrue();
    }

    @Test
    void findsAnInventedMessage() {
        send(DONE, "a");
        storeAndDeliver("a", "x");
        assertThat(rules()).containsExactly(Rule.INVENTED, Rule.INVENTED);
    }

    @Test
    void findsARefusedMessage() {
        send(DONE, "a");
        send(REFUSED, "b");
        storeAndDeliver("a", "b");
        assertThat(rules()).containsExactly(Rule.REFUSED_BUT_PRESENT, Rule.REFUSED_BUT_PRESENT);
    }

    @Test
    void findsADeliveredMessageThatLeftTheTopic() {
        send(DONE, "a");
        send(UNKNOWN, "b");
        store("a");
        deliver("a", "b");
        assertThat(rules()).containsExactly(Rule.DELIVERED_BUT_NOT_STORED);
    }

    @Test
    void findsReorderingWhereOrderIsGuaranteed() {
        send(DONE, "a", "b");
        store("a", "b");
        deliver("b", "a", "b");
        assertThat(rules(STORED_IN_ORDER)).isEmpty();
        assertThat(rules(DELIVERED_IN_ORDER)).containsExactly(Rule.REORDERED);
        stored.clear();
        store("b", "a");
        assertThat(rules(STORED_IN_ORDER)).containsExactly(Rule.REORDERED);
    }

    @Test
    void orderIgnoresRedeliveriesAndOtherPartitions() {
        send(DONE, "a", "b");
        sends.add(new Send("c", 1, NONE, DONE, NONE, ++nanos, ++nanos));
        storeAndDeliver("c", "a", "b", "a");
        assertThat(rules(STORED_IN_ORDER, DELIVERED_IN_ORDER)).isEmpty();
    }

    @Test
    void findsDuplicatesOnlyOnExactlyOncePaths() {
        send(DONE, "a");
        send(UNKNOWN, "b");
        store("a", "b");
        deliver("a", "b", "b");
        assertThat(rules(STORED_ONCE)).isEmpty();
        assertThat(rules(DELIVERED_ONCE)).containsExactly(Rule.DUPLICATED);
        store("a");
        assertThat(rules(STORED_ONCE)).containsExactly(Rule.DUPLICATED);
    }

    @Test
    void findsARecordThatMovedAfterItsAcknowledgement() {
        sends.add(new Send("a", 0, NONE, DONE, 0, ++nanos, ++nanos));
        sends.add(new Send("b", 0, NONE, DONE, 2, ++nanos, ++nanos));
        storeAndDeliver("a", "b");
        assertThat(check())
                .singleElement()
                .asString()
                .contains("OFFSET_CHANGED since the acknowledgement (1)", "value=b");
    }

    @Test
    void findsAnOffsetWhoseRecordChangedAfterADelivery() {
        send(UNKNOWN, "a");
        send(DONE, "b");
        deliverAt("a", 0, false);
        deliverAt("b", 0, false);
        store("b", "a");
        assertThat(rules()).containsExactly(Rule.OFFSET_CHANGED);
    }

    @Test
    void findsARedeliveryAfterAConfirmedSettlement() {
        send(DONE, "a");
        store("a");
        deliverAt("a", 0, false);
        deliverAt("a", 0, true);
        assertThat(rules()).isEmpty();
        deliverAt("a", 0, false);
        assertThat(rules()).containsExactly(Rule.REDELIVERED_AFTER_SETTLEMENT);
    }

    @Test
    void aTransactionWithAnUnknownOutcomeMustBeAbsentOrComplete() {
        send(DONE, "a");
        storeAndDeliver("a");
        sends.add(new Send("left", 0, 7, UNKNOWN, NONE, ++nanos, ++nanos));
        sends.add(new Send("right", 1, 7, UNKNOWN, NONE, ++nanos, ++nanos));
        assertThat(rules()).isEmpty();
        store("left");
        assertThat(rules()).containsExactly(Rule.PARTIAL_TRANSACTION);
        stored.add(new Stored("right", 1, 0));
        assertThat(rules()).isEmpty();
    }

    @Test
    void anAcknowledgementThatWasUnderWayIsNotProgress() {
        long startNanos = ++nanos;
        fault("the kill");
        sends.add(new Send("a", 0, NONE, DONE, NONE, startNanos, ++nanos));
        send(UNKNOWN, "b");
        storeAndDeliver("a");
        assertThat(check(DELIVERED_LIVE))
                .map(Violation::detail)
                .containsExactly(
                        "of the publisher after the kill", "of the consumer after the kill");
    }

    @Test
    void progressMustPrecedeTheNextFault() {
        fault("the first kill");
        fault("the second kill");
        send(DONE, "a");
        fault("the third kill");
        send(DONE, "b");
        storeAndDeliver("a", "b");
        assertThat(check(DELIVERED_LIVE))
                .map(Violation::detail)
                .containsExactly(
                        "of the publisher after the first kill",
                        "of the consumer after the first kill",
                        "of the consumer after the second kill");
    }

    @Test
    void findsReplicasThatDifferInContentOrLength() {
        List<String> expected = List.of("a", "b");
        assertThat(HistoryChecker.compareReplicas("test", expected, List.of("a", "b"))).isEmpty();
        for (List<String> actual :
                List.of(List.of("a"), List.of("a", "x"), List.of("a", "b", "c"))) {
            assertThat(HistoryChecker.compareReplicas("test", expected, actual))
                    .map(Violation::rule)
                    .containsExactly(Rule.REPLICAS_DIFFER);
        }
    }

    private void send(Outcome outcome, String... values) {
        for (String value : values) {
            sends.add(new Send(value, 0, NONE, outcome, NONE, ++nanos, ++nanos));
        }
    }

    private void store(String... values) {
        for (String value : values) {
            stored.add(new Stored(value, 0, stored.size()));
        }
    }

    private void deliver(String... values) {
        for (String value : values) {
            deliverAt(value, NONE, false);
        }
    }

    private void deliverAt(String value, long offset, boolean settled) {
        deliveries.add(new Delivery(value, 0, offset, settled, ++nanos));
    }

    private void storeAndDeliver(String... values) {
        store(values);
        deliver(values);
    }

    private void fault(String description) {
        faults.add(new Fault(description, ++nanos));
    }

    private History history(Guarantee... guarantees) {
        return new History("test", Set.of(guarantees), sends, deliveries, stored);
    }

    private List<Violation> check(Guarantee... guarantees) {
        return HistoryChecker.check(history(guarantees), faults);
    }

    private List<Rule> rules(Guarantee... guarantees) {
        return check(guarantees).stream().map(Violation::rule).toList();
    }
}
