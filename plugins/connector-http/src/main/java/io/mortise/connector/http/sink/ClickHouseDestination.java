// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.sink;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Map.entry;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;

import io.mortise.connector.http.client.Webhook;
import io.mortise.connector.http.client.WebhookResponse;
import io.mortise.connector.http.client.WebhookResponse.Meaning;
import io.mortise.mapping.RecordMappingException;
import io.mortise.mapping.StrictUtf8;
import io.mortise.mapping.Surrogates;
import io.mortise.spi.connector.RecordTarget.Part;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Inserts rows in the format JSONEachRow. Failures are classified by ClickHouse's error code,
 * because it answers many invalid values with the same status as its own faults.
 */
final class ClickHouseDestination implements Destination {
    private static final String TOKEN = "insert_deduplication_token";
    private static final String ZONE_PREFIX = "timezone=";
    private static final JsonFactory JSON =
            JsonFactory.builder().enable(StreamReadFeature.USE_FAST_DOUBLE_PARSER).build();
    private static final Pattern CODE = Pattern.compile("^Code: (\\d{1,9})", Pattern.MULTILINE);

    /** The codes for a value that cannot be parsed, does not fit, or violates a constraint. */
    private static final Set<Integer> INVALID_ROW =
            Set.of(
                    6, 25, 26, 27, 38, 41, 69, 72, 117, 130, 131, 190, 321, 349, 376, 407, 441, 467,
                    469);

    /** The codes that blame a row only if the message names the member that was being read. */
    private static final Set<Integer> INVALID_MEMBER =
            Set.of(32, 33, 36, 49, 53, 70, 632, 675, 676, 691);

    /** The codes for an unknown table or database, a failed login and missing rights. */
    private static final Set<Integer> MISCONFIGURED =
            Set.of(60, 81, 192, 193, 194, 195, 291, 497, 516);

    /** The codes for time-outs, exhausted resources and unavailable replicas. */
    private static final Set<Integer> UNAVAILABLE =
            Set.of(
                    159, 164, 202, 203, 209, 210, 225, 241, 242, 243, 252, 279, 285, 286, 319, 394,
                    425, 999);

    private static final int TOO_MANY_PARTS = 252;
    private static final int MAX_RESULT_BYTES = 16 << 20;

    private final TaskContext context;
    private final Settings settings;
    private final String table;

    /** The query settings that the server knows. */
    private volatile Map<String, String> known = Map.of();

    private ZoneId zone = ZoneOffset.UTC;

    /** False after a failure, because another version of the server may answer then. */
    private boolean knowsServer;

    /** The table's columns as of the current batch, or null before the first one. */
    private @Nullable ClickHouseColumns columns;

    ClickHouseDestination(TaskContext context) {
        this.context = context;
        this.settings = context.settings();
        this.table =
                (settings.has("database") ? quote(settings.text("database")) + "." : "")
                        + quote(settings.text("table"));
    }

    private static String quote(String identifier) {
        return "`" + identifier.replace("\\", "\\\\").replace("`", "\\`") + "`";
    }

    @Override
    public Settings clientSettings() {
        return DatabaseSink.clientSettings(settings);
    }

    /** Requires exactly one object, so that no value can merge with or add to other rows. */
    @Override
    public byte[] encode(SinkRecord record) throws RecordMappingException {
        byte[] value = record.value();
        if (value == null) {
            throw new RecordMappingException("the record has no value");
        }
        try (JsonParser parser = StrictUtf8.parser(JSON, value)) {
            // The parser also accepts UTF-16, for which it has no byte offsets, and a leading BOM.
            if (parser.nextToken() == JsonToken.START_OBJECT
                    && value[0] > 0
                    && parser.currentTokenLocation().getByteOffset() >= 0) {
                String violation = requireNonNull(columns, "not prepared").violation(parser);
                if (parser.nextToken() == null) {
                    if (violation != null) {
                        throw new RecordMappingException(violation);
                    }
                    requireUnicode(value);
                    return value;
                }
            }
        } catch (IOException malformed) {
            throw new RecordMappingException("the value is not valid JSON");
        }
        throw new RecordMappingException("the value is not one JSON object in UTF-8");
    }

