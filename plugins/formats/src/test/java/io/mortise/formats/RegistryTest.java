// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.formats;

import static io.mortise.formats.FormatTesting.decode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.SourceContextProto;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.spi.connector.RecordFormat;
import io.mortise.spi.connector.RetriableException;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Decodes records with schemas from a scripted registry, which can also fail. */
final class RegistryTest {
    private static final String ORDER =
            """
            // An order.
            syntax = "proto3";
            package shop.v1;
            import "google/protobuf/timestamp.proto";
            option (custom) = { text: "};" };
            service Shop { rpc Get (Order) returns (Order) {} }
            message Other {}
            message Order {
              reserved 9 to 11; /* } */
              map<string, Line> lines = 1;
              message Line { sint32 count = 1 [deprecated = true]; }
              enum State { NEW = 0; PAID = 0x1; BAD = -1; }
              optional int32 discount = 2;
              oneof payment { string card = 3; bool cash = 4; }
              repeated .shop.v1.Order.State states = 5;
              google.protobuf.Timestamp placed = 6;
            }
            """;

    private record Response(int status, String body) {}

    private final Map<String, Response> responses = new ConcurrentHashMap<>();
    private final AtomicInteger requests = new AtomicInteger();
    private volatile @Nullable String authorization;
    private final HttpServer server;

