// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.AwkwardValues;
import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.FieldType;
import io.mortise.spi.connector.FieldType.Kind;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.record.Header;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

class ParquetTest {
    @TempDir private Path folder;

    private static ObjectFormat.Encoder begin(String columns, String compression) {
        return new ParquetFormat(
                        new Settings(
                                Map.of(
                                        "parquet.columns",
                                        columns,
                                        "object.compression",
                                        compression)))
                .begin();
    }

    private static SinkRecord record(long offset, String value) {
        return new SinkRecord("t", "t", 2, offset, 1_000, null, value.getBytes(UTF_8), List.of());
    }

    @Test
    void hadoopIsNotOnTheClassPath() {
        assertThat(getClass().getResource("/org/apache/hadoop/conf/Configuration.class")).isNull();
    }

    @Test
    void everyTypeComesBack() throws Exception {
        var object =
                begin(
                        "s:string, b:boolean, i:int, l:LONG, f:double, m:decimal(38, 2), d:date,"
                                + " t:timestamp, j:json",
                        "none");
        object.add(
                record(
                        0,
                        """
                        {"s": "Grüße", "b": true, "i": "-7", "l": 9007199254740993, "f": 0.1,
                         "m": -123456789012345678901234567890123456.5, "d": "1969-12-31",
                         "t": "1970-01-01T01:00:00.000001+01:00", "j": {"a": [1.50]}}
                        """));
        assertThatThrownBy(() -> object.add(record(1, "{\"s\": \"half\", \"t\": true}")))
                .isInstanceOf(RecordMappingException.class);
        object.add(record(2, "{\"s\": null, \"m\": 0, \"t\": 5}"));

        assertThat(
                        DuckDb.query(
                                folder,
                                object.finish(),
                                "select s, b, i, l, f, m, d, epoch_us(t), j, _offset from $file"))
                .containsExactly(
                        "Grüße|true|-7|9007199254740993|0.1|-123456789012345678901234567890123456.50"
                            + "|1969-12-31|1|{\"a\":[1.50]}|0",
                        "null|null|null|null|null|0.00|null|5000|null|2");
    }

