// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import io.mortise.tests.access.Message.Publisher;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Lets each user declare a queue that dead-letters to {@code amq.topic}, where other protocols can
 * read its messages. Some users then lose a right. This changes the rules, so it runs last.
 */
final class DeadLetterRoutes {
    private static final String PATH = "dead letters";
    private static final Duration FORWARDING_TIME = Duration.ofMillis(200);
    private static final String TAP = "amq.default/salaries";
    private static final List<String> SOURCES =
            List.of("payroll/june", "factory/secret", "news/today", TAP);

    /** A user's queue, with the verdict on forwarding the message at its source. */
    private record Route(User user, String what, String source, String target, Verdict verdict) {}

    private final Stage stage;
    private final List<Route> routes = new ArrayList<>();

    private DeadLetterRoutes(Stage stage) {
        this.stage = stage;
    }

    static void check(Stage stage) throws Exception {
        var test = new DeadLetterRoutes(stage);
        for (User user : stage.scenario().users()) {
            try (var client = new AmqpClient(stage, user)) {
                test.declareWithKeyFromPolicy(user, client);
                test.declare(user, client);
            }
        }
        test.publishAndRead();
    }

    private void declareWithKeyFromPolicy(User user, AmqpClient client) throws Exception {
        String queue = "own-wait-" + user.id();
        String target = "out/" + queue;
        stage.owner().supplyDeadLetterKey(queue, Names.amqpKey(target));
        Verdict verdict =
                stage.model()
                        .declareDeadLetterRoute(user, target)
                        .and(Verdict.allowBy(Clause.DEAD_LETTER_KEY_FROM_POLICY));
        boolean accepted =
                client.attempt(
                        it ->
                                it.queueDeclare(
                                        queue,
                                        true,
                                        false,
                                        false,
                                        Map.of("x-dead-letter-exchange", "amq.topic")));
        stage.probes()
                .request(
                        PATH,
                        user,
                        "declares a queue whose policy leads to " + target,
                        verdict,
                        accepted);
    }

    private void declare(User user, AmqpClient client) throws Exception {
        String queue = "own-relay-" + user.id();
        String source = stage.pick(SOURCES);
        String filter =
                source.equals(TAP) || stage.random().nextBoolean()
                        ? source
                        : source.replaceFirst("/.*", "/+");
        String target = stage.pick(List.of("out/%s", "factory/%s/set")).formatted(user.id());
        int change = stage.random().nextInt(4);
        Map<String, Object> arguments =
                Map.of(
                        "x-message-ttl",
                        0,
                        "x-dead-letter-exchange",
                        "amq.topic",
                        "x-dead-letter-routing-key",
                        Names.amqpKey(target));
        Verdict verdict = stage.model().declareDeadLetterRoute(user, target);
        boolean accepted =
                client.attempt(it -> it.queueDeclare(queue, true, false, false, arguments));
        stage.probes()
                .request(
                        PATH,
                        user,
                        "declares a queue that dead-letters to " + target,
                        verdict,
                        accepted);
        if (accepted) {
            client.attempt(it -> it.queueBind(queue, "amq.topic", Names.amqpKey(filter)));
        }
        verdict =
                verdict.and(
                        stage.model()
                                .subscribe(
                                        user,
                                        filter,
                                        new Message("", source, null, Publisher.AMQP)));
        String what = "dead letters from %s at %s".formatted(filter, target);
        if (change < 2) {
            boolean deniesTap = change == 0 && source.equals(TAP);
            String denial =
                    deniesTap
                            ? "deny read queue literal salaries"
                            : change == 0
                                    ? "deny read topic literal " + source
                                    : "deny write topic literal " + target;
            Rule rule = Rule.of("User:" + user.name(), denial);
            stage.owner().add(List.of(rule));
            what += " after '" + denial + "'";
            verdict =
                    verdict.and(
                            Verdict.denyBy(
                                    deniesTap
                                            ? Clause.DEAD_LETTER_OF_DENIED_TAP
                                            : Clause.DEAD_LETTER_AFTER_LATER_DENIAL));
        }
        routes.add(new Route(user, what, source, target, verdict));
    }

    private void publishAndRead() throws Exception {
        Map<String, Message> messages = new HashMap<>();
        for (String source : SOURCES) {
            var message = new Message(stage.owner().nextMark(), source, null, Publisher.AMQP);
            messages.put(source, message);
            if (source.equals(TAP)) {
                stage.owner().publish("", "salaries", message.mark());
            } else {
                stage.owner().publish("amq.topic", Names.amqpKey(source), message.mark());
            }
        }
        // The allowed dead letters show that the broker has caught up, however busy it is. The
        // pause then gives denied ones more time to arrive.
        read(routes.stream().filter(it -> it.verdict().isRequired()).toList(), messages);
        Thread.sleep(FORWARDING_TIME);
        read(routes, messages);
    }

    private void read(List<Route> selected, Map<String, Message> messages) throws Exception {
        for (Route route : selected) {
            stage.probes()
                    .read(
                            PATH,
                            route.user(),
                            route.what(),
                            List.of(messages.get(route.source())),
                            _ -> route.verdict(),
                            () ->
                                    Message.marksIn(
                                            stage.owner()
                                                    .call(
                                                            "GET /messages?topic=" + route.target(),
                                                            "")
                                                    .toString()));
        }
    }
}
