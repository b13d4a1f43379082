// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.UnmatchedArgumentException;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Builds the error message for an unknown command, suggesting a similar one if possible. */
final class UnknownWord {
    /** Maps command names from other brokers' tools to the equivalent {@code mortise} commands. */
    private static final Map<String, String> KNOWN_ELSEWHERE =
            Map.ofEntries(
                    Map.entry("run", "start"),
                    Map.entry("server", "start"),
                    Map.entry("pub", "publish"),
                    Map.entry("produce", "publish"),
                    Map.entry("send", "publish"),
                    Map.entry("sub", "consume"),
                    Map.entry("subscribe", "consume"),
                    Map.entry("get", "consume"),
                    Map.entry("read", "consume"),
                    Map.entry("tail", "consume"),
                    Map.entry("connections", "client list"),
                    Map.entry("list_connections", "client list"),
                    Map.entry("list_queues", "queue list"),
                    Map.entry("list_exchanges", "exchange list"),
                    Map.entry("list_bindings", "exchange bindings"),
                    Map.entry("list_policies", "exchange policies"),
                    Map.entry("list_vhosts", "tenant list"),
                    Map.entry("list_users", "user list"),
                    Map.entry("list_permissions", "acl list"),
                    Map.entry("add_user", "user put"),
                    Map.entry("set_permissions", "acl add"),
                    Map.entry("permission", "acl"),
                    Map.entry("cluster", "status"),
                    Map.entry("info", "status"),
                    Map.entry("health", "status"),
                    Map.entry("stop", "help start"));

    private UnknownWord() {}

    /** Returns the one-line error message for an unknown subcommand of {@code command}. */
    static String message(CommandLine command, String word) {
        String path = command.getCommandSpec().qualifiedName();
        String nearest = nearest(command, word);
        return "there is no command '%s %s'; %s"
                .formatted(
                        path,
                        word,
                        nearest == null
                                ? "see '" + path + " --help'"
                                : "did you mean '" + path + " " + nearest + "'?");
    }

    private static @Nullable String nearest(CommandLine command, String word) {
        String wanted = word.toLowerCase(Locale.ROOT);
        boolean top = command.getParent() == null;
        if (top && KNOWN_ELSEWHERE.containsKey(wanted)) {
            return KNOWN_ELSEWHERE.get(wanted);
        }
        List<String> similar =
                new UnmatchedArgumentException(command, List.of(wanted)).getSuggestions();
        return similar.isEmpty() ? null : similar.getFirst();
    }
}
