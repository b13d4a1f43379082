// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.http.client.Signature;
import io.mortise.connector.http.sink.HttpSink;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.TlsCheck;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.testing.FreePorts;
import io.mortise.spi.testing.connector.SinkHarness;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Webhooks out of a broker and into one. */
@Tag("system")
class HttpConnectorTest {
    private static final String PLUGIN = "connector-http";

    @TempDir private static Path data;
    private static ConnectorBroker broker;
    private Receiver receiver;

    @BeforeAll
    static void start() throws Exception {
        broker = ConnectorBroker.start(data, PLUGIN);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @BeforeEach
    void open() throws Exception {
        receiver = new Receiver();
    }

    @AfterEach
    void close() {
        receiver.close();
    }

    private void awaitTaken(int count) {
        ConnectorBroker.await(
                () -> receiver.taken.size() >= count,
                () -> count + " webhooks, not " + receiver.taken);
    }

    @Test
    void sendsSignedWebhooksAndGoesOnWhereItWas() throws Exception {
        broker.connector(
                "hook",
                PLUGIN,
                "orders",
                """
                {"url": "%s", "signing.secret": "geheim4711", "authorization": "Bearer t0ken4711",
                 "header.X-Shop": "a b"}
                """
                        .formatted(receiver.url()));
        broker.publish("orders/line 1/\u20ac", "{\"id\": 1}");
        awaitTaken(1);
        Receiver.Request request = receiver.taken.getFirst();
        assertThat(request.method()).isEqualTo("POST");
        assertThat(request.body()).isEqualTo("{\"id\": 1}");
        var headers = request.headers();
        assertThat(headers.getFirst("Authorization")).isEqualTo("Bearer t0ken4711");
        assertThat(headers.getFirst("X-Shop")).isEqualTo("a b");
        assertThat(headers.getFirst("Mortise-Key")).isEqualTo("line+1%2F%E2%82%AC");
        String id = headers.getFirst("Webhook-Id");
        assertThat(id).startsWith("hook-orders@").isEqualTo(headers.getFirst("Idempotency-Key"));
        long seconds = Long.parseLong(headers.getFirst("Webhook-Timestamp"));
        assertThat(headers.getFirst("Webhook-Signature"))
                .isEqualTo(
                        new Signature("geheim4711")
                                .of(id, seconds, request.body().getBytes(UTF_8)));
        broker.close();
        broker = ConnectorBroker.start(data, PLUGIN);
        broker.publish("orders/2", "{\"id\": 2}");
        awaitTaken(2);
        assertThat(receiver.taken).extracting(Receiver.Request::body).endsWith("{\"id\": 2}");
    }

    @Test
    void repeatsNoSecretThatTheServerRepeats() throws Exception {
        broker.connector(
                "loud",
                PLUGIN,
                "loud",
                """
                {"url": "%s", "authorization": "Bearer t0ken4711", "errors.tolerance": "all"}
                """
                        .formatted(receiver.url()));
        broker.publish("loud", "{");
        ConnectorBroker.await(
                () -> broker.status("loud").path("rejected").asInt() == 1, () -> "one is rejected");
        assertThat(broker.status("loud").toString())
                .contains("422: asked with ***")
                .doesNotContain("t0ken4711");
    }

    @Test
    void usesALoginInTheUrlAndShowsNoSecretOfIt() throws Exception {
        String url = receiver.url().replace("://", "://me:p%40ss4711@") + "?token=t0ken4711";
        String masked = url.replace("p%40ss4711", "***").replaceFirst("(:\\d+)[/?].*", "$1/***");
        String change = "{\"settings\": {\"url\": \"%s\"}}";
        broker.connector(
                "inline",
                PLUGIN,
                "inline",
                "{\"url\": \"%s\", \"errors.tolerance\": \"all\"}".formatted(url));
        broker.publish("inline", "{");
        ConnectorBroker.await(
                () -> broker.status("inline").path("rejected").asInt() == 1,
                () -> "one is rejected");
        assertThat(broker.request("GET", "/connectors/inline", null).toString())
                .contains(masked, "422: asked with ***")
                .doesNotContain("ss4711", "t0ken4711");

        broker.request("PATCH", "/connectors/inline", change.formatted(masked));
        broker.publish("inline", "1");
        awaitTaken(1);
        assertThat(receiver.taken.getFirst().headers().getFirst("Authorization"))
                .isEqualTo(
                        "Basic "
                                + Base64.getEncoder()
                                        .encodeToString("me:p@ss4711".getBytes(UTF_8)));

        assertThatThrownBy(
                        () ->
                                broker.request(
                                        "PATCH",
                                        "/connectors/inline",
                                        change.formatted(masked + "&a=b")))
                .hasMessageContaining("masked secret");
        assertThatThrownBy(
                        () ->
                                broker.request(
                                        "PATCH",
                                        "/connectors/inline",
                                        "{\"settings\": {\"authorization\": \"x\"}}"))
                .hasMessageContaining("has a login");
    }

    @Test
    void refusesAPlaceholderAsASecret() {
        String settings =
                "{\"url\": \"%s\", \"authorization\": \"$TOKEN\"}".formatted(receiver.url());

        assertThatThrownBy(() -> broker.connector("unset", PLUGIN, "unset", settings))
                .hasMessageContaining("authorization: looks like a placeholder");
    }

    @Test
    void masksCredentialsInHeaders() throws Exception {
        String settings =
                """
                {"url": "%s", "header.Authorization": "t0ken4711", "header.api-key": "%s",
                 "header.X-Shop": "north", "errors.tolerance": "all"}
                """;
        broker.connector("keyed", PLUGIN, "keyed", settings.formatted(receiver.url(), "k3y0815"));
        broker.publish("keyed", "{");
        ConnectorBroker.await(
                () -> broker.status("keyed").path("rejected").asInt() == 1,
                () -> "one is rejected");
        assertThat(broker.request("GET", "/connectors/keyed", null).toString())
                .contains("422: asked with ***")
                .doesNotContain("t0ken4711", "k3y0815", "north");
        assertThatThrownBy(
                        () ->
                                broker.connector(
                                        "copied",
                                        PLUGIN,
                                        "keyed",
                                        settings.formatted(receiver.url(), "***")))
                .hasMessageContaining("header.api-key");
    }

    @Test
    void waitsAsLongAsTheServerAsks() throws Exception {
        receiver.status = 429;
        receiver.retryAfter = "3600";
        broker.connector("busy", PLUGIN, "busy", "{\"url\": \"" + receiver.url() + "\"}");
        broker.publish("busy", "1");
        ConnectorBroker.await(
                () -> broker.status("busy").path("lastError").asText().contains("asked to wait"),
                () -> "it waits");
        assertThat(receiver.asked).isEqualTo(1);
    }

    @Test
    void stopsWhereNobodyTakesWebhooksAndSaysWhy() throws Exception {
        receiver.status = 301;
        broker.connector("moved", PLUGIN, "moved", "{\"url\": \"" + receiver.url() + "\"}");
        broker.publish("moved", "1");
        JsonNode status = broker.awaitState("moved", "FAILED");
        assertThat(status.path("lastError").asText()).contains("the server answers 301");
        assertThatThrownBy(
                        () ->
                                broker.connector(
                                        "wrong",
                                        PLUGIN,
                                        "moved",
                                        "{\"url\": \"localhost/x\", \"header.Host\": \"x\"}"))
                .hasMessageContaining("url: must have the form http://HOST/PATH");
    }

    @Test
    void takesRequestsOnceTheirRecordsAreDurable() throws Exception {
        int port = FreePorts.next();
        assertThatThrownBy(
                        () ->
                                broker.connector(
                                        "open",
                                        PLUGIN,
                                        "",
                                        "{\"type\": \"source\", \"topic\": \"in\", \"port\": 1,"
                                                + " \"bind\": \"0.0.0.0\"}"))
                .hasMessageContaining("token: is missing");
        broker.connector(
                "in",
                PLUGIN,
                "in",
                """
                {"type": "source", "topic": "in", "port": %d, "path": "/in", "token": "t0ken4711",
                 "key.header": "X-Id", "max.body.bytes": 20}
                """
                        .formatted(port));
        broker.awaitState("in", "RUNNING");
        URI uri = URI.create("http://127.0.0.1:" + port + "/in");
        assertThat(post(uri, "none", "{}").statusCode()).isEqualTo(401);
        assertThat(post(uri, "Bearer t0ken4711", "x".repeat(21)).statusCode()).isEqualTo(413);
        assertThat(post(uri, "Bearer t0ken4711", "{\"id\": 1}").statusCode()).isEqualTo(204);
        ConsumerRecord<String, String> record = broker.read("in", 1).getFirst();
        assertThat(record.key()).isEqualTo("seven");
        assertThat(record.value()).isEqualTo("{\"id\": 1}");
    }

    private static HttpResponse<String> post(URI uri, String authorization, String body)
            throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(
                    HttpRequest.newBuilder(uri)
                            .header("Authorization", authorization)
                            .header("X-Id", "seven")
                            .POST(BodyPublishers.ofString(body))
                            .build(),
                    BodyHandlers.ofString());
        }
    }

    @Test
    void aRateLimitedReceiverGetsEachRecordOnce() throws Exception {
        broker.topic("limited", 1);
        List<String> bodies = IntStream.range(0, 6).mapToObj("{\"n\":%d}"::formatted).toList();
        bodies.forEach(it -> broker.publish("limited", it));
        broker.publish("limited", "{\"n\":\"not a number\"}");
        receiver.quota = 0;
        broker.connector(
                "limited",
                PLUGIN,
                "limited",
                """
                {"url": "%s", "errors.tolerance": "all", "transforms": "cast",
                 "transforms.cast.type": "Cast$Value", "transforms.cast.spec": "n:int32"}
                """
                        .formatted(receiver.url()));
        for (int quota : List.of(2, 4, 6)) {
            receiver.quota = quota;
            ConnectorBroker.await(
                    () -> broker.status("limited").path("written").asInt() == quota,
                    () -> quota + " records are not counted");
        }
        assertThat(receiver.taken).extracting(Receiver.Request::body).isEqualTo(bodies);
        assertThat(broker.status("limited").path("rejected").asInt()).isEqualTo(1);
    }

    @Test
    void aBinaryKeyIsPreservedAndABatchHasOnlyUtf8() throws Exception {
        var settings = Map.of("url", receiver.url(), "body", "array", "errors.tolerance", "all");
        try (var sink = new SinkHarness(new HttpSink(), "bytes", settings, "t");
                var run = sink.task()) {
            sink.append(
                    new SinkRecord(
                            "t", "t", 0, 0, 0, new byte[] {-1, 0}, new byte[] {'1'}, List.of()));
            sink.append(0, 1, null, new byte[] {0, '[', 0, ']'});
            run.finish();
            assertThat(receiver.taken.getFirst().headers().getFirst("Mortise-Key"))
                    .isEqualTo("%FF%00");
            assertThat(run.rejected())
                    .extracting(it -> it.why())
                    .containsExactly("the value is not valid JSON");
        }
    }

    @Test
    void tlsVerifiesTheCertificateAndTheHostName() throws Exception {
        try (var tls = new TlsCheck(URI.create(receiver.url()).getPort())) {
            tls.verify(new HttpSink(), address -> Map.of("url", "https://" + address));
        }
    }

    @Test
    void onlyAReceiverOfPlainValuesGetsTheClearingOfARetainedMessage() throws Exception {
        broker.clearRetained("cleared/a");
        broker.publish("cleared/a", "{\"id\": 1}");
        broker.connector(
                "cleared", PLUGIN, "cleared", "{\"url\": \"%s\"}".formatted(receiver.url()));
        awaitTaken(1);
        assertThat(receiver.taken)
                .extracting(Receiver.Request::body)
                .containsExactly("{\"id\": 1}");

        broker.request(
                "PATCH",
                "/connectors/cleared",
                "{\"settings\": {\"content.type\": \"text/plain\"}}");
        assertThat(
                        broker.request("POST", "/connectors/cleared/try", null)
                                .findValuesAsText("content"))
                .containsExactly("", "{\"id\": 1}");
    }

    @Test
    void twoBrokersWithTheSameNamesSendDifferentIds(@TempDir Path otherData) throws Exception {
        try (var other = ConnectorBroker.start(otherData, PLUGIN)) {
            for (ConnectorBroker site : List.of(broker, other)) {
                site.topic("sites", 1);
                site.publish("sites", "1");
                site.connector("sites", PLUGIN, "sites", "{\"url\": \"" + receiver.url() + "\"}");
            }
            awaitTaken(2);
        }
        assertThat(receiver.taken)
                .extracting(it -> it.headers().getFirst("Webhook-Id"))
                .hasSize(2)
                .allMatch(id -> id.matches("sites-sites@\\p{XDigit}{16}-0-0"))
                .doesNotHaveDuplicates();
    }
}
