// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.resources;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.manifest.client.AdminApi;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;

/**
 * Remembers how one resource's passwords compared with the broker's, so that a pass does not make
 * the broker hash them again.
 *
 * <p>The API does not show that a password was changed. {@link #confirm} therefore logs in with
 * each one. That is cheap, because the broker remembers a right password for five minutes, and
 * forgets it when the user changes.
 */
final class KnownPasswords {
    /** The time after which a pass starts no further login. The next pass continues from there. */
    static final Duration LOGIN_BUDGET = Duration.ofSeconds(3);

    /** The life of a result that no login can confirm. */
    static final Duration LIFE = Duration.ofMinutes(5);

    private static final String PASSWORD = "password";
    private static final String CHANGED = "changedSecrets";

    private enum State {
        /** The broker has this password. */
        MATCHES,
        /** It matched, but a login has since failed, so it must be compared again. */
        DOUBTED,
        /** The broker has this password, but the user cannot log in by HTTP. */
        MATCHES_WITHOUT_LOGIN,
        /** The broker has another password. */
        DIFFERS
    }

    private record Result(String user, String password, State state, Instant time) {
        @Override
        public String toString() {
            return user + " " + state;
        }
    }

    private final InstantSource clock;

    /** By the user's name as it appears in a path. */
    private final Map<String, Result> results = new ConcurrentHashMap<>();

    KnownPasswords(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * Forgets what is outdated, and checks the rest, beginning with the oldest.
     *
     * @param declared the names of the resource's users
     * @param login returns true if the broker accepts a user with a password
     */
    void confirm(Collection<String> declared, BiPredicate<String, String> login) {
        Instant start = clock.instant();
        Set<String> users = Set.copyOf(declared);
        results.values()
                .removeIf(
                        it ->
                                !users.contains(it.user())
                                        || (it.state() != State.MATCHES
                                                && it.time().plus(LIFE).isBefore(start)));
        for (Result result :
                results.values().stream()
                        .filter(it -> it.state() == State.MATCHES)
                        .sorted(Comparator.comparing(Result::time))
                        .toList()) {
            boolean accepted = login.test(result.user(), result.password());
            remember(result.user(), result.password(), accepted ? State.MATCHES : State.DOUBTED);
            if (clock.instant().isAfter(start.plus(LOGIN_BUDGET))) {
                return;
            }
        }
    }

    /** Returns a thread-safe view of an API for one plan, which omits the known comparisons. */
    AdminApi around(AdminApi api) {
        Set<String> existing = ConcurrentHashMap.newKeySet();
        return (method, path, body) -> {
            String route = method + " " + path.replaceFirst("\\?.*", "");
            if (route.equals("POST /users/validate") && body != null) {
                return validate(api, path, body, existing);
            }
            boolean setsPassword =
                    route.startsWith("PUT /users/") && body != null && body.has(PASSWORD);
            // Removed first, because a request without a response may have been executed.
            Result replaced =
                    setsPassword ? results.remove(route.replaceFirst("PUT /users/=?", "")) : null;
            JsonNode response = api.send(method, path, body);
            if (replaced != null) {
                remember(replaced.user(), replaced.password(), State.MATCHES);
            } else if (route.equals("GET /users")) {
                response.path("users").forEach(it -> existing.add(it.path("name").asText()));
            }
            return response;
        };
    }

    private JsonNode validate(AdminApi api, String path, JsonNode users, Set<String> existing) {
        JsonNode request = users.deepCopy();
        List<@Nullable Result> known = new ArrayList<>();
        for (JsonNode user : request) {
            Result result = results.get(AdminApi.encode(user.path("name").asText()));
            boolean applies =
                    result != null
                            && existing.contains(result.user())
                            && result.password().equals(user.path(PASSWORD).textValue())
                            && !user.has("credential");
            known.add(applies ? result : null);
            if (result != null && !applies) {
                results.remove(AdminApi.encode(result.user()));
            } else if (result != null && result.state() != State.DOUBTED) {
                ((ObjectNode) user).remove(PASSWORD);
            }
        }
        JsonNode response = api.send("POST", path, request);
        for (int i = 0; i < request.size(); i++) {
            if (response.path("results").path(i).path(CHANGED) instanceof ArrayNode changed) {
                merge(request.get(i), known.get(i), changed);
            }
        }
        return response;
    }

    /** Remembers the broker's comparison, or completes its answer with the remembered one. */
    private void merge(JsonNode sent, @Nullable Result known, ArrayNode changed) {
        if (sent.has(PASSWORD)) {
            boolean differs = changed.valueStream().anyMatch(it -> it.asText().equals(PASSWORD));
            State same = known == null ? State.MATCHES : State.MATCHES_WITHOUT_LOGIN;
            remember(
                    sent.path("name").asText(),
                    sent.path(PASSWORD).asText(),
                    differs ? State.DIFFERS : same);
        } else if (known != null && known.state() == State.DIFFERS) {
            changed.add(PASSWORD);
        }
    }

    private void remember(String user, String password, State state) {
        results.put(AdminApi.encode(user), new Result(user, password, state, clock.instant()));
    }
}
