// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import picocli.CommandLine.Command;

/** The {@code tenant} commands, which list tenants. */
@Command(
        name = "tenant",
        description = "Tenants, which AMQP calls virtual hosts.",
        mixinStandardHelpOptions = true,
        subcommands = {TenantCommands.List.class})
final class TenantCommands {
    private TenantCommands() {}

    @Command(name = "list", description = "Lists tenants with their topics and users.")
    static final class List extends ListCommand {
        List() {
            super("tenants", "NAME", "TOPICS", "USERS");
        }

        @Override
        Object[] cells(JsonNode row) {
            return new Object[] {text(row, "name"), text(row, "topics"), text(row, "users")};
        }
    }
}