    RegistryTest() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", this::respond);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void fetchesEachSchemaOnceWithItsLogin() {
        register("/schemas/ids/1", "AVRO", "\"int\"");
        register("/schemas/ids/2", "AVRO", "\"bytes\"");
        var avro =
                FormatTesting.converter(
                        "avro",
                        Map.of(
                                "registry.url",
                                url(),
                                "registry.user",
                                "a",
                                "registry.password",
                                "b"));
        assertThat(List.of(decode(avro, 1, "02"), decode(avro, 2, "616263"), decode(avro, 1, "04")))
                .containsExactly("1", "\"YWJj\"", "2");
        assertThat(requests).hasValue(2);
        assertThat(authorization).isEqualTo("Basic YTpi");
    }

    @Test
    void decodesProtobufFromItsSourceText() {
        register("/schemas/ids/1", "PROTOBUF", ORDER);
        var protobuf = converter("protobuf");
        assertThat(decode(protobuf, 1, "00")).isEqualTo("{}");
        assertThat(decode(protobuf, 1, "040200" + "0803")).isEqualTo("{\"count\":-2}");
        assertThat(
                        decode(
                                protobuf,
                                1,
                                "0202" + "0a070a016112020804" + "2001" + "2a020001" + "32020801"))
                .isEqualTo(
                        "{\"lines\":{\"a\":{\"count\":2}},\"cash\":true,\"states\":[\"NEW\",\"PAID\"],\"placed\":\"1970-01-01T00:00:01Z\"}");
        assertThat(decode(protobuf, 1, "0202" + "1000")).contains("\"discount\":0");
        assertRejected(protobuf, "0204", "names no message type");
    }

    @Test
    void decodesProtobufFromADescriptor() {
        var file = SourceContextProto.getDescriptor().toProto();
        register(
                "/schemas/ids/1",
                "PROTOBUF",
                Base64.getEncoder().encodeToString(file.toByteArray()));
        assertThat(decode(converter("protobuf"), 1, "000a0161")).isEqualTo("{\"file_name\":\"a\"}");
    }

    @Test
    void knowsTheImportsThatSerializersDoNotRegister() {
        register(
                "/schemas/ids/1",
                "PROTOBUF",
                """
                syntax = "proto3";
                import "confluent/meta.proto";
                import "confluent/type/decimal.proto";
                import "google/type/date.proto";
                message Order {
                  google.type.Date day = 1;
                  confluent.type.Decimal price = 2 [(confluent.field_meta) = {params: [{key: "scale", value: "2"}]}];
                }
                """);

        assertThat(
                        decode(
                                converter("protobuf"),
                                1,
                                "00" + "0a0708ea0f1003181d" + "12070a016410031802"))
                .isEqualTo(
                        "{\"day\":{\"year\":2026,\"month\":3,\"day\":29},\"price\":{\"value\":\"ZA==\",\"precision\":3,\"scale\":2}}");
    }

    @Test
    void acceptsAvroNamesThatRegistriesAccept() {
        register(
                "/schemas/ids/1",
                "AVRO",
                "{'type':'record','name':'Value','namespace':'shop-db.orders','fields':[{'name':'order-id','type':'int'}]}"
                        .replace('\'', '"'));

        assertThat(decode(converter("avro"), 1, "0e")).isEqualTo("{\"order-id\":7}");
    }

    @Test
    void followsReferences() {
        register(
                "/subjects/Size/versions/1",
                "AVRO",
                "{\"type\":\"enum\",\"name\":\"Size\",\"symbols\":[\"S\",\"L\"]}");
        register("/schemas/ids/1", "AVRO", "[\"null\",\"Size\"]", "Size");
        assertThat(decode(converter("avro"), 1, "0202")).isEqualTo("\"L\"");

        register("/subjects/size.json/versions/1", "JSON", "{\"maximum\":5}");
        register("/schemas/ids/1", "JSON", "{\"$ref\":\"size.json\"}", "size.json");
        assertThat(decode(converter("json-schema"), 1, "35")).isEqualTo("5");
        assertRejected(converter("json-schema"), "36", "does not match");
    }

    @Test
    void rejectsARecordWithoutAUsableSchema() {
        var protobuf = converter("protobuf");
        assertThatThrownBy(() -> protobuf.toJson(new byte[3]))
                .hasMessageContaining("does not begin with a schema ID");
        assertRejected(protobuf, "00", "does not have /schemas/ids/1");
        register("/schemas/ids/1", "AVRO", "\"int\"");
        assertRejected(protobuf, "00", "is AVRO, not PROTOBUF");
        register("/schemas/ids/1", "PROTOBUF", "message A {".repeat(10_000));
        assertRejected(protobuf, "00", "nested more than 32");
        register("/schemas/ids/1", "PROTOBUF", " ".repeat(2 << 20));
        assertRejected(protobuf, "00", "exceeds");
        register("/schemas/ids/1", "PROTOBUF", "import 'a';", "a");
        register("/subjects/a/versions/1", "PROTOBUF", "import 'a';", "a");
        assertRejected(protobuf, "00", "its import a");
    }

    @Test
    void everyOtherFailureIsRetriable() {
        var avro = converter("avro");
        for (int status : new int[] {200, 302, 401, 404, 429, 503}) {
            for (String body : List.of("", "<html>", "{\"error_code\":404}")) {
                responses.put("/schemas/ids/1", new Response(status, body));
                assertThatThrownBy(() -> decode(avro, 1, "02"))
                        .hasCauseInstanceOf(RetriableException.class)
                        .hasMessageContaining("HTTP " + status);
            }
        }
        register("/schemas/ids/1", "AVRO", "\"int\"");
        assertThat(decode(avro, 1, "02")).isEqualTo("1");
    }

    @Test
    void refusesSettingsThatWouldBeIgnored() {
        for (Map<String, String> settings :
                List.<Map<String, String>>of(
                        Map.of(),
                        Map.of("registry.url", "file:/a"),
                        Map.of("registry.url", url(), "schema", "\"int\""),
                        Map.of("registry.url", url(), "schema.id", "1"),
                        Map.of("registry.url", url(), "registry.user", "a"),
                        Map.of("registry.url", url(), "registry.ca.certificate", "a"),
                        Map.of("schema", "\"int\"", "registry.user", "a"))) {
            assertThatThrownBy(() -> FormatTesting.converter("avro", settings))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("registry.");
        }
    }

    @Test
    @Tag("deep")
    void aTolerantSinkWaitsForTheRegistry(@TempDir Path data) throws Exception {
        String settings =
                """
                {%s "path": "out", "errors.tolerance": "all", "value.format": "avro",
                 "value.format.registry.url": "%s",
                 "value.format.registry.user": "shop", "value.format.registry.password": "hunter22"}
                """;
        register("/schemas/ids/1", "AVRO", "\"int\"");
        responses.put("/schemas/ids/2", new Response(503, ""));
        try (var broker = ConnectorBroker.start(data, "connector-file", "formats")) {
            broker.topic("orders", 1);
            for (String value : List.of("\1\2", "\3\2", "\2\4", "\1\6")) {
                broker.produce("orders", null, "\0\0\0\0" + value);
            }
            assertThatThrownBy(
                            () ->
                                    broker.connector(
                                            "in",
                                            "connector-file",
                                            "orders",
                                            settings.formatted(
                                                    "\"type\": \"source\", \"topic\": \"orders\",",
                                                    url())))
                    .hasMessageContaining("does not apply to a source");
            broker.connector("out", "connector-file", "orders", settings.formatted("", url()));
            ConnectorBroker.await(
                    () -> broker.status("out").toString().contains("cannot fetch schema 2"),
                    () -> "the status does not show the outage");
            assertThat(broker.request("GET", "/connectors/out", null).toString())
                    .contains("registry.password")
                    .doesNotContain("hunter22");

            register("/schemas/ids/2", "AVRO", "\"long\"");
            ConnectorBroker.await(
                    () -> broker.status("out").path("written").asInt() == 3,
                    () -> "the sink does not resume");
            assertThat(data.resolve("connector-file/out/orders-0-00000000000000000000.jsonl"))
                    .hasContent("1\n2\n3");
            assertThat(broker.status("out").path("rejected").asInt()).isOne();
        }
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            requests.incrementAndGet();
            authorization = exchange.getRequestHeaders().getFirst("Authorization");
            Response response =
                    responses.getOrDefault(
                            exchange.getRequestURI().getPath(),
                            new Response(404, "{\"error_code\":40403}"));
            exchange.sendResponseHeaders(response.status(), 0);
            exchange.getResponseBody().write(response.body().getBytes(UTF_8));
        }
    }

    private void register(String path, String type, String schema, String... references) {
        responses.put(
                path, new Response(200, FormatTesting.registration(type, schema, references)));
    }

    private String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private RecordFormat.Converter converter(String format) {
        return FormatTesting.converter(format, Map.of("registry.url", url()));
    }

    private static void assertRejected(
            RecordFormat.Converter converter, String hex, String reason) {
        assertThatThrownBy(() -> decode(converter, 1, hex))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }
}
