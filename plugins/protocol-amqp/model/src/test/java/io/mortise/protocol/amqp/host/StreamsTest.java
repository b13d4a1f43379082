// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.MemoryQueues;
import io.mortise.spi.testing.MemoryTopics;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Objects;

class StreamsTest {
    private static final TenantId TENANT = TenantId.DEFAULT;

    private final MemoryTopics topics = new MemoryTopics();
    private final MemoryQueues queues = new MemoryQueues();
    private final Streams streams = new Streams(TENANT, topics, queues);

    private static DeclaredQueue.Request wanted(String name, Map<String, Object> arguments) {
        return new DeclaredQueue.Request(name, true, false, null, FieldTable.of(arguments));
    }

    private static DeclaredQueue.Request stream(String name) {
        return wanted(name, Map.of("x-queue-type", "stream", "x-max-age", "1h"));
    }

    private DeclaredQueue declare(DeclaredQueue.Request wanted) {
        QueueSettings settings = QueueSettings.of(wanted.arguments(), Map.of());
        queues.declare(wanted.spec(TENANT, settings, null, 23), Runnable::run);
        Queue queue = Objects.requireNonNull(queues.find(TENANT, wanted.name()));
        return DeclaredQueue.of(wanted, queue, settings, new FakeClock());
    }

    private Topic log() {
        return Objects.requireNonNull(topics.find(TENANT, "amq.queue.s"));
    }

    @Test
    void eachHasALogOfOnePartitionThatStartsAnew() {
        streams.create(stream("s"), Map.of());
        Topic first = log();
        assertThat(first.partitionCount()).isEqualTo(1);
        assertThat(first.config("retention.ms")).isEqualTo("3600000");
        assertThat(streams.contains("s")).isTrue();
        streams.create(stream("s"), Map.of());
        assertThat(log().id()).isNotEqualTo(first.id());
        assertThat(topics.all(TENANT)).hasSize(1);
        streams.delete("s");
        streams.delete("s");
        assertThat(streams.contains("s")).isFalse();
        assertThat(topics.all(TENANT)).isEmpty();
    }

    @Test
    void policiesChangeWhatIsKept() {
        streams.create(stream("s"), Map.of());
        DeclaredQueue queue = declare(stream("s"));
        streams.configure(queue, Map.of("max-age", "1m", "max-length-bytes", 5L));
        assertThat(log().config("retention.ms")).isEqualTo("60000");
        assertThat(log().config("retention.bytes")).isEqualTo("5");
        streams.configure(queue, Map.of());
        assertThat(log().config("retention.ms")).isEqualTo("3600000");
        assertThat(log().config("retention.bytes")).isEqualTo("-1");
    }

    @Test
    void thoseFromBeforeAStartAreKnown() {
        declare(stream("s"));
        declare(wanted("q", Map.of()));
        assertThat(streams.contains("s")).isTrue();
        assertThat(streams.contains("q")).isFalse();
    }
}
