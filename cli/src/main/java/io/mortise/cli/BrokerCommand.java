// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/** The base class of commands that send requests to the broker. */
@Command(mixinStandardHelpOptions = true)
abstract class BrokerCommand implements Callable<Integer> {
    @Spec private @Nullable CommandSpec spec;
    private @Nullable PrintWriter out;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Data directory of the broker (default: MORTISE_DATA, or ./data).")
    private @Nullable Path data;

    @Option(
            names = "--tenant",
            paramLabel = "NAME",
            description = "For what belongs to a tenant: its name, as in 'mortise tenant list'.")
    private @Nullable String tenant;

    /** Sends the command's requests and prints the result. */
    abstract void run(ControlClient broker);

    @Override
    public final Integer call() {
        run(new ControlClient(directory(), tenant));
        return 0;
    }

    /**
     * Returns standard output with control characters escaped, so that user data is safe to print.
     */
    final PrintWriter out() {
        PrintWriter known = out;
        if (known == null) {
            known = Printable.writer(plainOut());
            out = known;
        }
        return known;
    }

    /** Returns standard output without escaping. The caller must escape user data. */
    final PrintWriter plainOut() {
        if (spec == null) {
            throw new IllegalStateException("the command was not created by picocli");
        }
        return spec.commandLine().getOut();
    }

    /** Returns standard error without escaping, for messages that are not part of the result. */
    final PrintWriter plainErr() {
        if (spec == null) {
            throw new IllegalStateException("the command was not created by picocli");
        }
        return spec.commandLine().getErr();
    }

    /** Prints the warning of a response, if it has one, and returns the response. */
    final JsonNode showWarning(JsonNode response) {
        if (response.hasNonNull("warning")) {
            PrintWriter err = Printable.writer(plainErr());
            err.println("warning: " + text(response, "warning"));
            err.flush();
        }
        return response;
    }

    /** URL-encodes a path segment or query value. */
    static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Returns a JSON member as text, or an empty string if it is absent or null. */
    static String text(JsonNode row, String member) {
        JsonNode value = row.path(member);
        return value.isNull() || value.isMissingNode() ? "" : value.asText();
    }

    private Path directory() {
        if (data != null) {
            return data;
        }
        String launcher = System.getProperty("mortise.data", System.getenv("MORTISE_DATA"));
        return Path.of(launcher == null || launcher.isEmpty() ? "data" : launcher);
    }
}
