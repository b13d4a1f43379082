// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Server-sent events. */
@Timeout(120)
class EventStreamTest {
    @TempDir private static Path data;
    private static LoginBroker it;

    @BeforeAll
    static void start() throws Exception {
        it = LoginBroker.start(data);
    }

    @AfterAll
    static void stop() {
        it.close();
    }

    @Test
    void messagesComeAsTheyArePublishedAndGoOnAfterABreak() throws Exception {
        publish("tail", "old");
        String last;
        try (Stream<String> lines = open(it.owner(), "/messages?topic=tail")) {
            Iterator<String> events = lines.iterator();
            assertThat(values(next(events))).containsExactly("old");
            publish("tail", "two\\n\\ndata: lines");
            Map<String, String> event = next(events);
            assertThat(values(event)).containsExactly("two\n\ndata: lines");
            last = event.getOrDefault("id", "");
        }
        publish("tail", "meanwhile");
        try (Stream<String> lines =
                open(it.owner(), "/messages?topic=tail", "Last-Event-ID", last)) {
            assertThat(values(next(lines.iterator()))).containsExactly("meanwhile");
        }
    }

    @Test
    void aStreamEndsWithItsSessionAndWithItsRight() throws Exception {
        publish("guarded", "x");
        String session = it.user("rita", "reader");
        try (Stream<String> lines = open(session, "/messages?topic=guarded")) {
            Iterator<String> events = lines.iterator();
            next(events);
            it.call(200, session, "POST /logout");
            assertThat(next(events)).containsEntry("event", "error");
            assertThat(events).isExhausted();
        }
        try (Stream<String> lines =
                open(it.logIn("rita", "rita-secret"), "/statistics?seconds=10")) {
            Iterator<String> events = lines.iterator();
            assertThat(next(events).get("data")).contains("samples");
            assertThat(next(events).get("data")).contains("heapBytes");
            it.command("user", "role", "rita", "none");
            Map<String, String> event = next(events);
            while (!event.containsKey("event")) {
                event = next(events);
            }
            assertThat(event.get("data")).contains("NOT_AUTHORIZED");
        }
    }

    @Test
    void theAuditLogIsFollowed() throws Exception {
        try (Stream<String> lines = open(it.owner(), "/audit")) {
            Iterator<String> events = lines.iterator();
            next(events);
            it.command("topic", "create", "seen");
            assertThat(next(events).get("data")).contains("\"seen\"");
        }
    }

    @Test
    void whatCannotBeFollowedIsRefusedWithAStatus() throws Exception {
        assertThat(ask("", "/audit").statusCode()).isEqualTo(401);
        assertThat(ask(it.owner(), "/users").statusCode()).isEqualTo(400);
        assertThat(ask(it.owner(), "/messages?topic=absent").statusCode()).isEqualTo(404);
    }

    private static void publish(String topic, String value) throws Exception {
        it.call(
                200,
                it.owner(),
                "POST /messages",
                "{'topic': '%s/a', 'value': '%s'}".formatted(topic, value));
    }

    private static HttpResponse<Stream<String>> ask(String token, String path, String... header)
            throws Exception {
        var request = it.request(token, "/api/v1" + path).header("Accept", "text/event-stream");
        if (header.length > 0) {
            request.headers(header);
        }
        return it.http().send(request.build(), BodyHandlers.ofLines());
    }

    private static Stream<String> open(String token, String path, String... header)
            throws Exception {
        HttpResponse<Stream<String>> answer = ask(token, path, header);
        assertThat(answer.headers().firstValue("content-type")).contains("text/event-stream");
        return answer.body();
    }

    /** The fields of the next event; comments are passed over. */
    private static Map<String, String> next(Iterator<String> lines) {
        Map<String, String> fields = new HashMap<>();
        for (String line = lines.next(); !line.isEmpty() || fields.isEmpty(); line = lines.next()) {
            int colon = line.indexOf(": ");
            if (colon > 0) {
                fields.put(line.substring(0, colon), line.substring(colon + 2));
            }
        }
        return fields;
    }

    private static List<String> values(Map<String, String> event) throws Exception {
        return LoginBroker.JSON.readTree(event.get("data")).findValuesAsText("value");
    }
}
