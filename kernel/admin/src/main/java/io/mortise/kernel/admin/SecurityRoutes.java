// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import static java.util.stream.Collectors.toSet;

import io.mortise.kernel.config.ClientResources;
import io.mortise.kernel.config.Role;
import io.mortise.kernel.config.RuleValidator;
import io.mortise.kernel.security.AccessRules;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.kernel.security.Roles;
import io.mortise.kernel.security.SecretComparison;
import io.mortise.kernel.security.UserChange;
import io.mortise.kernel.security.UsersFileWarnings;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Authenticator.GeneratedSecret;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.security.UserStore;
import io.mortise.spi.security.UserStore.StoredUser;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** {@code /users} and {@code /rules}. Stored credentials are never returned. */
public final class SecurityRoutes {
    private static final String SIGNING_SECRET = "signingSecret";
    private static final String GENERATE_SIGNING_SECRET = "generateSigningSecret";

    private static final int MAX_VALIDATED_RULES = 1_000;

    private final UserStore users;
    private final AccessRules rules;
    private final Roles roles;
    private final BrokerSecurity security;
    private final UsersFileWarnings warnings;

    private SecurityRoutes(
            UserStore users,
            AccessRules rules,
            BrokerSecurity security,
            UsersFileWarnings warnings) {
        this.users = users;
        this.rules = rules;
        this.roles = new Roles(rules);
        this.security = security;
        this.warnings = warnings;
    }

    /** Adds the routes. */
    public static void add(
            AdminRouter router,
            UserStore users,
            AccessRules rules,
            BrokerSecurity security,
            UsersFileWarnings warnings) {
        SecurityRoutes routes = new SecurityRoutes(users, rules, security, warnings);
        router.route("GET", "/users", Right.CHECKED_BY_HANDLER, routes::listUsers);
        router.route(
                "POST",
                "/users/validate",
                Right.CHECKED_BY_HANDLER,
                new UserValidation(users, security));
        router.route("PUT", "/users/{name}", Right.CHECKED_BY_HANDLER, routes::putUser);
        router.route(
                "DELETE",
                "/users/{name}",
                Right.to(Operation.DELETE, ResourceType.USER),
                routes::removeUser);
        router.route("GET", "/rules", Right.CHECKED_BY_HANDLER, routes::listRules);
        router.route(
                "GET", "/rules/check", Right.CHECKED_BY_HANDLER, new RuleCheck(rules, security));
        router.route("POST", "/rules", Right.CHECKED_BY_HANDLER, routes::addRule);
        router.route("POST", "/rules/validate", Right.CHECKED_BY_HANDLER, routes::validateRules);
        router.route("DELETE", "/rules/{id}", Right.CHECKED_BY_HANDLER, routes::removeRule);
    }

    private Object listUsers(AdminCall call) {
        Set<String> withRules =
                rules.all(call.tenant()).stream().map(SecurityRoutes::user).collect(toSet());
        return Map.of(
                "users",
                users.all(call.tenant()).stream()
                        .filter(
                                user ->
                                        call.allows(
                                                Operation.DESCRIBE, ResourceType.USER, user.name()))
                        .map(user -> row(user, withRules.contains(user.name())))
                        .toList(),
                "open",
                security.isOpen(),
                "authoritative",
                warnings.isAuthoritative());
    }

    private Map<String, @Nullable Object> row(StoredUser user, boolean hasRules) {
        Role role = hasRules ? roles.of(user.tenant(), user.name()) : null;
        Map<String, @Nullable Object> row = new LinkedHashMap<>();
        row.put("name", user.name());
        row.put("role", role == null ? null : role.text());
        StoredCredential credential = StoredCredential.parse(user.credential());
        if (SecretComparison.lacksPassword(credential)) {
            row.put("passwordless", true);
        }
        if (credential.signingSecret() != null) {
            row.put("signs", true);
            if (credential.withSigningSecret(null).equals(StoredCredential.NONE)) {
                row.put("signsOnly", true);
            }
        }
        List<String> groups =
                security.memberships().groups(new Principal(user.tenant(), user.name(), false));
        if (!groups.isEmpty()) {
            row.put("groups", groups);
        }
        return row;
    }

