// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.host.VirtualHost.Declaration;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.ExchangeType;
import io.mortise.protocol.amqp.traffic.Traffic;
import io.mortise.spi.TenantId;
import io.mortise.spi.testing.MemoryBroker;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

class VirtualHostTest {
    private static final Executor HERE = Runnable::run;

    private final MemoryBroker broker = new MemoryBroker();
    private VirtualHost host = start();

    /** What a start of the broker finds. */
    private VirtualHost start() {
        VirtualHost started = new VirtualHosts(broker, new Traffic()).of(TenantId.DEFAULT);
        broker.scheduler().runReady();
        return started;
    }

    private static <T> T await(CompletionStage<T> stage) {
        assertThat(stage.toCompletableFuture()).isDone();
        return stage.toCompletableFuture().join();
    }

    private Declaration queue(
            String name, boolean durable, @Nullable Object owner, Map<String, Object> arguments) {
        return await(
                host.declare(
                        new DeclaredQueue.Request(
                                name, durable, false, owner, FieldTable.of(arguments)),
                        HERE));
    }

    private void exchange(String name, ExchangeType type, boolean durable, boolean autoDelete) {
        await(
                host.declare(
                        new Exchange(name, type, durable, autoDelete, false, FieldTable.EMPTY),
                        HERE));
    }

    private static Binding binding(String exchange, boolean toQueue, String to, String key) {
        return new Binding(exchange, toQueue, to, key, FieldTable.EMPTY);
    }

    private void bind(String exchange, String queue, String key) {
        await(host.bind(binding(exchange, true, queue, key), HERE));
    }

    private Set<String> to(String exchange, String key) {
        return host.route(exchange, key, List.of(), BasicProperties.NONE).queues();
    }

    private void delete(String queue) {
        await(host.delete(Objects.requireNonNull(host.queue(queue)), false, false, HERE));
    }

    @Test
    void whatIsDeclaredAgainIsWhatIsThere() {
        Declaration first = queue("q", true, null, Map.of());
        Declaration second = queue("q", false, null, Map.of("x-max-length", 5));
        assertThat(first.created()).isTrue();
        assertThat(second.created()).isFalse();
        assertThat(second.queue()).isSameAs(first.queue());
        exchange("x", ExchangeType.TOPIC, true, false);
        exchange("x", ExchangeType.DIRECT, true, false);
        assertThat(Objects.requireNonNull(host.table().exchange("x")).type())
                .isEqualTo(ExchangeType.TOPIC);
    }

    @Test
    void whatLastsIsThereAfterARestart() {
        queue("q", true, null, Map.of());
        for (boolean durable : new boolean[] {true, false}) {
            exchange("lasting " + durable, ExchangeType.DIRECT, durable, false);
            bind("lasting " + durable, "q", "k");
        }
        bind("amq.topic", "q", "a.#");
        host = start();
        assertThat(to("", "q")).containsExactly("q");
        assertThat(to("lasting true", "k")).containsExactly("q");
        assertThat(to("amq.topic", "a.b")).containsExactly("q");
        assertThat(host.table().exchange("lasting false")).isNull();
        assertThat(host.table().bindings()).hasSize(2);
    }

    @Test
    void anUnbindIgnoresTheOrderOfArguments() {
        exchange("x", ExchangeType.HEADERS, true, false);
        queue("q", true, null, Map.of());
        for (String names : List.of("abc", "bac", "cba", "ba")) {
            await(host.bind(withArguments(names), HERE));
        }

        await(host.unbind(withArguments("cab"), HERE));

        assertThat(host.table().bindings()).containsExactly(withArguments("ba"));
        assertThat(start().table().bindings()).containsExactly(withArguments("ba"));
    }

    private static Binding withArguments(String letters) {
        FieldTable arguments = FieldTable.EMPTY;
        for (int i = 0; i < letters.length(); i++) {
            arguments = arguments.with(letters.substring(i, i + 1), "value");
        }
        return new Binding("x", true, "q", "", arguments);
    }

    /** The metadata keeps no order. */
    @Test
    void aStartFindsTheSameInWhateverOrderItIsTold() {
        Exchange x = new Exchange("x", ExchangeType.DIRECT, true, false, false, FieldTable.EMPTY);
        Exchange y = new Exchange("y", ExchangeType.FANOUT, true, false, false, FieldTable.EMPTY);
        for (long seed = 0; seed < 30; seed++) {
            VirtualHost told =
                    new VirtualHosts(new MemoryBroker(), new Traffic()).of(TenantId.DEFAULT);
            List<Runnable> all =
                    new ArrayList<>(
                            List.of(
                                    () -> told.defined("x", x),
                                    () -> told.defined("y", y),
                                    () -> told.defined(binding("x", false, "y", "k"), true),
                                    () -> told.defined(binding("y", true, "q", ""), true),
                                    () -> told.defined(binding("x", true, "r", "k"), true)));
            Collections.shuffle(all, new Random(seed));
            all.forEach(Runnable::run);
            assertThat(told.route("x", "k", List.of(), BasicProperties.NONE).queues())
                    .as("seed %d", seed)
                    .containsExactlyInAnyOrder("q", "r");
        }
    }

