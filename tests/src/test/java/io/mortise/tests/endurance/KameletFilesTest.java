// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import static io.mortise.tests.endurance.CrashRun.deadline;
import static io.mortise.tests.endurance.KameletExamplesTest.route;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/** The FTP and SFTP sources split and move files, and free text in settings stays text. */
@Tag("system")
@Tag("no-rerun")
class KameletFilesTest {
    private static final String HOST = "connector-kafka-connect";
    private static final String FOLDER = "Incoming Files #1 {{sys:user.name}} ${date:now} 5% a+b&c";
    private static final int LINES = 300_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void sftpFilesAreSplitAndMoved() throws Exception {
        try (var broker = new PackagedBroker(directory, List.of(route("sftp_source")));
                var server = FileServerSystem.sftp(directory)) {
            assertFilesAreSplitAndMoved(broker, server, "sftp");
        }
    }

    @Test
    void sftpKeepsAndReportsAStalledUpload() throws Exception {
        try (var broker = new PackagedBroker(directory, List.of(route("sftp_source")));
                var server = FileServerSystem.sftp(directory)) {
            assertStalledUploadIsKeptAndReported(broker, server, "sftp");
        }
    }

    @Test
    @Tag("deep")
    void ftpKeepsAndReportsAStalledUpload() throws Exception {
        try (var broker = new PackagedBroker(directory, List.of(route("ftp_source")));
                var server = FileServerSystem.ftp(directory)) {
            assertStalledUploadIsKeptAndReported(broker, server, "ftp");
        }
    }

    private static void assertStalledUploadIsKeptAndReported(
            PackagedBroker broker, FileServerSystem server, String protocol) throws Exception {
        broker.install(HOST);
        Map<String, String> source = new HashMap<>(server.prepareSource("in"));
        source.putAll(Map.of("connectionHost", "127.0.0.1", "connectionPort", "" + server.port()));
        source.putAll(Map.of("type", protocol + "-source", "directoryName", "in"));
        source.putAll(Map.of("topic", "files", "files.settle.ms", "500"));
        broker.request("POST", "/topics", Map.of("name", "files", "partitions", 1));
        Path folder = server.folder.resolve("in");
        Path done = folder.resolve(".done");
        try (var upload = Files.newOutputStream(folder.resolve("day.csv"))) {
            upload.write('a');
            create(broker, "in", List.of(), source);
            awaitWatchedFiles(broker, 1);
            broker.crash();
            upload.write('b');
        }
        awaitError(broker, "in", "has grown to 2 bytes after its first 1 were stored");

        Files.move(done.toFile().listFiles()[0].toPath(), folder.resolve("day.csv"));
        broker.command("connector", "restart", "in");
        awaitFiles(broker, done, 1);
        assertThat(broker.consume("files")).containsExactly("a", "ab");

        // Removing the folder of the stored files is no failure.
        Files.delete(done.toFile().listFiles()[0].toPath());
        Files.delete(done);
        awaitWatchedFiles(broker, 0);
        upload(folder, "next.csv", "c");
        awaitFiles(broker, done, 1);
        assertThat(status(broker, "in").path("lastError").asText()).isEmpty();
    }

    private static void awaitWatchedFiles(PackagedBroker broker, int count) throws Exception {
        await(
                broker,
                "in",
                () ->
                        broker.request("GET", "/connectors/in/positions", null)
                                        .toString()
                                        .split("moved in/", -1)
                                        .length
                                == count + 1);
    }

    @Test
    @Tag("deep")
    void ftpFilesAreSplitAndMoved() throws Exception {
        try (var broker = new PackagedBroker(directory, List.of(route("ftp_source")));
                var server = FileServerSystem.ftp(directory)) {
            server.sinkSettings().put("username", "ann@example.com");
            server.sinkSettings().put("password", FileServerSystem.AWKWARD_PASSWORD);
            assertFilesAreSplitAndMoved(broker, server, "ftp");
        }
    }

    private static void assertFilesAreSplitAndMoved(
            PackagedBroker broker, FileServerSystem server, String protocol) throws Exception {
        broker.install(HOST);
        Map<String, String> sink = new HashMap<>(server.sinkSettings());
        sink.putAll(Map.of("connectionHost", "127.0.0.1", "connectionPort", "" + server.port()));
        sink.putAll(Map.of("type", protocol + "-sink", "directoryName", FOLDER));
        Path folder = server.folder.resolve(FOLDER);
        createSink(broker, sink, "invoice");
        assertThat(server.read(FOLDER)).containsExactly("invoice");

        Map<String, String> source = new HashMap<>(sink);
        source.putAll(Map.of("type", protocol + "-source", "topic", "lines"));
        source.putAll(Map.of("files.settle.ms", "500", "files.move.to", "."));
        source.putAll(Map.of("files.split", "lines", "line.max.bytes", "100"));
        broker.request("POST", "/topics", Map.of("name", "lines", "partitions", 1));
        create(broker, "loop", List.of(), source);
        awaitError(broker, "loop", "is the folder that the source reads");
        source.put("files.move.to", "done #1/2027");
        create(broker, "in", List.of(), source);
        Path done = folder.resolve("done #1/2027");
        awaitFiles(broker, done, 1);
        assertThat(broker.consume("lines")).containsExactly("invoice");

        assertKillLosesAndRepeatsNoLine(broker, folder, done);
        assertLongLineIsRejected(broker, folder, done);
        assertThat(folder.toFile().list()).containsExactly("done #1");
    }

