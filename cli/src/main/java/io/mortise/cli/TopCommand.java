// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.Console;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;

/** Shows the busiest topics and clients, and the longest queues and lags. */
@Command(
        name = "top",
        description =
                "Shows the busiest topics and clients, and the queues and groups that are furthest"
                        + " behind. In a terminal, it refreshes until it is interrupted.")
final class TopCommand extends BrokerCommand {
    private static final long REFRESH_SECONDS = 5;
    private static final String CLEAR_SCREEN = "\033[H\033[2J";

    private record Column(String title, Function<JsonNode, Object> cell) {}

    private record Section(String resource, String title, String sort, List<Column> columns) {
        /** Creates a section whose columns are rates, followed by members of the listed objects. */
        static Section of(
                String resource, String title, String sort, List<Column> rates, String... members) {
            return new Section(
                    resource,
                    title,
                    sort,
                    Stream.concat(rates.stream(), Stream.of(members).map(TopCommand::member))
                            .toList());
        }
    }

    private static final Column IN = rate("IN/S", "messagesIn");
    private static final Column OUT = rate("OUT/S", "messagesOut");
    private static final List<Column> MESSAGE_RATES = List.of(IN, OUT);
    private static final List<Column> ALL_RATES =
            List.of(IN, OUT, rate("BYTES IN/S", "bytesIn"), rate("BYTES OUT/S", "bytesOut"));

    private static final List<Section> SECTIONS =
            List.of(
                    Section.of("topics", "TOPIC", "rate", ALL_RATES, "messages", "bytes"),
                    Section.of(
                            "queues",
                            "QUEUE",
                            "backlog",
                            MESSAGE_RATES,
                            "ready",
                            "unacknowledged",
                            "consumers",
                            "stalled"),
                    Section.of(
                            "groups",
                            "GROUP",
                            "lag",
                            MESSAGE_RATES,
                            "lag",
                            "members",
                            "protocol",
                            "stalled"),
                    Section.of("clients", "CLIENT", "rate", ALL_RATES, "protocol", "address"));

    @Parameters(
            arity = "0..1",
            paramLabel = "KIND",
            description = "Only topics, queues, groups or clients.")
    private @Nullable String kind;

    @Option(
            names = "--sort",
            paramLabel = "FIGURE",
            description =
                    "rate, messagesIn or messagesOut. With a KIND also: bytesIn, bytesOut (topics,"
                        + " clients); messages, bytes (topics); growth (queues, groups); backlog;"
                        + " lag.")
    private @Nullable String sort;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Rows of each table (default: 5, or 20 with a KIND).")
    private @Nullable Integer limit;

    @Option(names = "--once", description = "Prints the tables once, as outside a terminal.")
    private boolean once;

    @Override
    void run(ControlClient broker) {
        List<Section> shown =
                SECTIONS.stream().filter(it -> kind == null || it.resource().equals(kind)).toList();
        if (shown.isEmpty()) {
            throw CommandFailure.misused("KIND must be topics, queues, groups or clients");
        }
        if (limit != null && (limit < 1 || limit > 1_000)) {
            throw CommandFailure.misused("--limit needs a number from 1 to 1000");
        }
        boolean refreshes =
                !once
                        && Optional.ofNullable(System.console())
                                .filter(Console::isTerminal)
                                .isPresent();
        do {
            List<Table> tables = shown.stream().map(it -> table(broker, it)).toList();
            List<String> attention =
                    kind == null ? AttentionLines.read(broker, Set.of()) : List.of();
            plainOut().print(refreshes ? CLEAR_SCREEN : "");
            for (Table table : tables) {
                table.print(out());
                out().println();
            }
            attention.forEach(out()::println);
            out().flush();
            LockSupport.parkNanos(refreshes ? TimeUnit.SECONDS.toNanos(REFRESH_SECONDS) : 0);
        } while (refreshes && !Thread.currentThread().isInterrupted());
    }

    private Table table(ControlClient broker, Section section) {
        int rows = Objects.requireNonNullElse(limit, kind == null ? 5 : 20);
        // The further rows replace internal topics and the connections of the HTTP API.
        JsonNode page =
                broker.get(
                        "/"
                                + section.resource()
                                + "?limit="
                                + (rows + 20)
                                + "&sort="
                                + encoded(sort == null ? section.sort() : sort));
        var table =
                new Table(
                        Stream.concat(
                                        Stream.of(section.title()),
                                        section.columns().stream().map(Column::title))
                                .toArray(String[]::new));
        page.path(section.resource())
                .valueStream()
                .filter(
                        it ->
                                !it.path("internal").asBoolean()
                                        && !text(it, "protocol").equals("admin-http"))
                .limit(rows)
                .forEach(
                        row ->
                                table.row(
                                        Stream.concat(
                                                        Stream.of(ListCommand.orDash(row, "name")),
                                                        section.columns().stream()
                                                                .map(it -> it.cell().apply(row)))
                                                .toArray()));
        return table;
    }

    private static Column member(String name) {
        if (name.equals("lag")) {
            return new Column("LAG", GroupCommands::lag);
        }
        return new Column(
                name.toUpperCase(Locale.ROOT),
                row ->
                        row.path(name).isBoolean()
                                ? (row.path(name).asBoolean() ? "yes" : "no")
                                : text(row, name));
    }

    private static Column rate(String title, String name) {
        return new Column(
                title,
                row -> {
                    double value = row.path("rates").path(name).asDouble();
                    return String.format(
                            Locale.ROOT, value > 0 && value < 100 ? "%.1f" : "%.0f", value);
                });
    }
}
