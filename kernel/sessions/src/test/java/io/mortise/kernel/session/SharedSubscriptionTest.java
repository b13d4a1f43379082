// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Session.End;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Subscription.RetainHandling;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** MQTT 5.0, section 4.8.2. */
@Tag("no-rerun")
class SharedSubscriptionTest {
    private static final String GROUP = "$share/g/t/#";

    private final World world = new World(1);

    private Client member(String id, int qos) {
        Client client = world.connected(id);
        client.subscribe(GROUP, qos);
        assertThat(client.refused).isNull();
        return client;
    }

    private void publish(String... payloads) {
        Client publisher = world.connected("publisher");
        for (String payload : payloads) {
            publisher.publish("t/a", payload, 1);
        }
        world.run(50);
        assertThat(publisher.answered).isEqualTo(payloads.length);
    }

    private static List<String> all(Client... clients) {
        List<String> all = new ArrayList<>();
        for (Client client : clients) {
            all.addAll(client.payloads());
        }
        return all;
    }

    @Test
    void eachMessageGoesToOneMemberAndToEveryOtherSubscriber() {
        Client first = member("a", 1);
        Client second = member("b", 1);
        Client alone = world.connected("c");
        alone.subscribe("t/+", 1);
        publish("1", "2", "3", "4");
        assertThat(all(first, second)).containsExactlyInAnyOrder("1", "2", "3", "4");
        assertThat(first.payloads()).hasSize(2);
        assertThat(alone.payloads()).containsExactly("1", "2", "3", "4");
    }

    @Test
    void whatAMemberLeavesUnacknowledgedGoesToTheOthers() {
        Client first = member("a", 1);
        Client second = member("b", 1);
        first.answers = false;
        publish("1", "2", "3", "4");
        assertThat(first.payloads()).hasSize(2);
        first.close(End.ABNORMAL);
        world.run(50);
        assertThat(second.payloads()).containsExactlyInAnyOrder("1", "2", "3", "4");
        assertThat(second.got).noneMatch(Client.Got::duplicate);
    }

    @Test
    void aWindowThatIsFullIsFilledAgain() {
        Client client = world.connected("a", true, 0, 2);
        client.answers = false;
        client.subscribe(GROUP, 1);
        client.subscribe("u/#", 1);
        Client publisher = world.connected("publisher");
        publisher.publish("u/a", "own", 1);
        world.run(50);
        publish("1", "2", "3", "4");
        assertThat(client.payloads()).containsExactly("own", "1");
        for (int i = 0; i < 5; i++) {
            client.answerAll();
            world.run(50);
        }
        assertThat(client.payloads()).containsExactly("own", "1", "2", "3", "4");
    }

    @Test
    void aReceiverThatIsFullGetsTheRestLater() {
        Client client = member("a", 1);
        client.full = true;
        publish("1", "2");
        assertThat(client.payloads()).isEmpty();
        client.full = false;
        client.session().resume();
        world.run(50);
        assertThat(client.payloads()).containsExactly("1", "2");
    }

    @Test
    void atQos0NothingIsLeftToAcknowledge() {
        Client client = member("a", 0);
        publish("1", "2");
        assertThat(client.got).allMatch(it -> it.qos() == 0 && it.id() == 0);
        client.close(End.ABNORMAL);
        assertThat(member("b", 0).payloads()).isEmpty();
    }

    @Test
    void retainedMessagesAreNotSentToGroups() {
        Client publisher = world.connected("publisher");
        publisher.publish(World.message("t/a", "kept", 1, true, -1));
        world.run(50);
        Client client = member("a", 1);
        world.run(50);
        assertThat(client.payloads()).isEmpty();
        publisher.publish(World.message("t/a", "next", 1, true, -1));
        world.run(50);
        assertThat(client.got).singleElement().matches(it -> !it.retained());
    }

