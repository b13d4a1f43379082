// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.ConnectionBlocked;
import io.mortise.protocol.amqp.codec.method.ConnectionUnblocked;
import io.mortise.spi.Registration;

import org.junit.jupiter.api.Test;

/** Two connections that share a pool of 25 MB. */
class ConnectionMemoryTest {
    private static final int LARGE = 10 << 20;

    private final TestBudget budget = new TestBudget(25 << 20);
    private final Usage usage = TestClient.usage(budget);
    private final TestClient ann = new TestClient(usage, "connection.blocked");
    private final TestClient bob = new TestClient(usage, "connection.blocked");

    private static ClientChannel begin(TestClient client, int number, int bytes) {
        ClientChannel channel = client.channel(number);
        channel.incoming().begin(bytes);
        return channel;
    }

    @Test
    void aPublisherWaitsForMemoryAndIsToldSo() {
        ClientChannel first = begin(ann, 1, 2 * LARGE);
        begin(bob, 1, LARGE);
        assertThat(bob.isRead()).isFalse();
        assertThat(bob.connection().accepts()).isFalse();
        bob.seconds(40);
        assertThat(bob.received()).contains(new ConnectionBlocked("low on memory"));

        first.closed();
        assertThat(bob.received()).contains(new ConnectionUnblocked());
        assertThat(bob.isRead()).isTrue();
    }

    @Test
    void smallMessagesDoNotWait() {
        begin(ann, 1, 2 * LARGE);
        begin(new TestClient(usage), 1, LARGE);
        ClientChannel channel = bob.channel(1);
        for (int i = 0; i < 100; i++) {
            channel.incoming().begin(100_000);
            assertThat(bob.isRead()).isTrue();
            channel.incoming().release();
        }
    }

    @Test
    void connectionsThatEachNeedMoreTakeTurnsInsteadOfWaitingForEachOther() {
        ClientChannel annFirst = begin(ann, 1, LARGE);
        ClientChannel bobFirst = bob.channel(1);
        bobFirst.incoming().begin(LARGE);
        Registration inTransaction = bobFirst.incoming().keep();
        ClientChannel annSecond = begin(ann, 2, 2 * LARGE);
        bobFirst.incoming().begin(2 * LARGE);
        assertThat(ann.isRead()).isTrue();
        assertThat(bob.isRead()).isFalse();

        annSecond.closed();
        bob.received();
        assertThat(bob.isRead()).isTrue();
        annFirst.closed();
        bobFirst.closed();
        inTransaction.close();
        assertThat(budget.usedBytes).isZero();
    }

    @Test
    void aConnectionPassesTheOverdraftOnWhileItsNextMessageWaitsForThePool() {
        begin(bob, 1, 2 * LARGE);
        ClientChannel first = begin(ann, 1, LARGE / 4);
        ClientChannel overdrawn = begin(ann, 2, LARGE);
        begin(bob, 2, LARGE);
        first.closed();
        try (Registration _ = overdrawn.incoming().publish()) {
            overdrawn.incoming().begin(LARGE);
            assertThat(bob.isRead()).isFalse();
        }
        bob.received();
        assertThat(bob.isRead()).isTrue();
    }

    @Test
    void oneConnectionCannotOverdrawWithoutLimit() {
        ClientChannel channel = ann.channel(1);
        long fitting = 2 + usage.overdraft().limitBytes() / (LARGE + 256);
        for (int i = 0; i < fitting; i++) {
            channel.incoming().begin(LARGE);
            channel.incoming().keep();
        }
        assertThatThrownBy(() -> channel.incoming().begin(LARGE))
                .isInstanceOfSatisfying(
                        AmqpException.class,
                        it -> assertThat(it.code()).isEqualTo(ReplyCode.CONTENT_TOO_LARGE));
        assertThat(ann.isRead()).isTrue();
    }

    @Test
    void aSilentHolderIsClosedOnlyWhileOthersWait() {
        begin(ann, 1, 2 * LARGE);
        ann.seconds(40);
        assertThat(ann.connection().isOpen()).isTrue();
        begin(bob, 1, LARGE);
        ann.seconds(2);
        assertThat(ann.connection().isOpen()).isFalse();
    }

    @Test
    void aConsumerThatDoesNotReadIsClosedOnceAnotherStreamLacksMemory() {
        var _ = ann.connection().memory().chargeDelivery(2 * LARGE);
        ann.seconds(40);
        assertThat(ann.connection().memory().isShortOf(LARGE)).isTrue();
        ann.seconds(2);
        assertThat(ann.connection().isOpen()).isTrue();

        assertThat(bob.connection().memory().isShortOf(LARGE)).isTrue();
        ann.seconds(2);
        assertThat(ann.connection().isOpen()).isFalse();
    }

    @Test
    void aPublisherThatWaitsForTheDiskHoldsNoMemory() {
        ann.loop().lowOnDisk(true);
        begin(ann, 1, LARGE);
        assertThat(ann.isRead()).isFalse();
        assertThat(budget.usedBytes).isZero();
        ann.loop().lowOnDisk(false);
        assertThat(ann.received())
                .containsExactly(new ConnectionBlocked("low on disk"), new ConnectionUnblocked());
        assertThat(ann.isRead()).isTrue();
        assertThat(budget.usedBytes).isGreaterThan(LARGE);
    }

    @Test
    void aFewChannelsAreAdmittedWhenMemoryIsShort() {
        budget.full = true;
        var client = new TestClient(usage);
        client.connection().tuned(100, 131_072, 60);
        client.connection().opened("/", client.publisher());
        for (int i = 1; i <= ClientChannel.ALWAYS_ADMITTED; i++) {
            client.channel(i).admitConsumer();
        }
        assertThatThrownBy(() -> client.channel(99)).hasMessage("no memory for a new channel");
    }
}
