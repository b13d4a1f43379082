// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import io.mortise.spi.testing.Await;
import io.mortise.tests.tenants.Account;

import java.util.List;

/** Takes a right from the author of a running connector, or replaces the author by a namesake. */
final class ConnectorAuthors {
    private static final String PATH = "connector's author";

    private final Stage stage;
    private final User author;

    private ConnectorAuthors(Stage stage) {
        this.stage = stage;
        var account = new Account("author-" + stage.scenario().tenant(), "default");
        this.author = new User("author", account, List.of());
    }

    static void check(Stage stage) throws Exception {
        new ConnectorAuthors(stage).check();
    }

    private void check() throws Exception {
        TenantOwner owner = stage.owner();
        owner.call("POST /topics", "{'name': 'ledger'}");
        owner.call("POST /topics", "{'name': 'copied'}");
        createAuthor();
        String definition =
                "{'name': '%s', 'plugin': 'connector-sql', 'topics': ['ledger'], 'settings': {'sql': 'SELECT * FROM input', 'output.topic': 'copied'}}"
                        .formatted(author.name());
        boolean created = stage.api(author, "POST", "/connectors", definition) != null;
        stage.probes().request(PATH, author, "creates a connector", Verdict.ALLOW, created);
        if (!created) {
            return;
        }
        checkCopy("with all rights", Verdict.ALLOW);

        String loss =
                stage.pick(
                        List.of(
                                "deny read topic literal ledger",
                                "deny write topic literal copied",
                                "deletion"));
        if (loss.equals("deletion")) {
            owner.delete(author);
            createAuthor();
        } else {
            owner.add(List.of(Rule.of("User:" + author.name(), loss)));
        }
        checkCopy("after " + loss, Verdict.denyBy(Clause.CONNECTOR_FOLLOWS_ITS_AUTHOR));
        owner.call("DELETE /connectors/" + author.name(), "");
    }

    private void createAuthor() throws Exception {
        stage.owner().create(author);
        stage.owner().add(List.of(Rule.of("User:" + author.name(), "allow all topic literal *")));
    }

    /** Publishes a mark at once, and waits until the connector has copied it or has failed. */
    private void checkCopy(String when, Verdict verdict) {
        String mark = stage.owner().nextMark();
        stage.owner()
                .call(
                        "POST /messages",
                        "{'topic': 'ledger', 'value': '{\\'text\\': \\'%s\\'}'}".formatted(mark));
        Await.until("a copy or a failure " + when, () -> isCopied(mark) || hasFailed());
        stage.probes().request(PATH, author, "copies a record " + when, verdict, isCopied(mark));
    }

    private boolean isCopied(String mark) {
        return stage.owner().stored(List.of("copied")).contains(TenantOwner.place(mark, "copied"));
    }

    private boolean hasFailed() {
        return stage.owner()
                .call("GET /connectors/" + author.name(), "")
                .toString()
                .contains("FAILED");
    }
}
