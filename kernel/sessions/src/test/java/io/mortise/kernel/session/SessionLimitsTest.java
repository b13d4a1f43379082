// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Session.End;
import io.mortise.spi.broker.Sessions.Will;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The limits on what one client can make grow. */
class SessionLimitsTest {
    private final World world = new World(1);

    @Test
    void subscriptionsEndAtTheLimitOfASession() {
        Client client = world.connected("s");
        List<@Nullable Refusal> answers = new ArrayList<>();
        client.session()
                .subscribe(
                        IntStream.rangeClosed(0, Subscribing.MAX_SUBSCRIPTIONS)
                                .mapToObj(i -> World.subscription("t/" + i, 1))
                                .toList(),
                        answers::addAll);
        world.run(50);
        assertThat(answers.removeLast().reason()).isEqualTo(Reason.QUOTA_EXCEEDED);
        assertThat(answers).hasSize(Subscribing.MAX_SUBSCRIPTIONS).containsOnlyNulls();

        client.unsubscribe("t/0");
        client.subscribe("t/other", 1);
        world.connected("p").publish("t/other", "x", 1);
        world.run(100);
        assertThat(client.payloads()).containsExactly("x");
    }

    @Test
    void withLowMemoryACleanSessionGetsAFewShortFilters() {
        world.memoryIsLow = true;
        Client client = world.subscribed("s", "t/" + "x".repeat(300), 1);
        assertThat(client.refusedFor()).isEqualTo(Reason.QUOTA_EXCEEDED);
        for (int i = 0; i < 16; i++) {
            client.subscribe("t/" + i, 1);
            assertThat(client.refused).isNull();
        }
        client.subscribe("t/16", 1);
        assertThat(client.refusedFor()).isEqualTo(Reason.QUOTA_EXCEEDED);
    }

    @Test
    void withLowMemoryOnlySmallWillsAreAccepted() {
        world.memoryIsLow = true;
        Client small =
                world.connect("small", true, 0, 1, new Will(World.message("w", "gone", 1), 0));
        Client large =
                world.connect(
                        "large", true, 0, 1, new Will(World.message("w", "x".repeat(2_000), 1), 0));
        world.run(50);
        assertThat(small.connected()).isTrue();
        assertThat(large.refusedFor()).isEqualTo(Reason.QUOTA_EXCEEDED);
    }

    @Test
    void withLowMemoryClearingAnUnknownAddressIsRefused() {
        Client publisher = world.connected("p");
        world.memoryIsLow = true;
        publisher.publish(World.message("t/unknown", "", 1, true, -1));
        world.run(50);
        assertThat(publisher.refusedFor()).isEqualTo(Reason.QUOTA_EXCEEDED);
    }

    @Test
    void aPublisherOfRetainedMessagesWaitsUntilTheirCopiesAreDurable() {
        Client publisher = world.connected("p");
        publisher.publish("t/first", "creates the topic", 1);
        world.run(50);
        int sent = 0;
        while (publisher.session().publishable() && sent < 100) {
            publisher.publish(World.message("t/" + sent++, "x".repeat(100_000), 0, true, -1));
        }
        assertThat(sent).isEqualTo(21);
        world.run(100);
        assertThat(publisher.session().publishable()).isTrue();
        assertThat(publisher.answered).isEqualTo(1 + sent);
    }

    @Test
    void sessionsOverManyPartitionsResumeInTurns() {
        int atOnce = 32;
        List<Client> clients = returnTogether(atOnce, 3 * atOnce);
        assertThat(clients).filteredOn(Client::connected).hasSize(atOnce);

        clients.stream().filter(Client::connected).forEach(client -> client.session().start());
        world.run(100);
        assertThat(clients).filteredOn(Client::connected).hasSize(2 * atOnce);

        world.run(3_000);
        assertThat(clients).as("the turns of slow clients have ended").allMatch(Client::connected);
    }

    @Test
    void withLowMemoryASessionIsRefusedIfItsTurnDoesNotCome() {
        List<Client> clients = returnTogether(32, 33);
        world.memoryIsLow = true;
        world.run(9_000);
        assertThat(clients.getLast().refusedFor()).isEqualTo(Reason.BUSY);

        clients.getFirst().close(End.NORMAL);
        assertThat(world.connected("s32", false, 3600, 1).session().present()).isTrue();
    }

    /** Reconnects sessions with messages in every partition, without starting their delivery. */
    private List<Client> returnTogether(int atOnce, int sessions) {
        for (int i = 0; i < sessions; i++) {
            Client client = world.connected("s" + i, false, 3600, 1);
            client.subscribe("+/+", 1);
            client.close(End.NORMAL);
        }
        world.topics.add("t", ResumeThrottle.MAX_PARTITIONS / atOnce);
        world.run(100);
        Client publisher = world.connected("p");
        for (int i = 0; i < 10_000; i++) {
            publisher.publish("t/" + i, "", 0);
        }
        world.run(100);
        List<Client> clients =
                IntStream.range(0, sessions)
                        .mapToObj(i -> world.connect("s" + i, false, 3600, 1, null))
                        .toList();
        world.run(100);
        return clients;
    }
}
