// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;

import javax.tools.ToolProvider;

/** bin/mortise around programs that print what they were given: arguments, JVM flags, AOT cache. */
@Tag("system")
final class LauncherTest {
    private static final Path SCRIPTS =
            Path.of(System.getProperty("mortise.root"), "distribution/src/main/bin");

    /** The class file of each source text, so that javac runs once for each fake program. */
    private static final Map<String, byte[]> COMPILED = new HashMap<>();

    @TempDir Path folder;
    private Path home = Path.of("");
    private Path data = Path.of("");
    private Map<String, String> environment = Map.of();

    private record Run(int exit, String output) {}

    @BeforeEach
    void installFakes() throws IOException {
        home = folder.resolve("a home with blanks");
        data = folder.resolve("data");
        Files.createDirectories(home.resolve("bin"));
        for (String script : List.of("mortise", "find-jdk", "heap-size")) {
            Path copy = Files.copy(SCRIPTS.resolve(script), home.resolve("bin").resolve(script));
            assertThat(copy.toFile().setExecutable(true)).isTrue();
        }
        Files.writeString(home.resolve("bin/heap-size"), "echo 500");
        program("kernel");
        program("cli");
        training();
    }

    @Test
    void startGivesTheBrokerItsDirectoriesAndTheRest() throws Exception {
        Run run = mortise("off", "start", "--data", data.toString(), "--verbose");
        assertThat(run.exit()).isZero();
        assertThat(run.output())
                .contains(
                        "kernel[start, --conf, %s/conf, --data, %s, --plugins, %s/plugins, --verbose]"
                                .formatted(home, data, home))
                .contains("--enable-native-access=ALL-UNNAMED")
                .doesNotContain("-XX:AOTCache");
    }

    @Test
    void everyOtherWordGoesToTheCommandLine() throws Exception {
        Run run = mortise("off", "topic", "create", "a b");
        assertThat(run.exit()).isZero();
        assertThat(run.output())
                .contains("cli[topic, create, a b]")
                .contains("-Dmortise.data=" + home + "/data");
    }

    @Test
    void helpNeedsNoBroker() throws Exception {
        assertThat(mortise("off", "start", "--help").output())
                .contains("cli[start, --help]")
                .doesNotContain("kernel[");
        assertThat(mortise("off", "backup", "restore", "-h").output())
                .contains("cli[backup, restore, -h]");
    }

    @Test
    void aConfigurationIsCheckedByTheKernel() throws Exception {
        assertThat(mortise("off", "config", "check", "--conf", home.toString()).output())
                .contains("kernel[check, --conf, %s, --data, ".formatted(home));
    }

    /** Or it refuses what the broker would take. */
    @Test
    void aConfigurationIsCheckedWithTheBrokersMemory() throws Exception {
        Files.writeString(home.resolve("bin/heap-size"), "echo 700");
        assertThat(mortise("off", "config", "check").output()).contains("-Xmx700m");
        environment = Map.of("MORTISE_JAVA_OPTS", "-Xmx300m -XX:MaxDirectMemorySize=2g -Dport=1");
        assertThat(mortise("off", "config", "check").output())
                .contains("-Xmx300m, -XX:MaxDirectMemorySize=2g")
                .doesNotContain("-Dport");
    }

    @Test
    void theHeapIsSizedFromTheMachineUnlessTheUserSizesIt() throws Exception {
        Files.writeString(home.resolve("bin/heap-size"), "echo 700");
        assertThat(mortise("off", "start").output()).contains("-Xmx700m");
        environment = Map.of("JDK_JAVA_OPTIONS", "-XX:MaxRAMPercentage=5");
        assertThat(mortise("off", "start").output()).contains("kernel[").doesNotContain("-Xmx");
    }

    @Test
    void anOptionWithoutItsDirectoryIsRefused() throws Exception {
        Run run = mortise("off", "start", "--data");
        assertThat(run.exit()).isEqualTo(2);
        assertThat(run.output()).contains("--data wants a directory").doesNotContain("kernel[");
    }

    @Test
    void aStartWithoutAnAotCacheHasOneMadeForTheNext() throws Exception {
        Run first = start();
        assertThat(first.exit()).isZero();
        assertThat(first.output()).contains("kernel[start").doesNotContain("-XX:AOTCache");
        Path cache = awaitCache();
        Run using = start();
        assertThat(using.exit()).as("though the file is no cache at all").isZero();
        assertThat(using.output()).contains("-XX:AOTCache=" + cache);

        program("kernel", "more.jar");
        assertThat(start().output()).as("another class path").doesNotContain("-XX:AOTCache");
        assertThat(awaitCache()).isNotEqualTo(cache);
    }

