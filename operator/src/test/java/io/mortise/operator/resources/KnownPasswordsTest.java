// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.resources;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.manifest.client.AdminApi;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

final class KnownPasswordsTest {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private final Map<String, String> stored = new HashMap<>(Map.of("ann", "a", "bob", "b"));
    private Instant now = Instant.EPOCH;
    private final KnownPasswords known = new KnownPasswords(() -> now);
    private int hashes;

    @Test
    void aDifferenceThatCannotBeAppliedIsComparedOnlyOnceInItsLife() {
        assertThat(differs("ann", "new")).isTrue();
        known.confirm(List.of("ann"), (_, _) -> false);
        assertThat(differs("ann", "new")).isTrue();
        assertThat(hashes).isOne();

        stored.put("ann", "new");
        now = now.plus(KnownPasswords.LIFE).plusSeconds(1);
        known.confirm(List.of("ann"), (_, _) -> false);
        assertThat(differs("ann", "new")).isFalse();
    }

    @Test
    void aUserWhoCannotLogInIsNotComparedInEveryPass() {
        for (int pass = 0; pass < 5; pass++) {
            known.confirm(List.of("ann"), (_, _) -> false);
            assertThat(differs("ann", "a")).isFalse();
        }
        assertThat(hashes).isEqualTo(2);
    }

    @Test
    void aDeletedUserGetsItsPasswordEvenIfNoLoginWasTried() {
        differs("ann", "a");
        stored.remove("ann");

        assertThat(differs("ann", "a")).isTrue();
    }

    @Test
    void slowLoginsAreSpreadOverPasses() {
        differs("ann", "a");
        now = now.plusSeconds(1);
        differs("bob", "b");
        List<String> logins = new ArrayList<>();

        for (int pass = 0; pass < 3; pass++) {
            known.confirm(
                    List.of("ann", "bob"),
                    (user, _) -> {
                        now = now.plus(KnownPasswords.LOGIN_BUDGET).plusSeconds(1);
                        return logins.add(user);
                    });
        }

        assertThat(logins).containsExactly("ann", "bob", "ann");
    }

    private boolean differs(String user, String password) {
        AdminApi api = known.around(this::answer);
        api.send("GET", "/users?tenant=default", null);
        ArrayNode users =
                JSON.arrayNode().add(JSON.objectNode().put("name", user).put("password", password));
        return !api.send("POST", "/users/validate?tenant=default", users)
                .at("/results/0/changedSecrets")
                .isEmpty();
    }

    private JsonNode answer(String method, String path, @Nullable JsonNode body) {
        ObjectNode response = JSON.objectNode();
        if (body == null) {
            stored.keySet()
                    .forEach(it -> response.withArrayProperty("users").addObject().put("name", it));
            return response;
        }
        ArrayNode changed = response.putArray("results").addObject().putArray("changedSecrets");
        if (body.get(0).has("password")) {
            hashes++;
            if (!body.at("/0/password").asText().equals(stored.get(body.at("/0/name").asText()))) {
                changed.add("password");
            }
        }
        return response;
    }
}
