// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;

import picocli.CommandLine.Option;

import java.io.PrintWriter;
import java.io.UncheckedIOException;

/** The {@code --output} option, which selects text or JSON output. */
final class OutputFormat {
    /** The output formats: text for people, JSON for programs. */
    enum Format {
        TEXT,
        JSON
    }

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "text (the default) or json, as the HTTP API answers.")
    private Format format = Format.TEXT;

    /** Prints the response and returns true if JSON output is selected; otherwise returns false. */
    boolean printed(PrintWriter out, JsonNode answer) {
        if (format == Format.JSON) {
            try {
                out.println(
                        ControlClient.MAPPER
                                .writerWithDefaultPrettyPrinter()
                                .writeValueAsString(answer));
            } catch (JsonProcessingException bug) {
                throw new UncheckedIOException(bug);
            }
        }
        return format == Format.JSON;
    }
}
