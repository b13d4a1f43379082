// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.manifest.client.AdminApi;
import io.mortise.manifest.client.ApiException;
import io.mortise.manifest.client.HttpAdminApi;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.Map;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Applying users and rules, and the rights of the caller. */
final class AccessApplyTest extends TenantFixture {
    @Test
    void passwordThatNamesAVariableIsRefused() throws IOException {
        createTenant("variable", "");
        String apply = "apply " + file("users: [{name: web@$T, password: $WEB}]");

        assertThat(broker.run(Map.of("WEB", "secret"), apply).exits(2).err())
                .contains("users[0].password: looks like a placeholder");

        assertThat(export()).doesNotContain("web@");
        assertThat(broker.run(apply).exits(2).err()).contains("looks like a placeholder");
    }

    @Test
    void rightsAreRevokedBeforeAUserCouldGainThemAndGrantedAfterOneLosesThem() throws IOException {
        createTenant("between", "rules: [{principal: 'Group:old', pattern: payroll}]\n");
        run(
                        "apply",
                        "users: [{name: u-leaver@$T, password: p, groups: [staff]}, {name:"
                                + " u-joiner@$T, password: p}]")
                .ok();
        String text =
                """
                users: [{name: u-joiner@$T, groups: [old]}, {name: app@$T, role: administrator}]
                rules: [{principal: 'Group:staff', pattern: payroll}]
                """;

        assertThat(run("apply --prune", text).ok())
                .containsSubsequence(
                        "- rule allow Group:old",
                        "~ user u-joiner",
                        "- user u-leaver",
                        "+ rule allow Group:staff");
    }

    @Test
    void tenantIsNeverWithoutBothUsersAndRulesDuringAnApply() throws IOException {
        createTenant("closed", "");

        assertThat(
                        run(
                                        "apply --prune",
                                        "users: []\nrules: [{principal: 'User:*', pattern: t}]")
                                .ok())
                .containsSubsequence("+ rule", "- user");
        assertThat(run("apply --prune", USER + "rules: []").ok())
                .containsSubsequence("+ user", "- rule");
    }

    @Test
    void denialThatWouldLockTheCallerOutIsRefused() throws IOException {
        createTenant(
                "locked", "rules: [{effect: deny, principal: 'Group:guests', pattern: '*'}]\n");
        String text = "topics: [{name: orders}]\nrules: [{effect: deny, %s}]";

        for (String denial :
                List.of(
                        "principal: 'User:*', resource: all, pattern: '*'",
                        "principal: 'User:app@$T', pattern: 'orders/#'",
                        "principal: 'User:*', resource: user, pattern: '*', operation: alter")) {
            assertThat(runAs("app@$T", "apply " + file(text.formatted(denial))).exits(2).err())
                    .contains("line 2: rules[0]: ", "would lock the caller out");
        }
        String joins =
                "topics: [{name: orders}]\n"
                        + "users: [{name: app@$T, role: administrator, groups: [guests]}]";
        assertThat(runAs("app@$T", "apply " + file(joins)).exits(2).err())
                .contains("users[0].groups: ", "would lock the caller out");

        for (String denial :
                List.of(
                        "principal: 'User:*', pattern: orders, operation: delete",
                        "principal: 'User:*', pattern: 'orders/+/secret'",
                        "principal: 'User:other', resource: all, pattern: '*'")) {
            assertThat(runAs("app@$T", "apply " + file(text.formatted(denial))).exits(0).err())
                    .isEmpty();
        }
        String remote = text.formatted("principal: 'User:*', pattern: '*', host: 10.0.0.0/8");
        assertThat(runAs("app@$T", "apply " + file(remote)).exits(0).err())
                .contains("also applies to the caller");
    }

    @Test
    void pruneKeepsTheRulesOfAGroupThatATokenGivesTheCaller() throws Exception {
        tenant = "default";
        run(
                        "apply",
                        """
                        rules:
                          - {principal: 'Group:ci-admins', resource: user, pattern: '*'}
                          - {principal: 'Group:ci-others', resource: user, pattern: '*'}
                        """)
                .ok();
        Map<String, String> login =
                Map.of("MORTISE_URL", url(), "MORTISE_TOKEN", token("ci", "ci-admins"));
        String[] prune = {"apply", "--prune", broker.file("prefix: ci-\nrules: []").toString()};

        Outcome pruned = Outcome.of(login, prune);

        assertThat(pruned.ok())
                .isEqualTo("- rule allow Group:ci-others all user literal *\n1 change applied\n");
        assertThat(pruned.err()).contains("Group:ci-admins", "applies to the caller");
    }

