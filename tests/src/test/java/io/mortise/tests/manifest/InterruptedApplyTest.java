// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.manifest.ApplyException;
import io.mortise.manifest.Export;
import io.mortise.manifest.Manifest;
import io.mortise.manifest.Plan;
import io.mortise.manifest.Pruning;
import io.mortise.manifest.client.AdminApi;
import io.mortise.manifest.client.ApiException;
import io.mortise.manifest.client.HttpAdminApi;
import io.mortise.spi.testing.Seeds;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/**
 * Applies a series of random manifests, and asks the broker after every changing request what each
 * user may do. No such state may allow what both the old and the new state deny. The export of each
 * result must be refused if it is cut off at any line.
 *
 * <p>Half of the applies fail after each change and are planned again. The others run to their end,
 * which shows the states that a later interruption would leave. The seed fixes the manifests, but
 * not the order of the requests within a stage.
 */
@Tag("no-rerun")
@Tag("system")
final class InterruptedApplyTest extends TenantFixture {
    private static final boolean DEEP = Boolean.getBoolean("mortise.deep");
    private static final int ROUNDS = DEEP ? 400 : 16;
    private static final int MAX_CHANGES = 100;
    private static final List<String> USERS = List.of("a-ann", "a-bob", "a-eve");
    private static final List<String> GROUPS = List.of("a-staff", "a-guests");
    private static final List<String> TOPICS = List.of("a-orders", "a-payroll");
    private static final String OUTSIDE =
"""
topics: [{name: b-ledger, partitions: 1}]
users: [{name: b-other@$T, password: p, groups: [a-staff]}]
rules: [{principal: 'User:b-other@$T', pattern: a-orders}, {effect: deny, principal: 'Group:b-all', pattern: '*'}]
""";

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noStepOpensAccessOrLeavesTheScope(boolean withPrefix) throws IOException {
        var random = new Random(Seeds.choose(getClass(), DEEP ? System.nanoTime() : 1));
        String neighbour = withPrefix ? "shared" : "neighbour";
        createTenant(neighbour, "");
        run("apply", OUTSIDE).ok();
        if (!withPrefix) {
            createTenant("whole", "");
        }
        try (HttpAdminApi api = broker.ownerApi()) {
            JsonNode outside = Export.of(api, neighbour, "b-").toJson();
            JsonNode previous = JSON.nullNode();
            for (int round = 0; round < ROUNDS; round++) {
                JsonNode next = generate(random, withPrefix);
                Set<String> permitted = rights(api);

                List<Set<String>> states = apply(api, next, round % 2 == 0 ? 1 : MAX_CHANGES);

                permitted.addAll(rights(api));
                for (Set<String> state : states) {
                    assertThat(state)
                            .as("round %d, from %s to %s", round, previous, next)
                            .isSubsetOf(permitted);
                }
                assertThat(plan(api, next).changes()).isEmpty();
                assertThat(Export.of(api, neighbour, "b-").toJson()).isEqualTo(outside);
                assertEveryCutIsRefused(Export.of(api, tenant, withPrefix ? "a-" : "").toYaml());
                previous = next;
            }
        }
    }

    private static void assertEveryCutIsRefused(String export) {
        Manifest.parse("export", export);
        List<String> lines = export.lines().toList();
        for (int count = 1; count < lines.size(); count++) {
            String cut = String.join("\n", lines.subList(0, count)) + "\n";
            assertThatThrownBy(() -> Manifest.parse("export", cut), "%s", cut)
                    .hasMessageFindingMatch("is cut off|is empty");
        }
    }

    private JsonNode generate(Random random, boolean withPrefix) {
        ObjectNode document = JSON.createObjectNode().put("tenant", tenant);
        ArrayNode users = document.putArray("users");
        List<String> principals = new ArrayList<>(List.of("User:a-ann@" + tenant));
        GROUPS.forEach(it -> principals.add("Group:" + it));
        if (withPrefix) {
            document.put("prefix", "a-");
        } else {
            principals.add("User:*");
            // The order of the steps differs for a tenant that would have no user and no rule.
            users.addObject().put("name", "app@" + tenant);
        }
        for (String name : some(random, USERS, 0.75)) {
            ObjectNode user = users.addObject().put("name", name + "@" + tenant);
            user.put("signingSecret", random.nextInt(8) == 0 ? "rotated" : "usual");
            some(random, GROUPS, 0.5).forEach(user.putArray("groups")::add);
            if (random.nextInt(6) == 0) {
                user.put("role", random.nextBoolean() ? "reader" : "operator");
            }
        }
        ArrayNode rules = document.putArray("rules");
        for (String principal : principals) {
            for (String topic : some(random, TOPICS, 0.5)) {
                rules.addObject()
                        .put("effect", random.nextInt(3) == 0 ? "deny" : "allow")
                        .put("principal", principal)
                        .put("pattern", topic);
            }
        }
        ArrayNode topics = document.putArray("topics");
        some(random, TOPICS, 0.9)
                .forEach(it -> topics.addObject().put("name", it).put("partitions", 1));
        return document;
    }

    private static List<String> some(Random random, List<String> names, double probability) {
        return names.stream().filter(_ -> random.nextDouble() < probability).toList();
    }

    private static Plan plan(AdminApi api, JsonNode document) {
        return Plan.of(
                Manifest.of("generated", document),
                api,
                (_, _, name) -> name,
                new Pruning(true, true));
    }

    /** Repeats an apply until it is complete, and returns the rights after each change. */
    private List<Set<String>> apply(AdminApi api, JsonNode document, int changesPerAttempt) {
        List<Set<String>> states = new ArrayList<>();
        for (int attempt = 0; attempt < MAX_CHANGES; attempt++) {
            try {
                plan(
                                new FailingApi(
                                        api, changesPerAttempt, () -> states.add(rights(api))),
                                document)
                        .apply(_ -> {});
                return states;
            } catch (ApplyException stopped) {
                assertThat(stopped).hasMessageContaining(FailingApi.MESSAGE);
            }
        }
        throw new AssertionError("Repeated applies do not complete " + document);
    }

    /** Returns which of the existing users may read which topics. */
    private Set<String> rights(AdminApi api) {
        Set<String> rights = new TreeSet<>();
        List<String> existing =
                api.send("GET", "/users?tenant=" + tenant, null).findValuesAsText("name");
        for (String user : existing) {
            for (String topic : TOPICS) {
                String check =
                        "/rules/check?operation=read&tenant=%s&user=%s&name=%s"
                                .formatted(tenant, AdminApi.encode(user), topic);
                if (api.send("GET", check, null).path("allowed").asBoolean()) {
                    rights.add(user + " reads " + topic);
                }
            }
        }
        return rights;
    }

    /** Sends one request at a time, and fails all changes after a given number. */
    private static final class FailingApi implements AdminApi {
        static final String MESSAGE = "interrupted by the test";

        private final AdminApi target;
        private final Runnable afterChange;
        private int remainingChanges;

        FailingApi(AdminApi target, int changes, Runnable afterChange) {
            this.target = target;
            this.remainingChanges = changes;
            this.afterChange = afterChange;
        }

        @Override
        public synchronized JsonNode send(String method, String path, @Nullable JsonNode body) {
            boolean isPreview = body != null && body.path("preview").asBoolean();
            if (method.equals("GET") || path.contains("/validate") || isPreview) {
                return target.send(method, path, body);
            } else if (remainingChanges == 0) {
                throw new ApiException(ApiException.NO_RESPONSE, MESSAGE);
            }
            remainingChanges--;
            JsonNode response = target.send(method, path, body);
            afterChange.run();
            return response;
        }
    }
}
