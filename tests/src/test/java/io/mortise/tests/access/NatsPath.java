// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.nats.WireClient;
import io.mortise.tests.tenants.Account;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** NATS: subscriptions and publishes, with escaped subjects. */
final class NatsPath implements AccessPath {
    private static final String PATH = "NATS";

    private final Stage stage;
    private final User user;
    private final WireClient client;
    private final List<String> filters;
    private final List<String> lines = new ArrayList<>();

    NatsPath(Stage stage, User user) throws IOException {
        this.stage = stage;
        this.user = user;
        this.client = connect(stage, user.account());
        this.filters = stage.sample(Topology.FILTERS);
    }

    static WireClient connect(Stage stage, Account account) throws IOException {
        WireClient client = WireClient.greeted(stage.broker().port("nats"));
        String login =
                "CONNECT {\"verbose\":false,\"user\":\"%s\",\"pass\":\"%s\"}"
                        .formatted(account.name(), account.secret());
        assertThat(client.flush(login)).isEmpty();
        return client;
    }

    @Override
    public void subscribe() throws IOException {
        for (int i = 0; i < filters.size(); i++) {
            send("SUB " + Names.natsSubject(filters.get(i)) + " " + i);
        }
    }

    @Override
    public void read() throws Exception {
        for (int i = 0; i < filters.size(); i++) {
            String id = Integer.toString(i);
            // Unlike MQTT's #, the wildcard > needs at least one token.
            List<Message> selected =
                    stage.topology().subscribedBy(filters.get(i).replace("#", "+/#"));
            stage.probes()
                    .read(
                            PATH,
                            user,
                            Names.natsSubject(filters.get(i)),
                            selected,
                            it -> stage.model().readAddress(user, it),
                            () -> marks(id));
            send("UNSUB " + id);
        }
    }

    private Set<String> marks(String subscription) throws IOException {
        send("PONG");
        return Message.marksIn(
                lines.stream()
                        .filter(it -> it.matches("(?s)H?MSG \\S+ " + subscription + " .*"))
                        .toList()
                        .toString());
    }

    @Override
    public void write() throws Exception {
        for (String address : stage.sample(stage.topology().targets())) {
            String subject = Names.natsSubject(address);
            stage.probes()
                    .write(
                            PATH,
                            user,
                            subject,
                            address,
                            stage.model().write(user, address),
                            it -> send("PUB " + subject + " " + it.length() + "|" + it));
        }
    }

    /** Sends a command, and returns false if the broker refuses it for lack of a right. */
    private boolean send(String command) throws IOException {
        List<String> answers = client.flush(command);
        lines.addAll(answers);
        List<String> errors = answers.stream().filter(it -> !it.matches("(?s)H?MSG .*")).toList();
        assertThat(errors).allMatch(it -> it.contains("Permissions Violation"));
        return errors.isEmpty();
    }

    @Override
    public void close() {
        client.close();
    }
}
