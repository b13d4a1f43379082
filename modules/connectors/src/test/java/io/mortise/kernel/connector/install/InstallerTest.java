// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;

import io.mortise.kernel.connector.install.Catalog.Entry;
import io.mortise.kernel.connector.install.Catalog.Jar;
import io.mortise.kernel.connector.install.Catalog.Resolution;
import io.mortise.kernel.metadata.LocalMetadataLog;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.VirtualThreadScheduler;
import io.mortise.spi.RefusedException;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.VolatileFileLayer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Installs from a repository on loopback, in which each jar's content is its name. */
class InstallerTest {
    private final VirtualThreadScheduler scheduler = new VirtualThreadScheduler("installer-test");
    private final FakeClock clock = new FakeClock();
    private final Map<String, String> served = new ConcurrentHashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private volatile Runnable onRequest = () -> {};

    @TempDir private Path data;
    private HttpServer server;
    private JarSource repository;
    private Metadata metadata;
    private NodeLibraries libraries;
    private Installer installer;
    private Catalog catalog;

    @BeforeEach
    void start() throws Exception {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext(
                "/maven/",
                exchange -> {
                    String name = exchange.getRequestURI().getPath().replaceAll(".*/|.jar$", "");
                    requests.add(name);
                    onRequest.run();
                    exchange.sendResponseHeaders(served.containsKey(name) ? 200 : 404, 0);
                    exchange.getResponseBody().write(served.getOrDefault(name, "").getBytes(UTF_8));
                    exchange.close();
                });
        server.start();
        repository = JarSource.of("http://127.0.0.1:" + server.getAddress().getPort() + "/maven");
        var log = new LocalMetadataLog(new VolatileFileLayer(), "metadata", 1 << 20);
        metadata = Metadata.open(log, scheduler, new Random(1));
        catalog = catalog(Map.of("a", List.of("shared", "one"), "b", List.of("shared", "two")));
        openNode();
    }

    private void openNode() throws IOException {
        var store = new JarStore(new DiskFileLayer(data));
        libraries = new NodeLibraries(store, metadata, null);
        installer = new Installer(store, libraries, metadata, null, clock);
    }

    @AfterEach
    void stop() throws Exception {
        server.stop(0);
        metadata.close();
        scheduler.close();
    }

    private Catalog catalog(Map<String, List<String>> entries) throws Exception {
        Map<String, Resolution> resolutions = new HashMap<>();
        Map<String, Jar> jars = new HashMap<>();
        for (Map.Entry<String, List<String>> entry : entries.entrySet()) {
            resolutions.put(entry.getKey(), new Resolution(List.of(), List.of(), entry.getValue()));
            for (String jar : entry.getValue()) {
                served.put(jar, jar);
                jars.put(jar, new Jar("g/" + jar + ".jar", jar.length(), sha256(jar), List.of()));
            }
        }
        List<String> plugins = List.of("connector-jdbc");
        return new Catalog(
                entries.keySet().stream()
                        .map(
                                it ->
                                        new Entry(
                                                it, "", "", plugins, List.of(), "", List.of(),
                                                List.of()))
                        .toList(),
                new Catalog.Lock(resolutions, jars));
    }

    private static String sha256(String text) throws Exception {
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    }

    private Path list(String name) {
        return data.resolve("connector-jdbc/drivers/" + name + ".installed");
    }

    private List<String> storedContents() throws IOException {
        List<String> contents = new CopyOnWriteArrayList<>();
        for (String name : new DiskFileLayer(data).list("libraries")) {
            contents.add(Files.readString(data.resolve("libraries").resolve(name)));
        }
        return contents;
    }

    @Test
    void sharedJarIsFetchedOnceAndDeletedWithItsLastEntry() throws Exception {
        installer.install(catalog, "a", repository);
        installer.install(catalog, "b", repository);

        assertThat(requests).containsExactly("shared", "one", "two");
        assertThat(list("b"))
                .hasContent(
                        "%1$s  ../../libraries/%1$s.jar\n%2$s  ../../libraries/%2$s.jar"
                                .formatted(sha256("shared"), sha256("two")));
        installer.uninstall("a");
        assertThat(list("a")).doesNotExist();
        assertThat(storedContents()).containsExactlyInAnyOrder("shared", "two");
        installer.uninstall("b");
        assertThat(storedContents()).isEmpty();
        assertThatThrownBy(() -> installer.uninstall("b")).hasMessageContaining("not installed");
    }