    @Test
    void onlyExistingCachesAreUsedOnRequest() throws Exception {
        assertThat(mortise("existing", "start", "--data", data.toString()).output())
                .contains("kernel[start")
                .doesNotContain("-XX:AOTCache");
        assertThat(data.resolve("cache")).doesNotExist();

        mortise("on", "train");
        assertThat(mortise("existing", "start").output()).contains("-XX:AOTCache");
        assertThat(mortise("existing", "status").output()).contains("-XX:AOTCache");
    }

    @Test
    void aTrainedHomeKeepsItsCacheWhenMovedAndUnpackedLater() throws Exception {
        assertThat(mortise("on", "train").exit()).isZero();
        home = Files.move(home, folder.resolve("elsewhere"));
        Files.setLastModifiedTime(
                home.resolve("lib/kernel/mortise-kernel.jar"), FileTime.fromMillis(1000));
        environment = Map.of("MORTISE_JAVA_OPTS", "-Xmx2g -XX:+UseG1GC -Dsome=thing");
        assertThat(start().output()).contains("-XX:AOTCache=" + home.resolve("lib/cache"));
        assertThat(data.resolve("cache")).doesNotExist();
    }

    /** The JVM would run the classes of the old jar. */
    @Test
    void aCacheOfOtherJarsIsNotUsedAndTrainingReplacesIt() throws Exception {
        environment = Map.of("MORTISE_JAVA_OPTS", "-Xmx300m");
        mortise("on", "train");
        Path old = onlyCache("kernel");
        jar(
                "kernel/mortise-kernel.jar",
                "io.mortise.kernel",
                "Main",
                "System.out.println(\"new\");");
        start();
        assertThat(awaitCache()).as("made by a start without one").isRegularFile();
        mortise("on", "train");
        assertThat(onlyCache("kernel")).isNotEqualTo(old);
    }

    @Test
    void aCommandUsesOnlyTheCacheOfItsJars() throws Exception {
        assertThat(mortise("on", "status").output()).doesNotContain("-XX:AOTCache");
        mortise("on", "train");

        assertThat(mortise("on", "status").output())
                .contains("cli[status]", "-XX:AOTCache=" + onlyCache("cli"));
        assertThat(mortise("off", "status").output()).doesNotContain("-XX:AOTCache");
        jar("cli/mortise-cli.jar", "io.mortise.cli", "Main", "System.out.println(\"new\");");
        assertThat(mortise("on", "status").output()).isEqualTo("new\n");
    }

    @Test
    void optionsThatChangeTheLayoutGetACacheOfTheirOwnAndNoOthersReachTheTraining()
            throws Exception {
        mortise("on", "train");
        environment =
                Map.of(
                        "MORTISE_JAVA_OPTS",
                                "-Xmx40g -XX:+UseG1GC -Dagent.port=9404 --add-modules java.sql",
                        "JAVA_TOOL_OPTIONS", "-Dagent.port=9405");
        assertThat(start().output()).contains("kernel[start").doesNotContain("-XX:AOTCache");
        assertThat(awaitCache())
                .content()
                .contains(
                        "-XX:-UseCompressedOops, --add-modules, java.sql", "-XX:-AOTAdapterCaching")
                .doesNotContain("agent.port", "-Xmx40g");
    }

    @Test
    void aTrainingThatFailsSaysWhyAndLeavesNothing() throws Exception {
        Files.delete(home.resolve("lib/cli/training.jar"));
        Run run = mortise("on", "train");
        assertThat(run.exit()).isEqualTo(1);
        assertThat(run.output()).contains("ClassNotFoundException", "no cache was made");
        assertThat(home.resolve("lib/cache")).isEmptyDirectory();
    }

    @Test
    void aTerminatedTrainingLeavesNoProcess() throws Exception {
        Path running = folder.resolve("running");
        jar(
                "cli/training.jar",
                "io.mortise.cli.training",
                "Training",
                "new java.io.File(\"%s\").mkdir(); Thread.currentThread().join();"
                        .formatted(running));
        var command = new ProcessBuilder(home.resolve("bin/mortise").toString(), "train");
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process launcher = command.start();
        Await.until("the training", () -> Files.exists(running));
        List<ProcessHandle> children = launcher.descendants().toList();

        launcher.destroy();

        assertThat(launcher.waitFor()).isEqualTo(143);
        // A process that has ended but is not reaped yet has no command.
        Await.until(
                "the end of its processes",
                () -> children.stream().allMatch(it -> it.info().command().isEmpty()));
        assertThat(home.resolve("lib/cache")).isEmptyDirectory();
    }

