// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel;

import io.mortise.kernel.backup.BackupException;
import io.mortise.kernel.backup.BackupSummary;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.ConfigDirectory;
import io.mortise.kernel.config.ConfigException;
import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.metadata.BackupGaps;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.kernel.plugin.PluginStatus;
import io.mortise.kernel.runtime.CarrierWatchdog;
import io.mortise.kernel.runtime.GcWatchdog;
import io.mortise.kernel.runtime.JvmMemory;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.kernel.runtime.SoftHeapLimit;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The entry point of the broker process: {@code start [--conf DIR] [--data DIR] [--plugins DIR]}.
 * Also runs the commands that need the kernel's code but no running broker: {@code check}, {@code
 * recover}, {@code verify FILE} and {@code restore FILE [...]}.
 *
 * <p>The exit code is 0 after success or a requested stop, 1 if the broker cannot run or the backup
 * is damaged, and 2 for a usage error.
 */
public final class Main {
    private static final String USAGE =
            "usage: start|train|check|recover [--force|--drill]|verify FILE|restore FILE [--conf"
                    + " DIR] [--data DIR] [--plugins DIR]";
    private static final List<String> WORDS =
            List.of("start", "train", "check", "role", "recover", "verify", "restore");
    private static final String REMOTE = "--remote";
    private static final String DRILL = "--drill";
    private static final Map<String, String> CONFIRMATIONS =
            Map.of("recover", "--force", "restore", "--take-over");
    private static final List<String> OPTIONS = List.of("--conf", "--data", "--plugins");
    private static final Set<PluginKind> LISTENING_KINDS =
            Set.of(PluginKind.PROTOCOL, PluginKind.ADMIN);

    /**
     * A virtual thread that waits during class initialization keeps its carrier thread. With one
     * carrier per processor, a few connectors that start together can block all of them for good.
     */
    private static final int MIN_CARRIER_THREADS = 16;

    private Main() {}

