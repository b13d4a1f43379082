// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.stream.Collectors;

/** The command {@code connector pool}. */
@Command(
        name = "pool",
        description = "Shows or changes the pool of nodes with the role 'connectors'.")
final class ConnectorPoolCommand extends BrokerCommand {
    private static final String PATH = "/connector-pool";

    @Mixin private OutputFormat output = new OutputFormat();
    @ArgGroup private Change change = new Change();

    private static final class Change {
        @Option(
                names = "--fall-back",
                arity = "1",
                paramLabel = "true|false",
                description =
                        "Whether the active node runs the tasks that no node of the pool can run"
                                + " (at first: false).")
        private @Nullable Boolean fallBack;

        @Option(
                names = "--remove",
                description = "Removes a pool without nodes; all tasks return to the active node.")
        private boolean remove;
    }

    @Override
    void run(ControlClient broker) {
        JsonNode pool;
        if (change.remove) {
            pool = broker.delete(PATH);
        } else if (change.fallBack != null) {
            pool =
                    broker.send(
                            "PUT",
                            PATH,
                            JsonNodeFactory.instance.objectNode().put("fallBack", change.fallBack));
        } else {
            pool = broker.get(PATH);
        }
        if (!output.printed(plainOut(), pool)) {
            print(pool);
        }
    }

    private void print(JsonNode pool) {
        if (!pool.path("exists").asBoolean()) {
            out().println("there is no connector pool, so the active node runs all tasks");
            return;
        }
        out().println("fall-back " + text(pool, "fallBack"));
        var table = new Table("NODE", "TASKS");
        for (JsonNode node : pool.path("nodes")) {
            table.row(
                    text(node, "id"),
                    node.path("tasks").properties().stream()
                            .map(it -> it.getKey() + " (" + it.getValue() + ")")
                            .collect(Collectors.joining(", ")));
        }
        table.print(out());
        pool.path("waiting").forEach(it -> out().println(it.asText()));
    }
}
