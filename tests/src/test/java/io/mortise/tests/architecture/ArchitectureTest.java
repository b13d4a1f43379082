// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Who may know whom. Changing what is allowed here takes an ADR. */
final class ArchitectureTest {
    private static final Path ROOT = Path.of(System.getProperty("mortise.root"));
    private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");

    /**
     * Each package imports only those of a lower rank; packages that are not named are judged by
     * the cycle rule.
     */
    private static final Map<String, Integer> KERNEL_LAYERS =
            Map.ofEntries(
                    Map.entry("plugin", 7),
                    Map.entry("listener", 7),
                    Map.entry("connector", 8),
                    Map.entry("session", 6),
                    Map.entry("transaction", 6),
                    Map.entry("queue", 5),
                    Map.entry("routing", 4),
                    Map.entry("partition", 4),
                    Map.entry("security", 3),
                    Map.entry("metadata", 2),
                    Map.entry("runtime", 1));

    private static final Map<String, Integer> PROTOCOL_LAYERS =
            Map.of("handler", 3, "session", 2, "mapping", 2, "codec", 1);

    private static final Map<String, Integer> STORAGE_LAYERS =
            Map.of("recovery", 4, "log", 3, "segment", 2, "index", 2);

    /**
     * Classes that may make real clocks, threads, random numbers or files, each with its reason.
     */
    private static final Map<String, Predicate<String>> EXEMPT =
            Map.of(
                    "the only real clock, scheduler, files",
                    in("io.mortise.kernel.runtime"),
                    "a process of its own, for a moment",
                    in("io.mortise.cli"),
                    "sends a client's requests side by side, outside the broker",
                    "io.mortise.manifest.Concurrently"::equals,
                    "the operator's program, and the passwords that it generates",
                    Set.of("io.mortise.operator.Main", "io.mortise.operator.cluster.ClusterSecrets")
                            ::contains,
                    "looks for jars that users bring",
                    Set.of(
                                    "io.mortise.drivers.DriverClassLoader",
                                    "io.mortise.drivers.InstalledJar",
                                    "io.mortise.connector.kafkaconnect.KafkaConnect",
                                    "io.mortise.connector.kafkaconnect.plugin.PluginFolders",
                                    "io.mortise.connector.kafkaconnect.plugin.Archive")
                            ::contains,
                    "reads the operator's file and needs an event loop before any client connects",
                    "io.mortise.protocol.amqp.management.DefinitionsFile"::equals,
                    "reads the PEM file that a client library would open",
                    Set.of(
                                    "io.mortise.drivers.DriverCertificates",
                                    "io.mortise.connector.kafka.PemStores",
                                    "io.mortise.connector.pulsar.TrustFile")
                            ::contains,
                    "reads or checks the files that hold secrets (ADR 114)",
                    Set.of(
                                    "io.mortise.kernel.connector.settings.ConfinedFiles",
                                    "io.mortise.secrets.FileExposure")
                            ::contains,
                    "files are the other system",
                    in("io.mortise.connector.file").or(in("io.mortise.storage.directory")),
                    "reads conf/ and sets the signal handler before there is a broker",
                    "io.mortise.kernel.Main"::equals);

    /** Modules without shipped code, or that may see everything. */
    private static final Set<String> NO_ROOMS =
            Set.of(
                    "archetype",
                    "bom",
                    "plugins",
                    "plugins/lib/connector-testing",
                    "plugins/lib/protocol-testing",
                    "distribution",
                    "simulation",
                    "tests",
                    "tests/runner",
                    "bench");

    /** The class of a library that a module replaces. */
    private static final Map<String, String> REPLACED_CLASSES =
            Map.of("plugins/connector-iceberg", "org.apache.iceberg.util.ThreadPools");

    private static final int MAX_CLASS_CYCLE = 10;

    private static final Predicate<String> MAKES_EVENT_LOOPS = in("io.mortise.kernel.listener");

    static List<Room> rooms() {
        return Room.all();
    }

