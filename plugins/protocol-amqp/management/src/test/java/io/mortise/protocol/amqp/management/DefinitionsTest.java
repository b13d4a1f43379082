// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

/** Definitions that need no client: hosts, users, rights, policies, limits, parameters. */
class DefinitionsTest {
    private static final String GOOD =
            """
            {
              "rabbit_version": "3.13.7",
              "vhosts": [{"name": "/"}, {"name": "eu/1", "tags": ["a"],
                "metadata": {"description": "of orders", "default_queue_type": "quorum"}}],
              "users": [
                {"name": "ann", "password_hash": "abc", "tags": "administrator,mine",
                 "hashing_algorithm": "rabbit_password_hashing_sha256",
                 "limits": {"max-connections": 5}},
                {"name": "bob", "password": "secret", "tags": []}],
              "permissions": [
                {"user": "ann", "vhost": "eu/1", "configure": "", "write": "^a", "read": ".*"}],
              "topic_permissions": [
                {"user": "ann", "vhost": "/", "exchange": "amq.topic", "write": "^a", "read": ""}],
              "global_parameters": [{"name": "cluster_name", "value": "mine"}],
              "policies": [
                {"vhost": "eu/1", "name": "short", "pattern": "^q", "apply-to": "queues",
                 "definition": {"max-length": 5}, "priority": 2}],
              "parameters": [
                {"component": "vhost-limits", "vhost": "eu/1", "name": "limits",
                 "value": {"max-queues": 9}},
                {"component": "operator_policy", "vhost": "/", "name": "all",
                 "value": {"pattern": ".*", "definition": {"expires": 1000}}}]
            }
            """;

    private final TestApi api = new TestApi();

    @Test
    void whatIsImportedIsThere() {
        assertThat(api.ask("POST", "/definitions", GOOD)).isEqualTo(204);
        assertThat(api.get("/vhosts?columns=name,description,tags,default_queue_type"))
                .isEqualTo(
                        List.of(
                                Map.of("name", "/", "description", "", "tags", List.of()),
                                Map.of(
                                        "name", "eu/1",
                                        "description", "of orders",
                                        "tags", List.of("a"),
                                        "default_queue_type", "quorum")));
        assertThat(api.get("/users/ann?columns=tags,password_hash,limits"))
                .isEqualTo(
                        Map.of(
                                "tags", List.of("administrator", "mine"),
                                "password_hash", "abc",
                                "limits", Map.of("max-connections", 5L)));
        assertThat(api.get("/permissions/eu%2F1/ann"))
                .isEqualTo(
                        Map.of(
                                "user", "ann",
                                "vhost", "eu/1",
                                "configure", "",
                                "write", "^a",
                                "read", ".*"));
        assertThat(api.get("/policies/eu%2F1/short?columns=definition,priority"))
                .isEqualTo(Map.of("definition", Map.of("max-length", 5L), "priority", 2L));
        assertThat(api.get("/vhost-limits"))
                .isEqualTo(List.of(Map.of("vhost", "eu/1", "value", Map.of("max-queues", 9L))));
        assertThat(api.get("/cluster-name")).isEqualTo(Map.of("name", "mine"));
    }

    @Test
    void whatIsExportedMakesAnotherBrokerTheSame() {
        api.ask("POST", "/definitions", GOOD);
        byte[] exported = ManagementJson.write(api.get("/definitions"));
        TestApi other = new TestApi();
        other.ask("POST", "/definitions", new String(exported, UTF_8));
        assertThat(other.get("/definitions")).isEqualTo(api.get("/definitions"));
        other.ask("POST", "/definitions", "{}");
        assertThat(other.get("/definitions")).isEqualTo(api.get("/definitions"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '~',
            quoteCharacter = '`',
            value = {
                "\"priority\": 2 ~ \"priority\": \"x\" ~ policy 'short' in vhost 'eu/1':"
                        + " 'priority'",
                "\"max-length\": 5 ~ \"max-size\": 5 ~ 'max-size' is not a recognised policy",
                "\"write\": \"^a\" ~ \"write\": \"(\" ~ permission of user 'ann' in vhost",
                "\"tags\": [] ~ \"tag\": [] ~ user 'bob': tags_not_present",
                "\"max-queues\" ~ \"max-things\" ~ Unrecognised limit 'max-things'",
                "vhost-limits ~ shovel ~ component shovel not found",
                "\"vhost\": \"/\" ~ \"vhost\": \"us\" ~ there is no vhost 'us'",
                "\"value\": \"mine\" ~ \"val\": 1 ~ global parameter 'cluster_name': [{key_missing"
            })
    void oneWrongObjectAndNothingChanges(String good, String bad, String reason) {
        Object before = api.get("/definitions");
        assertThat(GOOD).contains(good);
        assertThatThrownBy(() -> api.ask("POST", "/definitions", GOOD.replace(good, bad)))
                .isInstanceOfSatisfying(
                        ApiException.class, it -> assertThat(it.status()).isEqualTo(400))
                .hasMessageContaining(reason);
        assertThat(api.get("/definitions")).isEqualTo(before);
    }

    @Test
    void aLimitBeyondAllNumbersLimitsNothing() {
        api.ask("POST", "/definitions", GOOD.replace(": 9}", ": 4294967296}"));
        assertThat(api.get("/vhost-limits/eu%2F1"))
                .isEqualTo(
                        List.of(
                                Map.of(
                                        "vhost",
                                        "eu/1",
                                        "value",
                                        Map.of("max-queues", (long) Integer.MAX_VALUE))));
    }

    @Test
    void aBrowserSendsThemInAForm() {
        String form =
                "--line\r\nContent-Disposition: form-data; name=\"file\"\r\n\r\n"
                        + GOOD
                        + "\r\n--line--\r\n";
        assertThat(api.ask("POST", "/definitions", form)).isEqualTo(204);
        assertThat(api.get("/cluster-name")).isEqualTo(Map.of("name", "mine"));
        assertThatThrownBy(() -> api.ask("POST", "/definitions", "--line\r\n"))
                .hasMessageContaining("the form has no file");
    }

    @Test
    void theFirstUserBringsGuestAlong() {
        api.ask("PUT", "/users/ann", "{\"password\": \"x\", \"tags\": \"monitoring\"}");
        assertThat(api.get("/users?columns=name,tags&sort=name"))
                .isEqualTo(
                        List.of(
                                Map.of("name", "ann", "tags", List.of("monitoring")),
                                Map.of("name", "guest", "tags", List.of("administrator"))));
        assertThat(api.ask("DELETE", "/users/guest", "")).isEqualTo(204);
        assertThat((List<?>) api.get("/users")).hasSize(1);
        assertThat((List<?>) api.get("/permissions")).isEmpty();
    }
}
