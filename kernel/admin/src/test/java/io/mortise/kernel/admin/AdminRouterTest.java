// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.kernel.config.UsersFileMode;
import io.mortise.kernel.metadata.LocalMetadataLog;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.kernel.runtime.VirtualThreadScheduler;
import io.mortise.kernel.security.AccessRules;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.kernel.security.LoginSessions;
import io.mortise.kernel.security.MetadataUsers;
import io.mortise.kernel.security.Roles;
import io.mortise.kernel.security.UsersFileWarnings;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.kernel.topic.PartitionHost;
import io.mortise.kernel.topic.TopicPolicy;
import io.mortise.spi.Durability;
import io.mortise.spi.TenantId;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.admin.Administration.Health;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.admin.Administration.Response;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.Authenticator.GeneratedSecret;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.VolatileFileLayer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

final class AdminRouterTest {
    private final VirtualThreadScheduler scheduler = new VirtualThreadScheduler("admin-test");
    private Metadata metadata;
    private BrokerTopics topics;
    private BrokerSecurity security;

    private AdminRouter router;

    @BeforeEach
    void open() throws Exception {
        metadata =
                Metadata.open(
                        new LocalMetadataLog(new VolatileFileLayer(1), "metadata", 1 << 20),
                        scheduler,
                        new Random(1));
        topics =
                new BrokerTopics(
                        metadata,
                        TopicPolicy.DEFAULT,
                        () -> Map.of("segment", EnumSet.allOf(Durability.class)),
                        PartitionHost.NONE,
                        0,
                        new Random(2));
        security =
                new BrokerSecurity(
                        metadata,
                        scheduler,
                        new FakeClock(),
                        new Random(3),
                        new BrokerMetrics().kernel(),
                        true,
                        Runnable::run);

        var services =
                new AdminServices(
                        scheduler,
                        new AdminLogins(
                                "the-token",
                                security,
                                new LoginSessions(new FakeClock(), new SplittableRandom(1)),
                                new Roles(new AccessRules(metadata)),
                                () -> null),
                        new RequestAudit(new VolatileFileLayer(1), new FakeClock()),
                        security,
                        new OpenApiDocument(List.of()),
                        () -> "metrics",
                        health -> health);
        router =
                new AdminRouter(
                        services,
                        new AdminRole.Active(
                                0, false, () -> new Health(true, false, List.of("kafka"))));
        TopicRoutes.add(
                router,
                topics,
                new RunningProtocols(),
                new TopicDependents(List.of(), scheduler, () -> true),
                null);
        var rules = new AccessRules(metadata);
        var warnings = new UsersFileWarnings(() -> null, UsersFileMode.ADDITIVE, false);
        SecurityRoutes.add(router, new MetadataUsers(metadata), rules, security, warnings);
    }

    @AfterEach
    void close() throws Exception {

        security.close();
        topics.close();
        metadata.close();
        scheduler.close();
    }

    private JsonNode call(int status, String method, String path, String body) throws Exception {
        Response response =
                router.handle(
                                new Request(
                                        method,
                                        "/api/v1" + path,
                                        Map.of(),
                                        null,
                                        body.replace('\'', '"').getBytes(StandardCharsets.UTF_8)))
                        .toCompletableFuture()
                        .orTimeout(30, TimeUnit.SECONDS)
                        .join();
        String text = new String(response.body(), StandardCharsets.UTF_8);
        assertThat(response.status()).as(text).isEqualTo(status);
        return AdminJson.MAPPER.readTree(text);
    }

    @Test
    void healthAnswersWhileOtherRequestsOccupyEverySlot() throws Exception {
        var release = new CompletableFuture<Object>();
        router.route("GET", "/stuck", Right.CHECKED_BY_HANDLER, _ -> release.join());
        var stuck = new Request("GET", "/api/v1/stuck", Map.of(), null, new byte[0]);
        try {
            CompletableFuture<Response> last;
            do {
                last = router.handle(stuck).toCompletableFuture();
            } while (!last.isDone());
            assertThat(last.join().body()).asString().contains("BUSY");

            assertThat(call(200, "GET", "/health", "").path("live").asBoolean()).isTrue();
        } finally {
            release.complete(Map.of());
        }
    }

    private void refused(int status, String method, String path, String body, String... words)
            throws Exception {
        assertThat(call(status, method, path, body).path("message").asText()).contains(words);
    }

