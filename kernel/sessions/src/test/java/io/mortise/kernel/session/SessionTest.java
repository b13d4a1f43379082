// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.spi.broker.Session.End;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;

/** A session over several connections: takeover, resending, expiry. */
class SessionTest {
    private final World world = new World(1);

    @Test
    void aSessionThatComesBackBeforeAMessageIsDurableGetsIt() {
        MemoryPartition partition = world.topics.add("t", 1).partitions().getFirst();
        Client away = world.connected("s", false, 3600, 10);
        away.subscribe("t", 1);
        away.session().close(End.NORMAL);
        Client publisher = world.connected("p");
        publisher.publish("t", "durable", 1);
        world.run(100);
        partition.forceNanos = 1_000_000_000;
        publisher.publish("t", "not yet", 1);
        Client back = world.connected("s", false, 3600, 10);
        world.run(500);
        assertThat(back.payloads()).containsExactly("durable");
        world.run(1_000);
        assertThat(back.payloads()).containsExactly("durable", "not yet");
    }

    @Test
    void aSessionThatRetentionOvertookGoesOnWhereTheLogStarts() {
        MemoryPartition partition = world.topics.add("t", 1).partitions().getFirst();
        Client away = world.connected("s", false, 3600, 10);
        away.subscribe("t", 1);
        away.session().close(End.NORMAL);
        Client publisher = world.connected("p");
        for (int i = 0; i < 5; i++) {
            publisher.publish("t", "" + i, 1);
        }
        world.run(100);
        partition.advanceStart(3, Runnable::run, refusal -> {});
        Client back = world.connected("s", false, 3600, 10);
        world.run(100);
        assertThat(back.payloads()).containsExactly("3", "4");
        assertThat(world.counters.get("mortise_session_overtaken_offsets_total")).isEqualTo(3L);
    }

    @Test
    void anotherConnectionTakesTheSessionOver() {
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            clients.add(world.connect("same", false, 3600, 10, null));
        }
        world.run(300);
        for (Client client : clients.subList(0, 4)) {
            boolean gone = client.closed != null || client.refused != null;
            assertThat(gone).isTrue();
        }
        Client last = clients.getLast();
        assertThat(last.connected()).isTrue();
        assertThat(last.session().present()).isTrue();
    }

    @Test
    void aKeptSessionGetsItsBacklogInOrder() {
        Client first = world.connected("c", false, 3600, 10);
        first.subscribe("t/#", 1);
        Client publisher = world.connected("p");
        publisher.publish("t/a", "0", 1);
        world.run(50);
        first.session().close(End.NORMAL);
        for (int i = 1; i < 100; i++) {
            publisher.publish("t/a", "" + i, 1);
        }
        publisher.publish("t/a", "qos0", 0);
        world.run(100);
        Client second = world.connected("c", false, 3600, 10);
        assertThat(second.session().present()).isTrue();
        world.run(300);
        assertThat(second.payloads()).isEqualTo(World.numbers(1, 100));
    }

    @Test
    void whatIsInFlightIsSentAgainUnderItsIdentifier() {
        Client first = world.connected("c", false, 3600, 10);
        first.answers = false;
        first.subscribe("t", 2);
        Client publisher = world.connected("p");
        publisher.publish("t", "one", 1);
        publisher.publish("t", "two", 2);
        world.run(100);
        assertThat(first.payloads()).containsExactly("one", "two");
        first.session().close(End.ABNORMAL);
        Client second = world.connected("c", false, 3600, 10);
        world.run(100);
        assertThat(second.payloads()).containsExactly("one", "two");
        assertThat(second.got).allMatch(Client.Got::duplicate);
        assertThat(second.got.stream().map(Client.Got::id))
                .isEqualTo(first.got.stream().map(Client.Got::id).toList());
    }

    /** [MQTT-3.10.4-3]: its delivery goes on, and so does what it takes to finish it. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void whatIsInFlightIsSentAgainThoughItIsUnsubscribed(int qos) {
        Client first = world.connected("c", false, 3600, 10);
        first.answers = false;
        first.subscribe("t", qos);
        Client publisher = world.connected("p");
        publisher.publish("t", "one", qos);
        world.run(100);
        first.unsubscribe("t");
        publisher.publish("t", "two", qos);
        first.session().close(End.ABNORMAL);
        Client second = world.connected("c", false, 3600, 10);
        world.run(100);
        assertThat(second.payloads()).containsExactly("one");
        assertThat(second.got).allMatch(Client.Got::duplicate);
    }

    /** MQTT 5.0, 4.9. */
    @Test
    void whatIsSentAgainKeepsToTheNewWindow() {
        Client first = world.connected("c", false, 3600, 10);
        first.answers = false;
        first.subscribe("t", 1);
        Client publisher = world.connected("p");
        for (int i = 0; i < 20; i++) {
            publisher.publish("t", "" + i, 1);
        }
        world.run(100);
        first.session().close(End.ABNORMAL);
        Client second = world.connected("c", false, 3600, 2);
        second.answers = false;
        world.run(100);
        assertThat(second.payloads()).containsExactly("0", "1");
        second.answerOne();
        world.run(100);
        assertThat(second.payloads()).containsExactly("0", "1", "2");
        second.answers = true;
        second.answerAll();
        world.run(100);
        assertThat(second.payloads()).isEqualTo(World.numbers(0, 20));
    }

    @Test
    void cleanStartForgets() {
        Client first = world.connected("c", false, 3600, 10);
        first.subscribe("t", 1);
        first.session().close(End.NORMAL);
        Client second = world.connected("c", true, 3600, 10);
        assertThat(second.session().present()).isFalse();
        Client publisher = world.connected("p");
        publisher.publish("t", "x", 1);
        world.run(100);
        assertThat(second.got).isEmpty();
    }

    @Test
    void aSessionExpires() {
        Client first = world.connected("c", false, 10, 10);
        first.subscribe("t", 1);
        first.session().close(End.NORMAL);
        world.run(9_000);
        Client second = world.connected("c", false, 10, 10);
        assertThat(second.session().present()).isTrue();
        second.session().close(End.NORMAL);
        world.run(11_000);
        Client third = world.connected("c", false, 10, 10);
        assertThat(third.session().present()).isFalse();
    }

    @Test
    void identifiersThatTheReceiverCannotKnowAreNotItsToAcknowledge() {
        world.topics.add("t", 1);
        Client kept = world.connected("c", false, 3600, 10);
        kept.subscribe("t", 2);
        Client publisher = world.connected("p");
        publisher.publish("t", "x", 2);
        for (int i = 0; i < 40; i++) {
            world.scheduler.advanceNanos(100_000);
            for (int id = 1; id < 4 && kept.got.isEmpty(); id++) {
                kept.session().acknowledge(id);
                kept.session().received(id, (known, refusal) -> assertThat(known).isFalse());
            }
        }
        world.run(100);
        assertThat(kept.payloads()).containsExactly("x");
    }
}
