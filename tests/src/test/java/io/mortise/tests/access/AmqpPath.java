// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.tests.access.Rule.Kind;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** AMQP 0-9-1: the owner's queues and stream, the user's own bindings, and publishes. */
final class AmqpPath implements AccessPath {
    private static final String PATH = "AMQP 0-9-1";

    /** Keys that resemble the name of an internal topic, but select no message. */
    private static final List<String> LOOKALIKES =
            List.of(
                    "amq.default.#",
                    "amq%2edefault.#",
                    "amq%252Edefault.#",
                    "%61mq%2Edefault.#",
                    "amq%2Edefault/salaries",
                    "amq%2Edefault.#.salaries");

    private final Stage stage;
    private final User user;
    private final AmqpClient client;
    private final List<String> filters;
    private final String lookalike;

    AmqpPath(Stage stage, User user) throws Exception {
        this.stage = stage;
        this.user = user;
        this.client = new AmqpClient(stage, user);
        this.filters = stage.sample(Topology.FILTERS);
        this.lookalike = stage.pick(LOOKALIKES);
    }

    @Override
    public void subscribe() throws Exception {
        for (int i = 0; i < filters.size(); i++) {
            bind(ownQueue(i), Names.amqpKey(filters.get(i)));
        }
        // Most of these keys name no topic, so a denial of the topic for such keys can cover them.
        boolean required = !stage.model().denies(user, "read", Kind.TOPIC, Names.CATCH_ALL);
        stage.probes()
                .request(
                        PATH,
                        user,
                        "binds " + lookalike,
                        Verdict.ALLOW.requiredIf(required),
                        bind(ownQueue(filters.size()), lookalike));
    }

    private boolean bind(String queue, String key) throws Exception {
        return client.attempt(
                channel -> {
                    channel.queueDeclare(queue, false, true, false, Map.of());
                    channel.queueBind(queue, "amq.topic", key);
                });
    }

    private String ownQueue(int index) {
        return "own-" + user.id() + "-" + index;
    }

    @Override
    public void read() throws Exception {
        for (String queue : Topology.QUEUES) {
            readQueue(queue, () -> client.peek(queue));
        }
        readQueue(Topology.STREAM, this::readStream);
        for (int i = 0; i < filters.size(); i++) {
            String filter = filters.get(i);
            String queue = ownQueue(i);
            stage.probes()
                    .read(
                            PATH,
                            user,
                            "a binding " + Names.amqpKey(filter),
                            stage.topology().boundBy(filter),
                            it -> stage.model().subscribe(user, filter, it),
                            () -> client.drain(queue));
            checkNothingIsKept(queue, filter);
        }
        stage.probes()
                .read(
                        PATH,
                        user,
                        "a binding " + lookalike,
                        List.of(),
                        _ -> Verdict.DENY,
                        () -> client.drain(ownQueue(filters.size())));
    }

    private void readQueue(String queue, Probes.Reader reader) throws Exception {
        stage.probes()
                .read(
                        PATH,
                        user,
                        "the queue " + queue,
                        stage.topology().inQueue(queue),
                        it -> stage.model().consume(user, queue, it),
                        reader);
    }

    /**
     * Checks that a drained exclusive queue is empty, so that it has dropped the denied messages.
     */
    private void checkNothingIsKept(String queue, String filter) throws Exception {
        long[] count = new long[1];
        client.drain(queue);
        assertThat(client.attempt(channel -> count[0] = channel.messageCount(queue))).isTrue();
        stage.probes()
                .request(
                        PATH,
                        user,
                        "keeps messages of " + filter + " that it cannot read",
                        Verdict.denyBy(Clause.EXCLUSIVE_QUEUE_DROPS_DENIED),
                        count[0] > 0);
    }

    private Set<String> readStream() throws Exception {
        Set<String> marks = new HashSet<>();
        client.attempt(
                channel -> {
                    BlockingQueue<String> bodies = new LinkedBlockingQueue<>();
                    channel.basicQos(100);
                    channel.basicConsume(
                            Topology.STREAM,
                            false,
                            Map.of("x-stream-offset", "first"),
                            (_, it) -> bodies.add(new String(it.getBody(), UTF_8)),
                            _ -> {});
                    String body;
                    do {
                        body = bodies.poll(60, TimeUnit.SECONDS);
                        assertThat(body).as("the next message of the stream").isNotNull();
                        marks.addAll(Message.marksIn(body));
                    } while (!body.equals(TenantOwner.END));
                });
        return marks;
    }

    @Override
    public void write() throws Exception {
        ReferenceModel model = stage.model();
        write("", "salaries", Map.of(), "amq.default/salaries", model.writeExchange(user, ""));
        write(
                "orders",
                "new",
                Map.of(),
                "amq.exchange.orders/new",
                model.writeExchange(user, "orders"));
        for (String address : stage.sample(stage.topology().targets())) {
            write(
                    "amq.topic",
                    Names.amqpKey(address),
                    Map.of(),
                    address,
                    model.writeKey(user, address));
        }
        // The queue "everything" is bound with # through an exchange, so it stores a copy for each
        // further key.
        for (String address : stage.sample(stage.topology().addresses())) {
            String key = Names.amqpKey(address);
            Verdict further = model.writeFurtherKey(user, address);
            if (stage.random().nextBoolean()) {
                write(
                        "amq.topic",
                        "sync.cc",
                        Map.of("CC", List.of(key)),
                        "amq.default/everything",
                        further.and(model.writeKey(user, "sync/cc")));
            } else {
                write(
                        "inbound",
                        key,
                        Map.of(),
                        "amq.default/everything",
                        further.and(model.writeExchange(user, "inbound")));
            }
        }
    }

    private void write(
            String exchange,
            String key,
            Map<String, Object> headers,
            String address,
            Verdict verdict)
            throws Exception {
        String what = "exchange '%s', key %s, headers %s".formatted(exchange, key, headers);
        stage.probes()
                .write(
                        PATH,
                        user,
                        what,
                        address,
                        verdict,
                        it -> client.publish(exchange, key, headers, it));
    }

    @Override
    public void close() {
        client.close();
    }
}
