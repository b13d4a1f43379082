// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;

import org.jspecify.annotations.Nullable;

import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;

/** The broker, model and test data that all access paths of one scenario use. */
record Stage(
        EmbeddedBroker broker,
        HttpClient http,
        Scenario scenario,
        Topology topology,
        TenantOwner owner,
        ReferenceModel model,
        Probes probes,
        Random random) {
    /** Returns a random part of the names, so that a run has time for more users and rules. */
    <T> List<T> sample(List<T> names) {
        return names.stream().filter(_ -> random.nextInt(3) == 0).toList();
    }

    <T> T pick(List<T> names) {
        return names.get(random.nextInt(names.size()));
    }

    /** Sends a request to the HTTP API, and returns the body, or null if it is refused with 403. */
    @Nullable String api(User user, String method, String path, String body) throws Exception {
        String query = (path.contains("?") ? "&" : "?") + "tenant=" + scenario.tenant();
        HttpResponse<String> response =
                user.account()
                        .http(http, broker.port("admin"), method, "/api/v1" + path + query, body);
        assertThat(response.statusCode())
                .as("%s %s %s: %s", user.name(), method, path, response.body())
                .isIn(200, 403);
        return response.statusCode() == 200 ? response.body() : null;
    }

    /** Returns the marks in the response to a request, or none if it is refused. */
    Set<String> marks(User user, String method, String path, String body) throws Exception {
        return Message.marksIn(Objects.requireNonNullElse(api(user, method, path, body), ""));
    }
}
