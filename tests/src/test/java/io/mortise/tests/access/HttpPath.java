// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.tests.access.Message.Publisher;
import io.mortise.tests.access.Rule.Kind;

import java.net.URLEncoder;
import java.util.List;
import java.util.function.Function;

/** The HTTP API: stored and retained messages, the previews of queues, and publishes. */
final class HttpPath implements AccessPath {
    private static final String PATH = "HTTP API";

    private final Stage stage;
    private final User user;

    HttpPath(Stage stage, User user) {
        this.stage = stage;
        this.user = user;
    }

    @Override
    public void read() throws Exception {
        for (String topic : stage.sample(Topology.TOPICS)) {
            readMessages(topic, topic, stage.topology().inTopic(topic));
        }
        for (String filter : stage.sample(Topology.FILTERS)) {
            if (!Names.beginsWithWildcard(filter) && filter.contains("/")) {
                readMessages(filter, Names.topic(filter), stage.topology().matching(filter));
            }
        }
        for (Message message : stage.topology().messages()) {
            if (message.publisher() == Publisher.HTTP && message.origin() == null) {
                get(
                        "/retained/" + encode(message.address()),
                        List.of(message),
                        it -> stage.model().readAddress(user, it));
            }
        }
        for (String queue : stage.sample(Topology.QUEUES)) {
            get(
                    "/queues/" + queue + "/messages",
                    stage.topology().inQueue(queue),
                    it -> preview(queue, it));
        }
    }

    /**
     * The route needs the right to the topic, and omits the messages that the user may not read.
     */
    private void readMessages(String name, String topic, List<Message> selected) throws Exception {
        boolean mayReadTopic = stage.model().nameTopic(user, topic).equals(Verdict.ALLOW);
        get(
                "/messages?from=start&limit=1000&topic=" + encode(name),
                selected,
                it -> stage.model().readAddress(user, it).requiredIf(mayReadTopic));
    }

    /** Without the right to read a queue, a user who may describe it needs that to its topics. */
    private Verdict preview(String queue, Message message) {
        return stage.model().allows(user, "read", Kind.QUEUE, queue)
                ? stage.model().consume(user, queue, message)
                : stage.model().readAddress(user, message).requiredIf(false);
    }

    private void get(String path, List<Message> selected, Function<Message, Verdict> model)
            throws Exception {
        stage.probes()
                .read(PATH, user, path, selected, model, () -> stage.marks(user, "GET", path, ""));
    }

    @Override
    public void write() throws Exception {
        for (String address : stage.sample(stage.topology().targets())) {
            // A record can be addressed as in MQTT, or by its topic and key.
            String[] parts = address.split("/", 2);
            String target =
                    parts.length == 2 && !parts[0].isEmpty() && stage.random().nextBoolean()
                            ? "'topic': '%s', 'key': '%s'".formatted(parts[0], parts[1])
                            : "'topic': '%s'".formatted(address);
            stage.probes()
                    .write(
                            PATH,
                            user,
                            target,
                            address,
                            stage.model().write(user, address),
                            it ->
                                    stage.api(
                                                    user,
                                                    "POST",
                                                    "/messages",
                                                    "{%s, 'value': '%s'}".formatted(target, it))
                                            != null);
        }
    }

    private static String encode(String name) {
        return URLEncoder.encode(name, UTF_8);
    }
}
