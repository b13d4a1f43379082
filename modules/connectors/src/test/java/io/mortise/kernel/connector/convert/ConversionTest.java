// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.convert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.SinkTask.RejectedRecord;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;

class ConversionTest {
    private final List<SettingFault> faults = new ArrayList<>();
    private final List<SinkRecord> put = new ArrayList<>();
    private final List<RejectedRecord> rejected = new ArrayList<>();

    private Conversion conversion(Map<String, String> settings) {
        return Conversion.of(new Settings(settings), new Formats(), new Random(1), faults);
    }

    private static SinkRecord record(long offset, byte @Nullable [] value, Header... headers) {
        return new SinkRecord("a", "a", 0, offset, 1, "k".getBytes(UTF_8), value, List.of(headers));
    }

    private static SinkRecord record(long offset, String value) {
        return record(offset, value.getBytes(UTF_8));
    }

    /** Writes nothing down but what it is given; refuses what has the value "no". */
    private class Task implements SinkTask {
        @Override
        public Map<SinkPartition, Long> start(List<SinkPartition> partitions) {
            return Map.of();
        }

        @Override
        public void put(List<SinkRecord> records, Rejections rejections) {
            for (SinkRecord record : records) {
                if (text(record).equals("\"no\"")) {
                    rejections.add(List.of(new RejectedRecord(record, "not this one")));
                } else {
                    put.add(record);
                }
            }
        }

        @Override
        public void stop() {}

        @Override
        public void close() {}
    }

    private static String text(SinkRecord record) {
        byte[] value = record.value();
        return value == null ? "none" : new String(value, UTF_8);
    }

    private void carry(Map<String, String> settings, boolean tolerant, SinkRecord... records)
            throws Exception {
        Conversion conversion = conversion(settings);
        assertThat(faults).isEmpty();
        new SinkConversion(conversion, tolerant)
                .put(new Task(), List.of(records), (stage, invalid) -> rejected.addAll(invalid));
    }

    @Test
    void untouchedWithoutSettings() throws Exception {
        SinkRecord record = record(1, "no JSON at all");
        carry(Map.of(), false, record);
        assertThat(put).singleElement().isSameAs(record);
    }

    @Test
    void textAndBytesBecomeStrings() throws Exception {
        carry(Map.of("value.format", "text"), false, record(1, "a \"b\" ü"));
        carry(Map.of("value.format", "Bytes"), false, record(2, "a"), record(3, (byte[]) null));
        assertThat(put)
                .extracting(ConversionTest::text)
                .containsExactly("\"a \\\"b\\\" ü\"", "\"YQ==\"", "none");
    }

    @Test
    void stopsAtWhatDoesNotFitBehindTheOthers() {
        byte[] noText = {(byte) 0xff};
        assertThatThrownBy(
                        () ->
                                carry(
                                        Map.of("value.format", "text"),
                                        false,
                                        record(1, "a"),
                                        record(2, noText),
                                        record(3, "c")))
                .isInstanceOfSatisfying(
                        RejectedRecordException.class,
                        it -> assertThat(it.rejected().source().offset()).isEqualTo(2))
                .hasMessageContaining("value.format text: the data is not valid UTF-8");
        assertThat(put).extracting(SinkRecord::offset).containsExactly(1L);
        assertThat(rejected).isEmpty();
    }

    @Test
    void aBufferingSinkWritesTheRecordsBeforeAnInvalidOne() {
        List<SinkRecord> written = new ArrayList<>();
        var buffering =
                new Task() {
                    @Override
                    public Map<SinkPartition, Long> flush() {
                        return Map.of();
                    }

                    @Override
                    public @Nullable Map<SinkPartition, Long> finish() {
                        written.addAll(put);
                        return null;
                    }
                };
        var strict = new SinkConversion(conversion(Map.of("value.format", "text")), false);
        List<SinkRecord> records = List.of(record(1, "a"), record(2, new byte[] {-1}));
        assertThatThrownBy(() -> strict.put(buffering, records, (_, _) -> {}))
                .isInstanceOf(RejectedRecordException.class);
        assertThat(written).extracting(SinkRecord::offset).containsExactly(1L);
    }

    /** What is kept as a dead letter can be tried again. */
    @Test
    void rejectsRecordsAsTheyWere() throws Exception {
        byte[] noText = {(byte) 0xff};
        SinkRecord invalid = record(2, noText);
        SinkRecord refused = record(3, "no");
        carry(Map.of("value.format", "text"), true, record(1, "a"), invalid, refused);
        assertThat(put).extracting(SinkRecord::offset).containsExactly(1L);
        assertThat(rejected).extracting(RejectedRecord::source).containsExactly(invalid, refused);
    }

    @Test
    void transformsComeBehindFormats() throws Exception {
        carry(
                Map.of(
                        "value.format", "text",
                        "transforms", "h",
                        "transforms.h.type", "HoistField",
                        "transforms.h.field", "line"),
                false,
                record(1, "abc"));
        assertThat(put).extracting(ConversionTest::text).containsExactly("{\"line\":\"abc\"}");
    }

