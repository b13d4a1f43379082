// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Session.End;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** A subscriber ends with the newest value of every address, whatever was published meanwhile. */
@Tag("no-rerun")
class RetainedStateTest {
    private final World world = new World(1);
    private final Client publisher = world.connected("p");

    @BeforeEach
    void someState() {
        retain("t/a", "old", 1);
        retain("t/b", "old", 1);
        world.run(100);
    }

    private void retain(String address, String payload, int qos) {
        publisher.publish(World.message(address, payload, qos, true, -1));
    }

    private static Map<String, String> last(Client client) {
        Map<String, String> last = new HashMap<>();
        client.got.forEach(each -> last.put(each.address(), each.payload()));
        return last;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aMessageIsRetainedBeforeItsCopyHasAPlace(int qos) {
        copiesHaveRoom(false);
        retain("t/a", "new", qos);
        retain("t/c", "first", qos);
        retain("t/b", "", qos);
        world.run(10);
        Client subscriber = world.connected("s");
        subscriber.subscribe("t/#", 1);
        assertThat(last(subscriber)).isEqualTo(Map.of("t/a", "new", "t/c", "first"));
        copiesHaveRoom(true);
        world.run(200);
        world.crash();
        Client later = world.connected("s");
        later.subscribe("t/#", 1);
        assertThat(last(later)).isEqualTo(Map.of("t/a", "new", "t/c", "first"));
    }

    @Test
    void aTombstoneThatIsRenewedDelaysTheDeletionOfNoOther() {
        List<String> renewed = IntStream.range(0, 100).mapToObj(i -> "renewed/" + i).toList();
        List<String> others = IntStream.range(0, 100).mapToObj(i -> "other/" + i).toList();
        renewed.forEach(this::retainAndClear);
        others.forEach(this::retainAndClear);

        for (int round = 0; round < 6; round++) {
            world.run(30_000);
            renewed.forEach(this::retainAndClear);
        }

        List<String> keys = new ArrayList<>();
        ((RetainedStore) world.registry.copies()).log().eachKey(keys::add);
        assertThat(keys).noneMatch(it -> it.contains("other/")).hasSize(renewed.size() + 2);
    }

    private void retainAndClear(String address) {
        retain(address, "set", 1);
        retain(address, "", 1);
        world.run(10);
    }

    /** Who finds a message gone by in its log finds it retained: on another thread, too. */
    @Test
    void aMessageIsRetainedAsSoonAsItCanBeRead() throws InterruptedException {
        List<String> found = new ArrayList<>();
        Thread subscriber = new Thread(() -> found.addAll(retained()));
        for (MemoryPartition each : Objects.requireNonNull(world.topics.named("t")).partitions()) {
            each.appended = () -> runUntilItWaits(subscriber);
        }
        retain("t/a", "new", 0);
        world.scheduler.runReady();
        assertThat(subscriber.join(Duration.ofSeconds(30))).isTrue();
        assertThat(found).contains("new");
    }

    private static void runUntilItWaits(Thread thread) {
        thread.start();
        while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }
    }

    private List<String> retained() {
        RecordView view = new RecordView();
        List<String> payloads = new ArrayList<>();
        for (RetainedMessage each :
                world.registry
                        .retained()
                        .matching(TenantId.DEFAULT, new AddressFilter("t/#"), null)
                        .messages()) {
            view.load(Unpooled.wrappedBuffer(Objects.requireNonNull(each.bytes)), 0);
            payloads.add(view.payload().toString(UTF_8));
        }
        return payloads;
    }

    private void copiesHaveRoom(boolean room) {
        for (MemoryPartition each :
                Objects.requireNonNull(world.topics.named("__mortise_retained")).partitions()) {
            if (room) {
                each.makeRoom();
            } else {
                each.full = true;
            }
        }
    }

    /** The window is full of what is retained; QoS 0 has none to wait for. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatComesLiveComesBehindWhatWasRetained(boolean kept) {
        Client subscriber = world.connected("s", true, kept ? 3600 : 0, 1);
        subscriber.answers = false;
        subscriber.subscribe("t/#", 1);
        assertThat(subscriber.payloads()).containsExactly("old");
        retain("t/a", "new", 0);
        publisher.publish("t/b", "new", 0);
        world.run(100);
        subscriber.answers = true;
        subscriber.answerAll();
        world.run(100);
        assertThat(last(subscriber)).isEqualTo(Map.of("t/a", "new", "t/b", "new"));
        assertThat(subscriber.got).hasSize(4);
    }

    /** A kept session's subscription is noted before it is confirmed; it is live before that. */
    @Test
    void whatComesLiveBeforeTheConfirmationWaitsToo() {
        Client subscriber = world.connected("s", true, 3600, 10);
        subscriber.session().subscribe(List.of(World.subscription("t/#", 2)), refusals -> {});
        world.scheduler.runReady();
        publisher.publish("t/a", "new", 0);
        world.run(100);
        assertThat(last(subscriber)).isEqualTo(Map.of("t/a", "new", "t/b", "old"));
    }

    @Test
    void whatWasNotSentYetIsNotWantedAfterUnsubscribing() {
        Client subscriber = world.connected("s", true, 3600, 1);
        subscriber.answers = false;
        subscriber.subscribe("t/#", 1);
        subscriber.unsubscribe("t/#");
        subscriber.answers = true;
        subscriber.answerAll();
        subscriber.subscribe("u", 1);
        publisher.publish("u", "live", 1);
        world.run(100);
        assertThat(subscriber.payloads()).containsExactly("old", "live");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void whatIsInFlightComesAgain(int qos) {
        retain("t/a", "state", qos);
        world.run(100);
        Client first = world.connected("s", false, 3600, 10);
        first.answers = false;
        first.subscribe("t/a", qos);
        first.close(End.ABNORMAL);
        Client second = world.connected("s", false, 3600, 10);
        second.answers = false;
        world.run(100);
        assertThat(second.got)
                .containsExactly(
                        new Client.Got("t/a", "state", qos, true, true, first.got.getFirst().id()));
        second.close(End.ABNORMAL);
        retain("t/a", "newer", qos);
        world.run(100);
        Client third = world.connected("s", false, 3600, 10);
        world.run(100);
        assertThat(third.payloads()).containsExactly("state", "newer");
    }

    /** State lives longer than the log that it came with. */
    @Test
    void whatIsInFlightComesAgainThoughItsTopicHasLostIt() {
        Client first = world.connected("s", false, 3600, 10);
        first.answers = false;
        first.subscribe("t/a", 1);
        first.close(End.ABNORMAL);
        for (MemoryPartition each : Objects.requireNonNull(world.topics.named("t")).partitions()) {
            each.advanceStart(each.highWatermark(), Runnable::run, refusal -> {});
        }
        Client second = world.connected("s", false, 3600, 10);
        world.run(100);
        assertThat(second.payloads()).containsExactly("old");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void whatACrashLeftInFlightComesAgain(int qos) {
        retain("t/a", "state", qos);
        world.run(100);
        Client first = world.connected("s", false, 3600, 10);
        first.answers = false;
        first.subscribe("t/a", qos);
        world.run(100);
        assertThat(first.payloads()).containsExactly("state");
        world.crash();
        Client second = world.connected("s", false, 3600, 10);
        world.run(100);
        assertThat(second.payloads()).containsExactly("state");
        assertThat(second.got).allMatch(Client.Got::duplicate);
        world.crash();
        Client third = world.connected("s", false, 3600, 10);
        world.run(100);
        assertThat(third.got).isEmpty();
    }
}
