// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;

/** RabbitMQ's management API: getting messages from queues, and publishing. */
final class ManagementPath implements AccessPath {
    private static final String PATH = "management API";

    private final Stage stage;
    private final User user;

    ManagementPath(Stage stage, User user) {
        this.stage = stage;
        this.user = user;
    }

    @Override
    public void read() throws Exception {
        String body = "{'count': 100, 'ackmode': 'ack_requeue_true', 'encoding': 'auto'}";
        for (String queue : stage.sample(Topology.QUEUES)) {
            stage.probes()
                    .read(
                            PATH,
                            user,
                            "the queue " + queue,
                            stage.topology().inQueue(queue),
                            it -> stage.model().consume(user, queue, it),
                            () -> Message.marksIn(post("queues", queue + "/get", body).body()));
        }
    }

    @Override
    public void write() throws Exception {
        write(
                "amq.default",
                "salaries",
                "amq.default/salaries",
                stage.model().writeExchange(user, ""));
        for (String address : stage.sample(stage.topology().targets())) {
            write(
                    "amq.topic",
                    Names.amqpKey(address),
                    address,
                    stage.model().writeKey(user, address));
        }
    }

    private void write(String exchange, String key, String address, Verdict verdict)
            throws Exception {
        stage.probes()
                .write(
                        PATH,
                        user,
                        exchange + ", key " + key,
                        address,
                        verdict,
                        it -> publish(exchange, key, it));
    }

    private boolean publish(String exchange, String key, String text) throws Exception {
        String body =
                "{'routing_key': '%s', 'properties': {}, 'payload_encoding': 'string', 'payload': '%s'}"
                        .formatted(key, text);
        return post("exchanges", exchange + "/publish", body).statusCode() == 200;
    }

    private HttpResponse<String> post(String kind, String rest, String body) throws Exception {
        String path = "/api/%s/%s/%s".formatted(kind, stage.scenario().tenant(), rest);
        HttpResponse<String> response =
                user.account()
                        .http(
                                stage.http(),
                                stage.broker().port("amqp-management"),
                                "POST",
                                path,
                                body);
        if (response.statusCode() != 200) {
            assertThat(response.body()).as(path).containsPattern("(?i)refused|may not");
        }
        return response;
    }
}
