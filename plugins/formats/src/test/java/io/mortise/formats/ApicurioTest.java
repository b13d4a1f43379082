// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.formats;

import static io.mortise.formats.FormatTesting.decode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TestTools;
import io.mortise.spi.connector.RecordFormat;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.testing.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Reads mixed schema versions with the real Apicurio Registry. */
@Tag("deep")
final class ApicurioTest {
    private static final String ORDER =
            """
            {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "int"}%s]}
            """;

    private final int port = FreePorts.next();
    private final String url = "http://127.0.0.1:" + port + "/apis/ccompat/v6";

    @TempDir private Path folder;

    @Test
    void decodesEveryVersionInEachFormat() throws Exception {
        List<String> command =
                List.of(
                        TestTools.program("apicurio-registry", "apicurio-registry").toString(),
                        "-Dquarkus.oidc.tenant-enabled=false",
                        "-Dquarkus.http.host=127.0.0.1",
                        "-Dquarkus.http.port=" + port);
        try (var _ = ServerProcess.start(folder, port, command)) {
            checkAvroSink();
            checkProtobuf();
            checkJsonSchema();
            assertThatThrownBy(() -> decode(converter("avro", url), 99, "02"))
                    .isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> decode(converter("avro", url + "/wrong"), 1, "02"))
                    .hasCauseInstanceOf(RetriableException.class);
        }
        assertThatThrownBy(() -> decode(converter("avro", url), 1, "02"))
                .hasCauseInstanceOf(RetriableException.class);
    }

    private void checkAvroSink() throws Exception {
        Path data = folder.resolve("data");
        try (var broker = ConnectorBroker.start(data, "connector-file", "formats")) {
            broker.topic("orders", 1);
            broker.connector(
                    "out",
                    "connector-file",
                    "orders",
                    """
                    {"path": "out", "value.format": "avro", "value.format.registry.url": "%s"}
                    """
                            .formatted(url));
            String first = "\0\0\0\0" + (char) register("orders", "AVRO", ORDER.formatted(""));
            broker.produce("orders", null, first + "\2");
            String note = ", {\"name\": \"note\", \"type\": \"string\", \"default\": \"\"}";
            String second = "\0\0\0\0" + (char) register("orders", "AVRO", ORDER.formatted(note));
            broker.produce("orders", null, second + "\4\2x");
            broker.produce("orders", null, first + "\6");
            ConnectorBroker.await(
                    () -> broker.status("out").path("written").asInt() == 3,
                    () -> "the sink has not written all versions");
            assertThat(data.resolve("connector-file/out/orders-0-00000000000000000000.jsonl"))
                    .hasContent("{\"id\":1}\n{\"id\":2,\"note\":\"x\"}\n{\"id\":3}");
        }
    }

    private void checkProtobuf() throws Exception {
        int line =
                register(
                        "line.proto",
                        "PROTOBUF",
                        "syntax = \"proto3\"; message Line { int32 n = 1; }");
        int cart =
                register(
                        "cart",
                        "PROTOBUF",
                        "syntax = \"proto3\"; import \"line.proto\"; message Cart { Line line = 1;"
                                + " }",
                        "line.proto");
        var protobuf = converter("protobuf", url);
        assertThat(decode(protobuf, line, "000807")).isEqualTo("{\"n\":7}");
        assertThat(decode(protobuf, cart, "000a020807")).isEqualTo("{\"line\":{\"n\":7}}");
    }

    private void checkJsonSchema() throws Exception {
        String schema =
                "{\"$schema\": \"http://json-schema.org/draft-07/schema#\", \"maximum\": 5}";
        int narrow = register("sizes", "JSON", schema);
        int wide = register("sizes", "JSON", schema.replace('5', '9'));
        var json = converter("json-schema", url);
        assertThat(decode(json, wide, "37")).isEqualTo("7");
        assertThatThrownBy(() -> decode(json, narrow, "37")).hasMessageContaining("does not match");
    }

    private static RecordFormat.Converter converter(String format, String registry) {
        return FormatTesting.converter(format, Map.of("registry.url", registry));
    }

    private int register(String subject, String type, String schema, String... references)
            throws Exception {
        var request =
                HttpRequest.newBuilder(URI.create(url + "/subjects/" + subject + "/versions"))
                        .version(HttpClient.Version.HTTP_1_1)
                        .header("Content-Type", "application/json")
                        .POST(
                                HttpRequest.BodyPublishers.ofString(
                                        FormatTesting.registration(type, schema, references)))
                        .build();
        try (var http = HttpClient.newHttpClient()) {
            var response = http.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            return new ObjectMapper().readTree(response.body()).path("id").asInt();
        }
    }
}
