// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deletes queues while the broker deletes them too. */
class QueueDeletionRaceTest extends Amqp10Fixture {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAutoDeleteQueueCanBeDeletedAsItsLastConsumerLeaves(boolean ifEmpty) throws Exception {
        for (int i = 0; i < 50; i++) {
            String queue = "work-" + i;
            Channel worker = channel.getConnection().createChannel();
            worker.queueDeclare(queue, true, false, true, null);
            worker.basicConsume(queue, (_, _) -> {}, _ -> {});
            worker.close();

            assertThat(channel.queueDelete(queue, false, ifEmpty).getMessageCount()).isZero();
        }
    }
}
