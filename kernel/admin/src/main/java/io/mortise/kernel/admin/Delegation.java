// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.config.Role;
import io.mortise.kernel.security.AccessRules;
import io.mortise.kernel.security.Authority;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Limits what the right to alter a user allows. Only an administrator gives rights that it lacks,
 * and no caller changes a user who administers more than it does. Each check throws a {@link
 * RefusedException}. Valid for one request.
 */
final class Delegation {
    private final BrokerSecurity security;
    private final Principal caller;
    private final Authority authority;

    Delegation(AdminCall call, BrokerSecurity security) {
        this.security = security;
        this.caller = call.rights().caller().principal();
        this.authority = security.authority(caller, call.rights().host());
    }

    /**
     * Returns the tenant whose last administrator the caller must not remove, or null for the
     * owner, who needs none.
     */
    @Nullable TenantId administered() {
        return caller.isBroker() ? null : caller.tenant();
    }

    /** Checks creating, changing or removing a user. */
    void checkUser(TenantId tenant, String name) {
        refuseIfHigher("user '" + name + "'", authority.findHigherRight(tenant, name));
    }

    void checkRole(TenantId tenant, String name, Role role) {
        role.rules(tenant, name).forEach(this::requireHeld);
    }

    /**
     * Checks the grants of the groups that a user joins, and the denials of those that it leaves.
     */
    void checkGroups(TenantId tenant, String name, Set<String> groups) {
        List<String> before = security.memberships().groups(new Principal(tenant, name, false));
        groups.stream()
                .filter(it -> !before.contains(it))
                .forEach(it -> requireHeld(tenant, it, Effect.ALLOW));
        before.stream()
                .filter(it -> !groups.contains(it))
                .forEach(it -> requireHeld(tenant, it, Effect.DENY));
    }

    private void requireHeld(TenantId tenant, String group, Effect effect) {
        authority.rulesOfGroup(tenant, group).stream()
                .filter(it -> it.effect() == effect)
                .forEach(this::requireHeld);
    }

    /** Checks adding or removing a rule. */
    void checkRule(AccessRule rule, boolean added, AccessRules rules) {
        if (authority.administers(rule.tenant())) {
            return;
        }
        boolean widens = added == (rule.effect() == Effect.ALLOW);
        if (widens) {
            requireHeld(rule);
        }
        if (!rule.isForGroup() && !rule.principal().equals(AccessRule.USER + "*")) {
            checkUser(rule.tenant(), rule.principal().substring(AccessRule.USER.length()));
        } else if (!widens) {
            // A denial for several users can also bind the administrators.
            List<AccessRule> affected = added ? rules.all(rule.tenant()) : List.of(rule);
            refuseIfHigher(
                    "a user to whom the rule can apply",
                    authority.findHigherRight(affected.stream()));
        }
    }

    private void requireHeld(AccessRule rule) {
        if (!authority.holds(rule)) {
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    "user '%s' lacks the right %s, so only an administrator can give it"
                            .formatted(caller.name(), describe(rule)));
        }
    }

    private void refuseIfHigher(String user, @Nullable AccessRule right) {
        if (right != null) {
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    "user '%s' cannot change %s, who has a higher right: %s"
                            .formatted(caller.name(), user, describe(right)));
        }
    }

    private static String describe(AccessRule rule) {
        return "'%s' on the %s '%s'"
                .formatted(
                        rule.operation().name().toLowerCase(Locale.ROOT),
                        rule.resourceType().name().toLowerCase(Locale.ROOT),
                        rule.pattern());
    }
}
