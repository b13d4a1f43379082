// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import picocli.CommandLine.Command;

/** The {@code console} command, which prints a login link for the web console. */
@Command(
        name = "console",
        description = "Prints a link that logs in to the console, once and within an hour.")
final class ConsoleCommand extends BrokerCommand {
    @Override
    void run(ControlClient broker) {
        var body = ControlClient.MAPPER.createObjectNode();
        out().println(text(broker.send("POST", "/login-links", body), "url"));
    }
}
