// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The archives. */
@Tag("system")
final class TarTest {
    private static final String HOME = "mortise-" + Packages.VERSION;

    @Test
    void twoCommandsGiveABrokerWhereThereIsNoJava() throws Exception {
        List<String> manual = Packages.manual("Archive");
        assertThat(manual).hasSize(2);
        try (Guest guest = Guest.debian()) {
            guest.start(Guest.NOBODY, "command -v java").fails();
            guest.receive(Packages.namedIn(manual.get(0)));

            guest.start(Guest.NOBODY, manual.get(0)).succeeds();
            Command broker = guest.start(Guest.NOBODY, manual.get(1));
            broker.await("Mortise is ready");
            String link = guest.start(Guest.NOBODY, HOME + "/bin/mortise console").succeeds();

            guest.client(Packages.manual("The first message").getFirst()).succeeds();
            assertThat(guest.messagesInConsole(link, "factory")).contains("21.5");
            assertThat(guest.start(Guest.NOBODY, HOME + "/bin/mortise topic list").succeeds())
                    .contains("factory");
            Guest.assertUsesShippedCache(broker, HOME);
            assertThat(guest.file("/tmp/" + HOME + "/data/cache")).doesNotExist();
            Guest.assertStopsCleanly(broker);
        }
    }

    @Test
    void theCoreArchiveServesClientsWithoutTheOptionalConnectors(@TempDir Path folder)
            throws Exception {
        Path archive = Packages.folder().resolve(HOME + "-core-linux.tar.gz");
        Command.shell("tar -C \"$1\" -xf \"$2\"", folder, archive);
        Path home = folder.resolve(HOME);
        assertThat(home.resolve("connectors")).doesNotExist();
        assertThat(home.resolve("licenses/MIT.txt")).isNotEmptyFile();
        assertThat(home.resolve("maven/io/mortise/mortise-plugin-archetype")).isNotEmptyDirectory();
        assertThat(Files.size(archive)).isLessThan(100_000_000);

        try (var broker = new BrokerProcess(home, folder, "").start()) {
            // The broker decompresses each batch, which loads the native libraries.
            for (String codec : List.of("zstd", "lz4", "snappy")) {
                Command.shell(
                        "seq 1000 | sed s/.*/compressible/ | kcat -P -b $1 -t words -z $2",
                        broker.bootstrap(),
                        codec);
            }
            assertThat(Command.shell("kcat -C -q -e -b $1 -t words", broker.bootstrap()).lines())
                    .hasSize(3_000)
                    .containsOnly("compressible");
            assertThatThrownBy(() -> broker.launcher("plugin", "install", "connector-example"))
                    .hasMessageContaining("installed without the optional connectors");
        }
    }

    @Test
    void nativeLibrariesAreForTheSupportedPlatformsOnly(@TempDir Path folder) throws Exception {
        Path archive = Packages.namedIn(Packages.manual("Archive").getFirst());
        Command.shell(
                "tar -C \"$1\" -xf \"$2\" --exclude=runtime --wildcards '*.jar'", folder, archive);
        Set<String> platforms = new TreeSet<>();
        for (String jar : Command.shell("find \"$1\" -name '*.jar'", folder).split("\n")) {
            findPlatforms(Path.of(jar), platforms);
            if (jar.contains("protocol-kafka")) {
                assertThat(streamedNames(Path.of(jar))).anyMatch(it -> it.startsWith("lib/zstd"));
            }
        }

        assertThat(platforms).containsExactly("Linux aarch64", "Linux x86_64");
    }

