// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.ExchangeType;
import io.mortise.protocol.amqp.routing.RoutingTable;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.MemoryDefinitions;
import io.mortise.spi.testing.MemoryQueue;
import io.mortise.spi.testing.MemoryTopics;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class BoundFiltersTest {
    private static final TenantId TENANT = TenantId.DEFAULT;

    private int featureLevel = BoundFilters.PATTERNS_FEATURE_LEVEL;
    private final MemoryTopics topics = new MemoryTopics();
    private final RoutingTable table = new RoutingTable();
    private final BoundFilters filters =
            new BoundFilters(
                    TENANT,
                    topics,
                    table,
                    new CopyMarks(new MemoryDefinitions(), () -> 22),
                    () -> featureLevel);
    private final DeclaredQueue queue = queue(Map.of());

    private static DeclaredQueue queue(Map<String, Object> arguments) {
        DeclaredQueue.Request wanted =
                new DeclaredQueue.Request("q", true, false, null, FieldTable.of(arguments));
        QueueSettings settings = QueueSettings.of(wanted.arguments(), Map.of());
        MemoryQueue memory = new MemoryQueue(wanted.spec(TENANT, settings, null, 23));
        return DeclaredQueue.of(wanted, memory, settings, new FakeClock());
    }

    @BeforeEach
    void declare() {
        table.addQueue("q");
        for (ExchangeType type :
                List.of(ExchangeType.DIRECT, ExchangeType.FANOUT, ExchangeType.TOPIC)) {
            table.add(new Exchange(type.wireName(), type, true, true, false, FieldTable.EMPTY));
        }
    }

    private Binding bind(String exchange, String key) {
        Binding binding = new Binding(exchange, true, "q", key, FieldTable.EMPTY);
        table.bind(binding, "/");
        filters.add(binding, queue, Runnable::run).toCompletableFuture().join();
        return binding;
    }

    private void unbind(Binding binding) {
        filters.remove(binding, table.unbind(binding), queue, Runnable::run)
                .toCompletableFuture()
                .join();
    }

    private List<String> filters() {
        return queue.queue().filters().stream().map(it -> it.addresses().text()).toList();
    }

    @Test
    void aBindingIsAFilterOfTheExchangesOwnTopic() {
        bind("direct", "a.b");
        bind("topic", "a.*.#");
        assertThat(filters())
                .containsExactly("amq.exchange.direct/a/b", "amq.exchange.topic/a/+/#");
        assertThat(topics.all(TENANT))
                .allMatch(it -> it.partitionCount() == 1)
                .extracting(it -> it.name())
                .containsExactly("amq.exchange.direct", "amq.exchange.topic");
    }

    @Test
    void whatNoFilterSaysHasNone() {
        bind("topic", "#.a");
        DeclaredQueue stream = queue(Map.of("x-queue-type", "stream"));
        Binding binding = new Binding("direct", true, "q", "a", FieldTable.EMPTY);
        table.bind(binding, "/");
        filters.add(binding, stream, Runnable::run);
        filters.complete(stream, Runnable::run);
        assertThat(stream.queue().filters()).isEmpty();
        assertThat(filters()).isEmpty();
        assertThat(topics.all(TENANT)).isEmpty();
    }

    @Test
    void aFilterGoesWithTheLastBindingThatSaysTheSame() {
        Binding first = bind("fanout", "one");
        Binding second = bind("fanout", "two");
        assertThat(filters()).contains("amq.exchange.fanout/#");
        unbind(first);
        assertThat(filters()).contains("amq.exchange.fanout/#");
        unbind(second); // the exchange goes with it
        assertThat(table.exchange("fanout")).isNull();
        assertThat(filters()).doesNotContain("amq.exchange.fanout/#");
    }

    @Test
    void whatAnEndOfTheBrokerCutShortIsDoneAtTheNextStart() {
        Binding binding = new Binding("direct", true, "q", "a", FieldTable.EMPTY);
        table.bind(binding, "/");
        filters.complete(queue, Runnable::run);
        filters.complete(queue, Runnable::run);
        assertThat(filters()).containsExactly("amq.exchange.direct/a");
    }

    @Test
    void aPatternGetsItsFilterOnlyAtItsFeatureLevel() {
        featureLevel--;
        addAmqTopic();
        Binding pattern = bind("amq.topic", "a.#.b");
        assertThat(filters()).isEmpty();
        assertThat(filters.readsPatterns(queue)).isFalse();

        featureLevel++;
        assertThat(filters.readsPatterns(queue)).isFalse();
        filters.complete(queue, Runnable::run);
        assertThat(filters()).containsExactly("a/#");
        assertThat(filters.readsPatterns(queue)).isTrue();

        unbind(pattern);
        assertThat(filters()).isEmpty();
    }

    @Test
    void aFilterWithTheEscapesOfAnEarlierReleaseIsReplaced() {
        addAmqTopic();
        table.bind(new Binding("amq.topic", true, "q", "sms.%2B49", FieldTable.EMPTY), "/");
        queue.queue().addFilter(queue.filter(new AddressFilter("sms/%2B49")), Runnable::run);
        filters.complete(queue, Runnable::run);
        assertThat(filters()).containsExactly("sms/%252B49");
    }

    private void addAmqTopic() {
        table.add(
                new Exchange(
                        "amq.topic", ExchangeType.TOPIC, true, false, false, FieldTable.EMPTY));
    }
}