    /**
     * Creates or changes a user. {@code first} in the response is true if the broker had no user
     * and no rule before, and so allowed everything.
     */
    private Object putUser(AdminCall call) {
        AdminCall.Body body =
                call.body(
                        "password",
                        "credential",
                        "generate",
                        "role",
                        "groups",
                        SIGNING_SECRET,
                        GENERATE_SIGNING_SECRET);
        String name = call.variable("name");
        StoredUser user = users.find(call.tenant(), name);
        boolean known = user != null;
        call.require(known ? Operation.ALTER : Operation.CREATE, ResourceType.USER, name);
        var delegation = new Delegation(call, security);
        delegation.checkUser(call.tenant(), name);
        if (!known) {
            checkNewName(call, name);
        }
        if (body.has("credential")) {
            checkMayStoreCredential(call);
        }
        Map<String, Object> answer = new LinkedHashMap<>();
        answer.put("name", name);
        Role role = role(call, body, name, delegation);
        Set<String> groups = groups(call, body, name);
        if (groups != null) {
            delegation.checkGroups(call.tenant(), name, groups);
        }
        boolean open = security.isOpen();
        boolean signing = body.mentions(SIGNING_SECRET) || body.flag(GENERATE_SIGNING_SECRET);
        boolean password =
                !(signing || body.mentions("role") || groups != null)
                        || Stream.of("password", "credential", "generate").anyMatch(body::has);
        String secret = signing ? signingSecret(body, answer) : null;
        if (!known && !password && secret == null) {
            throw new RefusedException(
                    Reason.UNKNOWN_RESOURCE,
                    "there is no user '" + name + "'; a new one needs a password");
        }
        StoredCredential newer =
                password ? StoredCredential.parse(credential(body, user, answer)) : null;
        UserChange change = security.changeUser(call.tenant(), name);
        if (password || signing) {
            change.credential(
                    now -> {
                        StoredCredential next = now == null ? StoredCredential.NONE : now;
                        next = newer == null ? next : next.withPasswordOf(newer);
                        return signing ? next.withSigningSecret(secret) : next;
                    });
        }
        if (body.mentions("role")) {
            change.role(role);
        }
        if (groups != null) {
            change.groups(groups);
        }
        Role inherited = known || body.mentions("role") ? null : roles.of(call.tenant(), name);
        change.commit(delegation.administered()).toCompletableFuture().join();
        answer.put("first", open);
        if (inherited != null) {
            answer.put(
                    "warning",
                    "'%s' has the role %s by rules that existed before the user"
                            .formatted(name, inherited.text()));
        }
        return withWarning(answer, warnings.userChanged());
    }