    @Test
    void upgradeReplacesTheJars() throws Exception {
        installer.install(catalog, "a", repository);
        installer.install(catalog(Map.of("a", List.of("shared", "newer"))), "a", repository);

        assertThat(storedContents()).containsExactlyInAnyOrder("shared", "newer");
        assertThat(list("a")).content().contains(sha256("newer")).doesNotContain(sha256("one"));
    }

    @ParameterizedTest
    @CsvSource({
        "eno, has been altered",
        "on, ends after 2 of 3 bytes",
        "one more, more than the listed 3 bytes",
        "absent, with status 404"
    })
    void badDownloadInstallsNothing(String content, String cause) throws Exception {
        served.compute("one", (_, _) -> content.equals("absent") ? null : content);

        assertThatThrownBy(() -> installer.install(catalog, "a", repository))
                .isInstanceOf(RefusedException.class)
                .hasMessageContainingAll("one.jar", repository.toString(), cause, "--from");
        libraries.follow();
        assertThat(Installation.all(metadata.image())).isEmpty();
        assertThat(list("a")).doesNotExist();
        assertThat(storedContents()).containsExactly("shared");

        served.put("one", "one");
        installer.install(catalog, "a", repository);
        assertThat(requests).containsExactly("shared", "one", "one");
    }

    @Test
    void downloadsEndAtTheDeadline() {
        onRequest = () -> clock.advanceNanos(Installer.DOWNLOAD_TIMEOUT.toNanos() * 2 / 3);

        assertThatThrownBy(() -> installer.install(catalog, "a", repository))
                .hasMessageContainingAll("one.jar", "more than 4 minutes");
    }

    @Test
    void secondInstallationIsRefusedMeanwhile() {
        List<String> refusals = new CopyOnWriteArrayList<>();
        onRequest =
                () -> {
                    try {
                        installer.install(catalog, "b", repository);
                    } catch (RefusedException refused) {
                        refusals.add(refused.refusal().message());
                    }
                };
        installer.install(catalog, "a", repository);

        assertThat(refusals).hasSize(2).allMatch(it -> it.contains("in progress"));
    }

    @Test
    void folderMayBeFlatOrARepository(@TempDir Path folder) throws Exception {
        JarSource source = JarSource.of(folder.toString());
        Files.writeString(folder.resolve("shared.jar"), "shared");
        assertThatThrownBy(() -> installer.install(catalog, "a", source))
                .hasMessageContainingAll(folder.toString(), "g/one.jar");

        Files.writeString(Files.createDirectory(folder.resolve("g")).resolve("one.jar"), "one");
        installer.install(catalog, "a", source);
        assertThat(list("a")).exists();
    }

    @Test
    void modifiedJarIsReportedAfterARestartAndRepairedByTheCommand() throws Exception {
        installer.install(catalog, "a", repository);
        Files.writeString(data.resolve("libraries/" + sha256("one") + ".jar"), "eno");
        Files.writeString(data.resolve("libraries/1.part"), "o");

        openNode();
        libraries.verifyAll();
        libraries.follow();
        assertThat(storedContents()).containsExactly("shared");
        assertThat(libraries.problems().get("a")).contains("mortise connector install a");

        installer.install(catalog, "a", repository);
        assertThat(storedContents()).containsExactlyInAnyOrder("shared", "one");
        assertThat(libraries.problems()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "jars", "ftp://127.0.0.1/", "http://", "http://a:secret@127.0.0.1"})
    void invalidRepositoryIsRefused(String location) {
        assertThatThrownBy(() -> JarSource.of(location))
                .hasMessageContaining("the repository must be")
                .hasMessageNotContaining("secret");
    }
}
