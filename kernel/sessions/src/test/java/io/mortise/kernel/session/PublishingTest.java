// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.spi.Reason;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;

/** Where a session's messages go, and which are refused. */
class PublishingTest {
    private final World world = new World(1);
    private final Client publisher = world.connected("p");

    @Test
    void reservedAddressesAreLiveOnlyAndHiddenFromWildcards() {
        Client exact = world.subscribed("exact", "$delayed/#", 1);
        Client wild = world.subscribed("wild", "#", 1);
        publisher.publish("$delayed/a", "live", 0);
        world.run(100);
        assertThat(exact.payloads()).containsExactly("live");
        assertThat(wild.payloads()).isEmpty();
        assertThat(publisher.answered).isEqualTo(1);
    }

    @Test
    void theRulesApplyToTheRealAddressOfADelayedMessage() {
        world.denied.add("WRITE t/secret");
        world.denied.add("WRITE $delayed/5/t/open");
        publisher.publish("$delayed/5/t/secret", "x", 1);
        world.run(100);
        assertThat(publisher.refusedFor()).isEqualTo(Reason.NOT_AUTHORIZED);
        publisher.publish("$delayed/5/t/open", "x", 1);
        world.run(100);
        assertThat(publisher.answered).isEqualTo(2);
        assertThat(publisher.refused).isNull();
    }

    /** Nobody who is away would get it. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void whatIsLiveOnlyIsNotAcknowledged(int qos) {
        Client subscriber = world.subscribed("s", "$delayed/#", 1);
        publisher.publish("$delayed/a", "promised", qos);
        world.run(100);
        assertThat(publisher.refusedFor()).isEqualTo(Reason.INVALID_REQUEST);
        assertThat(subscriber.got).isEmpty();
    }

    @Test
    void dollarAddressAtQos0NeedsNoPermissionToCreateTheCatchAll() {
        world.denied.add("CREATE mqtt");
        Client subscriber = world.subscribed("s", "$x/#", 1);
        publisher.publish("$x/a", "live", 0);
        publisher.publish("$x/a", "promised", 1);
        world.run(100);
        assertThat(subscriber.payloads()).containsExactly("live");
        assertThat(publisher.refusedFor()).isEqualTo(Reason.NOT_AUTHORIZED);
    }

    @Test
    void namesThatAreNoTopicsGoToTheCatchAll() {
        Client subscriber = world.subscribed("s", "#", 1);
        publisher.publish("a.b/x", "first", 1);
        world.run(50);
        for (String address : List.of("/lead", "mit leer/x", "a_b/x", "mqtt/x", "mqtt")) {
            publisher.publish(address, address, 1);
        }
        world.run(100);
        assertThat(world.topics.named("a_b")).isNull();
        assertThat(world.topics.named("mqtt")).isNotNull();
        assertThat(subscriber.got.stream().map(Client.Got::address))
                .containsExactlyInAnyOrder(
                        "a.b/x", "/lead", "mit leer/x", "a_b/x", "mqtt/x", "mqtt");
    }

    @Test
    void pastTheBoundOnTopicsTheCatchAllTakesThem() {
        world.topics.add("mqtt", 4);
        world.topics.mostTopics = world.topics.every().size();
        Client subscriber = world.subscribed("s", "new/#", 1);
        publisher.publish("new/a", "x", 1);
        world.run(100);
        assertThat(subscriber.payloads()).containsExactly("x");
        assertThat(world.topics.named("new")).isNull();
    }

    @Test
    void internalTopicsAreRefused() {
        publisher.publish("__mortise_sessions/x", "x", 1);
        world.run(50);
        assertThat(publisher.refusedFor()).isEqualTo(Reason.NOT_AUTHORIZED);
    }

    @Test
    void deniedAddressesAreNeitherWrittenNorRead() {
        world.denied.add("WRITE t/secret");
        world.denied.add("READ t/hidden");
        Client subscriber = world.subscribed("s", "t/#", 1);
        publisher.publish("t/hidden", "hidden", 1);
        publisher.publish("t/open", "open", 1);
        world.run(50);
        assertThat(publisher.refused).isNull();
        publisher.publish("t/secret", "secret", 1);
        world.run(50);
        assertThat(publisher.refusedFor()).isEqualTo(Reason.NOT_AUTHORIZED);
        assertThat(subscriber.payloads()).containsExactly("open");
        subscriber.subscribe("t/hidden", 1);
        assertThat(subscriber.refusedFor()).isEqualTo(Reason.NOT_AUTHORIZED);
    }

    /** Nor does it open the address for what comes after it. */
    @Test
    void whatAProtocolHasJudgedIsNotJudgedAgain() {
        world.denied.add("WRITE t/own");
        List<Boolean> taken = new ArrayList<>();
        publisher
                .session()
                .publishAuthorized(
                        World.message("t/own", "x", 1), refusal -> taken.add(refusal == null));
        world.run(50);
        assertThat(taken).containsExactly(true);
        publisher.publish("t/own", "y", 1);
        world.run(50);
        assertThat(publisher.refusedFor()).isEqualTo(Reason.NOT_AUTHORIZED);
    }

