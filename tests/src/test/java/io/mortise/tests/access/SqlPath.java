// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

/** SQL queries, which stand for all connectors: trial runs read, and running queries write. */
final class SqlPath implements AccessPath {
    private static final String PATH = "SQL";

    /** The input of the queries that write. Every user may read it. */
    private static final String INPUT = "sync";

    private final Stage stage;
    private final User user;
    private final String name;
    private boolean created;

    SqlPath(Stage stage, User user) {
        this.stage = stage;
        this.user = user;
        this.name = "query-" + user.name();
    }

    @Override
    public void read() throws Exception {
        for (String topic : stage.sample(Topology.TOPICS)) {
            Verdict verdict = verdict(topic, "sync");
            String trial =
                    "{%s, 'limit': 100}"
                            .formatted(definition(topic, "SELECT * FROM input", "sync"));
            stage.probes()
                    .read(
                            PATH,
                            user,
                            topic,
                            stage.topology().inTopic(topic),
                            _ -> verdict,
                            () -> stage.marks(user, "POST", "/connectors/try", trial));
        }
    }

    @Override
    public void write() throws Exception {
        for (String topic : Topology.WRITABLE_TOPICS) {
            String body = "{%s}".formatted(definition(INPUT, "SELECT * FROM input", topic));
            stage.probes()
                    .request(
                            PATH,
                            user,
                            "validates a query that writes " + topic,
                            verdict(INPUT, topic),
                            stage.api(user, "POST", "/connectors/validate", body) != null);
        }
        stage.probes()
                .write(
                        PATH,
                        user,
                        "factory/press/set",
                        "factory/press/set",
                        verdict(INPUT, "factory"),
                        this::runQuery);
    }

    /** Creates a query whose one result has the key of its input, and so a deeper address. */
    private boolean runQuery(String mark) throws Exception {
        String sql =
                "SELECT payload.head || payload.tail AS text FROM input WHERE payload.id = "
                        + stage.scenario().users().indexOf(user);
        // The input holds the mark in two parts, so that it is stored only if the query runs.
        stage.owner()
                .call(
                        "POST /messages",
                        "{'topic': '%s/press/set', 'value': '{\\'id\\': %d, \\'head\\': \\'%s\\', \\'tail\\': \\'%s\\'}'}"
                                .formatted(
                                        INPUT,
                                        stage.scenario().users().indexOf(user),
                                        mark.substring(0, 4),
                                        mark.substring(4)));
        created =
                stage.api(
                                user,
                                "POST",
                                "/connectors",
                                "{%s}".formatted(definition(INPUT, sql, "factory")))
                        != null;
        return created;
    }

    private Verdict verdict(String input, String output) {
        return stage.model()
                .readTopic(user, input)
                .and(stage.model().writeWithConnector(user, output));
    }

    private String definition(String input, String sql, String output) {
        return "'name': '%s', 'plugin': 'connector-sql', 'topics': ['%s'], 'settings': {'sql': '%s', 'output.topic': '%s', 'errors.tolerance': 'all'}"
                .formatted(name, input, sql, output);
    }

    @Override
    public void close() {
        if (created) {
            stage.owner().call("DELETE /connectors/" + name, "");
        }
    }
}
