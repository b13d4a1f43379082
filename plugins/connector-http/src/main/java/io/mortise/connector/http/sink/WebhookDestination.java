// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.sink;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mortise.connector.http.client.Webhook;
import io.mortise.connector.http.client.WebhookResponse;
import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.RecordTarget.Part;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.TaskContext;

import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Sends the values of records as webhooks, whose responses are classified by status alone. */
final class WebhookDestination implements Destination {
    private final TaskContext context;
    private final BatchBody body;

    WebhookDestination(TaskContext context) {
        this.context = context;
        this.body = BatchBody.of(context.settings().text("body"));
    }

    @Override
    public Settings clientSettings() {
        return context.settings();
    }

    @Override
    public byte[] encode(SinkRecord record) throws RecordMappingException {
        if (!body.takes(record.value())) {
            throw new RecordMappingException("the value is not valid JSON");
        }
        return body.part(record.value());
    }

    @Override
    public boolean isFull(long bytes) {
        return body == BatchBody.VALUE;
    }

    @Override
    public WebhookResponse send(Webhook client, List<Part> rows) throws Exception {
        SinkRecord first = rows.getFirst().record();
        String id =
                "%s-%s-%d-%d"
                        .formatted(
                                context.connector(),
                                context.qualifiedTopic(first.topic()),
                                first.partition(),
                                first.offset());
        return rows.size() == 1
                ? client.send(id, about(first), body.of(rows))
                : client.send(id + "-" + rows.size(), Map.of(), body.of(rows));
    }

    /** Returns the headers that identify a record. The key is URL-encoded, as it may be binary. */
    private static Map<String, String> about(SinkRecord record) {
        Map<String, String> headers = new TreeMap<>();
        headers.put("mortise-topic", record.topic());
        headers.put("mortise-partition", Integer.toString(record.partition()));
        headers.put("mortise-offset", Long.toString(record.offset()));
        byte[] key = record.key();
        if (key != null) {
            // ISO 8859-1 maps each byte to one character, so binary keys are preserved.
            headers.put("mortise-key", URLEncoder.encode(new String(key, ISO_8859_1), ISO_8859_1));
        }
        return headers;
    }
}