    @Test
    void aGroupGoesWithItsLastMember() {
        Client first = member("a", 1);
        Client second = member("b", 1);
        second.unsubscribe(GROUP);
        first.close(End.NORMAL);
        world.run(50);
        publish("nobody's");
        assertThat(member("c", 1).payloads()).isEmpty();
        world.run(50);
        publish("1");
        assertThat(second.payloads()).isEmpty();
    }

    @Test
    void aKeptSessionKeepsItsGroup() {
        Client client = world.connected("a", false, 3600, 100);
        client.subscribe(GROUP, 1);
        client.answers = false;
        publish("1");
        client.close(End.ABNORMAL);
        world.run(50);
        publish("2");
        world.crash();
        publish("3");
        world.run(100_000); // past the time in which others may come back
        Client again = world.connected("a", false, 3600, 100);
        world.run(50);
        assertThat(again.session().present()).isTrue();
        assertThat(again.payloads()).containsExactly("1", "2", "3");
        again.unsubscribe(GROUP);
        again.answerAll();
        again.close(End.NORMAL);
        publish("nobody's");
        world.run(50);
        assertThat(member("b", 1).payloads()).isEmpty();
    }

    @Test
    void aGroupWaitsAMinuteForThoseThatACrashTook() {
        Client client = member("a", 1);
        client.answers = false;
        publish("1", "2");
        client.answerOne();
        world.run(50);
        world.crash();
        publish("3");
        assertThat(member("b", 1).payloads()).containsExactly("2", "3");
        world.crash();
        world.run(100_000);
        publish("nobody's");
        assertThat(member("c", 1).payloads()).isEmpty();
    }

    @Test
    void aMemberGetsOnlyWhatItMayRead() {
        Client client = member("a", 1);
        world.denied.add("READ t/secret");
        Client publisher = world.connected("publisher");
        publisher.publish("t/secret", "secret", 1);
        publisher.publish("t/a", "open", 1);
        world.run(50);
        assertThat(client.payloads()).containsExactly("open");
        world.run(5_000);
        world.denied.clear();
        world.run(2_000);
        assertThat(client.payloads()).containsExactly("open", "secret");
    }

    @Test
    void newMessagesDoNotOvertakeThoseThatARuleHasMadeReadable() {
        Client worker = world.subscribed("worker", "$share/g/t/#", 1);
        Client publisher = world.connected("publisher");
        world.denied.add("READ t/a");
        publisher.publish("t/a", "first", 1);
        world.run(2_300);
        world.denied.clear();
        publisher.publish("t/a", "second", 1);
        world.run(2_000);
        assertThat(worker.payloads()).containsExactly("first", "second");
    }

    @Test
    void unreadableMessagesBlockNoOthersAndSurviveACrashInOrder() {
        world.topics.add("wide", 4);
        List<String> secrets = new ArrayList<>();
        List<String> open = new ArrayList<>();
        Client worker = world.connected("worker", false, 3600, 3);
        worker.subscribe("$share/g/wide/#", 1);
        for (int name = 0; name < 10; name++) {
            world.denied.add("READ wide/" + name);
        }
        Client publisher = world.connected("publisher");
        for (String number : World.numbers(0, 500)) {
            int name = world.random.nextInt(20);
            (name < 10 ? secrets : open).add(number);
            publisher.publish("wide/" + name, number, 1);
            world.run(name % 7 == 0 ? 50 : 0);
        }
        world.run(15_000);
        assertThat(worker.payloads()).isEqualTo(open);
        world.crash();
        world.denied.clear();
        worker = world.connected("worker", false, 3600, 3);
        world.run(5_000);
        assertThat(worker.payloads()).isEqualTo(secrets);
    }

    @Test
    void subscribingAgainChangesTheQuality() {
        Client client = member("a", 1);
        client.subscribe(
                new Subscription(
                        new AddressFilter(GROUP), 0, false, false, RetainHandling.SEND, 7));
        publish("1");
        assertThat(client.got).singleElement().matches(it -> it.qos() == 0);
    }
}
