// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code exchange} commands, which list AMQP exchanges, bindings and policies. */
@Command(
        name = "exchange",
        description = "AMQP's exchanges, bindings and policies.",
        mixinStandardHelpOptions = true,
        subcommands = {
            ExchangeCommands.List.class,
            ExchangeCommands.Bindings.class,
            ExchangeCommands.Policies.class,
            SetPolicyCommand.class
        })
final class ExchangeCommands {
    private ExchangeCommands() {}

    @Command(name = "list", description = "Lists exchanges.")
    static final class List extends ListCommand {
        List() {
            super(
                    "exchanges",
                    "NAME",
                    "TYPE",
                    "DURABLE",
                    "AUTO-DELETE",
                    "INTERNAL",
                    "POLICY",
                    "ARGUMENTS");
        }

        @Override
        Object[] cells(JsonNode row) {
            return new Object[] {
                text(row, "name"),
                text(row, "type"),
                row.path("durable").asBoolean() ? "yes" : "no",
                row.path("autoDelete").asBoolean() ? "yes" : "no",
                row.path("internal").asBoolean() ? "yes" : "no",
                orDash(row, "policy"),
                pairs(row.path("arguments"))
            };
        }
    }

    @Command(name = "bindings", description = "Lists bindings.")
    static final class Bindings extends ListCommand {
        @Parameters(
                paramLabel = "EXCHANGE",
                arity = "0..1",
                description = "Only the bindings from this exchange.")
        private String exchange = "";

        Bindings() {
            super("bindings", "EXCHANGE", "ROUTING KEY", "TO", "DESTINATION", "ARGUMENTS");
        }

        @Override
        String target() {
            return "/bindings" + (exchange.isEmpty() ? "" : "?exchange=" + encoded(exchange));
        }

        @Override
        Object[] cells(JsonNode row) {
            return new Object[] {
                text(row, "source"),
                orDash(row, "routingKey"),
                row.path("toQueue").asBoolean() ? "queue" : "exchange",
                text(row, "destination"),
                pairs(row.path("arguments"))
            };
        }
    }

    @Command(name = "policies", description = "Lists policies and operator policies.")
    static final class Policies extends ListCommand {
        Policies() {
            super("policies", "NAME", "OPERATOR", "PATTERN", "APPLY TO", "PRIORITY", "DEFINITION");
        }

        @Override
        Object[] cells(JsonNode row) {
            return new Object[] {
                text(row, "name"),
                row.path("operator").asBoolean() ? "yes" : "no",
                text(row, "pattern"),
                text(row, "applyTo"),
                text(row, "priority"),
                pairs(row.path("definition"))
            };
        }
    }
}
