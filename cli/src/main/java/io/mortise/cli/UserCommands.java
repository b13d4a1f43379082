// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.reader.UnicodeReader;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.CharacterCodingException;

/** The {@code user} commands, which manage users. */
@Command(
        name = "user",
        description = "Users.",
        mixinStandardHelpOptions = true,
        subcommands = {
            UserCommands.List.class,
            UserCommands.Put.class,
            UserCommands.Role.class,
            UserGroupsCommand.class,
            UserCommands.SigningSecret.class,
            UserCommands.Delete.class
        })
final class UserCommands {
    private static final String ROLES = "reader, operator, administrator, or none.";

    private UserCommands() {}

    private static void putRole(ObjectNode body, String role) {
        body.put("role", role.equalsIgnoreCase("none") ? null : role);
    }

    private static void explainFirst(PrintWriter out, String name) {
        out.println(
                """

                This is the first user. Until now everybody could do everything; from now on clients
                may do only what a rule allows, and there is no rule yet:

                  mortise acl add --user ANONYMOUS --resource all '*'    # clients without a password go on as before
                  mortise acl add --user %s --resource all '*'    # this user may do everything

                Whoever owns the data directory can always use these commands.\
                """
                        .formatted(quoted(name)));
    }

    /** Quotes a name for a POSIX shell, if necessary. */
    private static String quoted(String name) {
        return name.matches("[A-Za-z0-9_.@-]+") ? name : "'" + name.replace("'", "'\\''") + "'";
    }

    @Command(name = "list", description = "Lists users.")
    static final class List extends BrokerCommand {
        @Override
        void run(ControlClient broker) {
            var table = new Table("NAME", "ROLE");
            for (JsonNode user : broker.get("/users").path("users")) {
                table.row(text(user, "name"), text(user, "role"));
            }
            table.print(out());
        }
    }

    @Command(
            name = "put",
            aliases = {"create", "add"},
            description = "Adds a user, or gives one a new password; asks for the password.")
    static final class Put extends BrokerCommand {
        @Parameters(paramLabel = "NAME")
        private String name = "";

        @Option(names = "--password-stdin", description = "Reads the password from standard input.")
        private boolean stdin;

        @Option(
                names = "--generate",
                description =
                        "Has the broker make a secret and prints it, for a device: judged faster"
                                + " than any password.")
        private boolean generate;

        @Option(names = "--role", paramLabel = "ROLE", description = ROLES)
        private @Nullable String role;

        @Override
        void run(ControlClient broker) {
            if (generate && stdin) {
                throw CommandFailure.misused(
                        "--generate and --password-stdin cannot be used together");
            }
            broker.requireTenant();
            var body = ControlClient.MAPPER.createObjectNode();
            if (generate) {
                body.put("generate", true);
            } else {
                body.put("password", password());
            }
            if (role != null) {
                putRole(body, role);
            }
            JsonNode answer = showWarning(broker.send("PUT", "/users/" + encoded(name), body));
            out().println("user '" + name + "' is set");
            if (generate) {
                out().println("secret: " + text(answer, "secret") + " (not shown again)");
            }
            if (answer.path("first").asBoolean()) {
                explain();
            }
        }

        private void explain() {
            if (role != null) {
                out().println(
                                """
                                This is the first user. Until now everybody could do everything; from now on clients
                                may do only what a rule allows:
                                  mortise acl add --user ANONYMOUS --resource all '*'    # clients without a password go on as before\
                                """);
                return;
            }
            explainFirst(out(), name);
        }

        private String password() {
            String password = stdin ? fromStdin() : fromConsole();
            if (password.isEmpty()) {
                throw CommandFailure.misused("no password given");
            }
            return password;
        }

        private static String fromStdin() {
            try {
                String text = new UnicodeReader(System.in).readAllAsString();
                return text.replaceFirst("\\R+\\z", ""); // Spaces may be part of the secret.
            } catch (CharacterCodingException malformed) {
                throw CommandFailure.misused("the password is not UTF-8 text: save it as UTF-8");
            } catch (IOException failed) {
                throw CommandFailure.misused("cannot read the password: " + failed.getMessage());
            }
        }

        @SuppressWarnings("SystemConsoleNull") // it is null with -Djdk.console=java.base
        private static String fromConsole() {
            Console console = System.console();
            if (console == null || !console.isTerminal()) {
                throw CommandFailure.misused(
                        "no password given: there is no terminal to ask for it; use"
                                + " --password-stdin, or --generate");
            }
            char[] password = console.readPassword("password: ");
            return password == null ? "" : new String(password);
        }
    }

    @Command(name = "role", description = "Gives a user another role; its other rules stay.")
    static final class Role extends BrokerCommand {
        @Parameters(index = "0", paramLabel = "NAME")
        private String name = "";

        @Parameters(index = "1", paramLabel = "ROLE", description = ROLES)
        private String role = "";

        @Override
        void run(ControlClient broker) {
            var body = ControlClient.MAPPER.createObjectNode();
            putRole(body, role);
            showWarning(broker.send("PUT", "/users/" + encoded(name), body));
            out().println("user '" + name + "' has the role " + role);
        }
    }

    @Command(
            name = "signing-secret",
            description =
                    "Gives a user the secret with which RocketMQ clients sign (their secret key),"
                            + " and prints it. Adds the user if there is none. Unlike a password it"
                            + " is stored as it is.")
    static final class SigningSecret extends BrokerCommand {
        @Parameters(paramLabel = "NAME")
        private String name = "";

        @Option(names = "--stdin", description = "Reads it from standard input instead.")
        private boolean stdin;

        @Option(names = "--remove", description = "Takes it away.")
        private boolean remove;

        @Override
        void run(ControlClient broker) {
            if (stdin && remove) {
                throw CommandFailure.misused("--remove and --stdin cannot be used together");
            }
            broker.requireTenant();
            var body = ControlClient.MAPPER.createObjectNode();
            if (stdin || remove) {
                body.put("signingSecret", remove ? null : Put.fromStdin());
            } else {
                body.put("generateSigningSecret", true);
            }
            JsonNode answer = showWarning(broker.send("PUT", "/users/" + encoded(name), body));
            out().println("user '" + name + "' has " + (remove ? "no" : "a") + " signing secret");
            if (answer.has("signingSecret")) {
                out().println("secret: " + text(answer, "signingSecret") + " (not shown again)");
            }
            if (answer.path("first").asBoolean()) {
                explainFirst(out(), name);
            }
        }
    }

    @Command(
            name = "delete",
            description = "Removes a user with its role and the rules that allow it something.")
    static final class Delete extends BrokerCommand {
        @Parameters(paramLabel = "NAME")
        private String name = "";

        @Option(
                names = "--keep-rules",
                description = "Keeps the role and the rules for the next user of this name.")
        private boolean keepRules;

        @Override
        void run(ControlClient broker) {
            showWarning(
                    broker.delete(
                            "/users/" + encoded(name) + (keepRules ? "?keepRules=true" : "")));
            out().println("user '" + name + "' is removed");
        }
    }
}
