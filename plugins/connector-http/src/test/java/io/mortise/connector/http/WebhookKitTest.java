// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.http.sink.HttpSink;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.testing.connector.SinkConnectorTck;
import io.mortise.spi.testing.connector.ValueSample;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What every sink does, by webhooks. */
class WebhookKitTest extends SinkConnectorTck {
    private static final Pattern ID = Pattern.compile("\"id\":(\\d+)");
    private static Receiver receiver;

    @BeforeAll
    static void open() throws Exception {
        receiver = new Receiver();
    }

    @AfterAll
    static void close() {
        receiver.close();
    }

    @Override
    protected SinkConnector connector() {
        return new HttpSink();
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("url", receiver.url(), "body", "lines");
    }

    @Override
    protected Collection<Long> arrived() {
        List<Long> ids = new ArrayList<>();
        for (Receiver.Request request : receiver.taken) {
            Matcher id = ID.matcher(request.body());
            while (id.find()) {
                ids.add(Long.valueOf(id.group(1)));
            }
        }
        return ids;
    }

    @Override
    protected void away() {
        receiver.status = 503;
    }

    @Override
    protected void back() {
        receiver.status = 0;
    }

    @Override
    protected SampleReader sampleReader() {
        return number ->
                receiver.taken.stream()
                        .flatMap(request -> request.body().lines())
                        .filter(line -> line.startsWith("{\"id\":" + number + ","))
                        .map(line -> ValueSample.fromJson(line.getBytes(UTF_8)))
                        .findFirst()
                        .orElseThrow();
    }
}
