// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.host.QueueSettings.DeadLetterTarget;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueOptions.Overflow;
import io.mortise.spi.queue.QueueOptions.RetryDelay;

import org.junit.jupiter.api.Test;

import java.util.Map;

class QueueSettingsTest {
    private static final Map<String, Object> NO_POLICY = Map.of();

    private static QueueSettings settings(
            Map<String, Object> arguments, Map<String, Object> policies) {
        return QueueSettings.of(FieldTable.of(arguments), policies);
    }

    @Test
    void aClassicQueueLimitsNothingByItself() {
        QueueSettings settings = settings(Map.of(), NO_POLICY);
        assertThat(settings.options()).isEqualTo(QueueOptions.DEFAULT.withDeliveryLimit(-1));
        assertThat(settings.expiresMillis()).isEqualTo(-1);
        assertThat(settings.deadLetters()).isNull();
    }

    @Test
    void aQuorumQueueCountsWhatComesBackAndWaitsHalfAnHour() {
        QueueOptions options = settings(Map.of("x-queue-type", "quorum"), NO_POLICY).options();
        assertThat(options.deliveryLimit()).isEqualTo(20);
        assertThat(options.acknowledgeWithinMillis()).isEqualTo(1_800_000);
        assertThat(options.maxPriority()).isEqualTo(31);
    }

    @Test
    void ofTwoLimitsTheSmallerHolds() {
        Map<String, Object> arguments =
                Map.of("x-max-length", 5, "x-message-ttl", 100, "x-expires", 7);
        Map<String, Object> policies =
                Map.of("max-length", 9L, "message-ttl", 50L, "max-length-bytes", 3L);
        QueueSettings settings = settings(arguments, policies);
        assertThat(settings.options().maxMessages()).isEqualTo(5);
        assertThat(settings.options().messageTtlMillis()).isEqualTo(50);
        assertThat(settings.options().maxBytes()).isEqualTo(3);
        assertThat(settings.expiresMillis()).isEqualTo(7);
    }

    @Test
    void argumentsSayWhereDeadLettersGoBeforePoliciesDo() {
        Map<String, Object> policies =
                Map.of("dead-letter-exchange", "b", "dead-letter-routing-key", "k");
        QueueSettings settings = settings(Map.of("x-dead-letter-exchange", "a"), policies);
        assertThat(settings.deadLetters()).isEqualTo(new DeadLetterTarget("a", "k", false, null));
        assertThat(settings.options().keepsDead()).isTrue();
        assertThat(settings(Map.of(), policies).deadLetters())
                .isEqualTo(new DeadLetterTarget("b", "k", false, null));
    }

    @Test
    void whatIsRefusedMayBeDeadInAClassicQueueOnly() {
        Map<String, Object> refused = Map.of("overflow", "reject-publish-dlx");
        QueueSettings classic = settings(Map.of("x-max-length", 1), refused);
        assertThat(classic.options().overflow()).isEqualTo(Overflow.REFUSE);
        assertThat(classic.refusedAreDead()).isTrue();
        QueueSettings quorum = settings(Map.of("x-queue-type", "quorum"), refused);
        assertThat(quorum.options().overflow()).isEqualTo(Overflow.DROP_HEAD);
        assertThat(quorum.refusedAreDead()).isFalse();
    }

    @Test
    void retriesAreDelayedInAQuorumQueueThatSaysForHowLong() {
        Map<String, Object> quorum =
                Map.of("x-queue-type", "quorum", "x-delayed-retry-type", "failed");
        assertThat(settings(quorum, NO_POLICY).options().retryDelay()).isEqualTo(RetryDelay.NONE);
        Map<String, Object> policy = Map.of("delayed-retry-min", 5L);
        assertThat(settings(quorum, policy).options().retryDelay())
                .isEqualTo(new RetryDelay(5, 5, false, true));
        Map<String, Object> other =
                Map.of(
                        "delayed-retry-min", 5L,
                        "delayed-retry-max", 9L,
                        "delayed-retry-type", "all");
        assertThat(settings(quorum, other).options().retryDelay())
                .isEqualTo(new RetryDelay(5, 9, true, true));
        assertThat(settings(Map.of(), other).options().retryDelay()).isEqualTo(RetryDelay.NONE);
    }

    @Test
    void anUnlimitedDeliveryLimitGivesWayToAnother() {
        Map<String, Object> quorum = Map.of("x-queue-type", "quorum", "x-delivery-limit", -1);
        assertThat(settings(quorum, NO_POLICY).options().deliveryLimit()).isEqualTo(-1);
        assertThat(settings(quorum, Map.of("delivery-limit", 4L)).options().deliveryLimit())
                .isEqualTo(4);
    }
}
