// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tracing;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.mortise.spi.testing.Await;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.trace.v1.ResourceSpans;
import io.opentelemetry.proto.trace.v1.Span;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** A collector on loopback that decodes OTLP/HTTP by OpenTelemetry's own protobuf classes. */
final class OtlpReceiver implements AutoCloseable {
    /** As a status: requests are read and never answered. */
    static final int SILENT = 0;

    private final HttpServer server;
    private final List<Received> spans = new CopyOnWriteArrayList<>();
    private final AtomicInteger unanswered = new AtomicInteger();
    private volatile int status = 200;

    /** A span with what came along with it; attributes of its resource are among its own. */
    record Received(Span span, Map<String, String> attributes, String authorization) {
        String traceId() {
            return HexFormat.of().formatHex(span.getTraceId().toByteArray());
        }

        String parentId() {
            return HexFormat.of().formatHex(span.getParentSpanId().toByteArray());
        }

        /** As {@code mqtt publish factory}. */
        String what() {
            return attributes.get("network.protocol.name") + " " + span.getName();
        }
    }

    OtlpReceiver() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v1/traces", this::receive);
        server.start();
    }

    String endpoint() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    void answer(int next) {
        status = next;
    }

    int unanswered() {
        return unanswered.get();
    }

    List<Received> all() {
        return List.copyOf(spans);
    }

    List<Received> of(String traceId) {
        return spans.stream().filter(it -> it.traceId().equals(traceId)).toList();
    }

    /** The spans of a trace, once there are so many. */
    List<Received> await(String traceId, int count) {
        Await.until(count + " spans of " + traceId, () -> of(traceId).size() >= count);
        return of(traceId);
    }

    private void receive(HttpExchange exchange) throws IOException {
        var request = ExportTraceServiceRequest.parseFrom(exchange.getRequestBody());
        int answer = status;
        if (answer == SILENT) {
            unanswered.incrementAndGet();
            return;
        }
        if (answer == 200) {
            String authorization = exchange.getRequestHeaders().getFirst("Authorization");
            request.getResourceSpansList().forEach(it -> keep(it, String.valueOf(authorization)));
        }
        exchange.sendResponseHeaders(answer, -1);
        exchange.close();
    }

    private void keep(ResourceSpans sent, String authorization) {
        for (var scope : sent.getScopeSpansList()) {
            for (Span span : scope.getSpansList()) {
                Map<String, String> attributes = new HashMap<>();
                put(sent.getResource().getAttributesList(), attributes);
                put(span.getAttributesList(), attributes);
                spans.add(new Received(span, attributes, authorization));
            }
        }
    }

    private static void put(List<KeyValue> attributes, Map<String, String> into) {
        for (KeyValue each : attributes) {
            AnyValue value = each.getValue();
            into.put(
                    each.getKey(),
                    switch (value.getValueCase()) {
                        case INT_VALUE -> Long.toString(value.getIntValue());
                        case BOOL_VALUE -> Boolean.toString(value.getBoolValue());
                        default -> value.getStringValue();
                    });
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
