// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.prometheus;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.amqp.prometheus.Families.QueueState;
import io.mortise.protocol.amqp.traffic.Flow;
import io.mortise.protocol.amqp.traffic.Flow.Step;
import io.mortise.spi.queue.QueueCounts;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Objects;

class FamiliesTest {
    private static List<String> samples(String family, QueueState... queues) {
        Exposition out = new Exposition();
        Objects.requireNonNull(Families.OF_QUEUES.get(family))
                .forEach(it -> it.each(out, "", List.of(queues), _ -> List.of()));
        return out.toString().lines().filter(it -> !it.startsWith("#")).toList();
    }

    @Test
    void aQueueTellsWhatItHasAndWhereThatIs() {
        QueueCounts counts = new QueueCounts(5, -1, 3_500, 1, 2, 1, 4, 20, 10, -1);
        QueueState queue = new QueueState("/", "q", counts, Flow.NONE);
        assertThat(queue.labels()).containsExactly("vhost", "/", "queue", "q");
        assertThat(samples("queue_coarse_metrics", queue))
                .containsExactly(
                        "queue_messages_ready 6", "queue_messages_unacked 2", "queue_messages 9");
        assertThat(samples("queue_metrics", queue))
                .containsExactly(
                        "queue_consumers 4",
                        "queue_messages_persistent 9",
                        "queue_messages_bytes 80",
                        "queue_messages_ready_bytes 60",
                        "queue_messages_unacked_bytes 20",
                        "queue_head_message_timestamp 3.5");
    }

    @Test
    void whatNobodyKnowsIsNotTold() {
        QueueCounts unknown = new QueueCounts(5, -1, -1, 0, 0, 0, 0);
        assertThat(samples("queue_metrics", new QueueState("/", "q", unknown, Flow.NONE)))
                .containsExactly(
                        "queue_consumers 0",
                        "queue_messages_persistent 5",
                        "queue_messages_unacked_bytes 0");
    }

    @Test
    void deliveriesAreToldByTheirKind() {
        Flow flow = new Flow();
        flow.add(Step.DELIVERED, 3);
        flow.add(Step.TAKEN_SETTLED, 2);
        flow.add(Step.ACKNOWLEDGED, 1);
        QueueCounts counts = new QueueCounts(0, 0, -1, 0, 0, 0, 0);
        assertThat(samples("queue_delivery_metrics", new QueueState("/", "q", counts, flow)))
                .contains(
                        "queue_messages_delivered_ack_total 3",
                        "queue_get_total 2",
                        "queue_messages_acked_total 1",
                        "queue_get_ack_total 0");
    }
}