    @Test
    void withAQueueGoesWhatLedToIt() {
        queue("q", true, null, Map.of());
        exchange("auto", ExchangeType.DIRECT, true, true);
        exchange("x", ExchangeType.DIRECT, true, false);
        bind("auto", "q", "k");
        bind("x", "q", "k");
        delete("q");
        assertThat(host.queue("q")).isNull();
        assertThat(host.table().exchange("auto")).isNull();
        queue("q", true, null, Map.of());
        assertThat(to("x", "k")).isEmpty();
        host = start();
        assertThat(host.table().bindings()).isEmpty();
        assertThat(host.table().exchange("auto")).isNull();
        assertThat(host.table().exchange("x")).isNotNull();
    }

    /** The broker ended when the queue was gone and its bindings were not. */
    @Test
    void aDeletionThatWasCutShortIsFinished() {
        queue("q", true, null, Map.of());
        exchange("x", ExchangeType.DIRECT, true, false);
        bind("x", "q", "k");
        await(Objects.requireNonNull(host.queue("q")).queue().delete(false, false, HERE));
        host = start();
        queue("other", true, null, Map.of());
        assertThat(host.table().bindings()).isEmpty();
        queue("q", true, null, Map.of());
        assertThat(to("x", "k")).isEmpty();
    }

    @Test
    void queuesOfOneConnectionGoWithIt() {
        Object connection = new Object();
        queue("mine", false, connection, Map.of());
        queue("other", false, new Object(), Map.of());
        queue("all", true, null, Map.of());
        await(host.connectionEnded(connection, HERE));
        assertThat(host.queues()).extracting(DeclaredQueue::name).containsOnly("other", "all");
    }

    @Test
    void aQueueThatNobodyUsesExpires() {
        queue("q", true, null, Map.of("x-expires", 1_000));
        queue("used", true, null, Map.of("x-expires", 1_000)).queue().attach(false);
        broker.scheduler().advanceNanos(TimeUnit.MILLISECONDS.toNanos(900));
        Objects.requireNonNull(host.queue("q")).used();
        broker.scheduler().advanceNanos(TimeUnit.MILLISECONDS.toNanos(900));
        assertThat(host.queue("q")).isNotNull();
        broker.scheduler().advanceNanos(TimeUnit.MILLISECONDS.toNanos(200));
        assertThat(host.queue("q")).isNull();
        assertThat(host.queue("used")).isNotNull();
    }

    @Test
    void aPolicyHoldsForWhatIsThereAndWhatComes() {
        queue("before", true, null, Map.of());
        Policy policy = new Policy("p", ".*", Policy.Target.QUEUES, 0, Map.of("max-length", 5));
        await(host.policies().put(Policies.Kind.POLICY, policy, HERE));
        queue("after", true, null, Map.of("x-max-length", 3));
        assertThat(host.queues())
                .extracting(it -> it.queue().spec().options().maxMessages())
                .containsExactlyInAnyOrder(5L, 3L);
        await(host.policies().delete(Policies.Kind.POLICY, "p", HERE));
        assertThat(host.queues())
                .extracting(it -> it.queue().spec().options().maxMessages())
                .containsExactlyInAnyOrder(-1L, 3L);
    }

    @Test
    void exchangesAreRefusedAtTheirLimitUntilOneIsDeleted() {
        for (int i = host.table().exchangeCount(); i < 100_000; i++) {
            exchange("x" + i, ExchangeType.DIRECT, false, false);
        }
        exchange("x99", ExchangeType.DIRECT, false, false);
        assertThatThrownBy(() -> exchange("more", ExchangeType.DIRECT, false, false))
                .hasMessageContaining(
                        "'more': vhost '/' has reached the limit of 100000 exchanges");

        queue("q", false, null, Map.of());
        bind("x99", "q", "a");
        bind("x99", "q", "b");
        bind("x98", "q", "a");
        await(host.deleteExchange("x99", HERE));
        assertThat(host.table().bindingCount()).isEqualTo(1);
        delete("q");
        assertThat(host.table().bindingCount()).isZero();
        exchange("more", ExchangeType.DIRECT, false, false);
    }
}
