// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.camel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;

import io.mortise.connector.kafkaconnect.plugin.ConnectPlugin;
import io.mortise.spi.connector.PartialWriteException;
import io.mortise.spi.connector.RecordTarget;
import io.mortise.spi.connector.RecordWriter;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.io.EOFException;
import java.io.InterruptedIOException;
import java.math.BigDecimal;
import java.net.SocketException;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sends the value of each record to a Kamelet, one at a time. The record's headers are not passed,
 * because headers choose the file, recipient or operation of many components.
 */
final class KameletSink extends KameletConnector implements SinkConnector {
    /** Keeps batches short, because a crash repeats the whole batch. */
    private static final long MAX_BATCH_BYTES = 16 << 10;

    private static final Pattern PARAMETER = Pattern.compile(":@(\\w+)");

    /** Unlike Camel's parser, this one drops nothing and rounds no number. */
    private static final ObjectMapper JSON =
            JsonMapper.builder()
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .build();

    KameletSink(ConnectPlugin plugin, Kamelet kamelet) {
        super(plugin, kamelet);
    }

    @Override
    public RecordIdentity recordIdentity(Settings settings) {
        return RecordIdentity.OFFSET_AND_BRANCH;
    }

    @Override
    public SinkTask task(TaskContext context) {
        return new Task(context);
    }

    private final class Task implements SinkTask, RecordTarget {
        private final TaskContext context;
        private final RecordWriter writer;

        /** Null unless the Kamelet runs a SQL query. */
        private final @Nullable FractionCheck fractions;

        private @Nullable CamelRoute route;

        Task(TaskContext context) {
            this.context = context;
            this.writer = new RecordWriter(context.settings(), this);
            this.fractions =
                    kamelet.review("body").asText().equals("row")
                            ? fractionCheck(context.settings())
                            : null;
        }

        private FractionCheck fractionCheck(Settings settings) {
            var query = new QueryTargets(settings.text("query"));
            int secondDigits = kamelet.review("secondDigits").asInt();
            return new FractionCheck(
                    query, () -> requireNonNull(route).describe(query.table(), secondDigits));
        }

        @Override
        public Map<SinkPartition, Long> start(List<SinkPartition> partitions) throws Exception {
            route = new CamelRoute(plugin);
            route.start(kamelet, context.settings(), Map.of());
            requireEventBus();
            return Map.of();
        }

        private void requireEventBus() throws Exception {
            String setting = kamelet.review("eventBus").asText();
            if (!setting.isEmpty()) {
                requireNonNull(route).requireEventBus(context.settings().text(setting));
            }
        }

        @Override
        public long maxBatchBytes() {
            return writer.hasSuspect() ? Long.MAX_VALUE : MAX_BATCH_BYTES;
        }

        @Override
        public void put(List<SinkRecord> records, Rejections rejections) throws Exception {
            if (fractions != null) {
                fractions.beginBatch();
            }
            // No position advances unless the bus still exists after the records were sent.
            try {
                writer.write(records, rejections);
            } catch (PartialWriteException | RejectedRecordException partlyWritten) {
                requireEventBus();
                throw partlyWritten;
            }
            requireEventBus();
        }

        @Override
        public byte[] encode(SinkRecord record) {
            return requireNonNullElse(record.value(), new byte[0]);
        }

        @Override
        public boolean isFull(long bytes) {
            return true;
        }

        @Override
        public boolean allowsProbes() {
            return true;
        }

        @Override
        public @Nullable Refusal send(List<Part> parts) throws Exception {
            return send(parts.getFirst().record(), parts.getFirst().bytes());
        }