    /** Lists a jar as tools do that read it from a stream. */
    private static List<String> streamedNames(Path jar) throws IOException {
        List<String> names = new ArrayList<>();
        try (var zip = new ZipInputStream(new BufferedInputStream(Files.newInputStream(jar)))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                names.add(entry.getName());
            }
        }
        return names;
    }

    /** Reads the platform from each native library's header rather than from its name. */
    private static void findPlatforms(Path jar, Set<String> platforms) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(jar);
                Stream<Path> entries = Files.walk(zip.getPath("/"))) {
            for (Path entry : entries.toList()) {
                if (entry.toString().endsWith(".jar")) {
                    findPlatforms(entry, platforms);
                } else if (entry.toString().matches(".*\\.(so|a|dll|dylib|jnilib)")) {
                    try (InputStream library = Files.newInputStream(entry)) {
                        platforms.add(platform(entry, library.readNBytes(20)));
                    }
                }
            }
        }
    }

    /** An ELF header has the operating system at byte 7 and the processor at byte 18. */
    private static String platform(Path library, byte[] header) {
        boolean linux = header[1] == 'E' && (header[7] == 0 || header[7] == 3);
        return switch (linux ? Byte.toUnsignedInt(header[18]) : 0) {
            case 62 -> "Linux x86_64";
            case 183 -> "Linux aarch64";
            default -> library.toString();
        };
    }

    @Test
    @Tag("deep")
    void theChartIsPackedAsHelmPacksIt() throws Exception {
        Path chart = Packages.folder().resolve("mortise-chart-" + Packages.VERSION + ".tgz");

        assertThat(Command.shell("tar -xOf \"$1\" mortise/Chart.yaml", chart))
                .contains("version: " + Packages.VERSION);
    }

    @Test
    void checksumsCoverEveryPackage() throws Exception {
        assertThat(Command.shell("cd \"$1\"; cut -c67- SHA256SUMS | sort", Packages.folder()))
                .isEqualTo(Command.shell("cd \"$1\"; ls -d mortise* | sort", Packages.folder()));
        Command.shell(
                "cd \"$1\"; " + Packages.manual("Check the files").getFirst(), Packages.folder());
    }

    @Test
    @Tag("deep")
    void theRunTimeHasEveryModuleThatABundleNames(@TempDir Path folder) throws Exception {
        String tar = Packages.manual("Archive").getFirst();
        Command.shell("tar -C \"$1\" -xf \"$2\"", folder, Packages.namedIn(tar));
        Path home = folder.resolve(HOME);
        String linked = Command.shell("\"$1/runtime/bin/java\" --list-modules", home);
        List<String> leftOut =
                ModuleFinder.ofSystem().findAll().stream()
                        .map(ModuleReference::descriptor)
                        .filter(module -> !linked.contains(module.name() + "@"))
                        .flatMap(module -> module.exports().stream())
                        .filter(export -> !export.isQualified())
                        .map(export -> export.source().replace('.', '/') + "/")
                        .toList();
        if (!linked.contains("jdk.compiler@")) { // A JDK that cannot link is copied whole.
            assertThat(leftOut).contains("jdk/jshell/");
        }

        List<String> uses = new ArrayList<>();
        for (String jar :
                Command.shell("find \"$1\" -name 'mortise*.jar' -o -path '*/lib/kernel/*'", home)
                        .split("\n")) {
            try (var zip =
                    new ZipInputStream(
                            new BufferedInputStream(Files.newInputStream(Path.of(jar))))) {
                findUses(zip, leftOut, uses);
            }
        }

        assertThat(uses).isEmpty();
    }

    /** Classes that name one of the packages, also in jars inside the jar. */
    private static void findUses(ZipInputStream jar, List<String> packages, List<String> uses)
            throws IOException {
        for (ZipEntry entry = jar.getNextEntry(); entry != null; entry = jar.getNextEntry()) {
            String name = entry.getName();
            if (name.endsWith(".jar")) {
                findUses(
                        new ZipInputStream(new ByteArrayInputStream(jar.readAllBytes())),
                        packages,
                        uses);
            } else if (name.endsWith(".class")) {
                String bytes = new String(jar.readAllBytes(), StandardCharsets.ISO_8859_1);
                packages.stream().filter(bytes::contains).forEach(it -> uses.add(name + ": " + it));
            }
        }
    }

    @Test
    @Tag("deep")
    void thePortableArchiveRunsOnAJdkOfTheMachine(@TempDir Path folder) throws Exception {
        Command.shell(
                "tar -C \"$1\" -xf \"$2\"", folder, Packages.folder().resolve(HOME + ".tar.gz"));

        assertThat(folder.resolve(HOME + "/runtime")).doesNotExist();
        assertThat(Command.shell("\"$1/bin/mortise\" config check", folder.resolve(HOME)))
                .contains("mortise.yaml is valid");
    }
}