    @Test
    void theRuntimeOfAPackageWinsOverEveryJdk() throws Exception {
        Path java = Files.createDirectories(home.resolve("runtime/bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\necho own runtime\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        assertThat(mortise("off", "start").output()).isEqualTo("own runtime\n");
        assertThat(mortise("off", "status").output()).isEqualTo("own runtime\n");
    }

    @Test
    void oneCacheIsMadeAtATime() throws Exception {
        start();
        Path cache = awaitCache();
        Files.delete(cache);
        Path busy = Files.createDirectory(Path.of(cache + ".training"));
        assertThat(start().output()).contains("kernel[start").doesNotContain("-XX:AOTCache");
        assertThat(busy).isDirectory();
        assertThat(cache).doesNotExist();
    }

    @Test
    void theKernelIsAskedOnceAboutAnUnusualMentionOfACluster() throws Exception {
        Files.writeString(home.resolve("bin/heap-size"), "echo 1000");
        Path asked = folder.resolve("asked");
        jar(
                "kernel/mortise-kernel.jar",
                "io.mortise.kernel",
                "Main",
                """
                if (words[0].equals("role")) {
                    System.out.println(new java.io.File("%s").mkdir() ? "cluster" : "single");
                } else {
                    System.out.println(java.lang.management.ManagementFactory.getRuntimeMXBean().getInputArguments());
                }
                """
                        .formatted(asked));
        Path file = Files.createDirectory(home.resolve("conf")).resolve("mortise.yaml");
        Files.writeString(file, "  # cluster:\n");
        assertThat(mortise("off", "start").output()).contains("-XX:+UseSerialGC");
        assertThat(asked).doesNotExist();

        Files.writeString(file, "{\"cluster\": {}}");
        assertThat(mortise("off", "start").output()).contains("-XX:+UseZGC");
        assertThat(mortise("off", "start").output()).contains("-XX:+UseZGC");

        Files.writeString(file, "logs: {directories: [/cluster]}");
        assertThat(mortise("off", "start").output()).contains("-XX:+UseSerialGC");

        Files.writeString(file, "");
        Files.delete(asked);
        environment = Map.of("MORTISE_cluster__peers", "[0@localhost:9093]");
        assertThat(mortise("off", "start").output()).contains("-XX:+UseZGC");
    }

    @ParameterizedTest
    @CsvSource({
        "1024, '', false, Serial",
        "1025, '', false, Z",
        "512, '', true, Serial",
        "513, '', true, Z",
        "6000, -Xmx4g -Xmx64m, true, Serial",
        "100, -XX:MaxHeapSize=2147483648, false, Z",
        "100, -XX:MaxRAM=4g -XX:MaxRAMPercentage=50, false, Z",
        "6000, -XX:MaxRAM=1g, true, Serial",
        "6000, @/dev/null, true, Serial",
        "6000, -XX:+UseSerialGC, true, Serial"
    })
    void theCollectorDependsOnTheHeapAndTheRole(
            int megabytes, String options, boolean inCluster, String collector) throws Exception {
        Files.writeString(home.resolve("bin/heap-size"), "echo " + megabytes);
        Files.writeString(
                Files.createDirectory(home.resolve("conf")).resolve("mortise.yaml"),
                inCluster ? "cluster:\n  key: k\n" : "# cluster:\n");
        environment = Map.of("MORTISE_JAVA_OPTS", options);

        Run run = mortise("off", "start");

        assertThat(run.exit()).isZero();
        assertThat(run.output()).containsOnlyOnce("GC").contains("-XX:+Use" + collector + "GC");
        assertThat(run.output().contains("-Dmortise.heap.adaptive"))
                .isEqualTo(collector.equals("Z"));
    }

    @Test
    void trainingMakesACacheForEachCollector() throws Exception {
        mortise("on", "train");

        for (String collector : List.of("Serial", "Z")) {
            environment = Map.of("MORTISE_JAVA_OPTS", collector.equals("Z") ? "-Xmx2g" : "");
            String cache = start().output().replaceAll("(?s).*-XX:AOTCache=(.*?\\.aot).*", "$1");
            assertThat(Path.of(cache))
                    .hasParent(home.resolve("lib/cache"))
                    .content()
                    .contains("-XX:+Use" + collector + "GC");
        }
    }

    @Test
    void aChosenCollectorTakesThePlaceOfTheLaunchers() throws Exception {
        assertThat(mortise("off", "start").output()).contains("-XX:+UseSerialGC");
        environment = Map.of("MORTISE_JAVA_OPTS", "-Xmx300m -XX:+UseParallelGC");
        Run run = mortise("off", "start");
        assertThat(run.output())
                .contains("kernel[start", "-XX:+UseParallelGC", "-Xmx300m")
                .doesNotContain("-XX:+UseSerialGC");
        assertThat(run.exit()).isZero();
    }

    @Test
    void namesOfFilesKeepTheirUmlautsWithoutALocale() throws Exception {
        Path own = Files.createDirectories(folder.resolve("Größe ñ/conf"));
        environment = Map.of("LC_ALL", "C", "LANG", "C");
        Run run = mortise("off", "start", "--conf", own.toString(), "--data", own + "/日本");
        assertThat(run.output()).contains("--conf, " + own + ", --data, " + own + "/日本,");
        assertThat(run.output())
                .as("a directory without one of its own")
                .contains("logging.config.file=" + home + "/conf/logging.properties");
    }

    @Test
    void aConfigurationThatIsNotThereIsRefused() throws Exception {
        Run run = mortise("off", "start", "--conf", folder + "/conf/mortise.yaml");
        assertThat(run.exit()).isEqualTo(2);
        assertThat(run.output())
                .contains("--conf wants the directory that holds mortise.yaml")
                .doesNotContain("kernel[");
    }

    private Path awaitCache() throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(120);
        while (System.nanoTime() < deadline) {
            try (Stream<Path> files = Files.list(data.resolve("cache"))) {
                List<Path> found = files.toList();
                if (found.size() == 1 && found.getFirst().toString().endsWith(".aot")) {
                    return found.getFirst();
                }
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
        throw new AssertionError("no AOT cache was made");
    }

    private Run start() throws IOException, InterruptedException {
        return mortise("on", "start", "--data", data.toString());
    }

    private Run mortise(String aot, String... words) throws IOException, InterruptedException {
        ProcessBuilder command = new ProcessBuilder(home.resolve("bin/mortise").toString());
        command.command().addAll(List.of(words));
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        command.environment().keySet().removeIf(it -> it.startsWith("MORTISE_"));
        command.environment().put("MORTISE_AOT", aot);
        command.environment().putAll(environment);
        Process process = command.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Run(process.waitFor(), output);
    }

    private void program(String name) throws IOException {
        program(name, "mortise-" + name + ".jar");
    }

    /** A jar with io.mortise.NAME.Main, which prints its arguments and the flags of its JVM. */
    private void program(String name, String jar) throws IOException {
        String body =
                """
                System.out.println("%s" + java.util.List.of(words));
                System.out.println(
                        java.lang.management.ManagementFactory.getRuntimeMXBean().getInputArguments());
                """
                        .formatted(name);
        jar(name + "/" + jar, "io.mortise." + name, "Main", body);
    }

    /** Writes the broker's command where the cache is expected; the real one: TrainingTest. */
    private void training() throws IOException {
        String body =
                """
                for (String word : words) {
                    if (word.startsWith("-XX:AOTCacheOutput=")) {
                        java.nio.file.Files.writeString(
                                java.nio.file.Path.of(word.split("=", 2)[1]),
                                java.util.List.of(words) + " " + System.getenv("JAVA_TOOL_OPTIONS"));
                    }
                }
                """;
        jar("cli/training.jar", "io.mortise.cli.training", "Training", body);
        jar("cli/command-training.jar", "io.mortise.cli.training", "CommandTraining", "");
    }

    /** A jar below lib/ with one class, whose main method has this body. */
    private void jar(String file, String pack, String type, String body) throws IOException {
        String text =
                "package %s; public class %s { public static void main(String[] words) throws Exception { %s } }"
                        .formatted(pack, type, body);
        Path jar = home.resolve("lib").resolve(file);
        Files.createDirectories(jar.getParent());
        String entry = pack.replace('.', '/') + "/" + type + ".class";
        byte[] compiled = COMPILED.get(text);
        if (compiled == null) {
            Path sources = Files.createDirectories(folder.resolve("sources"));
            Path source = Files.writeString(sources.resolve(type + ".java"), text);
            int result =
                    ToolProvider.getSystemJavaCompiler()
                            .run(null, null, null, "-d", sources.toString(), source.toString());
            assertThat(result).isZero();
            compiled = Files.readAllBytes(sources.resolve(entry));
            COMPILED.put(text, compiled);
        }
        try (OutputStream out = Files.newOutputStream(jar);
                JarOutputStream classes = new JarOutputStream(out)) {
            classes.putNextEntry(new JarEntry(entry));
            classes.write(compiled);
            classes.closeEntry();
        }
    }

    private Path onlyCache(String part) throws IOException {
        try (Stream<Path> files = Files.list(home.resolve("lib/cache"))) {
            List<Path> found =
                    files.filter(it -> it.getFileName().toString().startsWith(part)).toList();
            assertThat(found).hasSize(1);
            return found.getFirst();
        }
    }
}
