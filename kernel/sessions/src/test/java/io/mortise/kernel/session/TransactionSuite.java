// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.SessionStorage;
import io.mortise.kernel.delivery.lookup.MessageBrowser;
import io.mortise.kernel.delivery.lookup.MessageBrowser.Query;
import io.mortise.kernel.partition.Markers;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Session.End;
import io.mortise.spi.runtime.Scheduler;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Transactions among other messages of one partition, as every kind of reader sees them: nothing
 * before it is committed, and all of it then. Subscribers get the rest meanwhile; who reads by
 * offset waits.
 */
@Tag("no-rerun")
public abstract class TransactionSuite {
    private final World world;
    private final Map<String, Supplier<List<String>>> readers = new LinkedHashMap<>();
    private final Map<String, Supplier<List<String>>> byOffset = new LinkedHashMap<>();
    private final Map<Long, Integer> sequences = new HashMap<>();
    private final Partition log;
    private final Client publisher;

    /** What a connector was handed of {@code log}, all of which is in memory. */
    protected abstract Supplier<List<String>> connector(Partition log, Scheduler scheduler);

    /**
     * @param topics whose partitions know transactions
     */
    protected TransactionSuite(SessionStorage.Factory topics) {
        world = new World(1, topics);
        log = log();
        publisher = world.connected("publisher");
    }

    private Partition log() {
        world.storage.addTopic("t", 1);
        world.run(100);
        var topic = Objects.requireNonNull(world.storage.topics().find(TenantId.DEFAULT, "t"));
        return Objects.requireNonNull(topic.partition(0));
    }

    private Client subscriber(String id, String filter, int qos) {
        Client client = world.connected(id, false, 3600, 100);
        client.subscribe(filter, qos);
        assertThat(client.refused).isNull();
        readers.put(id, client::payloads);
        return client;
    }

    private void publish(String payload, int qos) {
        publisher.publish("t", payload, qos);
        world.run(10);
    }

    /** A batch of the producer's transaction, which it begins if need be. */
    private void write(long producerId, String value) {
        int sequence = sequences.merge(producerId, 1, Integer::sum) - 1;
        var result = Markers.append(log, producerId, sequence, value, refusal -> {});
        assertThat(result.refusal()).isNull();
        world.run(10);
    }

    private void end(long producerId, boolean commit) {
        assertThat(Markers.end(log, producerId, commit, refusal -> {}).refusal()).isNull();
        world.run(10);
    }

    private void subscribersHave(String... payloads) {
        world.run(500);
        readers.forEach((name, got) -> assertThat(got.get()).as(name).containsExactly(payloads));
    }

    private void readersByOffsetHave(String... payloads) {
        byOffset.forEach((name, got) -> assertThat(got.get()).as(name).containsExactly(payloads));
    }

    private List<String> browse(MessageBrowser browser) {
        var all = new Query(List.of(log), it -> true, 100, 1 << 20);
        return browser.read(all, new TreeMap<>(Map.of(0, 0L))).messages().stream()
                .map(it -> new String(Objects.requireNonNull(it.value()), UTF_8))
                .toList();
    }

    private List<String> replay() {
        List<String> got = new ArrayList<>();
        publisher
                .session()
                .read(log, 0, (offset, delivery) -> got.add(delivery.payload().toString(UTF_8)));
        return got;
    }

    @Test
    void whoComesBackInBetweenGoesOnWhenItCommits() {
        Client away = subscriber("away", "t/#", 1);
        away.close(End.NORMAL);
        publish("a", 1);
        write(1, "open");
        publish("b", 1);
        Client back = world.connected("away", false, 3600, 100);
        readers.put("away", back::payloads);
        subscribersHave("a", "b");
        end(1, true);
        subscribersHave("a", "b", "open");
    }

    @Test
    void whoSubscribesInBetweenGetsWhatCommits() {
        publish("before", 1);
        write(1, "open");
        Client late = world.connected("late");
        late.subscribe("t/#", 1);
        readers.put("late", late::payloads);
        subscriber("member of a group", "$share/g/t/#", 1);
        publish("after", 1);
        subscribersHave("after");
        end(1, true);
        subscribersHave("after", "open");
    }

    @Test
    void transactionsAreInvisibleUntilTheyCommit() throws Exception {
        subscriber("live", "t/#", 1);
        Client quick = world.connected("of QoS 0, without a session");
        quick.subscribe("t/#", 0);
        readers.put("of QoS 0", quick::payloads);
        subscriber("member of a group", "$share/g/t/#", 1);
        Client behind = subscriber("behind", "t/#", 1);
        behind.full = true;
        Client away = subscriber("away", "t/#", 1);
        readers.remove("away");
        away.close(End.NORMAL);
        byOffset.put("connector", connector(log, world.scheduler));
        List<String> history = replay();
        byOffset.put("replay", () -> history);

        publish("a", 1);
        write(1, "open");
        publish("b", 1);
        publish("at once", 0);
        write(2, "aborted");
        write(3, "c");
        end(3, true);
        end(2, false);
        world.run(500);
        behind.full = false;
        behind.session().resume();
        try (var browser = new MessageBrowser(world.services)) {
            byOffset.put("browser", () -> browse(browser));
            subscribersHave("a", "b", "at once", "c");
            readersByOffsetHave("a");
            end(1, true);
            subscribersHave("a", "b", "at once", "c", "open");
            readersByOffsetHave("a", "open", "b", "at once", "c");

            write(1, "aborted");
            end(1, false);
            write(1, "d");
            end(1, true);
            publish("e", 1);
            write(2, "aborted");
            publish("f", 0);
            subscribersHave("a", "b", "at once", "c", "open", "d", "e", "f");
            readersByOffsetHave("a", "open", "b", "at once", "c", "d", "e");
            end(2, false);
            subscribersHave("a", "b", "at once", "c", "open", "d", "e", "f");
            readersByOffsetHave("a", "open", "b", "at once", "c", "d", "e", "f");
        }
        Client back = world.connected("away", false, 3600, 100);
        world.run(500);
        assertThat(back.payloads()).containsExactly("a", "b", "c", "open", "d", "e");
    }
}
