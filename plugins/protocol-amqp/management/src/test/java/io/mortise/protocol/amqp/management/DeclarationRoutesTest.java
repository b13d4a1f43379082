// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** Exchanges, queues and bindings, declared one by one and all at once. */
class DeclarationRoutesTest {
    private static final String DEFINITIONS =
            """
            {
              "exchanges": [{"name": "x", "vhost": "/", "type": "topic", "durable": true,
                "auto_delete": false, "internal": false, "arguments": {}}],
              "queues": [{"name": "q", "vhost": "/", "durable": true, "auto_delete": false,
                "arguments": {"x-max-length": 5}}],
              "bindings": [{"source": "x", "vhost": "/", "destination": "q",
                "destination_type": "queue", "routing_key": "a.#", "arguments": {}}]
            }
            """;

    private final TestApi api = new TestApi();

    private void refused(int status, String reason, String method, String path, String body) {
        assertThatThrownBy(() -> api.ask(method, path, body))
                .satisfies(
                        it ->
                                assertThat(
                                                RequestHandler.refused(path, (RuntimeException) it)
                                                        .status())
                                        .isEqualTo(status))
                .hasMessageContaining(reason);
    }

    @Test
    void aQueueIsMadeOnceAndShownAsItIs() {
        String queue = "{\"durable\": true, \"arguments\": {\"x-max-length\": 5}}";
        assertThat(api.ask("PUT", "/queues/%2F/a%2Fb", queue)).isEqualTo(201);
        assertThat(api.ask("PUT", "/queues/%2F/a%2Fb", queue)).isEqualTo(204);
        refused(
                400,
                "inequivalent arg 'x-max-length'",
                "PUT",
                "/queues/%2F/a%2Fb",
                "{\"durable\": true}");
        assertThat(api.get("/queues/%2F/a%2Fb?columns=name,durable,type,arguments,messages"))
                .isEqualTo(
                        Map.of(
                                "name",
                                "a/b",
                                "durable",
                                true,
                                "type",
                                "classic",
                                "arguments",
                                Map.of("x-max-length", 5L),
                                "messages",
                                0L));
        assertThat(api.ask("DELETE", "/queues/%2F/a%2Fb", "")).isEqualTo(204);
        refused(404, "", "GET", "/queues/%2F/a%2Fb", "");
    }

    @Test
    void aMessageTellsWhetherAnyQueueTookIt() {
        api.ask("PUT", "/queues/%2F/q", "{\"durable\": true}");
        for (String key : List.of("q", "nobody")) {
            String message =
                    "{\"properties\": {}, \"routing_key\": \"%s\", \"payload\": \"a\","
                                    .formatted(key)
                            + " \"payload_encoding\": \"string\"}";
            assertThat(api.ask("POST", "/exchanges/%2F/amq.default/publish", message))
                    .isEqualTo(Map.of("routed", key.equals("q")));
        }
    }

    @Test
    void whatIsWrongIsNamed() {
        refused(
                400,
                "unknown exchange type 'quick'",
                "PUT",
                "/exchanges/%2F/x",
                "{\"type\":\"quick\"}");
        refused(404, "no exchange 'x'", "POST", "/bindings/%2F/e/x/q/q", "{}");
        refused(
                400,
                "invalid arg 'x-max-length'",
                "PUT",
                "/queues/%2F/q",
                "{\"arguments\": {\"x-max-length\": -1}}");
    }

    @Test
    void definitionsDeclareAllOrNothing() {
        Object before = api.get("/definitions");
        for (String[] wrong :
                new String[][] {
                    {"\"topic\"", "\"quick\"", "exchange 'x' in vhost '/': unknown exchange type"},
                    {": 5}", ": -5}", "queue 'q' in vhost '/': invalid arg 'x-max-length'"},
                    {"\"source\": \"x\"", "\"source\": \"y\"", "binding from 'y' to 'q'"}
                }) {
            refused(400, wrong[2], "POST", "/definitions", DEFINITIONS.replace(wrong[0], wrong[1]));
            assertThat(api.get("/definitions")).isEqualTo(before);
        }
        assertThat(api.ask("POST", "/definitions", DEFINITIONS)).isEqualTo(204);
        assertThat(api.ask("POST", "/definitions", DEFINITIONS)).isEqualTo(204);
        Map<?, ?> exported = (Map<?, ?>) api.get("/definitions");
        Map<?, ?> wanted = (Map<?, ?>) ManagementJson.read(DEFINITIONS.getBytes(UTF_8));
        for (String list : List.of("exchanges", "queues", "bindings")) {
            assertThat(exported).extracting(list).isEqualTo(wanted.get(list));
        }
    }
}
