// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.List;

/** The command {@code user groups}. */
@Command(name = "groups", description = "Shows the groups of a user, or replaces them.")
final class UserGroupsCommand extends BrokerCommand {
    @Parameters(index = "0", paramLabel = "NAME")
    private String name = "";

    @Parameters(index = "1..*", paramLabel = "GROUP", description = "All of the user's groups.")
    private List<String> groups = List.of();

    @Option(names = "--none", description = "Removes the user from all groups.")
    private boolean none;

    @Override
    void run(ControlClient broker) {
        if (none && !groups.isEmpty()) {
            throw CommandFailure.misused("--none cannot be used together with groups");
        } else if (!none && groups.isEmpty()) {
            show(broker);
            return;
        }
        ObjectNode body = ControlClient.MAPPER.createObjectNode();
        groups.forEach(body.putArray("groups")::add);
        showWarning(broker.send("PUT", "/users/" + encoded(name), body));
        out().println(
                        "user '"
                                + name
                                + "' is in "
                                + (none ? "no group" : String.join(", ", groups)));
    }

    private void show(ControlClient broker) {
        for (JsonNode user : broker.get("/users").path("users")) {
            if (text(user, "name").equals(name)) {
                user.path("groups").forEach(group -> out().println(group.asText()));
                return;
            }
        }
        throw CommandFailure.refused("there is no user '" + name + "'");
    }
}
