// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.producer.ProducerRecord;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Delayed messages that are held when the broker is killed: one is due seconds later, the other
 * after a year, which is about the longest delay allowed. Since 0.4.0.
 */
final class KeptDelays implements KeptFeature {
    private static final String TOPIC = "reminders";
    private static final Duration SOON = Duration.ofSeconds(2);
    private static final Duration YEAR = Duration.ofDays(365);

    private final AdminClient admin;
    private final KafkaClients kafka;

    KeptDelays(BrokerProcess broker) {
        this.admin = new AdminClient(broker);
        this.kafka = new KafkaClients(broker);
    }

    /** The first record is not delayed. Its value is the time at which the second one is due. */
    @Override
    public void fill() {
        admin.createTopic(TOPIC);
        String due = Long.toString(System.currentTimeMillis() + YEAR.toMillis());
        try (var producer = kafka.producer(Map.of())) {
            producer.send(new ProducerRecord<>(TOPIC, due));
            producer.send(delayed("next year", "mortise-deliver-at", due));
        }
    }

    /** Must be the last step before the broker is killed. */
    @Override
    public void fillMore() {
        try (var producer = kafka.producer(Map.of())) {
            producer.send(delayed("soon", "mortise-delay-ms", Long.toString(SOON.toMillis())));
        }
    }

    private static ProducerRecord<String, String> delayed(
            String value, String header, String time) {
        var record = new ProducerRecord<String, String>(TOPIC, value);
        record.headers().add(header, time.getBytes(UTF_8));
        return record;
    }

    @Override
    public void check() {
        assertThat(kafka.committedThrough(TOPIC, "soon")).containsOnlyOnce("soon");
    }

    /** Expects that the checks of the other features have resolved their held messages. */
    @Override
    public void checkAgain() {
        String due = kafka.committed(TOPIC).getFirst();
        long dueMillis = Long.parseLong(due);
        Await.until(
                "only messages that are not due to be held",
                () ->
                        admin.metric("mortise_held_messages")
                                == (System.currentTimeMillis() < dueMillis ? 1 : 0));
        List<String> visible = kafka.committed(TOPIC);
        if (System.currentTimeMillis() < dueMillis) {
            assertThat(visible).containsExactly(due, "soon");
        } else {
            assertThat(kafka.committedThrough(TOPIC, "next year"))
                    .containsExactly(due, "soon", "next year");
        }
    }
}
