// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.AwkwardValues;
import io.mortise.connector.testing.FolderCopy;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.testing.connector.SinkConnectorTck;
import io.mortise.spi.testing.connector.SinkHarness;
import io.mortise.spi.testing.connector.SinkRun;
import io.mortise.spi.testing.connector.ValueSample;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The kit, and what only files have. */
final class FileSinkTest extends SinkConnectorTck {
    private static final Pattern ID = Pattern.compile("\"id\":(\\d+)");

    @TempDir private Path data;

    @Override
    protected SinkConnector connector() {
        return new FileSink(new Folders(List.of(data)));
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("path", "out", "roll.bytes", "10000");
    }

    private List<Path> files() throws IOException {
        Path folder = data.resolve("out");
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    @Override
    protected List<Long> arrived() throws IOException {
        List<Long> found = new ArrayList<>();
        for (Path file : files()) {
            Matcher id = ID.matcher(Files.readString(file));
            while (id.find()) {
                found.add(Long.valueOf(id.group(1)));
            }
        }
        return found;
    }

    @Override
    protected Savepoints savepoints() {
        return () -> new FolderCopy(data.resolve("out"))::restore;
    }

    @Override
    protected void away() throws IOException {
        Path folder = data.resolve("out");
        Files.createDirectories(folder);
        Files.move(folder, data.resolve("elsewhere"));
        Files.createFile(folder);
    }

    @Override
    protected void back() throws IOException {
        Files.delete(data.resolve("out"));
        Files.move(data.resolve("elsewhere"), data.resolve("out"));
    }

    private List<String> written(Map<String, String> more, @Nullable String... values)
            throws Exception {
        Map<String, String> settings = new HashMap<>(settings());
        settings.putAll(more);
        try (var harness = new SinkHarness(connector(), "mine", settings, "orders");
                SinkRun run = harness.task()) {
            long offset = 0;
            for (String value : values) {
                harness.append(0, offset++, null, value == null ? null : value.getBytes(UTF_8));
            }
            run.finish();
        }
        List<String> lines = new ArrayList<>();
        for (Path file : files()) {
            lines.addAll(Files.readAllLines(file));
        }
        return lines;
    }

    @Test
    void linesOfJsonAreCompact() throws Exception {
        assertThat(written(Map.of(), "{\"a\":\n 1.10}", null, "1e400"))
                .containsExactly("{\"a\":1.10}", "null", "1e400");
        assertThat(files())
                .singleElement()
                .hasToString(data + "/out/orders-0-00000000000000000000.jsonl");
    }

    @Test
    void csvHasTheColumnsThatAreNamed() throws Exception {
        assertThat(
                        written(
                                Map.of("format", "csv", "csv.columns", "id,text,more"),
                                "{\"id\":1,\"text\":\"a,b\",\"more\":null,\"other\":1}",
                                "{\"id\":2,\"text\":\"\",\"more\":{\"x\":[1]}}"))
                .containsExactly("id,text,more", "1,\"a,b\",", "2,\"\",\"{\"\"x\"\":[1]}\"");
    }

    @Test
    void aNewFileBeginsWhenOneIsFull() throws Exception {
        Map<String, String> settings = new HashMap<>(settings());
        settings.put("roll.bytes", "1");
        try (var harness = new SinkHarness(connector(), "mine", settings, "orders");
                SinkRun run = harness.task()) {
            for (long offset = 0; offset < 3; offset++) {
                harness.append(0, offset, null, "1".getBytes(UTF_8));
                run.finish();
            }
        }
        assertThat(files()).hasSize(3).allSatisfy(it -> assertThat(it).content().isEqualTo("1\n"));
    }

    @Test
    void onlyFoldersThatAreAllowed() {
        assertThat(connector().validate(new Settings(Map.of("path", "../x"))))
                .singleElement()
                .satisfies(it -> assertThat(it.message()).contains("is outside of " + data));
    }

    @Test
    void aNewFileBeginsWhenTheGrowingOneWasTakenAway() throws Exception {
        written(Map.of(), "1");
        Files.delete(files().getFirst());
        assertThat(written(Map.of(), "1", "2")).containsExactly("2");
    }

    @Test
    void whatACrashLeftIsCutOffBeforeANewFileBegins() throws Exception {
        written(Map.of(), "1");
        Files.writeString(files().getFirst(), "1\n2\n");
        assertThat(written(Map.of("roll.bytes", "1"), "1", "2")).containsExactly("1", "2");
    }

    @Test
    void refusesTheFolderOfAnotherBroker() throws Exception {
        Files.createFile(
                Files.createDirectories(data.resolve("out/.positions/c")).resolve("c@0123.owner"));
        try (var harness = new SinkHarness(connector(), "c", settings(), "t");
                SinkRun run = harness.task()) {
            assertThatThrownBy(run::start).hasMessageContaining("another broker");
        }
    }

    @Test
    void anUnpairedSurrogateIsRejected() throws Exception {
        try (var harness = new SinkHarness(connector(), "half", settings(), "half");
                var run = harness.task()) {
            harness.append(0, 0, null, "\"\\ud83d\"".getBytes(UTF_8));
            assertThatThrownBy(run::finish).hasMessageContaining("surrogate");
        }
    }

    @Override
    protected SampleReader sampleReader() {
        return number -> {
            for (Path file : files()) {
                for (String line : Files.readAllLines(file)) {
                    if (line.startsWith("{\"id\":" + number + ",")) {
                        return ValueSample.fromJson(line.getBytes(UTF_8));
                    }
                }
            }
            throw new AssertionError("no line has the id " + number);
        };
    }

    @Test
    void numbersKeepTheirTextAndNoFieldIsLost() throws Exception {
        assertThat(
                        written(
                                Map.of(
                                        "format",
                                        "csv",
                                        "csv.columns",
                                        "a,b,c",
                                        "errors.tolerance",
                                        "all"),
                                "{\"a\":0.00000000,\"b\":-0.0,\"c\":[0.0000001,true]}",
                                "{\"a\":1,\"a\":2}"))
                .containsExactly("a,b,c", "0.00000000,-0.0,\"[0.0000001,true]\"");
    }

    @Test
    void overlongUtf8IsRejected() throws Exception {
        try (var harness = new SinkHarness(connector(), "overlong", settings(), "overlong");
                var run = harness.task()) {
            harness.append(0, 0, null, AwkwardValues.overlongJson());
            assertThatThrownBy(run::finish).hasMessageContaining("Invalid UTF-8");
        }
    }
}
