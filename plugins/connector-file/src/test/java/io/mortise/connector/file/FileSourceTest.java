// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.testing.connector.SourceConnectorTck;
import io.mortise.spi.testing.connector.SourceHarness;
import io.mortise.spi.testing.connector.SourceRun;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import java.util.stream.Stream;

/** The kit, and what only files have. */
final class FileSourceTest extends SourceConnectorTck {
    @TempDir private Path data;

    @BeforeEach
    void folder() throws IOException {
        Files.createDirectories(data.resolve("in"));
    }

    @Override
    protected SourceConnector connector() {
        return new FileSource(new Folders(List.of(data)));
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("path", "in/*.log", "topic", "of-${file}");
    }

    @Override
    protected void give(List<Long> numbers) throws IOException {
        var lines = new StringBuilder();
        numbers.forEach(number -> lines.append("{\"id\":").append(number).append("}\n"));
        add("a.log", lines.toString(), UTF_8);
    }

    private void add(String name, String text, Charset charset) throws IOException {
        Files.write(
                data.resolve("in").resolve(name),
                text.getBytes(charset),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    @Override
    protected void away() throws IOException {
        Files.move(data.resolve("in"), data.resolve("elsewhere"));
    }

    @Override
    protected void back() throws IOException {
        Files.move(data.resolve("elsewhere"), data.resolve("in"));
    }

    private SourceHarness harness(String... more) {
        Map<String, String> settings = new HashMap<>(settings());
        for (int i = 0; i < more.length; i += 2) {
            settings.put(more[i], more[i + 1]);
        }
        return new SourceHarness(connector(), "mine", settings);
    }

    private static List<String> brought(SourceHarness harness, int count) throws Exception {
        try (SourceRun run = harness.task()) {
            run.bring(records -> records.size() >= count);
        }
        return harness.records().stream()
                .map(it -> it.topic() + " " + new String(it.value(), UTF_8))
                .toList();
    }

    @Test
    void csvAsSpreadsheetsWriteIt() throws Exception {
        add("b c.log", "\ufeffname;note\r\nAnn;\"a \"\"b\"\"\r\nc\"\r\nBob\r\nlast;1", UTF_8);
        try (SourceHarness harness =
                harness(
                        "format",
                        "csv",
                        "csv.separator",
                        ";",
                        "complete",
                        "true",
                        "files.settle.ms",
                        "0",
                        "csv.allow.short.rows",
                        "true")) {
            assertThat(brought(harness, 3))
                    .containsExactly(
                            "of-b_c {\"name\":\"Ann\",\"note\":\"a \\\"b\\\"\\r\\nc\"}",
                            "of-b_c {\"name\":\"Bob\"}",
                            "of-b_c {\"name\":\"last\",\"note\":\"1\"}");
            add("b c.log", "\r\nnew;2\r\n", UTF_8);
            assertThat(brought(harness, 4))
                    .last()
                    .isEqualTo("of-b_c {\"name\":\"new\",\"note\":\"2\"}");
        }
    }

    @Test
    void aCompleteFileIsReadOnlyWhenItHasSettled() throws Exception {
        add("a.log", "1\n2", UTF_8);
        add("b.log", "4\n", UTF_8);
        try (SourceHarness harness =
                        harness(
                                "complete",
                                "true",
                                "files.settle.ms",
                                "2000",
                                "files.exclude",
                                "b*");
                SourceRun run = harness.task()) {
            run.start();
            assertThat(run.poll()).isEmpty();
            add("a.log", "3", UTF_8);

            run.bring(records -> records.size() >= 2);

            assertThat(harness.records())
                    .map(it -> new String(it.value(), UTF_8))
                    .containsExactly("1", "23");
        }
    }

    @ParameterizedTest
    @CsvSource({"in/*, visible", "in/.*, hidden"})
    void hiddenFileIsReadOnlyIfThePatternBeginsWithADot(String path, String line) throws Exception {
        add(".a.log.Xq3f", "hidden\n", UTF_8);
        add("a.log", "visible\n", UTF_8);
        try (SourceHarness harness =
                harness(
                        "path",
                        path,
                        "topic",
                        "t",
                        "format",
                        "text",
                        "complete",
                        "true",
                        "files.settle.ms",
                        "0")) {
            assertThat(brought(harness, 1)).containsExactly("t \"" + line + "\"");
        }
    }

    @Test
    void aFileIsMovedAfterItsCommitAndReplacesNoOther() throws Exception {
        add("a.log", "1\n2", UTF_8);
        try (SourceHarness harness =
                harness("complete", "true", "files.settle.ms", "0", "files.move.to", "done")) {
            try (SourceRun uncommitted = harness.task()) {
                uncommitted.start();
                assertThat(uncommitted.poll()).hasSize(2);
            }
            for (String next : List.of("1\n2", "3\n", "")) {
                assertThat(data.resolve("in/a.log")).exists();
                try (SourceRun run = harness.task()) {
                    run.bring(_ -> !Files.exists(data.resolve("in/a.log")));
                }
                add("a.log", next, UTF_8);
            }

            assertThat(harness.records())
                    .map(it -> new String(it.value(), UTF_8))
                    .containsExactly("1", "2", "1", "2", "3");
            assertThat(data.resolve("in/done/a.log")).hasContent("1\n2");
            assertThat(data.resolve("in/done").toFile().list()).hasSize(3);
            assertThat(harness.positions()).isEmpty();
        }
    }

    /** The broker dies after the file is moved, but before it has deleted the file's position. */
    @ParameterizedTest
    @CsvSource({"'1,2,', '1,2,1,2'", "'1,2,3,', '1,2,1,2,3'", "'7,', '1,2,7'"})
    void nextFileOfAMovedNameIsReadWholeAfterACrash(String next, String expected) throws Exception {
        Path file = data.resolve("in/a.log");
        add("a.log", "1\n2\n", UTF_8);
        try (SourceHarness harness =
                harness("complete", "true", "files.settle.ms", "0", "files.move.to", "done")) {
            Map<String, String> stored = Map.of();
            try (SourceRun run = harness.task()) {
                run.start();
                run.commit(run.poll());
                for (int i = 0; i < 5 && Files.exists(file); i++) {
                    stored = Map.copyOf(harness.positions());
                    assertThat(run.poll()).isEmpty();
                }
            }
            assertThat(file).doesNotExist();
            var position = new SourcePosition("a.log", requireNonNull(stored.get("a.log")));
            add("a.log", next.replace(',', '\n'), UTF_8);
            try (SourceRun run = harness.task()) {
                run.commit(
                        List.of(
                                new SourceRecord(
                                        "other", -1, -1, null, null, List.of(), position)));
                run.bring(_ -> !Files.exists(file));
            }

            assertThat(harness.records())
                    .filteredOn(it -> !it.topic().equals("other"))
                    .map(it -> new String(it.value(), UTF_8))
                    .containsExactly(expected.split(","));
        }
    }

    @Test
    void storedFileIsNotReadAgainAfterACrashBeforeItsMove() throws Exception {
        Path file = data.resolve("in/a.log");
        add("a.log", "1\n2\n", UTF_8);
        try (SourceHarness harness =
                harness("complete", "true", "files.settle.ms", "0", "files.move.to", "done")) {
            try (SourceRun run = harness.task()) {
                run.start();
                run.commit(run.poll());
                assertThat(run.poll()).isEmpty();
            }
            assertThat(file).exists();
            try (SourceRun run = harness.task()) {
                run.bring(_ -> !Files.exists(file));
            }
            assertThat(harness.records()).hasSize(2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {".", "../in", "../..", "/"})
    void filesAreNotMovedToTheirOwnOrAForbiddenFolder(String folder) {
        Map<String, String> settings = new HashMap<>(settings());
        settings.putAll(Map.of("charset", "UTF-8", "format", "json", "files.move.to", folder));
        assertThat(connector().validate(new Settings(settings)))
                .map(SettingFault::setting)
                .containsExactly("files.move.to");
    }

    @Test
    void utf16IsReadOrNamed() throws Exception {
        add("u.log", "\u0a0aa\u010a\r\nb\n", UTF_16);
        try (SourceHarness harness = harness("format", "text", "charset", "UTF-16")) {
            assertThat(brought(harness, 2)).containsExactly("of-u \"\u0a0aa\u010a\"", "of-u \"b\"");
        }
        try (SourceHarness harness = harness("format", "text")) {
            assertThatThrownBy(() -> brought(harness, 1))
                    .hasMessageContaining("is in UTF-16BE according to its byte order mark");
        }
    }

    @Test
    void aLineIsWholeBeforeItIsRead() throws Exception {
        add("a.log", "1\n2", UTF_8);
        try (SourceHarness harness = harness()) {
            assertThat(brought(harness, 1)).containsExactly("of-a 1");
            add("a.log", "3\n", UTF_8);
            assertThat(brought(harness, 2)).containsExactly("of-a 1", "of-a 23");
        }
    }

    /** Nothing is lost and nothing comes twice, whether a task runs then or not. */
    @Test
    void filesAreRotated() throws Exception {
        Path log = data.resolve("in/a.log");
        add("a.log", "1\n", UTF_8);
        try (SourceHarness harness = harness()) {
            brought(harness, 1);
            add("a.log", "2\n", UTF_8);
            Files.move(log, data.resolve("in/a.log.1"));
            add("a.log", "3\n", UTF_8);
            assertThat(brought(harness, 3)).containsExactly("of-a 1", "of-a 2", "of-a 3");
            try (SourceRun run = harness.task()) {
                run.start();
                add("a.log", "4\n", UTF_8);
                run.bring(records -> records.size() == 4);
                add("a.log", "5\n", UTF_8);
                Files.move(log, data.resolve("in/a.log.2"));
                add("a.log", "6\n", UTF_8);
                run.bring(records -> records.size() == 6);
                Files.write(log, new byte[0]); // cut off in place
                run.poll();
                add("a.log", "7\n", UTF_8);
                run.bring(records -> records.size() == 7);
            }
            assertThat(brought(harness, 7)).last().isEqualTo("of-a 7");
        }
    }

    @Test
    void whatIsNoJsonStopsItBehindTheOthers() throws Exception {
        add("a.log", "1\n{\n3\n", UTF_8);
        try (SourceHarness harness = harness()) {
            assertThatThrownBy(() -> brought(harness, 2))
                    .hasMessageContaining("a.log, before byte 4");
            assertThat(harness.records()).hasSize(1);
        }
        try (SourceHarness harness = harness("errors.tolerance", "all")) {
            assertThat(brought(harness, 2)).containsExactly("of-a 1", "of-a 3");
        }
    }

    @Test
    void tooLongLinesArePassed() throws Exception {
        add("a.log", "1\n" + "x".repeat(300_000) + "\n3\n", UTF_8);
        try (SourceHarness harness =
                harness("errors.tolerance", "all", "line.max.bytes", "100", "format", "text")) {
            assertThat(brought(harness, 2)).containsExactly("of-a \"1\"", "of-a \"3\"");
        }
    }

    @Test
    void aStrayQuoteTakesNoOtherLinesAlong() throws Exception {
        add("a.log", "n\n5\" nail\n\"open\n0123456789\n9876543210\n", UTF_8);
        try (SourceHarness harness =
                harness("format", "csv", "errors.tolerance", "all", "line.max.bytes", "20")) {
            assertThat(brought(harness, 3))
                    .containsExactly(
                            "of-a {\"n\":\"5\\\" nail\"}",
                            "of-a {\"n\":\"0123456789\"}",
                            "of-a {\"n\":\"9876543210\"}");
        }
    }

    @Test
    void otherContentUnderTheSameInodeIsReadFromItsBeginning() throws Exception {
        Path log = data.resolve("in/a.log");
        Files.writeString(log, "1\n");
        try (SourceHarness harness = harness("errors.tolerance", "all")) {
            brought(harness, 1);
            Files.writeString(log, "2\n3\n");
            try (SourceRun run = harness.task()) {
                run.bring(records -> records.size() >= 3);
                Files.writeString(log, "4\n5\n6\n");
                run.bring(records -> records.size() >= 6);
            }
            assertThat(harness.records())
                    .extracting(it -> new String(it.value(), UTF_8))
                    .containsExactly("1", "2", "3", "4", "5", "6");
        }
    }

    /** Reads a file in Windows-1252, and returns its values with single quotes. */
    private List<String> read(String content, String... settings) throws Exception {
        Files.write(data.resolve("in/a.log"), content.getBytes(Charset.forName("windows-1252")));
        try (SourceHarness harness = harness(settings)) {
            return values(harness, 1);
        }
    }

    private static List<String> values(SourceHarness harness, int count) throws Exception {
        return brought(harness, count).stream()
                .map(it -> it.substring("of-a ".length()).replace('"', '\''))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void allLineEndsAndBlankLinesAreRead(String end) throws Exception {
        assertThat(read("\na,b\n\n 1 ,\na,b\n#3,4\n\n".replace("\n", end), "format", "csv"))
                .containsExactly("{'a':' 1 ','b':''}", "{'a':'#3','b':'4'}");
        assertThat(read("1\n\n2\n \n".replace("\n", end))).containsExactly("1", "2");
        assertThat(read("a\n\nb\n".replace("\n", end), "format", "text"))
                .containsExactly("'a'", "''", "'b'");
    }

    @Test
    void aCarriageReturnInsideALogLineIsKept() throws Exception {
        assertThat(read("a\rb\n", "format", "text")).containsExactly("'a\\rb'");
    }

    @Test
    void repeatedAndMultilineHeadingsKeepTheirColumns() throws Exception {
        assertThat(read("p,p,p_2,\"x\ny\"\n1,2,3,4\n", "format", "csv"))
                .containsExactly("{'p':'1','p_3':'2','p_2':'3','x\\ny':'4'}");
    }

    static Stream<List<String>> misreadFiles() {
        return Stream.of(
                List.of(
                        "a\nM\u00fcller \u20ac\n",
                        "charset",
                        "windows-1252",
                        "{'a':'M\u00fcller \u20ac'}"),
                List.of("a\0\n\0b\0\n\0", "charset", "UTF-16LE", "{'a':'b'}"),
                List.of("a;b\n1,5;2\n", "csv.separator", ";", "{'a':'1,5','b':'2'}"),
                List.of("\"a\";\"b\"\n1;2\n", "csv.separator", ";", "{'a':'1','b':'2'}"),
                List.of("a\tb\n\t2\n", "csv.separator", "tab", "{'a':'','b':'2'}"),
                List.of("Sales\n\na,b\n1,2\n", "csv.skip.rows", "1", "{'a':'1','b':'2'}"),
                List.of("Sales,\na,b\n1,2\n", "csv.skip.rows", "1", "{'a':'1','b':'2'}"),
                List.of("sep=,\na,b\n1,2\n", "csv.skip.rows", "1", "{'a':'1','b':'2'}"),
                List.of("a;b, c\n1;1,5\n", "csv.separator", ";", "{'a':'1','b, c':'1,5'}"),
                List.of("Sales,\n,\na,b\n1,2\n", "csv.skip.rows", "1", "{'a':'1','b':'2'}"),
                List.of("a,b\n1\n", "csv.allow.short.rows", "true", "{'a':'1'}"));
    }

    /** Each case has the content, a setting, its value and the expected record. */
    @ParameterizedTest
    @MethodSource("misreadFiles")
    void theErrorNamesTheSettingThatReadsTheFile(List<String> each) throws Exception {
        assertThatThrownBy(() -> read(each.get(0), "format", "csv"))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining(each.get(1));
        assertThat(read(each.get(0), "format", "csv", each.get(1), each.get(2)))
                .containsExactly(each.get(3));
    }

    @Test
    void invalidBytesRejectTheWholeRow() throws Exception {
        assertThat(read("a\n\"x\n\u00fc\ny\"\nz\n", "format", "csv", "errors.tolerance", "all"))
                .containsExactly("{'a':'z'}");
        assertThatThrownBy(() -> read("\"\u00fc\"\n")).hasMessageContaining("charset");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a.log.%d", "a-2026-%d.log"})
    void severalRotationsWhileStoppedLoseNothing(String names) throws Exception {
        try (SourceHarness harness = harness("path", "in/a.log")) {
            for (int i = 0; i < 4; i++) {
                add("a.log", i + (i == 2 ? "" : "\n"), UTF_8);
                if (i == 1) {
                    brought(harness, 1);
                }
                Path rotated =
                        Files.move(
                                data.resolve("in/a.log"),
                                data.resolve("in/" + names.formatted(4 - i)));
                Files.setLastModifiedTime(rotated, FileTime.from(i, TimeUnit.DAYS));
            }
            add("a.log", "4\n", UTF_8);
            assertThat(values(harness, 4)).containsExactly("1", "2", "3", "4");
        }
    }

    @Test
    void theRestOfATruncatedFileIsReadFromItsCopy() throws Exception {
        add("a.log", "1\n", UTF_8);
        try (SourceHarness harness = harness()) {
            brought(harness, 1);
            add("a.log.1", "1\n2\n", UTF_8);
            Files.writeString(data.resolve("in/a.log"), "3\n");
            assertThat(values(harness, 3)).containsExactly("1", "2", "3");
        }
    }

    private void replace(String content) throws IOException {
        Files.move(
                Files.writeString(data.resolve("copy"), content),
                data.resolve("in/a.log"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    @Test
    void aReplacedFileContinuesOnlyIfAllThatWasReadIsUnchanged() throws Exception {
        String padding = "\n".repeat(2_000);
        replace(padding + "1\n");
        try (SourceHarness harness = harness("errors.tolerance", "all")) {
            brought(harness, 1);
            replace(padding + "1\n2\n");
            try (SourceRun run = harness.task()) {
                run.bring(records -> records.size() >= 2);
                replace(padding + "1\n2\n3\n");
                run.bring(records -> records.size() >= 3);
            }
            replace(padding + "9\n2\n3\n");
            assertThat(values(harness, 6)).containsExactly("1", "2", "3", "9", "2", "3");
        }
    }

    @Test
    void contentThatVanishedWhileStoppedIsAGap() throws Exception {
        add("a.log", "1\n", UTF_8);
        try (SourceHarness harness = harness()) {
            brought(harness, 1);
            add("a.log", "2\n", UTF_8);
            replace("3\n");

            String error = catchThrowable(() -> brought(harness, 2)).getMessage();
            assertThat(error).contains("any lines after byte 2");
            assertThat(harness.records()).hasSize(1);

            var position =
                    new SourcePosition("a.log", error.replaceFirst(".*'a.log=([^']+)'.*", "$1"));
            try (SourceRun run = harness.task()) {
                run.commit(
                        List.of(
                                new SourceRecord(
                                        "of-a",
                                        -1,
                                        -1,
                                        null,
                                        "set".getBytes(UTF_8),
                                        List.of(),
                                        position)));
            }
            assertThat(values(harness, 3)).containsExactly("1", "set", "3");
        }
    }

    @Test
    void replacingAFileThatWasReadToItsEndIsNoGap() throws Exception {
        add("a.log", "1\n", UTF_8);
        try (SourceHarness harness = harness()) {
            try (SourceRun run = harness.task()) {
                run.bring(records -> records.size() == 1);
                replace("2\n");
                run.bring(records -> records.size() == 2);
                replace("");
                assertThat(run.poll()).isEmpty();
            }
            add("a.log", "3\n", UTF_8);

            assertThat(values(harness, 3)).containsExactly("1", "2", "3");
        }
    }

    @Test
    void aPositionWithoutAHashIsResumed() throws Exception {
        add("a.log", "1\n", UTF_8);
        try (SourceHarness harness = harness();
                SourceRun run = harness.task()) {
            run.start();
            SourceRecord first = run.poll().getFirst();
            var old =
                    new SourcePosition(
                            "a.log",
                            first.position().offset().replaceFirst("(crc32=\\w+) .*", "$1"));
            run.commit(
                    List.of(new SourceRecord("of-a", -1, -1, null, first.value(), List.of(), old)));
            add("a.log", "2\n", UTF_8);
            assertThat(values(harness, 2)).containsExactly("1", "2");
        }
    }

    @Test
    void emptyRowsAndTheHeadersOfConcatenatedFilesAreSkipped() throws Exception {
        add("a.log", "\ufeffa,b\n1,2\n,\n\ufeffa,b\n\"\",\n", UTF_8);
        try (SourceHarness harness = harness("format", "csv")) {
            assertThat(values(harness, 2)).containsExactly("{'a':'1','b':'2'}", "{'a':'','b':''}");
        }
    }

    /** Buffers for the longest allowed line of each file would need 30 GB. */
    @Test
    void openFilesHoldNoBuffers() throws Exception {
        for (int i = 0; i < 500; i++) {
            add(i + ".log", "1\n", UTF_8);
        }
        add("a.log", "\"" + "x".repeat(300_000) + "\"\n", UTF_8);
        try (SourceHarness harness = harness("line.max.bytes", "60000000")) {
            assertThat(brought(harness, 501)).hasSize(501);
        }
    }

    @Test
    void aLastLineThatNeverEndsIsReported() throws Exception {
        add("a.log", "1\n2", UTF_8);
        Files.setLastModifiedTime(data.resolve("in/a.log"), FileTime.fromMillis(0));
        var text = new ByteArrayOutputStream();
        var handler = new StreamHandler(text, new SimpleFormatter());
        Logger log = Logger.getLogger("io.mortise.connector.file.source.FileSourceTask");
        log.addHandler(handler);
        try (SourceHarness harness = harness()) {
            brought(harness, 1);
        } finally {
            log.removeHandler(handler);
            handler.close();
        }
        assertThat(text.toString(UTF_8)).containsOnlyOnce("complete=true");
    }

    @Override
    protected SampleWriter sampleWriter() {
        return (number, sample) ->
                add("a.log", new String(sample.toJson(number), UTF_8) + "\n", UTF_8);
    }
}
