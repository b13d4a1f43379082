// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Publisher;
import io.mortise.spi.broker.Session;
import io.mortise.spi.broker.Sessions.Will;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;

/** What publishers and sessions refuse while their tenant is at its quota of stored bytes. */
class StorageQuotaTest {
    private static final String FULL = "QUOTA_EXCEEDED";

    private final World world = new World(1);
    private final List<String> answers = new ArrayList<>();

    private void answer(@Nullable Refusal refusal) {
        answers.add(refusal == null ? "ok" : refusal.reason().name());
    }

    private Publisher publisher(Principal principal) {
        return world.registry.messages().publisher(principal, "", world.loops.getFirst(), () -> {});
    }

    private Client subscriber() {
        world.topics.add("t", 1);
        world.run(20);
        Client subscriber = world.connectedDirectly("subscriber");
        subscriber.subscribe("t/#", 1);
        return subscriber;
    }

    @Test
    void aPublisherRefusesUntilThereIsRoom() {
        Client subscriber = subscriber();
        Publisher publisher = publisher(Principal.ANONYMOUS);
        Message unanswered = World.message("t/a", "refused", 0);
        world.storageIsFull = true;

        publisher.publish(World.message("t/a", "refused", 1), this::answer);
        publisher.publishAuthorized(World.message("t/a", "refused", 1), this::answer);
        publisher.publish(unanswered, null);
        assertThat(answers).isEmpty();
        world.storageIsFull = false;
        publisher.publish(World.message("t/a", "stored", 1), this::answer);
        world.run(100);

        assertThat(answers).containsExactly(FULL, FULL, "ok");
        assertThat(unanswered.payload().refCnt()).isZero();
        assertThat(subscriber.payloads()).containsExactly("stored");
    }

    @Test
    void deadLettersCheckedMessagesAndWillsAreExempt() {
        Client subscriber = subscriber();
        Client device =
                world.connect("device", true, 0, 10, new Will(World.message("t/a", "will", 1), 0));
        world.run(100);
        Publisher checked = publisher(Principal.ANONYMOUS);
        checked.skipStorageCheck();
        world.storageIsFull = true;

        publisher(Principal.ofBroker(TenantId.DEFAULT))
                .publishAuthorized(World.message("t/a", "dead letter", 1), this::answer);
        checked.publish(World.message("t/a", "checked", 1), this::answer);
        device.session().close(Session.End.ABNORMAL);
        world.run(500);

        assertThat(answers).containsExactly("ok", "ok");
        assertThat(subscriber.payloads())
                .containsExactlyInAnyOrder("dead letter", "checked", "will");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSessionRefusesAllButRetransmissionsAndDeletions(boolean onBrokerNode) {
        if (onBrokerNode) {
            world.withBrokerNode();
        }
        Client subscriber = subscriber();
        Session session = world.connected("device").session();
        session.publishExactlyOnce(1, World.message("t/a", "stored", 2), this::answer);
        world.run(100);
        world.storageIsFull = true;
        world.storageIsFullOnBrokerNode = true;

        session.publish(World.message("t/a", "refused", 0), this::answer);
        session.publishAuthorized(World.message("t/a", "refused", 1), this::answer);
        session.publishExactlyOnce(2, World.message("t/a", "refused", 2), this::answer);
        world.run(100);
        session.publishExactlyOnce(1, World.message("t/a", "stored", 2), this::answer);
        session.publish(World.message("t/a", "", 1, true, -1), this::answer);
        world.run(100);

        assertThat(answers).containsExactly("ok", FULL, FULL, FULL, "ok", "ok");
        assertThat(subscriber.payloads()).containsExactly("stored", "");
    }

    /** The broker node must refuse by itself, because its lanes bypass the active node's check. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eitherNodeRefusesBeforeTheOtherKnows(boolean brokerNodeKnows) {
        world.withBrokerNode();
        Client subscriber = subscriber();
        Session session = world.connected("device").session();
        world.storageIsFull = !brokerNodeKnows;
        world.storageIsFullOnBrokerNode = brokerNodeKnows;

        session.publish(World.message("t/a", "refused", 1), this::answer);
        world.run(100);

        assertThat(answers).containsExactly(FULL);
        assertThat(subscriber.payloads()).isEmpty();
    }
}