    /** A credential sets the cost of its own check, and all tenants' logins share one queue. */
    static void checkMayStoreCredential(AdminCall call) {
        if (call.rights().isConfined()) {
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    "only a user of the tenant 'default' may store an encoded 'credential'; give a"
                            + " 'password' instead");
        }
    }

    /**
     * Confines a tenant's administrators to names that end in {@code @TENANT}. All tenants share
     * the user names, so any other name could be one that another tenant or a directory needs.
     */
    static void checkNewName(AdminCall call, String name) {
        String suffix = "@" + call.tenant();
        if (!name.endsWith(suffix)
                && !call.rights()
                        .allow(TenantId.DEFAULT, Operation.CREATE, ResourceType.USER, name)) {
            throw AdminCall.invalid(
                    "the name of a new user of tenant '%s' must end in '%s'"
                            .formatted(call.tenant(), suffix));
        }
    }

    private static Map<String, Object> withWarning(
            Map<String, Object> answer, @Nullable String warning) {
        if (warning != null) {
            answer.put("warning", warning);
        }
        return answer;
    }

    /** Returns the requested groups, or null if they stay as they are. */
    private @Nullable Set<String> groups(AdminCall call, AdminCall.Body body, String name) {
        if (!body.mentions("groups")) {
            return null;
        }
        call.require(Operation.ALTER, ResourceType.USER, name); // The same right as for any rule.
        return security.memberships().check(body.texts("groups"));
    }

    /**
     * Returns the requested role or null. Refuses if the caller may not assign it, or the user
     * cannot have it.
     */
    static @Nullable Role role(
            AdminCall call, AdminCall.Body body, String name, Delegation delegation) {
        if (body.mentions("role")) {
            call.require(
                    Operation.ALTER, ResourceType.USER, name); // The same right as for any rule.
        }
        if (!body.has("role")) {
            return null;
        }
        Role role = body.choice("role", Role.class, Role.READER);
        try {
            role.rules(call.tenant(), name);
        } catch (IllegalArgumentException e) {
            throw AdminCall.invalid(String.valueOf(e.getMessage()));
        }
        delegation.checkRole(call.tenant(), name, role);
        return role;
    }

    private String credential(
            AdminCall.Body body, @Nullable StoredUser user, Map<String, Object> answer) {
        String credential = body.optional("credential");
        String password = body.optional("password");
        boolean generate = body.flag("generate");
        if ((credential == null ? 0 : 1) + (password == null ? 0 : 1) + (generate ? 1 : 0) != 1) {
            throw AdminCall.invalid(
                    "give exactly one of 'password', 'credential' and 'generate': true");
        }
        if (credential != null) {
            return credential;
        }
        if (generate) {
            GeneratedSecret made = kept(security.generate());
            answer.put("secret", made.secret());
            return made.credential();
        }
        byte[] bytes = String.valueOf(password).getBytes(StandardCharsets.UTF_8);
        String encoded = kept(security.encode(bytes));
        if (user == null) {
            return encoded;
        }
        // A new salt would count as another password, and close the user's connections.
        StoredCredential stored = StoredCredential.parse(user.credential()).withSigningSecret(null);
        return security.differsOnlyInSalt(stored, StoredCredential.parse(encoded), bytes)
                ? stored.text()
                : encoded;
    }

    /** Returns the given or generated signing secret, or null to remove it. */
    private @Nullable String signingSecret(AdminCall.Body body, Map<String, Object> answer) {
        if (!body.flag(GENERATE_SIGNING_SECRET)) {
            return givenSigningSecret(body);
        } else if (body.mentions(SIGNING_SECRET)) {
            throw AdminCall.invalid("give 'signingSecret' or 'generateSigningSecret', not both");
        }
        String made = kept(security.generate()).secret();
        answer.put(SIGNING_SECRET, made);
        return made;
    }

    /** Returns the valid signing secret in a body, or null if it has none. */
    static @Nullable String givenSigningSecret(AdminCall.Body body) {
        try {
            return StoredCredential.NONE
                    .withSigningSecret(body.optional(SIGNING_SECRET))
                    .signingSecret();
        } catch (IllegalArgumentException e) {
            throw AdminCall.invalid(String.valueOf(e.getMessage()));
        }
    }

    private static <T> T kept(@Nullable T made) {
        if (made == null) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "no authenticator that stores passwords is running; start one, such as"
                            + " auth-builtin");
        }
        return made;
    }

    private Object removeUser(AdminCall call) {
        String name = call.variable("name");
        var delegation = new Delegation(call, security);
        delegation.checkUser(call.tenant(), name);
        UserChange change = security.changeUser(call.tenant(), name);
        change.remove(call.query("keepRules").flag("keepRules"));
        change.commit(delegation.administered()).toCompletableFuture().join();
        return withWarning(new LinkedHashMap<>(), warnings.userRemoved(call.tenant(), name));
    }

    private Object listRules(AdminCall call) {
        Map<String, Map<String, Role>> rolesByUser = new HashMap<>();
        return Map.of(
                "rules",
                rules.all(call.tenant()).stream()
                        .filter(
                                rule ->
                                        call.allows(
                                                Operation.DESCRIBE, ResourceType.USER, user(rule)))
                        .map(rule -> rowWithRole(rule, rolesByUser))
                        .toList());
    }

    /** Returns a rule's row, which names the role of its user that includes the rule, if any. */
    private Map<String, Object> rowWithRole(
            AccessRule rule, Map<String, Map<String, Role>> rolesByUser) {
        Map<String, Object> row = row(rule);
        Role role =
                rolesByUser
                        .computeIfAbsent(user(rule), user -> roles.byRule(rule.tenant(), user))
                        .get(rule.id());
        if (role != null) {
            row.put("role", role.text());
        }
        return row;
    }

    /** Returns the rules for which each item stands. Adding those that are new must be allowed. */
    private Object validateRules(AdminCall call) {
        call.tenant(); // An invalid tenant is an error of the request, and not of each rule.
        var delegation = new Delegation(call, security);
        return Validation.ofEach(
                ruleBodies(call),
                MAX_VALIDATED_RULES,
                (body, result) -> {
                    List<AccessRule> expanded = rules(call, body);
                    for (AccessRule rule : expanded) {
                        call.require(Operation.DESCRIBE, ResourceType.USER, user(rule));
                        if (rules.find(rule.id()) == null) {
                            call.require(Operation.ALTER, ResourceType.USER, user(rule));
                            delegation.checkRule(rule, true, rules);
                        }
                    }
                    result.put("rules", expanded.stream().map(SecurityRoutes::row).toList());
                });
    }

    /**
     * Returns the user of a rule. Adding or removing the rule requires the right to alter that
     * user. A rule for a group counts as one for all users.
     */
    private static String user(AccessRule rule) {
        return rule.isForGroup() ? "*" : rule.principal().substring(AccessRule.USER.length());
    }

    /**
     * Adds rules. {@code first} in the response is true if the broker had no user and no rule
     * before, and so allowed everything.
     */
    private Object addRule(AdminCall call) {
        List<AccessRule> added = rules(call);
        var delegation = new Delegation(call, security);
        for (AccessRule rule : added) {
            call.require(Operation.ALTER, ResourceType.USER, user(rule));
            delegation.checkRule(rule, true, rules);
        }
        boolean open = security.isOpen();
        rules.change(List.of(), added).toCompletableFuture().join();
        Map<String, Object> answer = new LinkedHashMap<>();
        if (added.size() == 1) {
            answer.putAll(row(added.getFirst()));
        } else {
            answer.put("rules", added.stream().map(SecurityRoutes::row).toList());
        }
        answer.put("first", open);
        return withWarning(answer, warnings.rulesAdded(added));
    }

    /** Parses one rule or a list of rules. */
    private static List<AccessRule> rules(AdminCall call) {
        return ruleBodies(call).stream()
                .flatMap(body -> rules(call, body).stream())
                .distinct()
                .toList();
    }

    private static List<AdminCall.Body> ruleBodies(AdminCall call) {
        return call.bodies(
                "effect", "principal", "host", "resource", "patternType", "pattern", "operation");
    }

    /** Returns one rule, or for the resource {@code all} one for each type that clients use. */
    private static List<AccessRule> rules(AdminCall call, AdminCall.Body body) {
        if (ClientResources.isAll(body.optional("resource"))) {
            return ClientResources.typesFor(effect(body), body.text("pattern")).stream()
                    .map(type -> rule(call, body, type))
                    .toList();
        }
        return List.of(
                rule(call, body, body.choice("resource", ResourceType.class, ResourceType.TOPIC)));
    }

    private static AccessRule.Effect effect(AdminCall.Body body) {
        return body.choice("effect", AccessRule.Effect.class, AccessRule.Effect.ALLOW);
    }

    private static AccessRule rule(AdminCall call, AdminCall.Body body, ResourceType resource) {
        String host = body.optional("host");
        String pattern = body.text("pattern");
        AccessRule rule;
        try {
            rule =
                    AccessRule.of(
                            call.tenant(),
                            effect(body),
                            body.text("principal"),
                            host == null ? "*" : host,
                            resource,
                            body.choice(
                                    "patternType",
                                    PatternType.class,
                                    PatternType.of(resource, pattern)),
                            pattern,
                            body.choice("operation", Operation.class, Operation.ALL));
        } catch (IllegalArgumentException e) {
            throw AdminCall.invalid(String.valueOf(e.getMessage()));
        }
        String fault = RuleValidator.findFault(rule, body.has("patternType"));
        if (fault != null) {
            throw AdminCall.invalid(fault);
        }
        return rule;
    }

    private Object removeRule(AdminCall call) {
        String id = call.variable("id");
        AccessRule rule = rules.find(id);
        // An id is the hash of a rule, so a tenant must not learn that another tenant has it.
        if (rule == null || (call.rights().isConfined() && !rule.tenant().equals(call.tenant()))) {
            throw new RefusedException(Reason.UNKNOWN_RESOURCE, "there is no rule '" + id + "'");
        }
        call.rights().require(rule.tenant(), Operation.ALTER, ResourceType.USER, user(rule));
        call.refuseOtherTenant(rule.tenant(), "rule '" + id + "'");
        var delegation = new Delegation(call, security);
        delegation.checkRule(rule, false, rules);
        rules.remove(id, delegation.administered()).toCompletableFuture().join();
        return withWarning(new LinkedHashMap<>(), warnings.ruleRemoved(id));
    }

    static Map<String, Object> row(AccessRule rule) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("id", rule.id());
        row.put("effect", rule.effect().name());
        row.put("principal", rule.principal());
        row.put("host", rule.host());
        row.put("resource", rule.resourceType().name());
        row.put("patternType", rule.patternType().name());
        row.put("pattern", rule.pattern());
        row.put("operation", rule.operation().name());
        return row;
    }
}