        /** Returns why the record was not sent, or null if it was. */
        private @Nullable Refusal send(SinkRecord record, byte[] value) throws Exception {
            String form = kamelet.review("body").asText("bytes");
            String text = form.equals("bytes") ? null : text(value);
            if (text == null && !form.endsWith("bytes")) {
                return new Refusal("the value is not UTF-8", true);
            }
            Object body = text == null ? value : text;
            Map<String, Object> headers = new HashMap<>();
            try {
                String jsonIf = kamelet.review("jsonIf").asText();
                if (form.equals("row")) {
                    body = row(requireNonNull(text));
                } else if (form.equals("item")) {
                    headers.put(
                            DynamoDbItems.HEADER,
                            new DynamoDbItems(plugin).item(object(requireNonNull(text))));
                } else if (!jsonIf.isEmpty() && context.settings().flag(jsonIf)) {
                    JSON.readValue(text, Object.class);
                }
            } catch (JsonProcessingException notJson) {
                return new Refusal(
                        "the value is not one JSON value: " + notJson.getOriginalMessage(), true);
            } catch (IllegalArgumentException notARow) {
                return new Refusal(String.valueOf(notARow.getMessage()), true);
            }
            // A failure to describe the table is retried, and never rejects the record.
            String rounded = fractions == null ? null : fractions.refusal((Map<?, ?>) body);
            if (rounded != null) {
                return new Refusal(rounded, true);
            }
            String idHeader = kamelet.review("idHeader").asText();
            if (!idHeader.isEmpty()) {
                headers.put(idHeader, id(record));
            }
            try {
                requireNonNull(route).send(body, headers);
                return null;
            } catch (RetriableException failed) {
                String cause = requireNonNull(failed.getCause()).getClass().getSimpleName();
                boolean isInvalid = cause.matches(kamelet.review("rejects").asText("-"));
                if (!isInvalid && isAboutConnection(failed)) {
                    throw failed;
                }
                return new Refusal(String.valueOf(failed.getMessage()), isInvalid);
            }
        }

        /** Parses a JSON object that has a scalar for each parameter of the query. */
        private Map<?, ?> row(String text) throws JsonProcessingException {
            Map<?, ?> row = object(text);
            for (Matcher found = PARAMETER.matcher(context.settings().text("query"));
                    found.find(); ) {
                String name = found.group(1);
                Object member = row.get(name);
                if (!row.containsKey(name) || member instanceof Map || member instanceof List) {
                    throw new IllegalArgumentException(
                            "the member " + name + " is missing, or is an object or array");
                }
                if (member instanceof String string) {
                    requireUnicode(string);
                }
            }
            Map<Object, Object> parameters = new HashMap<>(row);
            if (kamelet.review("decimalsAsText").asBoolean()) {
                parameters.replaceAll((_, it) -> it instanceof BigDecimal ? it.toString() : it);
            }
            return parameters;
        }

        /** Returns a name that is the same for each delivery, and is no path or expression. */
        private String id(SinkRecord record) {
            var partition = new SinkPartition(record.topic(), record.partition());
            String branch = context.logBranch(partition, record.offset());
            return URLEncoder.encode(context.qualifiedTopic(record.topic()), UTF_8)
                    + ("-" + record.partition() + "-" + record.offset())
                    + (branch.isEmpty() ? "" : "-" + branch);
        }

        @Override
        public void stop() {
            try (CamelRoute _ = route) {
                route = null;
            }
        }

        @Override
        public void close() {
            stop();
        }
    }

    private static Map<?, ?> object(String text) throws JsonProcessingException {
        if (JSON.readValue(text, Object.class) instanceof Map<?, ?> object) {
            return object;
        }
        throw new IllegalArgumentException("the value is not a JSON object");
    }

    /** Refuses half of a surrogate pair, which JSON can express, and a client would replace. */
    static String requireUnicode(String text) {
        if (!UTF_8.newEncoder().canEncode(text)) {
            throw new IllegalArgumentException("a text has half of a surrogate pair");
        }
        return text;
    }

    private static boolean isAboutConnection(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SocketException
                    || cause instanceof UnknownHostException
                    || cause instanceof InterruptedIOException
                    || cause instanceof EOFException
                    || cause instanceof TimeoutException) {
                return true;
            }
        }
        return false;
    }

    private static @Nullable String text(byte[] value) {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(value)).toString();
        } catch (CharacterCodingException binary) {
            return null;
        }
    }
}
