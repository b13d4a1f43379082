// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import io.mortise.manifest.client.HttpAdminApi;
import io.mortise.manifest.client.Login;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.io.Console;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** The options and environment variables that select a broker by its URL. */
final class RemoteOptions {
    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "The broker's HTTP API, in place of --data (default: MORTISE_URL).")
    private @Nullable String url;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description = "With --url: the certificates to trust, as PEM (default: MORTISE_CA).")
    private @Nullable Path ca;

    @Option(
            names = "--login",
            paramLabel = "NAME",
            description =
                    "With --url: the user (default: MORTISE_LOGIN), whose password is in"
                            + " MORTISE_PASSWORD or is asked for. Or set MORTISE_TOKEN.")
    private @Nullable String login;

    /**
     * Returns a client, or null if the command is for the broker of a data directory.
     *
     * @param hasData true if {@code --data} was given, which overrides the environment
     * @param timeout the maximum wait for each response, or null for no limit
     */
    @Nullable HttpAdminApi open(
            Map<String, String> environment, boolean hasData, @Nullable Duration timeout) {
        if (url != null && hasData) {
            throw CommandFailure.misused("give --url or --data, not both");
        }
        String address = url != null || hasData ? url : variable(environment, "MORTISE_URL");
        if (address == null) {
            if (ca != null || login != null) {
                throw CommandFailure.misused("--ca and --login need --url");
            }
            return null;
        }
        String caVariable =
                address.startsWith("https:") ? variable(environment, "MORTISE_CA") : null;
        try {
            Path caFile = ca == null && caVariable != null ? Path.of(caVariable) : ca;
            return new HttpAdminApi(
                    address,
                    caFile == null ? null : FileText.read(caFile),
                    login(environment),
                    timeout);
        } catch (IllegalArgumentException invalid) {
            throw CommandFailure.misused(String.valueOf(invalid.getMessage()));
        }
    }

    private Login login(Map<String, String> environment) {
        String user = login == null ? variable(environment, "MORTISE_LOGIN") : login;
        String token = login == null ? variable(environment, "MORTISE_TOKEN") : null;
        if (user != null && token != null) {
            throw CommandFailure.misused("set MORTISE_LOGIN or MORTISE_TOKEN, not both");
        } else if (token != null) {
            return Login.token(token.strip());
        } else if (user == null) {
            throw CommandFailure.misused(
                    "a broker at a URL needs a login: set MORTISE_LOGIN and MORTISE_PASSWORD, or"
                        + " MORTISE_TOKEN. For the local broker, unset MORTISE_URL or give --data");
        }
        String password = variable(environment, "MORTISE_PASSWORD");
        return Login.password(
                user, password == null ? ask(user) : password.replaceFirst("[\\r\\n]+\\z", ""));
    }

    @SuppressWarnings("SystemConsoleNull") // Since Java 25, it is null again without a terminal.
    private static String ask(String user) {
        Console console = System.console();
        char[] typed =
                console == null || !console.isTerminal()
                        ? null
                        : console.readPassword("Password of %s: ", Printable.line(user));
        if (typed == null) {
            throw CommandFailure.misused("set MORTISE_PASSWORD to the password of '" + user + "'");
        }
        return new String(typed);
    }

    private static @Nullable String variable(Map<String, String> environment, String name) {
        String value = environment.get(name);
        return value == null || value.isEmpty() ? null : value;
    }
}
