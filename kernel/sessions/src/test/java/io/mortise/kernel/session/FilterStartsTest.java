// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.broker.Session.End;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;

/** A second filter gets no message from before its subscription, and the first one misses none. */
@ParameterizedClass
@CsvSource({
    "t/one, t/two, 1",
    "t/one, t/#, 2",
    "+/one, t/two, 1",
    "t/one, +/two, 2",
    "+/one, +/two, 1"
})
@Tag("no-rerun")
class FilterStartsTest {
    private static final int COUNT = 20;

    private final World world = new World(1);
    private final String first;
    private final String second;
    private final int qos;

    FilterStartsTest(String first, String second, int qos) {
        this.first = first;
        this.second = second;
        this.qos = qos;
    }

    @BeforeEach
    void createTopics() {
        world.topics.add("t", 1);
        world.topics.add("other", PositionSaver.MAX_PARTITIONS_WITHOUT_TABLE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whileConnected(boolean persistent) {
        Client client = subscribeWhileBehind(connect(persistent));
        client.full = false;
        client.session().resume();
        assertBacklogAndNew(client);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void afterACrash(boolean disconnected) {
        Client client = subscribeWhileBehind(connect(true));
        if (disconnected) {
            client.close(End.NORMAL);
            world.run(100);
        }
        world.crash();
        Client returned = connect(true);
        assertBacklogAndNew(returned);
        returned.close(End.NORMAL);
        world.run(100);
        boolean forgotten = world.registry.log().with("default/s", it -> it.filterStarts.isEmpty());
        assertThat(forgotten).isTrue();
    }

    @Test
    void afterACrashWithAnOutdatedPosition() {
        Client client = connect(true);
        client.subscribe(first, qos);
        publish("t/two", "old");
        client.subscribe(second, qos);
        world.crash();
        publish("t/two", "new");
        Client returned = connect(true);
        world.run(1_000);
        assertThat(returned.payloads()).containsExactly("new");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFilterInheritsTheBacklogOfOneThatItReplaces(boolean returning) {
        Client client = subscribeWhileBehind(connect(true));
        client.subscribe("t/+", qos);
        client.unsubscribe(first);
        if (returning) {
            client.close(End.NORMAL);
            client = connect(true);
        }
        client.full = false;
        client.session().resume();
        assertBacklogAndNew(client);
    }

    private Client connect(boolean persistent) {
        return world.connected("s", false, persistent ? 3600 : 0, 5);
    }

    private Client subscribeWhileBehind(Client client) {
        client.subscribe(first, qos);
        client.full = true;
        for (String number : World.numbers(0, COUNT)) {
            publish("t/one", number);
            publish("t/two", "old");
        }
        client.subscribe(second, qos);
        publish("t/two", "new");
        return client;
    }

    private void publish(String address, String payload) {
        world.connected("p").publish(address, payload, qos);
        world.run(20);
    }

    private void assertBacklogAndNew(Client client) {
        world.run(2_000);
        List<String> expected = new ArrayList<>(World.numbers(0, COUNT));
        expected.add("new");
        assertThat(client.payloads()).isEqualTo(expected);
    }
}