    private static void assertKillLosesAndRepeatsNoLine(
            PackagedBroker broker, Path folder, Path done) throws Exception {
        List<String> lines = IntStream.range(0, LINES).mapToObj("%080d"::formatted).toList();
        String content = "\ufeff" + String.join("\r\n", lines); // 24 MB
        upload(folder, "day.csv", content);
        await(broker, "in", () -> status(broker, "in").path("written").asInt() > 1);
        broker.crash();
        assertThat(done.resolve("day.csv")).as("the kill interrupted the file").doesNotExist();
        upload(folder, "a.csv", "after\n\n");
        awaitFiles(broker, done, 3);

        List<String> stored = broker.consume("lines");
        assertThat(stored.size()).isEqualTo(LINES + 3);
        assertThat(stored.subList(1, LINES + 1).equals(lines)).as("the lines in order").isTrue();
        assertThat(stored.subList(LINES + 1, LINES + 3)).containsExactly("after", "");
        assertThat(Files.readString(done.resolve("day.csv")).equals(content)).isTrue();
    }

    private static void assertLongLineIsRejected(PackagedBroker broker, Path folder, Path done)
            throws Exception {
        upload(folder, "a.csv", "y".repeat(100) + "\r\n" + "x".repeat(200_000) + "\nlast");
        awaitError(broker, "in", "line 2 of the file a.csv");
        broker.command("connector", "update", "in", "--set", "errors.tolerance=all");
        awaitFiles(broker, done, 4);

        List<String> stored = broker.consume("lines");
        assertThat(stored.subList(LINES + 3, stored.size()))
                .containsExactly("y".repeat(100), "last");
        assertThat(status(broker, "in").path("rejected").asInt()).isEqualTo(1);
        assertThat(Files.readString(done.resolve("a.csv"))).isEqualTo("after\n\n");
    }

    @Test
    @Tag("deep")
    void mailKeepsItsRecipientAndSubject() throws Exception {
        Route route = route("smtp_sink");
        try (var broker = new PackagedBroker(directory, List.of(route));
                var server = new SmtpSystem(directory)) {
            broker.install(HOST);
            String subject = "[ALERT] Pump 7 #2 at 100% & {{sys:user.name}} ${body}";
            Map<String, String> settings = new HashMap<>(route.settings());
            settings.put("connectionPort", "" + server.port());
            settings.putAll(Map.of("to", "ops+alerts@example.com", "subject", subject));
            settings.put("from", "o'brien+pumps@example.com");

            createSink(broker, settings, "too warm");

            assertThat(server.read("ops+alerts"))
                    .singleElement()
                    .asString()
                    .contains("Subject: " + subject + "\n", "From: o'brien+pumps@example.com\n");
        }
    }

    /** Returns when the sink has written one value. */
    private static void createSink(
            PackagedBroker broker, Map<String, String> settings, String value) throws Exception {
        broker.request("POST", "/topics", Map.of("name", "out", "partitions", 1));
        broker.produce("out", List.of(value));
        create(broker, "out", List.of("out"), settings);
        await(broker, "out", () -> status(broker, "out").path("written").asInt() == 1);
        broker.request("DELETE", "/connectors/out", null);
    }

    private static void create(
            PackagedBroker broker, String name, List<String> topics, Map<String, String> settings)
            throws Exception {
        broker.request(
                "POST",
                "/connectors",
                Map.of("name", name, "plugin", HOST, "topics", topics, "settings", settings));
    }

    private static void upload(Path folder, String name, String content) throws Exception {
        Files.move(Files.writeString(folder.resolve(".new"), content), folder.resolve(name));
    }

    private static void awaitFiles(PackagedBroker broker, Path folder, int count) throws Exception {
        await(broker, "in", () -> Files.exists(folder) && folder.toFile().list().length == count);
    }

    private static void awaitError(PackagedBroker broker, String name, String error)
            throws Exception {
        await(broker, name, () -> status(broker, name).path("state").asText().equals("FAILED"));
        assertThat(status(broker, name).path("lastError").asText()).contains(error);
    }

    private static void await(PackagedBroker broker, String name, Callable<Boolean> condition)
            throws Exception {
        for (Instant deadline = deadline(); !condition.call(); Thread.sleep(20)) {
            if (Instant.now().isAfter(deadline)) {
                throw new AssertionError(name + ": " + status(broker, name));
            }
        }
    }

    private static JsonNode status(PackagedBroker broker, String name) throws Exception {
        return broker.request("GET", "/connectors/" + name, null).path("status");
    }
}
