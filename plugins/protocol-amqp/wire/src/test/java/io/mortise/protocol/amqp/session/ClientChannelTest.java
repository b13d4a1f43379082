// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.BasicGet;
import io.mortise.protocol.amqp.codec.method.ChannelClose;

import org.junit.jupiter.api.Test;

class ClientChannelTest {
    private final TestClient client = new TestClient();
    private final ClientChannel channel = client.channel(1);

    private ChannelConsumer consume(String tag, boolean settles) {
        ChannelConsumer consumer = TestConsumer.of(channel, tag, settles);
        channel.add(consumer);
        return consumer;
    }

    @Test
    void theWindowOfAChannelIsForAllItsConsumers() {
        channel.channelPrefetch(2);
        ChannelConsumer a = consume("a", true);
        ChannelConsumer b = consume("b", true);
        channel.deliver(a, 1);
        assertThat(channel.hasRoom()).isTrue();
        channel.deliver(b, 1);
        assertThat(channel.hasRoom()).isFalse();
        channel.refused(a);
        channel.refused(a);
        channel.refused(b);
        channel.settled();
        assertThat(TestConsumer.told(a)).isEmpty();
        assertThat(channel.acknowledgeUpTo(1)).isTrue();
        channel.settled();
        assertThat(TestConsumer.told(a)).containsExactly("acknowledge up to 1", "resume");
        assertThat(TestConsumer.told(b)).containsExactly("resume");
    }

    @Test
    void whatIsTakenOneByOneFillsNoWindow() {
        channel.channelPrefetch(1);
        ChannelConsumer taker = TestConsumer.of(channel, "", true);
        channel.addTaker(taker);
        channel.deliver(taker, 1);
        assertThat(channel.hasRoom()).isTrue();
        assertThat(channel.unsettled().count()).isEqualTo(1);
    }

    @Test
    void aWiderWindowIsToldToTheQueues() {
        ChannelConsumer settling = consume("a", true);
        ChannelConsumer other = consume("b", false);
        channel.channelPrefetch(5);
        assertThat(TestConsumer.told(settling)).containsExactly("prefetch 5");
        assertThat(TestConsumer.told(other)).containsExactly("prefetch " + Integer.MAX_VALUE);
    }

    @Test
    void oneAcknowledgementOfManyIsOneForEachConsumer() {
        ChannelConsumer a = consume("a", true);
        ChannelConsumer b = consume("b", true);
        for (long queueTag = 1; queueTag <= 3; queueTag++) {
            channel.deliver(a, queueTag);
            channel.deliver(b, queueTag + 10);
        }
        assertThat(channel.acknowledgeUpTo(7)).isFalse();
        assertThat(channel.acknowledgeUpTo(4)).isTrue();
        assertThat(channel.acknowledgeUpTo(4)).isFalse();
        assertThat(channel.acknowledgeUpTo(0)).isTrue();
        assertThat(TestConsumer.told(a))
                .containsExactly("acknowledge up to 2", "acknowledge up to 3");
        assertThat(TestConsumer.told(b))
                .containsExactly("acknowledge up to 12", "acknowledge up to 13");
        assertThat(channel.acknowledgeUpTo(0)).isTrue(); // nothing is all there is
    }

    @Test
    void whatACancelledConsumerHasCanStillBeSettled() {
        ChannelConsumer consumer = consume("a", true);
        channel.deliver(consumer, 5);
        channel.cancelled(consumer);
        assertThat(channel.consumer("a")).isNull();
        assertThat(TestConsumer.told(consumer)).containsExactly("cancel");
        assertThat(TestConsumer.ended(consumer)).isEqualTo(1);
        channel.acknowledgeUpTo(1);
        channel.settled();
        channel.settled();
        assertThat(TestConsumer.told(consumer)).containsExactly("acknowledge up to 5", "close");
        assertThat(TestConsumer.ended(consumer)).isEqualTo(1);
    }

    @Test
    void theDeliveriesOfAQueueThatIsGoneAreForgotten() {
        ChannelConsumer gone = consume("a", true);
        ChannelConsumer other = consume("b", true);
        channel.deliver(gone, 1);
        channel.deliver(other, 1);
        channel.gone(gone);
        assertThat(channel.unsettled().count()).isEqualTo(1);
        assertThat(channel.acknowledgeUpTo(1)).isFalse();
        assertThat(channel.acknowledgeUpTo(2)).isTrue();
    }

    @Test
    void anErrorNamesTheMethodAndGivesEverythingBack() {
        ChannelConsumer consumer = consume("a", true);
        channel.deliver(consumer, 1);
        AmqpException error = new AmqpException(ReplyCode.NOT_FOUND, "no queue 'q'");
        channel.close(error, new BasicGet(0, "q", false));
        assertThat(client.received())
                .containsExactly(new ChannelClose(404, "NOT_FOUND - no queue 'q'", 60, 70));
        assertThat(TestConsumer.told(consumer)).containsExactly("close");
        assertThat(channel.unsettled().count()).isZero();
        assertThat(channel.isOpen()).isFalse();
        channel.closed();
        assertThat(client.connection().channels()).isEmpty();
    }

    @Test
    void consumersAreRefusedAtTheirLimitUntilOneIsCancelled() {
        ChannelConsumer first = consume("first", true);
        for (int i = 1; i < 10_000; i++) {
            channel.admitConsumer();
            consume("tag" + i, true);
        }
        assertThatThrownBy(channel::admitConsumer)
                .hasMessageContaining("maximum (10000) of consumers");
        channel.cancelled(first);
        channel.settled();
        channel.admitConsumer();
    }

    @Test
    void unacknowledgedDeliveriesAreBoundedWithoutAPrefetchCount() {
        ChannelConsumer consumer = consume("a", true);
        int delivered = 0;
        while (channel.hasRoom() && delivered <= 1_000_000) {
            channel.deliver(consumer, ++delivered);
        }
        assertThat(delivered).isEqualTo(1_000_000);
        assertThatThrownBy(channel::admitGet).hasMessageContaining("1000000 unacknowledged");
        channel.acknowledgeUpTo(1);
        assertThat(channel.hasRoom()).isTrue();
        channel.admitGet();
    }

    @Test
    void gettingFromManyQueuesClosesTheOldestTakerOnceItIsSettled() {
        ChannelConsumer oldest = TestConsumer.of(channel, "oldest", true);
        channel.addTaker(oldest);
        channel.deliver(oldest, 7);
        for (int i = 0; i < 1_000; i++) {
            channel.addTaker(TestConsumer.of(channel, "t" + i, true));
        }
        assertThat(TestConsumer.told(oldest)).isEmpty();
        channel.acknowledgeUpTo(1);
        channel.settled();
        assertThat(TestConsumer.told(oldest)).containsExactly("acknowledge up to 7", "close");
    }
}
