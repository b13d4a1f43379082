// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.service;

import io.mortise.kernel.connector.ConnectorRuntime;
import io.mortise.kernel.connector.ConnectorStatus;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.node.Finding;
import io.mortise.spi.RefusedException;

import java.util.stream.Stream;

/** Lists the connectors that have failed, or cannot work for a lasting reason. */
record ConnectorFindings(ConnectorRuntime connectors) {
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

    Stream<Finding> all() {
        return connectors.all().stream().flatMap(this::of);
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
                    case RUNNING, PAUSED -> null;
                };
        return kind == null
                ? Stream.empty()
                : Stream.of(
                        new Finding(
                                kind,
                                connector.tenant(),
                                name,
                                status.lastError(),
                                Finding.link("connectors", name),
                                0,
                                call -> call.seesConnector(name)));
    }
}