    /** A module that is not listed would be judged by nobody. */
    @Test
    void everyModuleWithCodeIsARoom() throws IOException {
        List<String> modules =
                MODULE.matcher(Files.readString(ROOT.resolve("pom.xml")))
                        .results()
                        .map(it -> it.group(1))
                        .filter(it -> !NO_ROOMS.contains(it) && !it.startsWith("modules/"))
                        .filter(it -> !it.startsWith("plugins/") || hasCode(it))
                        .toList();
        assertThat(rooms()).extracting(Room::folder).containsExactlyInAnyOrderElementsOf(modules);
    }

    @Test
    void everyFolderInPluginsIsAPluginExceptLib() throws IOException {
        try (Stream<Path> folders = Files.list(ROOT.resolve("plugins"))) {
            assertThat(folders.filter(it -> Files.exists(it.resolve("pom.xml"))))
                    .isNotEmpty()
                    .allMatch(
                            it ->
                                    Files.exists(
                                            it.resolve(
                                                    "src/main/resources/META-INF/mortise/plugin.json")));
        }
    }

    private static boolean hasCode(String module) {
        return Files.isDirectory(ROOT.resolve(module).resolve("src/main/java"));
    }

    @ParameterizedTest
    @MethodSource("rooms")
    void usesOnlyWhatItMay(Room room) throws IOException {
        assertThat(Rules.imports(room, classesOf(room))).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("rooms")
    void keepsItsClassesInItsPackage(Room room) throws IOException {
        assertThat(classesOf(room))
                .allMatch(
                        it ->
                                room.owns(it.name())
                                        || it.name().equals(REPLACED_CLASSES.get(room.folder())));
    }

    @ParameterizedTest
    @MethodSource("rooms")
    void hasNoPackageCycle(Room room) throws IOException {
        assertThat(Rules.cycles(room, classesOf(room))).isEmpty();
    }

    @Test
    void theKernelImportsNothingFromTheOptionalModules() throws IOException {
        List<CompiledClass> kernel = classesOf(modulesOf(ROOT.resolve("kernel")));
        assertThat(classesOf(optionalModules()).stream().map(CompiledClass::packageName).distinct())
                .isNotEmpty()
                .doesNotContainAnyElementsOf(
                        kernel.stream().map(CompiledClass::packageName).toList())
                .allSatisfy(
                        it ->
                                assertThat(Rules.libraryOnlyIn(it + ".", Set.of(), kernel))
                                        .isEmpty());
    }

    @Test
    void onlyTheRolesImportTheCluster() throws IOException {
        List<Path> others =
                modulesOf(ROOT.resolve("kernel")).stream()
                        .filter(it -> !it.endsWith("cluster") && !it.endsWith("roles"))
                        .toList();
        List<CompiledClass> classes = classesOf(others);
        assertThat(classes).isNotEmpty();
        assertThat(List.of("cluster.", "metadata.ratis.", "role."))
                .allSatisfy(
                        it ->
                                assertThat(
                                                Rules.libraryOnlyIn(
                                                        "io.mortise.kernel." + it,
                                                        Set.of(),
                                                        classes))
                                        .isEmpty());
    }

    private static List<CompiledClass> kernelClasses() throws IOException {
        return classesOf(
                rooms().stream()
                        .filter(it -> it.folder().equals("kernel"))
                        .findFirst()
                        .orElseThrow());
    }

    @Test
    void classCyclesInTheKernelAreSmall() throws IOException {
        assertThat(Rules.classCycles(kernelClasses()))
                .filteredOn(cycle -> cycle.size() > MAX_CLASS_CYCLE)
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("rooms")
    void respectsItsLayers(Room room) throws IOException {
        assertThat(Rules.layers(room, layersOf(room), classesOf(room))).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("rooms")
    void isHandedClockThreadsRandomnessAndFiles(Room room) throws IOException {
        assertThat(Rules.ambient(ArchitectureTest::exempt, classesOf(room)))
                .filteredOn(it -> !it.endsWith("EventLoopGroup.<init>") || !loops(it))
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("rooms")
    void namesCertainLibrariesInCertainPackagesOnly(Room room) throws IOException {
        List<CompiledClass> classes = classesOf(room);
        switch (room.folder()) {
            case "spi" -> assertThat(Rules.nettyInSpi(classes)).isEmpty();
            case "kernel" -> {
                Set<String> host = Set.of("io.mortise.kernel.plugin");
                assertThat(Rules.libraryOnlyIn("org.osgi.", host, classes)).isEmpty();
                assertThat(Rules.libraryOnlyIn("org.apache.felix.", host, classes)).isEmpty();
                assertThat(Rules.libraryOnlyIn("org.apache.ratis.", RATIS, classes)).isEmpty();
            }
            case "plugins/protocol-kafka" ->
                    assertThat(KAFKA_INNARDS)
                            .allSatisfy(it -> assertThat(onlyCoordinator(it, classes)).isEmpty());
            default -> {}
        }
    }

    private static final Set<String> RATIS =
            Set.of("io.mortise.kernel.metadata.ratis", "io.mortise.kernel.cluster.ratis");

    /** Kafka's messages, records and requests are free within the bundle, its machinery is not. */
    private static final List<String> KAFKA_INNARDS =
            List.of(
                    "org.apache.kafka.coordinator.",
                    "org.apache.kafka.server.",
                    "org.apache.kafka.storage.",
                    "org.apache.kafka.image.",
                    "org.apache.kafka.metadata.");

    private static List<String> onlyCoordinator(String library, List<CompiledClass> classes) {
        Set<String> coordinator = Set.of("io.mortise.protocol.kafka.coordinator");
        return Rules.libraryOnlyIn(library, coordinator, classes);
    }

    private static Map<String, Integer> layersOf(Room room) {
        if (room.folder().equals("kernel")) {
            return KERNEL_LAYERS;
        }
        if (room.root().startsWith("io.mortise.protocol.")) {
            return PROTOCOL_LAYERS;
        }
        return room.folder().startsWith("plugins/storage-") ? STORAGE_LAYERS : Map.of();
    }

    private static boolean exempt(String className) {
        return EXEMPT.values().stream().anyMatch(it -> it.test(className));
    }

    private static boolean loops(String breach) {
        return MAKES_EVENT_LOOPS.test(breach.substring(0, breach.indexOf(' ')));
    }

    private static Predicate<String> in(String packageName) {
        return name -> name.startsWith(packageName + ".");
    }

    /** The kernel's modules and the optional ones are judged as one. */
    private static List<CompiledClass> classesOf(Room room) throws IOException {
        var modules = new ArrayList<>(modulesOf(ROOT.resolve(room.folder())));
        if (room.folder().equals("kernel")) {
            modules.addAll(optionalModules());
        }
        return classesOf(modules);
    }

    private static List<Path> optionalModules() throws IOException {
        return modulesOf(ROOT).stream()
                .filter(it -> it.startsWith(ROOT.resolve("modules")))
                .toList();
    }

    /** Fails rather than judging nothing: a module with sources must have been compiled. */
    private static List<CompiledClass> classesOf(List<Path> modules) throws IOException {
        var all = new ArrayList<CompiledClass>();
        for (Path module : modules) {
            List<CompiledClass> classes = CompiledClass.under(module.resolve("target/classes"));
            if (Files.isDirectory(module.resolve("src/main/java"))) {
                assertThat(classes).as("compiled classes of %s", module).isNotEmpty();
            }
            all.addAll(classes);
        }
        return all;
    }

    private static List<Path> modulesOf(Path folder) throws IOException {
        if (Files.isDirectory(folder.resolve("src"))) {
            return List.of(folder);
        }
        return MODULE.matcher(Files.readString(folder.resolve("pom.xml")))
                .results()
                .map(it -> folder.resolve(it.group(1)))
                .toList();
    }
}
