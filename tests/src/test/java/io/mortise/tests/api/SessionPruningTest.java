// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static io.mortise.tests.api.LiveApi.column;
import static io.mortise.tests.api.LiveApi.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** Deleting sessions by filter. */
@Timeout(120)
class SessionPruningTest {
    private static final String PATH = "/sessions/delete";

    @TempDir private Path data;

    @ParameterizedTest
    @ValueSource(strings = {"memory", "rocksdb"})
    void deletesOnlyMatchingSessionsAndTheyStayDeleted(String index) throws Exception {
        String config = "state: {index: " + index + "}\n";
        try (var api = new LiveApi(config, data, "storage-rocksdb")) {
            for (String id : List.of("pump-1", "pump-22", "pump*", "valve-1", "valve-😀")) {
                leaveSession(api, api.mqtt(id).buildBlocking(), id);
            }
        }
        try (var api = new LiveApi(config, data, "storage-rocksdb")) {
            Mqtt5BlockingClient online = api.mqtt("pump-22").buildBlocking();
            online.connectWith().cleanStart(false).noSessionExpiry().send();

            assertThat(matching(api, "'prefix': 'pump'")).containsExactly("pump*", "pump-1");
            assertThat(matching(api, "'prefix': 'pump*'")).containsExactly("pump*");
            assertThat(matching(api, "'pattern': '*-?'"))
                    .containsExactly("pump-1", "valve-1", "valve-😀");
            assertThat(matching(api, "'pattern': 'p*2', 'includeConnected': true"))
                    .containsExactly("pump-22");
            assertThat(matching(api, "'pattern': '*', 'disconnectedSeconds': 3600")).isEmpty();
            api.await(
                    "/sessions/valve-1",
                    it ->
                            it.path("disconnectedSince").asLong() + 1_000
                                    < System.currentTimeMillis());
            assertThat(matching(api, "'prefix': 'valve-1', 'disconnectedSeconds': 1"))
                    .containsExactly("valve-1");
            assertThat(api.post(PATH + "?tenant=other", "{'pattern': '*'}"))
                    .isEqualTo(
                            json(
                                    "{'sessions': 0, 'loss': {'count': 0, 'atRisk': 0, 'findings':"
                                            + " []}}"));
            assertThat(api.command(0, "session", "prune", "--prefix=pump", "--dry-run"))
                    .contains("pump-1", "would delete 2 sessions");

            assertThat(api.command(0, "session", "prune", "--prefix=pump"))
                    .contains("deleted 2 sessions");
            assertThat(stored(api)).containsExactly("pump-22", "valve-1", "valve-😀");
            assertThat(api.command(0, "session", "prune", "--prefix=pump", "--include-connected"))
                    .contains("deleted 1 session");
            api.await("/clients?search=pump", it -> it.path("clients").isEmpty());
        }
        try (var api = new LiveApi(config, data, "storage-rocksdb")) {
            assertThat(stored(api)).containsExactly("valve-1", "valve-😀");
        }
    }

    @Test
    void needsAConditionAndTheRightAndIsAudited() throws Exception {
        try (var api = new LiveApi(data)) {
            leaveSession(api, api.mqtt("anonymous").buildBlocking(), "anonymous");
            String watcher = api.user("watcher", "describe cluster broker");
            String closer = api.user("closer", "delete cluster clients");
            Mqtt5BlockingClient device =
                    api.mqtt("named")
                            .simpleAuth()
                            .username("watcher")
                            .password("secret".getBytes(StandardCharsets.UTF_8))
                            .applySimpleAuth()
                            .buildBlocking();
            leaveSession(api, device, "named");

            assertThat(api.refused(400, "POST", PATH, "{'prefix': ''}")).contains("give a prefix");
            api.refused(400, "POST", PATH, "{'disconnectedSeconds': -1}");
            api.refused(400, "POST", PATH, "{'disconnectedSeconds': 1, 'includeConnected': true}");
            api.refused(400, "POST", PATH + "?dryRun=true", "{'pattern': '*'}");
            assertThat(api.command(2, "session", "prune", "--disconnected-for=soon"))
                    .contains("not a duration");
            api.call(closer, 403, "POST", PATH, "{'user': 'watcher', 'dryRun': true}");
            api.call(watcher, 200, "POST", PATH, "{'user': 'watcher', 'dryRun': true}");
            api.call(watcher, 403, "POST", PATH, "{'user': 'watcher'}");
            api.call(closer, 200, "POST", PATH, "{'user': 'watcher'}");

            assertThat(stored(api)).containsExactly("anonymous");
            JsonNode events = api.get("/audit?user=closer").path("events");
            assertThat(events).hasSize(1);
            assertThat(events.at("/0/details"))
                    .isEqualTo(
                            json(
                                    "{'user': 'watcher', 'sessions': 1, 'loss': {'count': 1,"
                                            + " 'atRisk': 0, 'findings': []}}"));
        }
    }

    private static void leaveSession(LiveApi api, Mqtt5BlockingClient client, String id)
            throws InterruptedException {
        client.connectWith().noSessionExpiry().send();
        client.disconnect();
        api.await("/sessions/" + LiveApi.encoded(id), it -> !it.path("connected").asBoolean());
    }

    private static List<String> matching(LiveApi api, String conditions) {
        JsonNode answer = api.post(PATH, "{'dryRun': true, " + conditions + "}");
        assertThat(answer.path("examples")).hasSize(answer.path("sessions").asInt());
        return answer.path("examples").valueStream().map(JsonNode::asText).toList();
    }

    private static List<String> stored(LiveApi api) {
        return column(api.get("/sessions").path("sessions"), "clientId");
    }
}