    @Test
    void withoutColumnsAnyRecordFits() throws Exception {
        var object = begin("", "none");
        var headers = List.of(new Header("h", new byte[0]), new Header("h", new byte[] {-2}));
        object.add(new SinkRecord("t", "t", 2, 0, -1, new byte[] {-1}, null, headers));
        object.add(record(1, "{"));

        String sql =
                "select _topic, _partition, epoch_ms(_timestamp), hex(_key), decode(_value),"
                        + " len(_headers), hex(_headers[2].value) from $file";
        assertThat(DuckDb.query(folder, object.finish(), sql))
                .containsExactly("t|2|null|FF|null|2|FE", "t|2|1000|null|{|0|null");
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "snappy", "zstd"})
    void severalPagesAreCompressed(String codec) throws Exception {
        var object = begin("id:long", codec);
        for (int i = 0; i < 25_000; i++) {
            object.add(record(i, "{\"id\":" + i + "}"));
        }

        String sql =
                "select count(*), sum(id), (select lower(min(compression)) from"
                        + " parquet_metadata($file)) from $file where id = _offset";
        assertThat(DuckDb.query(folder, object.finish(), sql))
                .containsExactly("25000|312487500|" + codec);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "int|2147483648",
                "long|1.5",
                "long|[]",
                "double|1e400",
                "decimal(4,2)|1.239",
                "decimal(4,2)|100",
                "decimal(4,2)|1e999999999",
                "boolean|1",
                "date|\"2026-02-30\"",
                "timestamp|\"2026-01-01T00:00:00\"",
                "timestamp|\"2026-01-01T00:00:00.000000001Z\""
            })
    void nothingIsRoundedOrGuessed(String type, String member) {
        assertThatThrownBy(
                        () -> begin("x:" + type, "none").add(record(0, "{\"x\":" + member + "}")))
                .hasMessage("field x cannot be converted to " + type);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\0\0\0{xxxx", "{\"x\": 1e99999999999}"})
    void oddValuesAreRejectedInEveryFormat(String value) throws Exception {
        var lines = new RecordLines(new Settings(Map.of("object.format", "json")));
        for (var object : List.of(begin("x:long", "none"), lines.begin())) {
            assertThatThrownBy(() -> object.add(record(0, value)))
                    .isInstanceOf(RecordMappingException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"id", "id:number", "a:int, A:int", "_key:string", "m:decimal(39,0)"})
    void wrongColumnsAreRefused(String columns) {
        var settings =
                new Settings(
                        Map.of(
                                "object.name",
                                ObjectName.DEFAULT,
                                "object.format",
                                "parquet",
                                "parquet.columns",
                                columns));
        assertThat(new S3Sink().validate(settings))
                .extracting(SettingFault::setting)
                .containsExactly("parquet.columns");
    }

    @Test
    void valuesOfChangeCaptureFitAndOnlyDoublesAreRounded() throws Exception {
        var object = begin("d:date, f:double, s:string", "none");
        object.add(record(0, "{\"d\": \"2026-03-29Z\", \"f\": 0.12345678901234567891}"));
        for (String value : List.of("{\"f\": 1e-999}", "{\"s\": \"cut \\ud83d\"}")) {
            assertThatThrownBy(() -> object.add(record(1, value)))
                    .isInstanceOf(RecordMappingException.class);
        }
        assertThat(DuckDb.query(folder, object.finish(), "select d, f from $file"))
                .containsExactly("2026-03-29|0.12345678901234568");
    }

    /** Returns a record whose source declares the types of its fields. */
    private static SinkRecord typed(long offset, String value, Map<String, Kind> kinds) {
        Map<List<String>, FieldType> types = new HashMap<>();
        kinds.forEach((name, kind) -> types.put(List.of(name), FieldType.of(kind)));
        var headers = List.of(new FieldTypes(types).toHeader());
        return new SinkRecord("t", "t", 2, offset, 1_000, null, value.getBytes(UTF_8), headers);
    }

    /**
     * Between these records, n is widened, code gets another type, old is dropped and note is
     * added.
     */
    private static List<SinkRecord> changedSchema() {
        return List.of(
                typed(
                        0,
                        "{\"n\": 1, \"code\": \"x\", \"old\": true}",
                        Map.of("n", Kind.INT32, "code", Kind.STRING, "old", Kind.BOOLEAN)),
                typed(
                        1,
                        "{\"n\": 9007199254740993, \"code\": 7, \"note\": \"new\"}",
                        Map.of("n", Kind.INT64, "code", Kind.INT32, "note", Kind.STRING)));
    }

    @Test
    void derivedColumnsFollowAChangedSchemaAndNameWhatDoesNotFit() throws Exception {
        var object = begin("", "none");
        for (SinkRecord record : changedSchema()) {
            object.add(record);
        }
        String sql =
                "select n, code, \"old\", note, _omitted, decode(_value) like '%\"x\"%' from $file";
        assertThat(DuckDb.query(folder, object.finish(), sql))
                .containsExactly(
                        "1|null|true|null|code|true", "9007199254740993|7|null|new|null|false");
    }

    @Test
    void configuredColumnsRejectWhatAChangedSchemaHasWidened() throws Exception {
        var object = begin("n:int, old:boolean", "none");
        object.add(changedSchema().getFirst());
        assertThatThrownBy(() -> object.add(changedSchema().getLast()))
                .hasMessage("field n cannot be converted to int");
        object.add(typed(2, "{\"n\": 2}", Map.of("n", Kind.INT64)));
        assertThat(DuckDb.query(folder, object.finish(), "select n, \"old\" from $file"))
                .containsExactly("1|true", "2|null");
    }

    @Test
    void overlongUtf8IsRejectedInEveryFormat() throws Exception {
        var record =
                new SinkRecord("t", "t", 0, 0, 0, null, AwkwardValues.overlongJson(), List.of());
        var json = new RecordLines(new Settings(Map.of("object.format", "json")));
        var csv = new RecordLines(new Settings(Map.of("object.format", "csv", "csv.columns", "s")));
        for (var object : List.of(begin("s:string", "none"), json.begin(), csv.begin())) {
            assertThatThrownBy(() -> object.add(record)).hasMessageContaining("Invalid UTF-8");
        }
    }

    @Test
    void anUnpairedSurrogateIsEscapedInJsonAndRejectedInCsv() throws Exception {
        String value = "{\"s\":\"cut \\uD83D\"}";
        var json = new RecordLines(new Settings(Map.of("object.format", "json"))).begin();
        json.add(record(0, value));
        assertThat(json.finish()).asString(UTF_8).isEqualTo(value + "\n");
        var csv = new RecordLines(new Settings(Map.of("object.format", "csv", "csv.columns", "s")));
        assertThatThrownBy(() -> csv.begin().add(record(0, value)))
                .isInstanceOf(RecordMappingException.class);
    }
}