    /** The server would store an escaped half of a surrogate pair as invalid bytes. */
    private static void requireUnicode(byte[] json) throws IOException, RecordMappingException {
        if (!new String(json, ISO_8859_1).contains("\\u")) {
            return;
        }
        try (JsonParser parser = JSON.createParser(json)) {
            while (parser.nextToken() != null) {
                if (Surrogates.hasUnpaired(parser.getText())) {
                    throw new RecordMappingException(
                            "the value has text that is not valid Unicode");
                }
            }
        }
    }

    @Override
    public void disconnected() {
        knowsServer = false;
    }

    @Override
    public @Nullable WebhookResponse prepare(Webhook client) throws Exception {
        if (!knowsServer) {
            Map<String, String> wanted = querySettings();
            HttpResponse<byte[]> names = query(client, selectNames(wanted.keySet()));
            if (!succeeded(names)) {
                return failedQuery(client, names);
            }
            List<String> lines = new String(names.body(), UTF_8).lines().toList();
            wanted.keySet().retainAll(lines);
            zone =
                    lines.stream()
                            .filter(it -> it.startsWith(ZONE_PREFIX))
                            .map(
                                    it ->
                                            ClickHouseTimes.zone(
                                                    it.substring(ZONE_PREFIX.length()),
                                                    ZoneOffset.UTC))
                            .findFirst()
                            .orElse(ZoneOffset.UTC);
            known = wanted;
            knowsServer = true;
        }
        // The table can be altered between two batches.
        HttpResponse<byte[]> description =
                query(client, "DESCRIBE TABLE " + table + " FORMAT TabSeparated");
        if (!succeeded(description)) {
            return failedQuery(client, description);
        }
        // A server that is recent enough to know the token also reads digits in text as seconds.
        columns =
                new ClickHouseColumns(
                        new String(description.body(), UTF_8),
                        known.containsKey(TOKEN),
                        zone,
                        settings.flag("round.values"));
        return null;
    }

    @Override
    public WebhookResponse send(Webhook client, List<Part> rows) throws Exception {
        byte[] body = Destination.lines(rows);
        Map<String, String> parameters = new HashMap<>(known);
        parameters.put("query", "INSERT INTO " + table + " FORMAT JSONEachRow");
        parameters.put("wait_end_of_query", "1");
        if (parameters.containsKey(TOKEN)) {
            parameters.put(TOKEN, token(rows, body));
        } else {
            // A replicated table would drop a batch of new records that equals an earlier one.
            parameters.put("insert_deduplicate", "0");
        }
        HttpResponse<byte[]> response =
                client.post(DatabaseSink.url(settings, "/", parameters), body);
        Meaning meaning =
                succeeded(response) && response.body().length == 0
                        ? Meaning.TAKEN
                        : failure(client, response);
        WebhookResponse answer = client.classify(response);
        int code = errorCode(response);
        return meaning == Meaning.LATER && code != 0 && !UNAVAILABLE.contains(code)
                ? answer.asUnexplained()
                : answer.as(meaning);
    }

    /** Overrides the settings with which a user's profile could lose rows without an error. */
    private Map<String, String> querySettings() {
        String skip = settings.text("unknown.fields").equalsIgnoreCase("ignore") ? "1" : "0";
        return new HashMap<>(
                Map.ofEntries(
                        entry(TOKEN, ""),
                        entry("async_insert", "0"),
                        entry("insert_distributed_sync", "1"),
                        entry("input_format_allow_errors_num", "0"),
                        entry("input_format_allow_errors_ratio", "0"),
                        entry("input_format_skip_unknown_fields", skip),
                        entry("input_format_json_ignore_unknown_keys_in_named_tuple", skip),
                        entry("input_format_null_as_default", "0"),
                        entry("input_format_ipv4_default_on_conversion_error", "0"),
                        entry("input_format_ipv6_default_on_conversion_error", "0"),
                        // A JSON or Dynamic column would store the text 2026-02-31 as March 3.
                        entry("input_format_try_infer_dates", "0"),
                        entry("input_format_try_infer_datetimes", "0"),
                        entry("date_time_input_format", "best_effort")));
    }

