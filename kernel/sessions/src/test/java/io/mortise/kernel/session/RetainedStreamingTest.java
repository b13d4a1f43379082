// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.spi.Reason;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Session;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** Retained messages that are read from their log, and more of them than one page holds. */
@Tag("no-rerun")
class RetainedStreamingTest {
    private static final String LOG = "__mortise_retained";
    private static final int COUNT = 700;

    private final World world = new World(1);

    private static String address(int number) {
        return "t/%04d".formatted(number);
    }

    private void retainAll(String payload, int qos) {
        Client publisher = world.connected("p");
        for (int i = 0; i < COUNT; i++) {
            publisher.publish(World.message(address(i), payload + i, qos, true, -1));
        }
        world.run(500);
        assertThat(publisher.refused).isNull();
    }

    private void restart() {
        world.crash();
        world.evict(LOG);
    }

    private static List<String> expected(String payload) {
        return IntStream.range(0, COUNT).mapToObj(i -> payload + i).toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void allAreSentAfterARestartAlsoIfReadsFail(int qos) {
        retainAll("v", qos);
        restart();
        world.topics.failReads(5);
        Client subscriber = world.connected("s", false, 3600, 7);
        subscriber.subscribe("t/#", qos);
        world.run(10_000);
        assertThat(subscriber.payloads()).isEqualTo(expected("v"));
        assertThat(subscriber.got).allMatch(Client.Got::retained);
    }

    @Test
    void theHeapHoldsNoMoreThanTheCache() {
        String payload = "x".repeat(20_000);
        retainAll(payload, 1);
        assertThat(bytesInMemory()).isBetween(1L, RetainedCache.MAX_BYTES);
        Client subscriber = world.subscribed("s", "#", 1);
        world.run(5_000);
        assertThat(subscriber.payloads()).isEqualTo(expected(payload));
        assertThat(bytesInMemory()).isBetween(1L, RetainedCache.MAX_BYTES);
    }

    private long bytesInMemory() {
        return IntStream.range(0, COUNT)
                .mapToObj(i -> world.registry.retained().at(TenantId.DEFAULT, address(i)))
                .mapToLong(message -> message.bytes == null ? 0 : message.sizeBytes())
                .sum();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSlowSubscriberGetsEachUpdateOnceAndInOrder(boolean compacted) {
        retainAll("a", 1);
        restart();
        Client subscriber = world.connected("s", true, 0, 5);
        subscriber.answers = false;
        subscriber.subscribe("t/#", 1);
        retainAll("b", 1);
        retainAll("c", 1);
        if (compacted) {
            Objects.requireNonNull(world.topics.named(LOG))
                    .partitions()
                    .forEach(MemoryPartition::compactKeys);
        }
        subscriber.answers = true;
        subscriber.answerAll();
        world.run(10_000);
        Map<String, String> versions = new HashMap<>();
        subscriber.got.forEach(
                got ->
                        versions.merge(
                                got.address(), got.payload().substring(0, 1), String::concat));
        assertThat(versions).hasSize(COUNT);
        assertThat(versions.values()).containsOnly("abc", "bc");
    }

    @Test
    void oneThatWasInFlightIsReadFromItsCopy() {
        retainAll("v", 1);
        Client first = world.connected("s", false, 3600, 10);
        first.answers = false;
        first.subscribe(address(3), 1);
        first.close(Session.End.ABNORMAL);
        for (MemoryPartition partition :
                Objects.requireNonNull(world.topics.named("t")).partitions()) {
            partition.advanceStart(partition.highWatermark(), Runnable::run, _ -> {});
        }
        world.run(100);
        restart();
        Client second = world.connected("s", false, 3600, 10);
        world.run(100);
        assertThat(second.payloads()).containsExactly("v3");
    }

    @Test
    void withLowMemoryOnlyNewAddressesAreRefused() {
        retainAll("v", 1);
        world.memoryIsLow = true;
        Client publisher = world.connected("p");
        publisher.publish(World.message("t/new", "x", 1, true, -1));
        world.run(50);
        assertThat(publisher.refusedFor()).isEqualTo(Reason.QUOTA_EXCEEDED);
        for (String payload : List.of("changed", "")) {
            publisher.publish(World.message(address(1), payload, 1, true, -1));
            world.run(50);
            assertThat(publisher.refused).isNull();
        }
        assertThat(world.registry.retained().at(TenantId.DEFAULT, "t/new")).isNull();
    }
}
