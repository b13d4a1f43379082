// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** Users and what they may do, as the tools of RabbitMQ set and show it. */
class RightsTest {
    private final TestApi api = new TestApi();

    private void refused(int status, String reason, String method, String path, String body) {
        assertThatThrownBy(() -> api.ask(method, path, body))
                .isInstanceOfSatisfying(
                        ApiException.class, it -> assertThat(it.status()).isEqualTo(status))
                .hasMessageContaining(reason);
    }

    @Test
    void aUserIsMadeChangedAndRemovedWithAllItHas() {
        String rights = "{\"configure\": \"^a\", \"write\": \".*\", \"read\": \"\"}";
        assertThat(api.ask("PUT", "/users/ann", "{\"password\": \"x\", \"tags\": \"\"}"))
                .isEqualTo(201);
        assertThat(api.ask("PUT", "/users/ann", "{\"tags\": [\"policymaker\"]}")).isEqualTo(204);
        assertThat(api.get("/users/ann?columns=tags,password_hash"))
                .isEqualTo(Map.of("tags", List.of("policymaker"), "password_hash", ""));
        assertThat(api.ask("PUT", "/permissions/%2F/ann", rights)).isEqualTo(201);
        assertThat(api.ask("PUT", "/permissions/%2F/ann", rights)).isEqualTo(204);
        assertThat(api.get("/users/ann/permissions"))
                .isEqualTo(
                        List.of(
                                Map.of(
                                        "user", "ann",
                                        "vhost", "/",
                                        "configure", "^a",
                                        "write", ".*",
                                        "read", "")));
        assertThat(api.ask("PUT", "/user-limits/ann/max-channels", "{\"value\": 3}"))
                .isEqualTo(204);
        assertThat(api.ask("DELETE", "/users/ann", "")).isEqualTo(204);
        api.ask("PUT", "/users/ann", "{\"password\": \"x\", \"tags\": \"\"}");
        assertThat(api.get("/users/ann/permissions")).isEqualTo(List.of());
        assertThat(api.get("/user-limits/ann")).isEqualTo(List.of());
    }

    @Test
    void whatIsWrongIsNamed() {
        refused(400, "tags_not_present", "PUT", "/users/ann", "{\"password\": \"x\"}");
        refused(404, "", "GET", "/users/ann", "");
        refused(404, "", "DELETE", "/users/ann", "");
        refused(404, "", "GET", "/permissions/nowhere/ann", "");
        refused(404, "", "PUT", "/user-limits/ann/max-channels", "{\"value\": 3}");
        refused(400, "Unrecognised limit", "PUT", "/vhost-limits/%2F/max-fun", "{\"value\": 3}");
        refused(400, "[{key_missing,value}]", "PUT", "/vhost-limits/%2F/max-queues", "{}");
        refused(400, "not_json", "PUT", "/users/ann", "{");
        refused(400, "[{key_missing,pattern}]", "PUT", "/policies/%2F/p", "{}");
    }
}