    @Test
    void topicsComeChangeAndGo() throws Exception {
        JsonNode made =
                call(
                        200,
                        "POST",
                        "/topics",
                        "{'name':'t','partitions':2,'configs':{'durability':'OS','retention.ms':5}}");
        assertThat(made.path("partitionDetails")).hasSize(2);
        assertThat(made.path("configs").path("durability").asText()).isEqualTo("OS");
        assertThat(made.path("configsInForce").path("retention.bytes").asText()).isEqualTo("-1");
        assertThat(made.path("partitionDetails").get(0).path("serving").asBoolean()).isFalse();
        refused(409, "POST", "/topics", "{'name':'t'}", "'t' exists");
        JsonNode altered =
                call(200, "PATCH", "/topics/t", "{'partitions':3,'configs':{'retention.ms':null}}");
        assertThat(altered.path("partitions").asInt()).isEqualTo(3);
        assertThat(altered.path("configs").has("retention.ms")).isFalse();
        assertThat(call(200, "GET", "/topics", "").path("topics").get(0).path("name").asText())
                .isEqualTo("t");
        call(200, "DELETE", "/topics/t", "");
        refused(404, "GET", "/topics/t", "", "no topic 't'");
    }

    @Test
    void refusesWhatItDoesNotUnderstand() throws Exception {
        refused(400, "POST", "/topics", "{'name':'t','config':{}}", "did you mean 'configs'?");
        refused(400, "POST", "/topics", "{'name':5}", "'name' must be a string");
        refused(400, "POST", "/topics", "{}", "'name' is missing");
        refused(400, "POST", "/topics", "nonsense", "not valid JSON");
        refused(400, "POST", "/topics", "[]", "JSON object");
        refused(
                400,
                "POST",
                "/topics",
                "{'name':'t','configs':{'cleanup.policy':'tidy'}}",
                "allowed: one or more of delete, compact");
        refused(404, "GET", "/nothing", "", "nothing at /api/v1/nothing");
        refused(404, "PUT", "/topics", "", "does not support PUT");
    }

    @Test
    void internalTopicsAreNotForOperators() throws Exception {
        topics.create(new TopicSpec(TenantId.DEFAULT, "__mortise_x", 1, Map.of(), true))
                .toCompletableFuture()
                .join();
        refused(400, "DELETE", "/topics/__mortise_x", "", "belongs to the broker");
    }

    @Test
    void usersAndRulesComeAndGo() throws Exception {
        refused(503, "PUT", "/users/ann", "{'password':'p'}", "auth-builtin");
        security.register(
                "test",
                new Authenticator() {
                    @Override
                    public Verdict authenticate(Credentials credentials) {
                        return Verdict.ABSTAIN;
                    }

                    @Override
                    public String encode(byte[] password) {
                        return "hash";
                    }

                    @Override
                    public GeneratedSecret generate() {
                        return new GeneratedSecret("made", "hash of made");
                    }

                    @Override
                    public void close() {}
                });
        assertThat(call(200, "PUT", "/users/ann", "{'password':'p'}").path("first").asBoolean())
                .isTrue();
        JsonNode made = call(200, "PUT", "/users/ann", "{'generate':true}");
        assertThat(made.toString())
                .isEqualTo("{\"name\":\"ann\",\"secret\":\"made\",\"first\":false}");
        refused(400, "PUT", "/users/ann", "{'generate':true,'password':'p'}", "exactly one of");
        assertThat(call(200, "GET", "/users", "").path("users").toString())
                .isEqualTo("[{\"name\":\"ann\",\"role\":null}]");
        JsonNode signing = call(200, "PUT", "/users/ann", "{'generateSigningSecret':true}");
        assertThat(signing.path("signingSecret").asText()).isEqualTo("made");
        call(200, "PUT", "/users/ann", "{'password':'q'}");
        assertThat(call(200, "GET", "/users", "").path("users").toString())
                .isEqualTo("[{\"name\":\"ann\",\"role\":null,\"signs\":true}]");
        call(200, "PUT", "/users/ann", "{'signingSecret':null}");
        assertThat(call(200, "GET", "/users", "").toString()).doesNotContain("signs");
        refused(404, "PUT", "/users/bob", "{'signingSecret':null}", "no user 'bob'");
        refused(400, "PUT", "/users/ann", "{'signingSecret':''}", "1 to 256 characters");
        refused(400, "PUT", "/users/ann", "{}", "one of 'password', 'credential' and");
        JsonNode rule =
                call(
                        200,
                        "POST",
                        "/rules",
                        "{'principal':'User:ann','pattern':'t','operation':'read'}");
        assertThat(rule.path("operation").asText()).isEqualTo("READ");
        assertThat(rule.path("first").asBoolean()).as("there is a user").isFalse();
        refused(400, "POST", "/rules", "{'principal':'ann','pattern':'t'}", "User:name");
        refused(
                400,
                "POST",
                "/rules",
                "{'principal':'User:a','pattern':'t','operation':'eat'}",
                "'eat'",
                "read");
        refusesRulesThatNothingCanMatch();
        JsonNode all =
                call(
                        200,
                        "POST",
                        "/rules",
                        "{'principal':'User:ann','pattern':'*','resource':'all'}");
        assertThat(all.path("rules").findValuesAsText("resource")).contains("TOPIC", "QUEUE");
        call(200, "DELETE", "/rules/" + rule.path("id").asText(), "");
        refused(404, "DELETE", "/rules/" + rule.path("id").asText(), "", "no rule");
        call(200, "DELETE", "/users/ann", "");
        refused(404, "DELETE", "/users/ann", "", "no user 'ann'");
    }