    private static String token(String user, String group) throws GeneralSecurityException {
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        String claims =
                "{\"sub\": \"%s\", \"groups\": [\"%s\"], \"exp\": 4102444800}"
                        .formatted(user, group);
        String content =
                base64.encodeToString("{\"alg\": \"HS256\"}".getBytes(UTF_8))
                        + "."
                        + base64.encodeToString(claims.getBytes(UTF_8));
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(TOKEN_KEY.getBytes(UTF_8), "HmacSHA256"));
        return content + "." + base64.encodeToString(mac.doFinal(content.getBytes(UTF_8)));
    }

    @Test
    void callersHaveTheirRightsInTheTenantAndAreAudited() throws Exception {
        createTenant(
                "rights",
                TOPOLOGY
                        + "rules: [{principal: 'User:dev@$T', resource: queue, patternType: prefix,"
                        + " pattern: dev-}]\n");
        run(
                        "apply",
                        "users: [{name: dev@$T, password: secret}, {name: eye@$T, password: secret,"
                                + " role: reader}]")
                .ok();

        String fresh = "{tenant: fresh, tenants: [{name: fresh}], queues: [{name: q}]}";

        runAs("eye@$T", "diff " + file(TOPOLOGY + TENANT)).exits(0);
        runAs(
                        "app@$T",
                        "apply "
                                + file(
                                        "policies: [{name: own, pattern: x, definition:"
                                                + " {max-length: 1}}]"))
                .ok();
        assertThat(
                        runAs(
                                        "app@$T",
                                        "apply "
                                                + file(
                                                        TOPOLOGY.replace("5000", "6000")
                                                                + "tenants: [{name: $T}, {name:"
                                                                + " routes}]"))
                                .exits(2)
                                .err())
                .contains(
                        "operatorPolicies[0]: the request concerns the whole broker",
                        "tenants[0].name: the request concerns the whole broker",
                        "tenants[1].name: user 'app@rights' can only use its own tenant");
        Path queues =
                file(
                        "queues: [{name: dev-a, arguments: {x-dead-letter-exchange: lost}}, {name:"
                                + " work}]");
        assertThat(runAs("dev@$T", "apply " + queues).exits(2).err().replace(queues.toString(), ""))
                .contains("write the exchange 'lost'", "configure the queue 'work'")
                .doesNotContain("100");
        assertThat(runAs("ada", "apply " + broker.file(fresh)).exits(2).err())
                .contains("apply the section 'tenants' first");
        try (HttpAdminApi dev = api("dev@rights");
                HttpAdminApi eye = api("eye@rights");
                HttpAdminApi ada = api("ada");
                HttpAdminApi app = api("app@rights")) {
            JsonNode own =
                    JSON.readTree("{\"name\": \"dev-a\", \"arguments\": {\"x-max-length\": 3}}");
            JsonNode work = JSON.readTree("{\"name\": \"work\"}");
            assertThat(dev.send("PUT", "/topology/queues", own).path("changed").asBoolean())
                    .isTrue();
            assertThat(dev.send("PUT", "/topology/queues", own).path("changed").asBoolean())
                    .isFalse();
            assertThat(dev.send("GET", "/topology/queues", null).path("objects"))
                    .containsExactly(own);
            assertRefused(403, dev, "POST /topology/queues/delete", work);
            assertRefused(403, ada, "POST /topology/queues/delete?tenant=rights", work);
            assertRefused(
                    403,
                    dev,
                    "PUT /topology/bindings",
                    JSON.readTree("{\"source\": \"events\", \"destination\": \"dev-a\"}"));
            assertRefused(
                    403,
                    eye,
                    "POST /topology/policies/delete",
                    JSON.readTree("{\"name\": \"ttl\"}"));
            assertRefused(
                    403,
                    app,
                    "POST /topology/operatorPolicies/delete",
                    JSON.readTree("{\"name\": \"cap\"}"));
            assertRefused(409, app, "PUT /topology/queues", work);
            JsonNode page = eye.send("GET", "/topology/bindings?limit=3", null);
            assertThat(page.path("objects")).hasSize(3);
            String next =
                    AdminApi.withParameter(
                            "/topology/bindings", "after", page.path("next").asText());
            assertThat(eye.send("GET", next, null).path("objects").findValuesAsText("source"))
                    .containsExactly("sorted");
            assertThat(dev.send("POST", "/topology/queues/delete", own).path("changed").asBoolean())
                    .isTrue();

            assertThat(
                            ada.send("GET", "/audit?user=dev@rights", null)
                                    .path("events")
                                    .valueStream()
                                    .map(JsonNode::toString)
                                    .filter(it -> it.contains("/topology/queues")))
                    .hasSize(4)
                    .anySatisfy(it -> assertThat(it).contains("PUT", "dev-a", "x-max-length"))
                    .anySatisfy(it -> assertThat(it).contains("/delete", "dev-a"))
                    .anySatisfy(it -> assertThat(it).contains("/delete", "work", "403"));
        }
    }

    private static void assertRefused(int status, HttpAdminApi api, String request, JsonNode body) {
        String[] words = request.split(" ", -1);
        assertThatThrownBy(() -> api.send(words[0], words[1], body))
                .isInstanceOfSatisfying(
                        ApiException.class,
                        it -> assertThat(it.status()).as("%s: %s", request, it).isEqualTo(status));
    }
}
