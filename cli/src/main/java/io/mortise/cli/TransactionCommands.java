// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import picocli.CommandLine.Command;

/** The {@code transaction} commands, which list open transactions. */
@Command(
        name = "transaction",
        description = "Open transactions, which hide messages from readers of committed records.",
        mixinStandardHelpOptions = true,
        subcommands = {TransactionCommands.List.class})
final class TransactionCommands {
    private TransactionCommands() {}

    @Command(name = "list", description = "Lists the open transactions of each partition.")
    static final class List extends ListCommand {
        List() {
            super(
                    "transactions",
                    "TOPIC",
                    "PARTITION",
                    "PRODUCER",
                    "FIRST OFFSET",
                    "HIDDEN",
                    "OPEN SECONDS",
                    "LAST WRITE",
                    "TRANSACTIONAL ID",
                    "CLIENT");
        }

        @Override
        Object[] cells(JsonNode row) {
            return new Object[] {
                text(row, "topic"),
                text(row, "partition"),
                text(row, "producerId"),
                text(row, "firstOffset"),
                text(row, "hidden"),
                orDash(row, "openSeconds"),
                time(row, "lastWrite"),
                orDash(row, "transactionalId"),
                orDash(row, "clientId")
            };
        }
    }
}
