// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import picocli.CommandLine;
import picocli.CommandLine.Command;

import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The entry point of the command line. The exit code is 0 on success, 1 if the broker refused the
 * request or is unreachable, and 2 for invalid usage. Only {@code diff} has the codes of diff(1).
 */
@Command(
        name = "mortise",
        description = "Operates a Mortise broker through its data directory or its URL.",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class)
public final class Main {
    /** The top-level commands, in the order in which the help lists them. */
    private static final Map<String, Class<?>> COMMANDS = new LinkedHashMap<>();

    static {
        COMMANDS.put("help", HelpCommand.class);
        COMMANDS.put("start", StartCommand.class);
        COMMANDS.put("config", ConfigCommands.class);
        COMMANDS.put("status", StatusCommand.class);
        COMMANDS.put("top", TopCommand.class);
        COMMANDS.put("profile", ProfileCommand.class);
        COMMANDS.put("cluster", ClusterCommands.class);
        COMMANDS.put("console", ConsoleCommand.class);
        COMMANDS.put("publish", PublishCommand.class);
        COMMANDS.put("consume", ConsumeCommand.class);
        COMMANDS.put("client", ClientCommands.class);
        COMMANDS.put("session", SessionCommands.class);
        COMMANDS.put("ban", BanCommands.class);
        COMMANDS.put("trace", TraceCommands.class);
        COMMANDS.put("group", GroupCommands.class);
        COMMANDS.put("queue", QueueCommands.class);
        COMMANDS.put("exchange", ExchangeCommands.class);
        COMMANDS.put("retained", RetainedCommands.class);
        COMMANDS.put("delayed", DelayedCommands.class);
        COMMANDS.put("transaction", TransactionCommands.class);
        COMMANDS.put("backup", BackupCommands.class);
        COMMANDS.put("storage", StorageCommands.class);
        COMMANDS.put("remote", RemoteCommands.class);
        COMMANDS.put("plugin", PluginCommands.class);
        COMMANDS.put("topic", TopicCommands.class);
        COMMANDS.put("schema", SchemaCommands.class);
        COMMANDS.put("tenant", TenantCommands.class);
        COMMANDS.put("user", UserCommands.class);
        COMMANDS.put("acl", AclCommands.class);
        COMMANDS.put("import-mosquitto", MosquittoImportCommand.class);
        COMMANDS.put("audit", AuditCommand.class);
        COMMANDS.put("connector", ConnectorCommands.class);
        COMMANDS.put("link", LinkCommands.class);
        COMMANDS.put("export", ManifestCommands.ExportCommand.class);
        COMMANDS.put("diff", ManifestCommands.DiffCommand.class);
        COMMANDS.put("apply", ManifestCommands.ApplyCommand.class);
        COMMANDS.put("assemble", AssembleCommand.class);
        COMMANDS.put("train", TrainCommand.class);
    }

    private final Map<String, String> environment;

    private Main(Map<String, String> environment) {
        this.environment = environment;
    }

    Map<String, String> environment() {
        return environment;
    }

    /** Runs one command and ends the process. */
    public static void main(String[] arguments) {
        System.exit(commandLine(System.getenv(), arguments).execute(arguments));
    }

    /**
     * Runs one command.
     *
     * @return the exit code
     */
    public static int run(PrintWriter out, PrintWriter err, String... arguments) {
        return run(System.getenv(), out, err, arguments);
    }

    /** Like the other method, with the variables for a broker's URL, the login and manifests. */
    public static int run(
            Map<String, String> environment,
            PrintWriter out,
            PrintWriter err,
            String... arguments) {
        return commandLine(environment, arguments).setOut(out).setErr(err).execute(arguments);
    }

    /**
     * Builds the parser with only the invoked command, if it is known. Building the others would
     * take a fifth of the run time.
     */
    private static CommandLine commandLine(Map<String, String> environment, String... arguments) {
        var commandLine = new CommandLine(new Main(environment));
        Class<?> called = arguments.length == 0 ? null : COMMANDS.get(arguments[0]);
        if (called == null || called.equals(HelpCommand.class)) {
            COMMANDS.values().forEach(commandLine::addSubcommand);
        } else {
            commandLine.addSubcommand(called);
        }
        commandLine
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setUsageHelpAutoWidth(true)
                .setExecutionExceptionHandler(Main::tell);
        var others = commandLine.getParameterExceptionHandler();
        return commandLine.setParameterExceptionHandler(
                (wrong, words) ->
                        unknownWord(wrong)
                                ? CommandLine.ExitCode.USAGE
                                : others.handleParseException(wrong, words));
    }

    /** Prints an error and returns true if the exception is caused by an unknown command. */
    private static boolean unknownWord(CommandLine.ParameterException wrong) {
        CommandLine command = wrong.getCommandLine();
        if (command.getSubcommands().isEmpty()
                || !(wrong instanceof CommandLine.UnmatchedArgumentException unmatched)
                || unmatched.getUnmatched().isEmpty()
                || unmatched.getUnmatched().getFirst().startsWith("-")) {
            return false;
        }
        String word = unmatched.getUnmatched().getFirst();
        String message = UnknownWord.message(command, word);
        command.getErr().println("mortise: " + Printable.lines(message));
        return true;
    }

    private static int tell(
            Exception failure, CommandLine commandLine, CommandLine.ParseResult parsed)
            throws Exception {
        if (failure instanceof CommandFailure told) {
            commandLine.getErr().println("mortise: " + Printable.lines(told.getMessage()));
            return told.exitCode();
        }
        throw failure;
    }
}