    private void refusesRulesThatNothingCanMatch() throws Exception {
        String rule = "{'principal':'User:*','effect':'deny','pattern':'factory/+/secret'";
        JsonNode filter = call(200, "POST", "/rules", rule + "}");
        assertThat(filter.path("patternType").asText()).isEqualTo("FILTER");
        refused(400, "POST", "/rules", rule + ",'patternType':'literal'}", "matches nothing");
        refused(400, "POST", "/rules", rule + ",'host':'localhost'}", "host 'localhost'");
        call(200, "POST", "/rules", rule + ",'host':'127.0.0.0/8'}");
        String star = "{'principal':'User:ann','pattern':'orders*'";
        refused(400, "POST", "/rules", star + "}", "only '*' alone");
        call(200, "POST", "/rules", star + ",'patternType':'literal'}");
    }

    @Test
    void aBugIsAnsweredAndNotPassedOn() throws Exception {
        router.route(
                "GET",
                "/bug",
                Right.CHECKED_BY_HANDLER,
                _ -> {
                    throw new IllegalStateException("on purpose");
                });
        refused(500, "GET", "/bug", "", "see the broker's log");
    }

    @Test
    void othersMayMountTheirOwn() throws Exception {
        var registration =
                router.mount(
                        new AdminResource() {
                            @Override
                            public List<String> operations() {
                                return List.of();
                            }

                            @Override
                            public boolean owns(String path) {
                                return path.startsWith("/api/v1/mine");
                            }

                            @Override
                            public Response handle(CallerRights rights, Request request) {
                                return new Response(
                                        200, "{\"mine\":true}".getBytes(StandardCharsets.UTF_8));
                            }
                        });
        assertThat(call(200, "GET", "/mine/x", "").path("mine").asBoolean()).isTrue();
        registration.close();
        call(404, "GET", "/mine/x", "");
    }

    @Test
    void knowsItsTokenAndHealth() throws Exception {
        Administration administration = router;
        assertThat(administration.authorized("the-token".getBytes(StandardCharsets.UTF_8)))
                .isTrue();
        assertThat(administration.authorized("the-tokem".getBytes(StandardCharsets.UTF_8)))
                .isFalse();
        assertThat(administration.metrics()).isEqualTo("metrics");
        assertThat(call(200, "GET", "/health", "").path("waitingFor").get(0).asText())
                .isEqualTo("kafka");
    }

    @Test
    void pathsNameWhatTheyEncode() throws Exception {
        refused(404, "GET", "/topics/a%20b%2Fc+d%25", "", "'a b/c+d%'");
        refused(404, "GET", "/topics/100%", "", "'100%'");
    }

    @Test
    void longListsComeInPages() throws Exception {
        router.route(
                "GET",
                "/numbers",
                Right.CHECKED_BY_HANDLER,
                call -> {
                    Page<Integer> page = Page.of(call);
                    for (int i = 20; i > 0; i--) {
                        page.offer(Integer.toString(100 + i), i);
                    }
                    return page.answer("numbers", it -> it == 9 ? null : it);
                });
        assertThat(page(Map.of("limit", "8")))
                .hasToString("{\"numbers\":[1,2,3,4,5,6,7,8],\"next\":\"108\"}");
        assertThat(page(Map.of("limit", "11", "after", "108")))
                .hasToString("{\"numbers\":[10,11,12,13,14,15,16,17,18,19],\"next\":\"119\"}");
        assertThat(page(Map.of("after", "119"))).hasToString("{\"numbers\":[20],\"next\":null}");
        assertThat(page(Map.of("limit", "0")).path("message").asText()).contains("'limit'", "'0'");
        assertThat(page(Map.of("limti", "1")).path("message").asText())
                .contains("did you mean 'limit'?");
    }

    private JsonNode page(Map<String, String> query) throws Exception {
        var request = new Request("GET", "/api/v1/numbers", query, null, new byte[0]);
        Response response = router.handle(request).toCompletableFuture().join();
        return AdminJson.MAPPER.readTree(response.body());
    }
}
