// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.camel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.mortise.connector.kafkaconnect.plugin.ConnectPlugin;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.Map;

/**
 * Sends the value of each record to a Kamelet, one at a time. The record's headers are not passed,
 * because headers choose the file, recipient or operation of many components.
 */
final class KameletSink extends KameletConnector implements SinkConnector {
    /** Keeps batches short, because a failure repeats the whole batch. */
    private static final long MAX_BATCH_BYTES = 16 << 10;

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

    private final class Task implements SinkTask {
        private final TaskContext context;
        private @Nullable CamelRoute route;

        Task(TaskContext context) {
            this.context = context;
        }

        @Override
        public Map<SinkPartition, Long> start(List<SinkPartition> partitions) throws Exception {
            route = new CamelRoute(plugin);
            route.start(kamelet, context.settings(), Map.of());
            return Map.of();
        }

        @Override
        public long maxBatchBytes() {
            return MAX_BATCH_BYTES;
        }

        @Override
        public void put(List<SinkRecord> records, Rejections rejections) throws Exception {
            for (SinkRecord record : records) {
                String refusal = send(record);
                if (refusal == null) {
                    continue;
                }
                var rejected = new RejectedRecord(record, refusal);
                if (!context.settings().text("errors.tolerance").equalsIgnoreCase("all")) {
                    throw new RejectedRecordException(rejected);
                }
                rejections.add(List.of(rejected));
            }
        }

        /** Returns why the record can never be sent, or null if it was sent. */
        private @Nullable String send(SinkRecord record) throws Exception {
            byte[] value = requireNonNullElse(record.value(), new byte[0]);
            String form = kamelet.review("body").asText("bytes");
            String text = form.equals("bytes") ? null : text(value);
            if (text == null && form.equals("text")) {
                return "the value is not UTF-8";
            }
            String idHeader = kamelet.review("idHeader").asText();
            try {
                requireNonNull(route)
                        .send(
                                text == null ? value : text,
                                idHeader.isEmpty() ? Map.of() : Map.of(idHeader, id(record)));
                return null;
            } catch (RetriableException failed) {
                String cause = requireNonNull(failed.getCause()).getClass().getSimpleName();
                if (cause.matches(kamelet.review("rejects").asText("-"))) {
                    return failed.getMessage();
                }
                throw failed;
            }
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

    private static @Nullable String text(byte[] value) {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(value)).toString();
        } catch (CharacterCodingException binary) {
            return null;
        }
    }
}
