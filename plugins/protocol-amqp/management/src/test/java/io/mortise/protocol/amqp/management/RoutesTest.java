// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.Map;

class RoutesTest {
    private final Routes routes = new Routes();

    @BeforeEach
    void add() {
        routes.list("/queues", _ -> "list");
        routes.add("GET", "/queues/{vhost}/{name}", _ -> "show");
        routes.add("PUT", "/queues/{vhost}/{name}", _ -> "put");
        routes.add("GET", "/queues/{vhost}/{name}/bindings", _ -> "bindings");
    }

    private Map<String, String> variables(String path) {
        return routes.find("GET", path).variables();
    }

    private void refused(int status, String method, String path) {
        assertThatThrownBy(() -> routes.find(method, path))
                .isInstanceOfSatisfying(
                        ApiException.class, it -> assertThat(it.status()).isEqualTo(status));
    }

    @Test
    void variablesAreDecodedOneByOne() {
        assertThat(variables("/queues")).isEmpty();
        assertThat(variables("/queues/")).isEmpty();
        assertThat(variables("/queues/%2F")).isEqualTo(Map.of("vhost", "/"));
        assertThat(variables("/queues/%2f/a%2Fb+c%20%C3%A4%25"))
                .isEqualTo(Map.of("vhost", "/", "name", "a/b+c ä%"));
        assertThat(variables("/queues/ä/b/bindings")).isEqualTo(Map.of("vhost", "ä", "name", "b"));
    }

    @Test
    void whatIsNotThereIsToldFromWhatIsNotAllowed() {
        refused(404, "GET", "/exchanges");
        refused(404, "GET", "/queues/a/b/c");
        refused(405, "DELETE", "/queues/a/b");
        assertThatThrownBy(() -> routes.find("POST", "/queues/a/b"))
                .hasMessageContaining("allowed: [GET, PUT]");
    }

    @Test
    void aBadPercentSignIsABadRequest() {
        for (String path :
                new String[] {"/queues/%", "/queues/a%2", "/queues/%zz", "/queues/%2z"}) {
            refused(400, "GET", path);
        }
    }
}
