// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.security.AccessRules;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * {@code /rules/check}: reports whether a user may perform an operation, and which rules decide it.
 */
record RuleCheck(AccessRules rules, BrokerSecurity security) implements AdminHandler {
    @Override
    public Object handle(AdminCall call) {
        AdminCall.Query query = call.query("user", "operation", "resource", "name", "host");
        boolean anonymous = query.text("user").isEmpty();
        String user = anonymous ? Principal.ANONYMOUS.name() : query.text("user");
        call.require(Operation.DESCRIBE, ResourceType.USER, user);
        Operation operation =
                choice(
                        query,
                        "operation",
                        Stream.of(Operation.values()).filter(it -> it != Operation.ALL).toList());
        ResourceType type =
                query.has("resource")
                        ? choice(query, "resource", List.of(ResourceType.values()))
                        : ResourceType.TOPIC;
        String name = query.text("name");
        if (name.isEmpty()) {
            throw AdminCall.invalid("'name' is missing");
        }
        String host = query.text("host").isEmpty() ? "127.0.0.1" : query.text("host");
        if (anonymous && !security.letsAnonymousIn()) {
            return answer(false, "clients without credentials are not let in", List.of());
        }
        var principal = new Principal(call.tenant(), user, anonymous);
        boolean allowed = security.allowed(principal, host, operation, type, name);
        List<AccessRule> matching = rules.matching(principal, host, operation, type, name);
        if (!allowed
                && operation == Operation.READ
                && type == ResourceType.TOPIC
                && matching.stream().noneMatch(it -> it.effect() == Effect.DENY)
                && security.withholdsCopies(principal, host, name)) {
            return answer(
                    false,
                    "it may hold copies of a denied topic, queue or exchange, and no rule allows it"
                            + " by name",
                    List.of());
        }
        if (operation == Operation.WRITE
                && type == ResourceType.TOPIC
                && matching.stream().noneMatch(it -> it.effect() == Effect.DENY)
                && security.deniesDestination(principal, host, name)) {
            return answer(false, "its messages can reach a denied queue or exchange", List.of());
        }
        return explained(allowed, matching);
    }

    private Object explained(boolean allowed, List<AccessRule> matching) {
        Effect effect = allowed ? Effect.ALLOW : Effect.DENY;
        List<AccessRule> deciding = matching.stream().filter(it -> it.effect() == effect).toList();
        String reason;
        if (security.isOpen()) {
            reason = "there is no user and no rule yet, so every client may do everything";
        } else if (!deciding.isEmpty()) {
            reason = allowed ? "a rule allows it, and none denies it" : "a rule denies it";
        } else {
            reason = matching.isEmpty() ? "no rule allows it" : "the user was removed";
        }
        return answer(allowed, reason, deciding);
    }

    private static Object answer(boolean allowed, String reason, List<AccessRule> deciding) {
        return Map.of(
                "allowed",
                allowed,
                "reason",
                reason,
                "rules",
                deciding.stream().map(SecurityRoutes::row).toList());
    }

    private static <E extends Enum<E>> E choice(
            AdminCall.Query query, String parameter, List<E> values) {
        String text = query.text(parameter);
        for (E value : values) {
            if (value.name().equalsIgnoreCase(text)) {
                return value;
            }
        }
        throw AdminCall.invalid(
                "'%s': value '%s' is not allowed; allowed: %s"
                        .formatted(parameter, text, values.toString().toLowerCase(Locale.ROOT)));
    }
}
