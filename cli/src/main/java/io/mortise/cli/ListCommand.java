// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import picocli.CommandLine.Command;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.stream.Collectors;

/** A list that may be long: printed as it comes, a page at a time. */
@Command
abstract class ListCommand extends BrokerCommand {
    private final String resource;
    private final String[] header;

    /**
     * @param resource the member of the answer that holds the rows, and by default the path
     */
    ListCommand(String resource, String... header) {
        this.resource = resource;
        this.header = header;
    }

    /** The cells of one row. */
    abstract Object[] cells(JsonNode row);

    /** Returns the path with its query, without {@code after}. */
    String target() {
        return "/" + resource;
    }

    /** Called after the last row with the first page, which may have more than rows. */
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

    /** Milliseconds since 1970 for people; a dash for none. */
    static String time(JsonNode row, String member) {
        return row.path(member).asLong(-1) < 0
                ? "-"
                : Instant.ofEpochMilli(row.path(member).asLong())
                        .truncatedTo(ChronoUnit.SECONDS)
                        .toString();
    }

    /** A dash for none. */
    static String orDash(JsonNode row, String member) {
        String text = text(row, member);
        return text.isEmpty() ? "-" : text;
    }
}
