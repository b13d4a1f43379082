// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.util.RawValue;
import com.fasterxml.jackson.dataformat.csv.CsvGenerator;
import com.fasterxml.jackson.dataformat.csv.CsvMapper;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;

import io.mortise.lake.RecordValues;
import io.mortise.mapping.RecordMappingException;
import io.mortise.mapping.StrictUtf8;
import io.mortise.mapping.VerbatimJson;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/** Encodes records as JSON or CSV lines, each ending with a line feed. Not thread-safe. */
final class RecordLines implements ObjectFormat {
    private static final JsonFactory JSON =
            JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

    private final String format;
    private final boolean gzip;
    private final List<String> columns;
    private final CsvMapper csv =
            CsvMapper.csvBuilder().enable(CsvGenerator.Feature.STRICT_CHECK_FOR_QUOTING).build();

    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    RecordLines(Settings settings) {
        this.format = settings.text("object.format");
        this.columns = settings.list("csv.columns");
        this.gzip = settings.text("object.compression").equals("gzip");
    }

    @Override
    public String ending() {
        return (format.equals("csv") ? ".csv" : ".json") + (gzip ? ".gz" : "");
    }

    @Override
    public String contentType() {
        return format.equals("csv") ? "text/csv" : "application/x-ndjson";
    }

    @Override
    public @Nullable String contentEncoding() {
        return gzip ? "gzip" : null;
    }

    @Override
    public Encoder begin() throws IOException {
        var bytes = new ByteArrayOutputStream();
        OutputStream to = gzip ? new GZIPOutputStream(bytes) : bytes;
        to.write(head());
        return new Encoder() {
            @Override
            public long add(SinkRecord record) throws RecordMappingException, IOException {
                byte[] added = line(record);
                to.write(added);
                return added.length;
            }

            @Override
            public byte[] finish() throws IOException {
                to.close();
                return bytes.toByteArray();
            }
        };
    }

    /** Returns the CSV header row, or no bytes for other formats. */
    private byte[] head() throws IOException {
        if (!format.equals("csv")) {
            return new byte[0];
        }
        return csv.writer(CsvSchema.emptySchema()).writeValueAsBytes(columns);
    }

    /** Returns the line for a record. */
    private byte[] line(SinkRecord record) throws RecordMappingException, IOException {
        line.reset();
        try {
            switch (format) {
                case "csv" -> line.write(row(record));
                case "envelope" -> envelope(record);
                default -> {
                    try (JsonGenerator to = JSON.createGenerator(line)) {
                        copy(RecordValues.bytes(record), to);
                    }
                    line.write('\n');
                }
            }
            return line.toByteArray();
        } catch (IOException | NumberFormatException malformed) {
            throw RecordValues.invalidJson(malformed);
        }
    }

    /** Copies a value without its white space. Numbers keep their text. */
    private static void copy(byte[] value, JsonGenerator to)
            throws IOException, RecordMappingException {
        try (JsonParser parser = StrictUtf8.parser(JSON, value)) {
            JsonToken first = parser.nextToken();
            if (first == null) {
                throw new RecordMappingException("the value is empty, which is not valid JSON");
            }
            do {
                if (parser.currentToken().isNumeric()) {
                    to.writeNumber(checked(parser.getText()));
                } else {
                    to.copyCurrentEvent(parser);
                }
            } while (!parser.getParsingContext().inRoot() && parser.nextToken() != null);
            if (parser.nextToken() != null) {
                throw new RecordMappingException(
                        "the value has extra content after the end of the JSON");
            }
        }
    }

    /** Throws a NumberFormatException for an exponent that readers of the object cannot parse. */
    private static String checked(String number) {
        if (number.indexOf('e') >= 0 || number.indexOf('E') >= 0) {
            var _ = new BigDecimal(number);
        }
        return number;
    }

    private void envelope(SinkRecord record) throws IOException, RecordMappingException {
        try (JsonGenerator to = JSON.createGenerator(line)) {
            to.writeStartObject();
            to.writeStringField("topic", record.topic());
            to.writeNumberField("partition", record.partition());
            to.writeNumberField("offset", record.offset());
            to.writeNumberField("timestamp", record.timestampMillis());
            bytes(to, "key", record.key());
            to.writeArrayFieldStart("headers");
            for (Header header : record.headers()) {
                to.writeStartObject();
                to.writeStringField("name", header.name());
                bytes(to, "value", header.value());
                to.writeEndObject();
            }
            to.writeEndArray();
            to.writeFieldName("value");
            if (record.value() == null) {
                to.writeNull();
            } else {
                copy(record.value(), to);
            }
            to.writeEndObject();
        }
        line.write('\n');
    }

    /** Writes the bytes as a string if they are valid UTF-8, else as Base64 under NAMEBase64. */
    private static void bytes(JsonGenerator to, String name, byte @Nullable [] bytes)
            throws IOException {
        if (bytes == null) {
            to.writeNullField(name);
            return;
        }
        try {
            String text =
                    StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            to.writeStringField(name, text);
        } catch (CharacterCodingException noText) {
            to.writeFieldName(name + "Base64");
            to.writeBinary(bytes);
        }
    }

    private byte[] row(SinkRecord record) throws IOException, RecordMappingException {
        JsonNode value = RecordValues.requireObject(VerbatimJson.read(RecordValues.bytes(record)));
        List<Object> cells = columns.stream().map(column -> cell(value.path(column))).toList();
        return csv.writer(CsvSchema.emptySchema()).writeValueAsBytes(cells);
    }

    /** Returns the content of a cell. An empty string is quoted to distinguish it from null. */
    private static Object cell(JsonNode member) {
        if (member.isMissingNode() || member.isNull()) {
            return "";
        }
        String text = VerbatimJson.text(member);
        return text.isEmpty() ? new RawValue("\"\"") : text;
    }
}
