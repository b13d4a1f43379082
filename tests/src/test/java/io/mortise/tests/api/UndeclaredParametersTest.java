// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Query parameters that the OpenAPI document does not declare for a route. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UndeclaredParametersTest {
    private final HttpClient http = HttpClient.newHttpClient();
    private LiveApi api;
    private String token;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        api = new LiveApi(data, "connector-copy");
        token = Files.readString(data.resolve("admin.token")).trim();
        api.call(200, "PUT", "/tenants/acme", "{}");
    }

    @AfterAll
    void stop() {
        http.close();
        api.close();
    }

    private HttpResponse<String> send(int status, String method, String path) throws Exception {
        return send(status, method, path, "");
    }

    private HttpResponse<String> send(int status, String method, String path, String body)
            throws Exception {
        var uri = URI.create("http://127.0.0.1:" + api.broker().port("admin") + "/api/v1" + path);
        HttpResponse<String> response =
                http.send(
                        HttpRequest.newBuilder(uri)
                                .header("Authorization", "Bearer " + token)
                                .method(method, HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isEqualTo(status);
        return response;
    }

    private List<String> warnings(String method, String path) throws Exception {
        return send(200, method, path).headers().allValues("Warning");
    }

    @Test
    void everyChangingRouteRefusesAnUnknownParameter() throws Exception {
        List<String> checked = new ArrayList<>();
        for (Map.Entry<String, JsonNode> route :
                api.unchecked("/openapi.json").path("paths").properties()) {
            String path = route.getKey().replaceAll("\\{\\w+}", "1");
            for (String method : List.of("post", "put", "patch", "delete")) {
                if (route.getValue().has(method) && !path.equals("/login")) {
                    assertThat(send(400, method.toUpperCase(Locale.ROOT), path + "?vhost=1").body())
                            .contains("unknown parameter 'vhost'");
                    checked.add(path);
                }
            }
        }
        assertThat(checked)
                .contains("/queues/1/purge", "/groups/1/reset", "/plugins/1", "/users/1");
        send(400, "POST", "/login-links?tenant=acme");
    }

    @Test
    void aMisspeltParameterDeletesNothing() throws Exception {
        api.post("/topics", "{'name': 'orders'}");
        for (String name :
                List.of("tennant", "Tenant", "tenant_id", "tenat", "tanent", "tenet", "x-tenant")) {
            assertThat(send(400, "DELETE", "/topics/orders?" + name + "=acme").body())
                    .contains("unknown parameter '" + name + "'");
        }
        assertThat(send(400, "PUT", "/users/boss?tennant=acme", "{\"generate\": true}").body())
                .contains("did you mean 'tenant'?");
        send(400, "DELETE", "/topics/orders?froce=true");
        api.get("/topics/orders");
        assertThat(warnings("DELETE", "/topics/orders?tenant=default&force=true")).isEmpty();
    }

    @Test
    void aParameterInTheBodyDeletesNothing() throws Exception {
        api.post("/topics", "{'name': 'invoices'}");
        for (String body : List.of("{\"tenant\": \"acme\"}", "tenant=acme", "{\"dryRun\": true}")) {
            assertThat(send(400, "DELETE", "/topics/invoices", body).body())
                    .contains("reads no body");
        }
        api.get("/topics/invoices");

        send(200, "DELETE", "/topics/invoices", "{}");
    }

    @Test
    void onlyAReadIgnoresAParameterAndWarnsOfIt() throws Exception {
        try (Connection connection = api.amqp("filler")) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("jobs", true, false, false, Map.of());
            channel.confirmSelect();
            channel.basicPublish("", "jobs", null, new byte[1]);
            channel.waitForConfirmsOrDie();

            send(400, "POST", "/queues/jobs/purge?limit=0");
            send(400, "POST", "/queues/jobs/purge?_=123");
            assertThat(channel.messageCount("jobs")).isEqualTo(1);
            assertThat(warnings("GET", "/topics?_=123&host=a&x%0D%0A%22=1"))
                    .containsExactly(
                            "299 - \"unknown parameter '_' was ignored\"",
                            "299 - \"unknown parameter 'host' was ignored\"",
                            "299 - \"unknown parameter 'x%0D%0A%22' was ignored\"");
        }
        assertThat(warnings("GET", "/topics?tennant=acme&limit=1")).hasSize(1);
        assertThat(warnings("GET", "/health?_=1")).hasSize(1);
    }

    @Test
    void aConnectorOfAnotherTenantIsNeitherDeletedNorReset() throws Exception {
        api.post(
                "/connectors",
                "{'name': 'c', 'plugin': 'connector-copy', 'topics': ['in'], 'paused': true,"
                        + " 'settings': {'output.topic': 'out'}}");
        for (String path : List.of("/connectors/c", "/connectors/c/positions")) {
            assertThat(send(400, "DELETE", path + "?tenant=acme").body())
                    .contains("belongs to tenant 'default'");
        }
        send(400, "POST", "/connectors/c/resume?tenant=acme");
        assertThat(warnings("DELETE", "/connectors/c?tenant=default")).isEmpty();
    }

    @Test
    void aRuleOfAnotherTenantIsNotDeleted() throws Exception {
        api.post("/rules", "{'principal': 'User:*', 'resource': 'all', 'pattern': '*'}");
        for (String query : List.of("", "?tenant=acme")) {
            api.post("/rules?tenant=acme", "{'principal': 'User:ann', 'pattern': 'orders'}");
            String path = "/rules/" + api.get("/rules?tenant=acme").at("/rules/0/id").asText();
            send(400, "DELETE", path + "?tenant=default");
            assertThat(warnings("DELETE", path + query)).isEmpty();
        }
    }
}
