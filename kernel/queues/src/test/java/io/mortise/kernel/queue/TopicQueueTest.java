// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import static io.mortise.kernel.delivery.TransactionWriter.end;
import static io.mortise.kernel.delivery.TransactionWriter.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSource;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.queue.TopicQueue;
import io.mortise.spi.queue.TopicQueue.Position;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

@Tag("no-rerun")
class TopicQueueTest {
    private final QueueWorld world = new QueueWorld();

    private TopicQueue declare(
            String name, Topic topic, int partition, long start, QueueOptions options) {
        var spec = new QueueSpec(TenantId.DEFAULT, name, true, options, Map.of());
        var source = new QueueSource(topic.id(), partition);
        return world.await(
                world.registry.topicQueues().declare(spec, source, _ -> start, world.loop));
    }

    private TopicQueue declare(Topic topic, long start) {
        return declare("q", topic, QueueSource.ALL, start, QueueOptions.DEFAULT);
    }

    private TopicQueue find(String name) {
        return Objects.requireNonNull(world.registry.topicQueues().find(TenantId.DEFAULT, name));
    }

    private TestConsumer consumed(TopicQueue queue) {
        TestConsumer consumer = new TestConsumer(world, queue, 100);
        world.run(100);
        return consumer;
    }

    private List<Position> positions(TopicQueue queue) {
        return world.await(queue.positions(world.loop));
    }

    @Test
    void beginsAtItsOffsetAndKeepsAcknowledgementsThroughACrash() {
        Topic topic = world.topics.add("t", 1);
        world.published("t/a", "0", "1", "2", "3");
        TopicQueue queue = declare(topic, 1);
        world.published("t", "4");
        TestConsumer consumer = consumed(queue);
        assertThat(consumer.payloads()).containsExactly("1", "2", "3", "4");
        consumer.consumer.acknowledge(consumer.tag("1"));
        consumer.consumer.acknowledge(consumer.tag("3"));
        world.await(consumer.consumer.settled());
        assertThat(positions(queue)).containsExactly(new Position(0, 2, 2, 5));
        world.crash();
        assertThat(positions(find("q"))).containsExactly(new Position(0, 2, 2, 5));
        assertThat(consumed(find("q")).payloads()).containsExactly("2", "4");
    }

    @Test
    void theLatestHasOnlyWhatComes() {
        Topic topic = world.topics.add("t", 1);
        world.published("t/a", "old");
        TopicQueue queue = declare(topic, TopicQueue.LATEST);
        assertThat(positions(queue)).containsExactly(new Position(0, 1, 0, 1));
        world.crash();
        world.published("t/a", "new");
        assertThat(consumed(find("q")).payloads()).containsExactly("new");
    }

    @Test
    void queuesOfPartitionsShareTheTopicOut() {
        Topic topic = world.topics.add("t", 2);
        declare("0", topic, 0, TopicQueue.EARLIEST, QueueOptions.DEFAULT);
        List<String> all = IntStream.range(0, 20).mapToObj(Integer::toString).toList();
        all.forEach(it -> world.published("t/" + it, it));
        declare("1", topic, 1, TopicQueue.EARLIEST, QueueOptions.DEFAULT);
        world.crash();
        List<String> got = new ArrayList<>(consumed(find("0")).payloads());
        assertThat(got).hasSizeBetween(1, 19);
        got.addAll(consumed(find("1")).payloads());
        assertThat(got).containsExactlyInAnyOrderElementsOf(all);
        assertThat(positions(find("1"))).extracting(Position::partition).containsExactly(1);
    }

    @Test
    void seekingTakesBackWhatConsumersHaveAndIsDurable() {
        Topic topic = world.topics.add("t", 1);
        world.published("t/a", "0", "1", "2");
        TopicQueue queue = declare(topic, TopicQueue.EARLIEST);
        TestConsumer consumer = consumed(queue);
        consumer.consumer.acknowledge(consumer.tag("1"));
        long first = consumer.tag("0");
        world.await(queue.seek(0, 1, world.loop));
        world.run(100);
        assertThat(consumer.overdue).hasSize(2).contains(first);
        assertThat(consumer.payloads()).containsExactly("0", "1", "2", "1", "2");
        assertThat(consumer.got).noneMatch(TestConsumer.Got::redelivered);
        world.await(queue.seek(0, 99, world.loop));
        world.crash();
        world.published("t/a", "3");
        assertThat(consumed(find("q")).payloads()).containsExactly("3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"rests", "crashes"})
    void ofATransactionThatIsOpenAtItsStartItGetsNothingBelow(String meanwhile) {
        Topic topic = world.topics.add("t", 1);
        Partition log = Objects.requireNonNull(topic.partition(0));
        write(log, 1, "k", "0", "1", "2");
        world.run(100);
        world.await(declare(topic, TopicQueue.EARLIEST).seek(0, 2, world.loop));
        world.run(30_000);
        if (meanwhile.equals("crashes")) {
            world.crash();
        }
        assertThat(positions(find("q"))).extracting(Position::firstUnsettled).containsExactly(2L);

        end(log, 1, true);

        assertThat(consumed(find("q")).payloads()).containsExactly("2");
    }

    @Test
    void itsStartGoesBackWithALogThatLosesItsEnd() {
        MemoryPartition log = world.topics.add("t", 1).partitions().getFirst();
        world.published("t/a", "0", "1", "2");
        declare(log.topic(), TopicQueue.LATEST);
        log.loseEnd(1);
        world.crash();
        world.published("t/a", "new 1", "new 2", "new 3");
        world.crash();

        assertThat(consumed(find("q")).payloads()).containsExactly("new 1", "new 2", "new 3");
    }

    @Test
    void consumersTogetherHaveNoMoreThanMayBeInFlight() {
        Topic topic = world.topics.add("t", 1);
        world.published("t/a", "0", "1", "2", "3");
        declare("q", topic, 0, TopicQueue.EARLIEST, QueueOptions.DEFAULT.withMaxInFlight(2));
        world.crash();
        TestConsumer first = consumed(find("q"));
        TestConsumer second = consumed(find("q"));
        assertThat(first.payloads()).containsExactly("0", "1");
        assertThat(second.payloads()).isEmpty();
        first.consumer.cancel();
        first.consumer.acknowledge(first.tag("0"));
        world.run(100);
        assertThat(second.payloads()).containsExactly("2");
    }

    @Test
    void isNoQueueOfClientsAndGoesWithItsTopic() {
        Topic topic = world.topics.add("t", 1);
        TopicQueue queue = declare(topic, TopicQueue.EARLIEST);
        assertThat(world.registry.all(TenantId.DEFAULT)).isEmpty();
        assertThat(world.registry.find(TenantId.DEFAULT, "q")).isNull();
        assertThatThrownBy(() -> world.await(queue.addFilter(new AddressFilter("#"), world.loop)))
                .hasMessageContaining("support filters");
        assertThatThrownBy(() -> declare("other", topic, 1, 0, QueueOptions.DEFAULT))
                .hasMessageContaining("no such topic or partition");
        TestConsumer consumer = consumed(queue);
        world.await(world.topics.delete(topic.id()));
        world.run(11_000);
        assertThat(consumer.closed).isNotNull();
        world.crash();
        assertThat(world.registry.topicQueues().all(TenantId.DEFAULT)).isEmpty();
    }
}
