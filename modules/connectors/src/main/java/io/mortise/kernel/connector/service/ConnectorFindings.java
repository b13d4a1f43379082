// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.service;

import io.mortise.kernel.connector.ConnectorRuntime;
import io.mortise.kernel.connector.ConnectorStatus;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.node.Finding;
import io.mortise.spi.RefusedException;

import java.util.List;
import java.util.stream.Stream;

/** Lists the connectors that have failed, cannot work for a lasting reason, or have no author. */
record ConnectorFindings(ConnectorRuntime connectors, AuthorWatch authors) {
    private static final Finding.Kind FAILED =
            new Finding.Kind(
                    10,
                    "connector-failed",
                    0,
                    "Correct the cause, then use 'mortise connector restart'");
    private static final Finding.Kind RETRYING =
            new Finding.Kind(
                    20,
                    "connector-retrying",
                    20,
                    "Correct the cause; the connector then continues by itself");

    private static final Finding.Kind WITHOUT_AUTHOR =
            new Finding.Kind(
                    95,
                    "connector-without-author",
                    0,
                    "As the user who answers for it, use 'mortise connector update NAME --adopt'");

    Stream<Finding> all() {
        List<ConnectorDefinition> all = connectors.all();
        return Stream.concat(
                all.stream().flatMap(this::of),
                all.stream()
                        .filter(it -> authors.needsAuthor(it.name()))
                        .map(
                                it ->
                                        finding(
                                                WITHOUT_AUTHOR,
                                                it,
                                                "it has no author, so no access rule can stop"
                                                        + " it")));
    }

    private Stream<Finding> of(ConnectorDefinition connector) {
        String name = connector.name();
        ConnectorStatus status;
        try {
            status = connectors.status(name);
        } catch (RefusedException _) {
            return Stream.empty(); // The connector has just been removed.
        }
        Finding.Kind kind =
                switch (status.state()) {
                    case FAILED -> FAILED;
                    case RETRYING, UNASSIGNED -> status.lastError().isEmpty() ? null : RETRYING;
                    case STARTING, RUNNING, PAUSED -> null;
                };
        return kind == null
                ? Stream.empty()
                : Stream.of(finding(kind, connector, status.lastError()));
    }

    private static Finding finding(Finding.Kind kind, ConnectorDefinition connector, String cause) {
        String name = connector.name();
        return new Finding(
                kind,
                connector.tenant(),
                name,
                cause,
                Finding.link("connectors", name),
                0,
                call -> call.seesConnector(name));
    }
}
