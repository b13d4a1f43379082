// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.GroupOffsets.QueueId;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.runtime.Clock;

import org.junit.jupiter.api.Test;

import java.util.UUID;
import java.util.concurrent.TimeUnit;

final class QueueLocksTest {
    private static final GroupId GROUP = new GroupId(TenantId.DEFAULT, "group");
    private static final TopicId TOPIC = new TopicId(new UUID(1, 1));

    private long nanos;
    private final QueueLocks locks =
            new QueueLocks(
                    new Clock() {
                        @Override
                        public long wallMillis() {
                            return 0;
                        }

                        @Override
                        public long nanoTime() {
                            return nanos;
                        }
                    });

    @Test
    void atTheLimitLocksAreRenewedButNoneIsAdded() {
        for (int queue = 0; queue < QueueLocks.MAX_LOCKS; queue++) {
            lock(queue);
        }
        assertThat(lock(QueueLocks.MAX_LOCKS)).isFalse();
        assertThat(lock(0)).isTrue();

        locks.unlock(GROUP, new QueueId(TOPIC, 0), "client");
        assertThat(lock(QueueLocks.MAX_LOCKS)).isTrue();
        assertThat(lock(0)).isFalse();

        nanos += TimeUnit.MINUTES.toNanos(2);
        locks.forgetExpired();
        assertThat(lock(0)).isTrue();
    }

    private boolean lock(int queue) {
        return locks.lock(GROUP, new QueueId(TOPIC, queue), "client");
    }
}