    /** Runs a command. For {@code start}, blocks until the process is asked to stop. */
    public static void main(String[] arguments) {
        int carriers = Math.max(MIN_CARRIER_THREADS, Runtime.getRuntime().availableProcessors());
        System.getProperties()
                .putIfAbsent("jdk.virtualThreadScheduler.parallelism", Integer.toString(carriers));
        System.setProperty("java.util.logging.manager", ShutdownSafeLogging.class.getName());
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, thrown) ->
                        LoggerFactory.getLogger(Main.class)
                                .error("Uncaught exception in a broker thread", thrown));
        if (java.util.logging.Logger.getLogger("").getHandlers().length == 0) {
            System.err.println(
                    "mortise: logging.properties sets no 'handlers', so nothing is logged. It must"
                            + " be saved as ASCII or UTF-8, without a byte order mark");
        }
        String fault = LogFormat.fault();
        int code = fault == null ? run(arguments) : failed(2, fault);
        if (code != 0) {
            System.exit(code);
        }
    }

    /** Runs one command and returns its exit code. */
    static int run(String... given) {
        String confirmation = confirmation(List.of(given));
        String[] arguments =
                Stream.of(given).filter(it -> !it.equals(confirmation)).toArray(String[]::new);
        boolean confirmed = arguments.length < given.length;
        Map<String, Path> directories = new HashMap<>();
        String word = arguments.length == 0 ? "" : arguments[0];
        boolean backup = word.equals("verify") || word.equals("restore");
        if (!WORDS.contains(word) || (backup && arguments.length == 1)) {
            return failed(2, USAGE);
        }
        for (int i = backup ? 2 : 1; i < arguments.length; i += 2) {
            if (!OPTIONS.contains(arguments[i]) || i + 1 == arguments.length) {
                return failed(
                        2,
                        "'"
                                + arguments[i]
                                + "' is an unknown option or has no value; see mortise "
                                + help(word));
            }
            directories.put(arguments[i], Path.of(arguments[i + 1]));
        }
        boolean remote = backup && arguments[1].equals(REMOTE);
        if (word.equals("restore") && remote != confirmed) {
            return failed(
                    2,
                    "--remote and --take-over belong together: a restore from the object store"
                        + " fences the broker that uses it. To practise, use a copy of the bucket");
        }
        try {
            return switch (word) {
                case "check" -> check(directories);
                case "role" -> printRole(conf(directories));
                case "recover" ->
                        DRILL.equals(confirmation)
                                ? recoverForDrill(directories)
                                : recover(directories, confirmed);
                case "verify" ->
                        remote
                                ? reportRemote(
                                        "the backup in the object store is intact",
                                        builder(directories).verifyRemote())
                                : verify(Path.of(arguments[1]));
                case "restore" ->
                        remote
                                ? reportRemote(
                                        data(directories) + " is restored",
                                        builder(directories).restoreRemote())
                                : restore(directories, Path.of(arguments[1]));
                default -> serve(directories, word.equals("train"));
            };
        } catch (RefusedException refused) {
            return failed(1, refused.refusal().message());
        } catch (ConfigException | BackupException wrong) {
            return failed(1, String.valueOf(wrong.getMessage()));
        } catch (IOException | InterruptedException unable) {
            return failed(1, PlainFailure.text(unable));
        } catch (RuntimeException | Error unexpected) {
            // If this escaped, the threads of libraries could keep the process alive.
            return failed(1, describe(unexpected));
        }
    }

    /** Returns the option without a value that a command may have, or null. */
    private static @Nullable String confirmation(List<String> words) {
        if (words.isEmpty()) {
            return null;
        }
        return words.getFirst().equals("recover") && words.contains(DRILL)
                ? DRILL
                : CONFIRMATIONS.get(words.getFirst());
    }

    /** Returns the message of a failure, and logs its stack trace if it may be a bug. */
    private static String describe(Throwable failure) {
        Throwable cause = failure.getCause();
        if (cause != null
                && (failure instanceof CompletionException
                        || failure instanceof UncheckedIOException)) {
            return describe(cause);
        }
        if (failure instanceof RefusedException refused) {
            return refused.refusal().message();
        }
        if (!(failure instanceof IOException)) {
            LoggerFactory.getLogger(Main.class).error("Unexpected failure", failure);
        }
        return PlainFailure.text(failure);
    }

    /** Returns the launcher arguments that print the help of a command. */
    private static String help(String word) {
        return switch (word) {
            case "check" -> "config check --help";
            case "recover" -> "cluster recover --help";
            case "verify", "restore" -> "backup " + word + " --help";
            default -> "start --help";
        };
    }

    /** Answers the launcher, which chooses the JVM's options by the role. */
    private static int printRole(ConfigDirectory conf) throws IOException, ConfigException {
        System.out.println(conf.config().cluster() == null ? "single" : "cluster");
        return 0;
    }

    private static int check(Map<String, Path> directories) throws IOException, ConfigException {
        ConfigDirectory conf = conf(directories);
        UsersFile users = conf.users();
        var builder = builder(directories);
        List<String> idle = (users == null ? builder : builder.users(users)).check();
        idle.forEach(System.out::println);
        boolean there = Files.exists(conf.file());
        System.out.println(
                there
                        ? conf.file() + " is valid"
                        : "there is no " + conf.file() + ": the defaults apply");
        conf.variables().forEach(name -> System.out.println(name + " is valid"));
        if (conf.administrator() != null) {
            System.out.println("the first administrator can be added");
        }
        if (users != null) {
            System.out.println(conf.path().resolve("users.yaml") + " can be read");
        }
        UpgradeNotes.of(conf.config(), data(directories)).forEach(System.out::println);
        return 0;
    }

    private static int verify(Path backup) throws IOException {
        BackupSummary found = EmbeddedBroker.verify(backup);
        System.out.println(
                backup
                        + (hasGaps(found) ? " is intact: " : " is complete and intact: ")
                        + said(found));
        printGaps(found);
        return 0;
    }

    private static int reportRemote(String outcome, BackupSummary found) {
        System.out.println(outcome + ": " + said(found));
        System.out.println(
                "The backup is complete up to "
                        + Instant.ofEpochMilli(found.about().createdMillis())
                        + (hasGaps(found) ? ", except for these records:" : "."));
        printGaps(found);
        found.image().topics().values().stream()
                .filter(it -> !it.internal() && it.roots().size() < it.partitions().size())
                .map(
                        it ->
                                "topic '%s' of tenant '%s' is not tiered, so only its pending messages are restored"
                                        .formatted(it.name(), it.tenant().name()))
                .sorted()
                .forEach(System.out::println);
        return 0;
    }

    private static boolean hasGaps(BackupSummary found) {
        return BackupGaps.of(found.image()).records() > 0;
    }

    private static void printGaps(BackupSummary found) {
        BackupGaps.of(found.image())
                .ranges()
                .forEach(it -> System.out.println("not in the backup: " + it));
    }

    private static String said(BackupSummary found) {
        return "%d topics, %d logs, %d batches, %d bytes of batches, of cluster %s at %s"
                .formatted(
                        found.image().topics().size(),
                        found.logs(),
                        found.batches(),
                        found.batchBytes(),
                        found.about().clusterId(),
                        Instant.ofEpochMilli(found.about().createdMillis()));
    }

    private static int restore(Map<String, Path> directories, Path backup)
            throws IOException, InterruptedException, ConfigException {
        BackupSummary found = builder(directories).restore(backup);
        System.out.println(data(directories) + " is restored: " + said(found));
        printGaps(found);
        if (found.image().topics().values().stream().anyMatch(TopicEntry::hasRemoteRecords)) {
            System.out.println(
                    "Further records are in the object store. Start the broker with that store, and"
                            + " run 'mortise remote rebuild'.");
        }
        return 0;
    }

    private static int recover(Map<String, Path> directories, boolean force)
            throws IOException, InterruptedException, ConfigException {
        String log = builder(directories).recover(force);
        System.out.println(data(directories) + " is now a single node's: " + log + ".");
        System.out.println(
                "Messages that only the other nodes had are lost. Never start those with their old"
                        + " data.");
        System.out.println(
                "Start this node and empty other nodes to found a new cluster, or remove the"
                        + " section 'cluster' to serve alone.");
        return 0;
    }

    private static int recoverForDrill(Map<String, Path> directories)
            throws IOException, InterruptedException, ConfigException {
        String log = builder(directories).recoverForDrill();
        System.out.println(data(directories) + " is now a single node's: " + log + ".");
        System.out.println(
                "Start it without roles and the section 'cluster'. Its connectors are paused, and"
                        + " it does not write to the object store.");
        return 0;
    }

    private static Path home() {
        return Path.of(System.getProperty("mortise.home", "."));
    }

    /**
     * Returns the base of relative paths: the folder that holds {@code conf/}, so that they stay
     * the same when another release is started with that configuration.
     */
    private static Path base(ConfigDirectory conf) {
        Path directory = conf.path().toAbsolutePath().normalize();
        boolean explicit = !conf.environment().getOrDefault("MORTISE_HOME", "").isEmpty();
        return explicit || !directory.endsWith("conf") ? home() : directory.resolve("..");
    }

    private static Path data(Map<String, Path> directories) {
        return directories.getOrDefault("--data", home().resolve("data"));
    }

    private static ConfigDirectory conf(Map<String, Path> directories) {
        return new ConfigDirectory(
                directories.getOrDefault("--conf", Path.of("conf")), System.getenv());
    }

    private static EmbeddedBroker.Builder builder(Map<String, Path> directories)
            throws IOException, ConfigException {
        ConfigDirectory conf = conf(directories);
        return EmbeddedBroker.builder(data(directories))
                .config(conf)
                .home(base(conf))
                .installation(home())
                .keys(conf.path().resolve("keys"))
                .bundles(directories.getOrDefault("--plugins", home().resolve("plugins")));
    }

    private static int serve(Map<String, Path> directories, boolean training)
            throws IOException, InterruptedException, ConfigException {
        var builder = builder(directories);
        TerminationSignal.endWithSuccess();
        Path file = conf(directories).file().toAbsolutePath().normalize();
        LoggerFactory.getLogger(Main.class)
                .info(
                        "Configuration: {}{}; data: {}",
                        file,
                        Files.exists(file) ? "" : " (not found, using the defaults)",
                        data(directories).toAbsolutePath().normalize());
        List<String> variables = conf(directories).variables();
        if (!variables.isEmpty()) {
            LoggerFactory.getLogger(Main.class)
                    .info("Settings from the environment: {}", String.join(", ", variables));
        }
        if (training) {
            builder.config(conf(directories).config().onFreePorts());
            TrainingRun.serve(builder, conf(directories).path(), Main::logReadiness);
            return 0;
        }
        GcWatchdog.start();
        SoftHeapLimit.start();
        CarrierWatchdog.start();
        builder.usualPorts().heap(JvmMemory.HEAP);
        if (conf(directories).config().cluster() != null && wantsWarmUp()) {
            WarmUpLogFilter.install();
            builder.warmUp();
        }
        UsersFile users = conf(directories).users();
        if (users != null) {
            builder.users(users);
        }
        EmbeddedBroker broker = builder.start();
        if (conf(directories).config().cluster() == null) {
            requireListener(broker);
            logReadiness(broker);
        }
        untilEnded(broker);
        return 0;
    }

    private static boolean wantsWarmUp() {
        String value = System.getenv().getOrDefault("MORTISE_WARM_UP", "");
        return switch (value) {
            case "", "on" -> true;
            case "off" -> false;
            default ->
                    throw new RefusedException(
                            Reason.INVALID_CONFIG,
                            "MORTISE_WARM_UP is '" + value + "', but must be on or off");
        };
    }

    /**
     * Stops a broker whose plugins have failed to open any port on which clients expect it. If a
     * failed plugin was installed by an operator, the broker keeps running, because only a running
     * broker can replace it.
     */
    private static void requireListener(EmbeddedBroker broker) {
        List<PluginStatus> failed = failedPlugins(broker);
        List<PluginStatus> listening =
                failed.stream().filter(plugin -> LISTENING_KINDS.contains(plugin.kind())).toList();
        if (!broker.hasExpectedPort()
                && !listening.isEmpty()
                && failed.stream().allMatch(PluginStatus::shipped)) {
            broker.close();
            throw new RefusedException(
                    Reason.NOT_READY,
                    "no listener could be opened: " + listening.getFirst().reason());
        }
    }

    private static List<PluginStatus> failedPlugins(EmbeddedBroker broker) {
        return broker.plugins().list().stream()
                .filter(plugin -> plugin.state() == PluginState.FAILED)
                .toList();
    }

    private static void logReadiness(EmbeddedBroker broker) {
        Logger log = LoggerFactory.getLogger(Main.class);
        long millis = ManagementFactory.getRuntimeMXBean().getUptime();
        String failed =
                failedPlugins(broker).stream()
                        .map(PluginStatus::id)
                        .collect(Collectors.joining(", "));
        List<String> waitingFor = broker.administration().health().waitingFor();
        if (failed.isEmpty() && waitingFor.isEmpty()) {
            log.info("Mortise is ready after {} ms", millis);
        } else if (failed.isEmpty()) {
            log.warn(
                    "Mortise runs after {} ms, but is not ready: {}",
                    millis,
                    String.join("; ", waitingFor));
        } else {
            log.warn(
                    "Mortise runs after {} ms, but see above why these plugins did not start: {}",
                    millis,
                    failed);
        }
        broker.announceConsole();
    }

    private static void untilEnded(EmbeddedBroker broker) throws IOException, InterruptedException {
        Logger log = LoggerFactory.getLogger(Main.class);
        var ended = new CountDownLatch(1);
        var stopping =
                new Thread(
                        () -> {
                            log.info("Stopping");
                            broker.close();
                            log.info("Stopped");
                            ShutdownSafeLogging.end();
                            ended.countDown();
                        },
                        "mortise-stop");
        Runtime.getRuntime().addShutdownHook(stopping);
        broker.terminated().toCompletableFuture().join();
        ended.await();
    }

    private static int failed(int code, String message) {
        if (LogFormat.isJson()) {
            LoggerFactory.getLogger(Main.class).error("{}", message);
        } else {
            System.err.println("mortise: " + message);
        }
        return code;
    }
}
