// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.manifest.client.AdminApi;
import io.mortise.manifest.client.ApiException;
import io.mortise.manifest.client.HttpAdminApi;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The base class of commands that send requests to the broker. */
@Command(mixinStandardHelpOptions = true)
abstract class BrokerCommand implements Callable<Integer> {
    private static final long POLL_MILLIS = 100;

    /** The commands and groups of commands that concern the whole broker. */
    private static final Pattern WITHOUT_TENANT =
            Pattern.compile(
                    "\\S+ (audit|backup|cluster|console|plugin|profile|remote|storage|tenant"
                            + "|connector (catalog|install|uninstall|list|pool|types))( .*)?");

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

    @Mixin private RemoteOptions remote = new RemoteOptions();

    /** Sends the command's requests and prints the result. */
    abstract void run(ControlClient broker);

    @Override
    public final Integer call() {
        if (tenant != null
                && spec != null
                && WITHOUT_TENANT.matcher(spec.qualifiedName()).matches()) {
            throw CommandFailure.misused(
                    "'%s' concerns the whole broker, so it takes no --tenant"
                            .formatted(spec.qualifiedName()));
        }
        try (HttpAdminApi http = remote.open(environment(), data != null, timeout())) {
            run(
                    http == null
                            ? new ControlClient(directory(), tenant)
                            : new ControlClient(http, tenant));
        } catch (ApiException failed) {
            throw CommandFailure.refused(failed);
        }
        return exitCode();
    }

    /** Returns the exit code after {@link #run} has returned normally. */
    int exitCode() {
        return 0;
    }

    /**
     * Returns how long to wait for each response from a URL. By default it is null, for no limit,
     * because a request such as a backup takes as long as its data requires.
     */
    @Nullable Duration timeout() {
        return null;
    }

    /** Returns the environment variables. */
    final Map<String, String> environment() {
        return spec != null && spec.root().userObject() instanceof Main main
                ? main.environment()
                : System.getenv();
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

    final boolean hasOption(String name) {
        return spec != null && spec.findOption(name) != null;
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

    /**
     * Repeats a request until its response meets a condition or the time is over, and returns the
     * last response. The broker may not have started yet.
     *
     * @param seconds the value of {@code --wait}, or null to ask once
     */
    static JsonNode poll(
            ControlClient broker,
            String path,
            @Nullable Integer seconds,
            Predicate<JsonNode> done) {
        if (seconds != null && seconds < 0) {
            throw CommandFailure.misused("--wait needs 0 or more seconds");
        }
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds == null ? 0 : seconds);
        while (System.nanoTime() - deadline < 0) {
            try {
                JsonNode response = broker.get(path);
                if (done.test(response)) {
                    return response;
                }
            } catch (CommandFailure notStartedYet) {
                // The final attempt below reports the failure.
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
        return broker.get(path);
    }

    /** URL-encodes a path segment or query value. */
    static String encoded(String text) {
        return AdminApi.encode(text);
    }

    /** Returns a JSON member as text, or an empty string if it is absent or null. */
    static String text(JsonNode row, String member) {
        JsonNode value = row.path(member);
        return value.isNull() || value.isMissingNode() ? "" : value.asText();
    }

    final Path directory() {
        if (data != null) {
            return data;
        }
        String launcher = System.getProperty("mortise.data", environment().get("MORTISE_DATA"));
        return Path.of(launcher == null || launcher.isEmpty() ? "data" : launcher);
    }
}
