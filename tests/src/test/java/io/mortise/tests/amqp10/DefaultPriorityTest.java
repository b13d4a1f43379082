// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.GetResponse;

import jakarta.jms.JMSContext;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Tests the place of a message without a priority in each type of queue. */
class DefaultPriorityTest extends Amqp10Fixture {
    private void fill(String queue) throws Exception {
        for (String priority : List.of("0", "3", "4", "none", "4", "5")) {
            var properties =
                    new BasicProperties.Builder()
                            .deliveryMode(2)
                            .priority(priority.equals("none") ? null : Integer.valueOf(priority));
            channel.basicPublish("", queue, properties.build(), priority.getBytes(UTF_8));
        }
        channel.waitForConfirmsOrDie(WAIT_MILLIS);
    }

    private List<String> take(String queue) throws Exception {
        assertThat(channel.messageCount(queue)).isEqualTo(6);
        List<String> bodies = new ArrayList<>();
        for (GetResponse next = channel.basicGet(queue, true);
                next != null;
                next = channel.basicGet(queue, true)) {
            bodies.add(new String(next.getBody(), UTF_8));
        }
        return bodies;
    }

    @Test
    void itHasPriorityFourInAQuorumQueueAlsoAfterARestart() throws Exception {
        for (String queue : List.of("quorum", "restarted")) {
            declare(queue, Map.of("x-queue-type", "quorum"));
            fill(queue);
        }
        assertThat(take("quorum")).containsExactly("5", "4", "none", "4", "3", "0");

        restart();

        assertThat(take("restarted")).containsExactly("5", "4", "none", "4", "3", "0");
    }

    @Test
    void itHasPriorityZeroInAClassicQueue() throws Exception {
        declare("classic", Map.of("x-max-priority", 9));
        fill("classic");

        assertThat(take("classic")).containsExactly("5", "4", "4", "3", "0", "none");
    }

    @Test
    void itHasPriorityFourInAQueueThatJmsHasCreated() throws Exception {
        JMSContext context = jms();
        drain(context, context.createQueue("jms"));
        fill("jms");

        assertThat(take("jms")).containsExactly("5", "4", "none", "4", "3", "0");
    }
}
