// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.broker.Session.End;
import io.mortise.spi.broker.ShareStrategies;
import io.mortise.spi.broker.ShareStrategy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Shared subscriptions at QoS 2 (MQTT 5.0, section 4.8.2). */
@Tag("no-rerun")
class SharedExactlyOnceTest {
    private static final String GROUP = "$share/g/t/#";

    private World world = new World(1);

    private Client member(String id, long expirySeconds) {
        Client client = world.connected(id, false, expirySeconds, 100);
        client.subscribe(GROUP, 2);
        return client;
    }

    private void publish(int qos, String payload) {
        world.connected("publisher").publish("t/a", payload, qos);
        world.run(50);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyMessageIsReceivedOnceWhicheverStepIsInterrupted(boolean crash) {
        for (int steps = 0; steps < 120; steps++) {
            world = new World(steps);
            Client first = member("a", 3600);
            first.full = true;
            publish(2, "1");
            publish(2, "2");
            first.full = false;
            first.session().resume();
            for (int i = 0; i < steps; i++) {
                if (!world.scheduler.runOne()) {
                    world.scheduler.advanceNanos(200_000);
                }
            }
            first.close(End.ABNORMAL);
            if (crash) {
                world.crash();
            }
            Client other = member("b", 3600);
            world.run(100);
            Client again = world.connect("a", false, 3600, 100, null);
            again.held = first.held;
            world.run(50);
            again.session().start();
            world.run(100);
            assertThat(Stream.of(first, other, again).flatMap(it -> it.payloads().stream()))
                    .as("after %d steps", steps)
                    .containsExactlyInAnyOrder("1", "2");
            assertThat(again.held).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1})
    void aSentMessageEndsWithItsSession(long expirySeconds) {
        Client first = member("a", expirySeconds);
        first.answers = false;
        publish(2, "sent");
        Client other = member("b", 0);
        first.close(End.ABNORMAL);
        world.run(2_000);
        publish(2, "later");
        assertThat(first.payloads()).containsExactly("sent");
        assertThat(other.payloads()).containsExactly("later");
    }

    @Test
    void lowerQualitiesDoNotOvertake() {
        Client client = member("a", 3600);
        Client publisher = world.connected("publisher");
        List<String> sent = World.numbers(0, 30);
        sent.forEach(it -> publisher.publish("t/a", it, 2 - Integer.parseInt(it) % 3));
        world.run(500);
        assertThat(client.payloads()).isEqualTo(sent);
    }

    @Test
    void aMessageInFlightIsIndependentOfTheSessionsSubscriptions() {
        Client first = member("a", 3600);
        first.answers = false;
        first.subscribe("t/#", 1);
        Client other = member("b", 3600);
        other.close(End.NORMAL);
        first.close(End.NORMAL);
        publish(2, "x".repeat(10_000));
        Client second = world.connected("a", false, 3600, 100);
        second.answers = false;
        world.run(100);
        second.unsubscribe(GROUP);
        world.crash();
        Client third = world.connected("a", false, 3600, 100);
        world.run(100);
        assertThat(third.got).extracting(Client.Got::qos).containsExactlyInAnyOrder(1, 2);
        assertThat(third.got).noneMatch(Client.Got::retained);
    }

    @Test
    void aStickyGroupWaitsForItsBusyMember() {
        Client first = sticky("a");
        Client second = sticky("b");
        first.answers = false;
        World.numbers(0, 4).forEach(it -> publish(1, it));
        first.answerOne();
        world.run(50);
        assertThat(first.payloads()).containsExactly("0", "1");
        assertThat(second.payloads()).isEmpty();
        first.close(End.ABNORMAL);
        world.run(100);
        assertThat(second.payloads()).containsExactly("1", "2", "3");
    }

    private Client sticky(String id) {
        Client client = world.connect(id, true, 0, 1, null);
        world.run(50);
        client.session().useStrategies(new ShareStrategies(ShareStrategy.STICKY, Map.of()));
        client.session().start();
        client.subscribe(GROUP, 1);
        return client;
    }
}
