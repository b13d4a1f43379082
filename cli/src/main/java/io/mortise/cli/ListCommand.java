// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import picocli.CommandLine.Command;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.stream.Collectors;

/** The base class of commands that print a paginated list, one page at a time. */
@Command
abstract class ListCommand extends BrokerCommand {
    private final String resource;
    private final String[] header;

    /**
     * Creates the command.
     *
     * @param resource the response member that holds the rows; also the default request path
     */
    ListCommand(String resource, String... header) {
        this.resource = resource;
        this.header = header;
    }

    /** Returns the table cells of one row. */
    abstract Object[] cells(JsonNode row);

    /** Returns the path with its query, without {@code after}. */
    String target() {
        return "/" + resource;
    }

    /** Called after the last row with the first page, which may contain data other than rows. */
    void printFooter(JsonNode firstPage) {}

    @Override
    final void run(ControlClient broker) {
        var table = new Table(header);
        String target = target();
        JsonNode first = broker.get(target);
        for (JsonNode page = first; ; ) {
            page.path(resource).forEach(row -> table.row(cells(row)));
            table.print(out());
            String after = text(page, "next");
            if (after.isEmpty()) {
                break;
            }
            page =
                    broker.get(
                            target
                                    + (target.contains("?") ? "&" : "?")
                                    + "after="
                                    + encoded(after));
        }
        printFooter(first);
    }

    /** Formats an object as {@code key=value key=value}; a dash if it is empty. */
    static String pairs(JsonNode object) {
        return object.isEmpty()
                ? "-"
                : object.propertyStream()
                        .map(it -> it.getKey() + "=" + it.getValue().asText())
                        .collect(Collectors.joining(" "));
    }

    /**
     * Formats a member in epoch milliseconds as an ISO 8601 time; a dash if it is absent or
     * negative.
     */
    static String time(JsonNode row, String member) {
        return row.path(member).asLong(-1) < 0
                ? "-"
                : Instant.ofEpochMilli(row.path(member).asLong())
                        .truncatedTo(ChronoUnit.SECONDS)
                        .toString();
    }

    /** Returns a member as text, or a dash if it is absent or empty. */
    static String orDash(JsonNode row, String member) {
        String text = text(row, member);
        return text.isEmpty() ? "-" : text;
    }
}
