// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.sink;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.http.client.Webhook;
import io.mortise.connector.http.client.WebhookResponse;
import io.mortise.connector.http.client.WebhookResponse.Meaning;
import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.RecordTarget.Part;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;

import java.net.URI;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Writes points with InfluxDB's write API.
 *
 * <p>After a partial write, the server has stored the valid points, but does not reliably say which
 * ones it dropped. The task finds those by sending the batch again in halves. That is safe, because
 * every point has an explicit time and so overwrites itself.
 */
final class InfluxDestination implements Destination {
    /** The messages with which InfluxDB 1, 2 and 3 blame a point, and not the request. */
    private static final Pattern INVALID_POINT =
            Pattern.compile(
                    "partial write|unable to parse|parsing failed|line protocol|field type"
                            + " conflict|schema conflict|beyond retention policy|outside of the"
                            + " retention period");

    private final Settings settings;
    private final LineProtocol protocol;
    private final URI url;

    InfluxDestination(Settings settings) {
        this.settings = settings;
        this.protocol = new LineProtocol(settings);
        this.url = writeUrl(settings);
    }

    /** Returns the URL for points with times in nanoseconds, which is the default of both APIs. */
    private static URI writeUrl(Settings settings) {
        if (settings.text("api").equalsIgnoreCase("v1")) {
            return DatabaseSink.url(
                    settings,
                    "/write",
                    Map.of(
                            "db",
                            settings.text("database"),
                            "rp",
                            settings.text("retention.policy")));
        }
        return DatabaseSink.url(
                settings,
                "/api/v2/write",
                Map.of("bucket", settings.text("bucket"), "org", settings.text("org")));
    }

    @Override
    public Settings clientSettings() {
        return DatabaseSink.clientSettings(settings);
    }

    @Override
    public byte[] encode(SinkRecord record) throws RecordMappingException {
        return protocol.encode(record);
    }

    @Override
    public WebhookResponse send(Webhook client, List<Part> rows) throws Exception {
        HttpResponse<byte[]> response = client.post(url, Destination.lines(rows));
        WebhookResponse answer = client.classify(response);
        return switch (answer.meaning()) {
            // InfluxDB answers 204. A page with status 200 comes from another server.
            case TAKEN -> response.body().length > 0 ? answer.as(Meaning.LATER) : answer;
            case INVALID ->
                    response.statusCode() == 413
                                    || INVALID_POINT
                                            .matcher(new String(response.body(), UTF_8))
                                            .find()
                            ? answer
                            : answer.asUnexplained();
            case LATER, MISCONFIGURED -> answer;
        };
    }

    @Override
    public boolean isIdempotent() {
        return true;
    }

    /** Writes no points. Some versions answer that with 400, after they have checked the login. */
    WebhookResponse probe(Webhook client) throws Exception {
        WebhookResponse answer = client.classify(client.post(url, new byte[0]));
        return answer.meaning() == Meaning.INVALID ? answer.as(Meaning.TAKEN) : answer;
    }
}