    @Test
    void cloudEventsOfEachBinding() throws Exception {
        byte[] data = "{\"n\":1}".getBytes(UTF_8);
        String event = "{\"specversion\":\"1.0\",\"id\":\"7\",\"source\":\"/s\",\"type\":\"t\"%s}";
        carry(
                Map.of("value.format", "cloudevents"),
                true,
                record(1, event.formatted(",\"data\":{\"n\":1}")),
                record(2, data, headers("ce_", "application/json")),
                record(3, data, headers("", "application/json; charset=utf-8")),
                record(4, "x y".getBytes(UTF_8), headers("ce_", "text/plain")),
                record(5, new byte[] {1}, headers("", "image/png")),
                record(6, null, headers("ce_", null)),
                record(7, data));
        String typed = ",\"datacontenttype\":\"%s\",\"%s\":%s";
        assertThat(put)
                .extracting(ConversionTest::text)
                .containsExactly(
                        event.formatted(",\"data\":{\"n\":1}"),
                        event.formatted(typed.formatted("application/json", "data", "{\"n\":1}")),
                        event.formatted(
                                typed.formatted(
                                        "application/json; charset=utf-8", "data", "{\"n\":1}")),
                        event.formatted(typed.formatted("text/plain", "data", "\"x y\"")),
                        event.formatted(typed.formatted("image/png", "data_base64", "\"AQ==\"")),
                        event.formatted(""));
        assertThat(rejected)
                .singleElement()
                .satisfies(
                        it ->
                                assertThat(it.why())
                                        .contains("lacks the string attribute specversion"));
    }

    private static Header[] headers(String prefix, @Nullable String contentType) {
        List<Header> headers = new ArrayList<>();
        headers.add(new Header(prefix + "specversion", "1.0".getBytes(UTF_8)));
        headers.add(new Header(prefix + "id", "7".getBytes(UTF_8)));
        headers.add(new Header(prefix + "source", "/s".getBytes(UTF_8)));
        headers.add(new Header(prefix + "type", "t".getBytes(UTF_8)));
        if (contentType != null) {
            headers.add(new Header("content-type", contentType.getBytes(UTF_8)));
        }
        return headers.toArray(Header[]::new);
    }

    private String written(Map<String, String> settings, String json) {
        Conversion conversion = conversion(settings);
        assertThat(faults).isEmpty();
        SourceRecord made =
                conversion.toTopic(
                        new SourceRecord("a", -1, -1, null, json.getBytes(UTF_8), List.of(), null));
        byte[] value = made == null ? null : made.value();
        return value == null
                ? "none"
                : made.topic()
                        + " "
                        + new String(value, UTF_8)
                        + made.headers().stream()
                                .map(it -> " " + it.name() + "=" + new String(it.value(), UTF_8))
                                .collect(Collectors.joining());
    }

    @Test
    void sourcesWriteWhatTheTopicHas() {
        assertThat(written(Map.of("value.format", "text"), "\"a b\"")).isEqualTo("a a b");
        assertThat(written(Map.of("value.format", "bytes"), "\"YQ==\"")).isEqualTo("a a");
        assertThat(
                        written(
                                Map.of(
                                        "value.format", "text",
                                        "transforms", "x",
                                        "transforms.x.type", "ExtractField",
                                        "transforms.x.field", "line"),
                                "{\"line\":\"abc\"}"))
                .isEqualTo("a abc");
        assertThatThrownBy(() -> written(Map.of("value.format", "bytes"), "\"?\""))
                .hasMessage("value.format bytes: the string is not valid base64");
    }

    @Test
    void sourcesWriteCloudEvents() {
        String whole =
                "{\"specversion\":\"1.0\",\"id\":\"7\",\"source\":\"/s\",\"type\":\"t\","
                        + "\"data\":{\"n\":1}}";
        assertThat(written(Map.of("value.format", "cloudevents"), whole))
                .isEqualTo(
                        "a " + whole + " content-type=application/cloudevents+json; charset=UTF-8");
        assertThat(
                        written(
                                Map.of(
                                        "value.format", "cloudevents",
                                        "value.format.mode", "binary"),
                                whole))
                .isEqualTo(
                        "a {\"n\":1} content-type=application/json ce_specversion=1.0 ce_id=7"
                                + " ce_source=/s ce_type=t");
        assertThat(
                        written(
                                Map.of(
                                        "value.format", "cloudevents",
                                        "value.format.source", "/rows",
                                        "value.format.type", "row"),
                                "{\"n\":1}"))
                .contains("\"source\":\"/rows\",\"type\":\"row\"", "\"data\":{\"n\":1}");
    }

    @Test
    void namesWhatIsWrong() {
        conversion(
                Map.of(
                        "value.format", "avro",
                        "key.format", "cloudevents"));
        conversion(Map.of("value.format", "xml", "key.format.schema", "x"));
        assertThat(faults)
                .extracting(SettingFault::toString)
                .anySatisfy(it -> assertThat(it).contains("plugin formats", "value.format"))
                .anySatisfy(it -> assertThat(it).contains("key.format,", "'cloudevents'"))
                .anySatisfy(
                        it -> assertThat(it).contains("'xml'; valid values are bytes, cloudevents"))
                .anySatisfy(it -> assertThat(it).contains("key.format.schema", "does not apply"));
    }
}
