// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Users, with their roles and groups. A secret that a user's entry omits stays as it is. */
final class UserKind implements Kind {
    static final UserKind INSTANCE = new UserKind();

    /** The credential that no password matches: an algorithm without a hash. */
    private static final String NO_PASSWORD = "rabbit_password_hashing_sha256$";

    private static final List<Field> FIELDS =
            List.of(
                    Field.required("name", "The user's name, which is unique in the broker."),
                    Field.optional(
                            "password",
                            Field.Type.SECRET,
                            "A reference such as ${env:NAME}, or the password itself."),
                    Field.optional(
                            "credential",
                            Field.Type.SECRET,
                            "An encoded password, in place of 'password'."),
                    Field.optional(
                            "signingSecret",
                            Field.Type.SECRET,
                            "The secret with which RocketMQ clients sign requests."),
                    Field.choice(
                            "role",
                            "A ready set of rules. Default: none.",
                            "reader",
                            "operator",
                            "administrator"),
                    Field.optional("groups", Field.Type.TEXTS, "All groups of the user."));

    private UserKind() {}

    @Override
    public String name() {
        return "user";
    }

    @Override
    public List<Field> fields() {
        return FIELDS;
    }

    @Override
    public String uniqueKey(String tenant, Resource resource) {
        return resource.name();
    }

    @Override
    public void plan(Planner planner) {
        AccessState access = AccessState.of(planner);
        access.declaredUsers().forEach(user -> put(planner, access, user));
        for (String name : planner.surplus(this, access.storedUsers().keySet())) {
            if (planner.caller().is(name)) {
                planner.warn(
                        "user '" + name + "' is not declared, but stays because it is the caller");
            } else {
                delete(planner, access, name);
            }
        }
    }

    /** Sends only what differs, because a new password closes the user's connections. */
    private void put(Planner planner, AccessState access, Planner.Validated user) {
        String name = user.resource().name();
        JsonNode stored = access.storedUsers().get(name);
        JsonNode current = stored == null ? JsonNodeFactory.instance.objectNode() : stored;
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        List<String> details = new ArrayList<>();
        for (JsonNode secret : user.result().path("changedSecrets")) {
            body.set(secret.asText(), user.body().get(secret.asText()));
            details.add(secret.asText());
        }
        if (user.result().has("warning")) {
            planner.warn(user.result().path("warning").asText());
        }
        if (roleDiffers(access, user)) {
            body.set("role", user.body().get("role"));
            details.add(
                    detail(
                            "role",
                            stored,
                            current.path("role").asText("none"),
                            user.body().path("role").asText("none")));
        }
        Set<String> groupsBefore = texts(current.path("groups"));
        Set<String> groups = texts(user.body().path("groups"));
        if (!groups.equals(groupsBefore)) {
            groups.forEach(body.putArray("groups")::add);
            details.add(detail("groups", stored, groupsBefore, groups));
        }
        boolean isCaller = planner.caller().is(name);
        if (isCaller && body.has("role") && current.path("role").asText().equals("administrator")) {
            planner.refuse(
                    user.resource(),
                    "role",
                    "the caller would lose its role 'administrator': declare it, or apply as"
                            + " another user");
        } else if (isCaller && !groups.containsAll(groupsBefore)) {
            planner.refuse(
                    user.resource(),
                    "groups",
                    "the caller would leave one of "
                            + groupsBefore
                            + ": declare them, or apply as another user");
        } else if (!body.isEmpty()) {
            Change change =
                    planner.change(
                            stored == null ? Change.Action.CREATE : Change.Action.UPDATE,
                            this,
                            name,
                            details);
            if (!isCaller) {
                boolean changesSecret = !user.result().path("changedSecrets").isEmpty();
                access.order()
                        .add(
                                new RuleOrder.UserChange(
                                        name,
                                        change.action(),
                                        changesSecret,
                                        groupsBefore,
                                        groups));
            }
            access.add(
                    new Step(
                            isCaller ? Stage.CALLER : Stage.USERS,
                            List.of(change),
                            () -> send(planner.api(), access, name, body)));
        }
    }

    private static String detail(
            String field, @Nullable JsonNode stored, Object before, Object after) {
        return field + ": " + (stored == null ? "" : before + " -> ") + after;
    }

    private static Set<String> texts(JsonNode list) {
        return list.valueStream()
                .map(JsonNode::asText)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Compares rules and not names, because declared rules may add up to a role. */
    private static boolean roleDiffers(AccessState access, Planner.Validated user) {
        Set<String> wanted = AccessState.declaredRoleRules(user);
        return !wanted.stream().allMatch(access::isStored)
                || !access.roleRules(user.resource().name()).stream()
                        .allMatch(
                                it ->
                                        wanted.contains(it.id())
                                                || access.declaredRules().containsKey(it.id()));
    }

    /**
     * A new role removes the rules of the old one, so those that are also declared are added again.
     */
    private static void send(TenantApi api, AccessState access, String name, ObjectNode body) {
        api.send("PUT", TenantApi.path("users", name), body);
        if (body.has("role")) {
            ArrayNode rules = JsonNodeFactory.instance.arrayNode();
            access.declaredRules().values().stream()
                    .filter(it -> it.principal().equals(StoredRule.USER + name))
                    .forEach(it -> rules.add(it.toJson()));
            if (!rules.isEmpty()) {
                api.send("POST", "/rules", rules);
            }
        }
    }

    /** The user's rules go with it, unless the manifest declares some. Its role always goes. */
    private void delete(Planner planner, AccessState access, String name) {
        Set<String> groups =
                texts(Objects.requireNonNull(access.storedUsers().get(name)).path("groups"));
        access.order()
                .add(new RuleOrder.UserChange(name, Change.Action.DELETE, false, groups, Set.of()));
        boolean keepsRules =
                access.declaredRules().values().stream()
                        .anyMatch(it -> it.principal().equals(StoredRule.USER + name));
        Runnable requests =
                () -> {
                    if (keepsRules && !access.roleRules(name).isEmpty()) {
                        send(
                                planner.api(),
                                access,
                                name,
                                JsonNodeFactory.instance.objectNode().putNull("role"));
                    }
                    String path = TenantApi.path("users", name);
                    planner.api()
                            .send("DELETE", keepsRules ? path + "?keepRules=true" : path, null);
                };
        access.add(
                new Step(
                        Stage.DELETE_USERS,
                        List.of(planner.change(Change.Action.DELETE, this, name, List.of())),
                        requests));
    }

    @Override
    public List<ObjectNode> export(TenantApi api, String prefix) {
        Map<String, JsonNode> stored = api.list("users", "name");
        var passwords = new SecretNames("PASSWORD", stored.keySet());
        var signingSecrets = new SecretNames("SIGNING_SECRET", stored.keySet());
        stored.keySet().removeIf(name -> !name.startsWith(prefix));
        List<ObjectNode> users = new ArrayList<>();
        stored.forEach(
                (name, row) -> {
                    ObjectNode user = JsonNodeFactory.instance.objectNode().put("name", name);
                    if (!row.path("signsOnly").asBoolean()) {
                        if (row.path("passwordless").asBoolean()) {
                            user.put("credential", NO_PASSWORD);
                        } else {
                            user.put("password", passwords.reference(name));
                        }
                    }
                    if (row.path("signs").asBoolean()) {
                        user.put("signingSecret", signingSecrets.reference(name));
                    }
                    Stream.of("role", "groups")
                            .filter(row::hasNonNull)
                            .forEach(it -> user.set(it, row.get(it)));
                    users.add(user);
                });
        return users;
    }
}