    @Test
    void publishesWaitForTheirTopicWithoutHoldingUpOthers() {
        world.topics.add("old", 1);
        Client subscriber = world.subscribed("s", "#", 1);
        Client other = world.connected("other");
        publisher.publish("new/a", "1", 1);
        publisher.publish("new/a", "2", 1);
        publisher.publish("old", "3", 1);
        other.publish("old", "other", 1);
        assertThat(publisher.session().publishable()).isFalse();
        world.run(100);
        assertThat(subscriber.payloads()).containsExactly("other", "1", "2", "3");
        assertThat(publisher.session().publishable()).isTrue();
        assertThat(publisher.publishable).isEqualTo(1);
    }

    @Test
    void whatCannotBeCreatedIsRefusedOnceAndTriedAgain() {
        world.topics.add("old", 1);
        Client subscriber = world.subscribed("s", "#", 1);
        world.topics.refusing = Reason.METADATA_UNAVAILABLE;
        publisher.publish("old", "1", 1);
        publisher.publish("new/a", "2", 1);
        publisher.publish("new/b", "3", 1);
        world.run(100);
        assertThat(publisher.answered).isEqualTo(3);
        assertThat(publisher.refusedFor()).isEqualTo(Reason.METADATA_UNAVAILABLE);
        assertThat(publisher.session().publishable()).isTrue();
        world.topics.refusing = null;
        publisher.publish("new/a", "4", 1);
        world.run(100);
        assertThat(subscriber.payloads()).containsExactly("1", "4");
    }

    @Test
    void whoMayNotCreateTheCatchAllDoesNotSpoilItForOthers() {
        world.topics.mostTopics = world.topics.every().size();
        world.denied.add("CREATE mqtt");
        publisher.publish("new/a", "1", 1);
        world.run(100);
        assertThat(publisher.refusedFor()).isEqualTo(Reason.NOT_AUTHORIZED);
        world.denied.clear();
        world.topics.mostTopics++;
        publisher.publish("new/a", "2", 1);
        world.run(100);
        assertThat(publisher.refused).isNull();
    }

    /** The rules may change while the topic is made. */
    @Test
    void whatWaitedForItsTopicIsJudgedByTheRulesAsTheyAreThen() {
        publisher.publish("new/a", "1", 1);
        world.denied.add("WRITE new/a");
        world.run(100);
        assertThat(publisher.refusedFor()).isEqualTo(Reason.NOT_AUTHORIZED);
        assertThat(publisher.session().publishable()).isTrue();
    }

    @Test
    void aFullPartitionHoldsPublishersUpAndLosesNothing() {
        MemoryPartition partition = world.topics.add("t", 1).partitions().getFirst();
        Client subscriber = world.subscribed("s", "t", 1);
        partition.full = true;
        for (int i = 0; i < 10; i++) {
            publisher.publish("t", "" + i, 1);
            world.run(5);
        }
        assertThat(publisher.session().publishable()).isFalse();
        partition.makeRoom();
        world.run(100);
        assertThat(publisher.session().publishable()).isTrue();
        assertThat(publisher.answered).isEqualTo(10);
        assertThat(subscriber.payloads()).isEqualTo(World.numbers(0, 10));
    }

    @Test
    void aRepeatedExactlyOncePublishIsOne() {
        Client subscriber = world.subscribed("s", "t", 0);
        int[] answers = new int[1];
        for (int i = 0; i < 3; i++) {
            publisher
                    .session()
                    .publishExactlyOnce(7, World.message("t", "once", 2), refusal -> answers[0]++);
        }
        world.run(100);
        assertThat(answers[0]).isEqualTo(3);
        assertThat(subscriber.payloads()).containsExactly("once");
        publisher.session().release(7, (known, refusal) -> assertThat(known).isTrue());
        world.run(50);
        publisher.session().publishExactlyOnce(7, World.message("t", "again", 2), refusal -> {});
        publisher.session().release(9, (known, refusal) -> assertThat(known).isFalse());
        world.run(100);
        assertThat(subscriber.payloads()).containsExactly("once", "again");
    }
}