    /** Returns a query for the settings that the server knows, and for its time zone. */
    private static String selectNames(Set<String> names) {
        return names.stream()
                .collect(
                        Collectors.joining(
                                "', '",
                                "SELECT name FROM system.settings WHERE name IN ('",
                                "') UNION ALL SELECT concat('"
                                        + ZONE_PREFIX
                                        + "', timezone()) FORMAT TabSeparated"));
    }

    /**
     * Returns a token that is equal only for the same records with the same content. The positions
     * distinguish equal readings. The timestamps and the body distinguish records that reuse the
     * offsets of lost ones.
     */
    private String token(List<Part> rows, byte[] body) throws NoSuchAlgorithmException {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        digest.update(context.qualifiedName().getBytes(UTF_8));
        ByteBuffer position = ByteBuffer.allocate(Integer.BYTES + 2 * Long.BYTES);
        String topic = "";
        for (Part row : rows) {
            SinkRecord record = row.record();
            if (!record.topic().equals(topic)) {
                topic = record.topic();
                digest.update(("\n" + context.qualifiedTopic(topic) + "\n").getBytes(UTF_8));
            }
            position.clear().putInt(record.partition()).putLong(record.offset());
            digest.update(position.putLong(record.timestampMillis()).array());
        }
        return HexFormat.of().formatHex(digest.digest(body));
    }

    WebhookResponse probe(Webhook client) throws Exception {
        HttpResponse<byte[]> response = query(client, "DESCRIBE TABLE " + table);
        return succeeded(response) ? client.classify(response) : failedQuery(client, response);
    }

    private HttpResponse<byte[]> query(Webhook client, String sql) throws Exception {
        return client.post(
                DatabaseSink.url(settings, "/", Map.of("wait_end_of_query", "1")),
                sql.getBytes(UTF_8),
                MAX_RESULT_BYTES);
    }

    /** Classifies the failure of a query without rows, which no record can have caused. */
    private static WebhookResponse failedQuery(Webhook client, HttpResponse<byte[]> response) {
        Meaning meaning = failure(client, response);
        return client.classify(response).as(meaning == Meaning.INVALID ? Meaning.LATER : meaning);
    }

    /** An error can follow the status 200, if the server had already sent its headers. */
    private static boolean succeeded(HttpResponse<byte[]> response) {
        return response.statusCode() == 200 && errorCode(response) == 0;
    }

    private static Meaning failure(Webhook client, HttpResponse<byte[]> response) {
        int code = errorCode(response);
        if (code == 0) { // The response is from a proxy.
            if (response.statusCode() == 413) {
                return Meaning.INVALID;
            }
            Meaning byStatus = client.classify(response).meaning();
            return byStatus == Meaning.MISCONFIGURED ? byStatus : Meaning.LATER;
        }
        String message = new String(response.body(), UTF_8);
        if (INVALID_ROW.contains(code)
                || (INVALID_MEMBER.contains(code) && message.contains(" the value of key "))
                // Smaller inserts succeed, and a single row never has this error.
                || (code == TOO_MANY_PARTS && message.contains("partitions for single INSERT"))) {
            return Meaning.INVALID;
        }
        return MISCONFIGURED.contains(code) ? Meaning.MISCONFIGURED : Meaning.LATER;
    }

    /** Returns the error code, or 0. Old servers state it only in the body. */
    private static int errorCode(HttpResponse<byte[]> response) {
        String header = response.headers().firstValue("x-clickhouse-exception-code").orElse("");
        Matcher code =
                CODE.matcher(
                        header.isEmpty() ? new String(response.body(), UTF_8) : "Code: " + header);
        return code.find() ? Integer.parseInt(code.group(1)) : 0;
    }
}
