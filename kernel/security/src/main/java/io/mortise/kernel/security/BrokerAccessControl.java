// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.config.RuleValidator;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessControl;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.UserStore;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Gives protocol plugins access to the users and rules. */
public record BrokerAccessControl(UserStore users, AccessRules stored, BrokerSecurity security)
        implements AccessControl {
    @Override
    public @Nullable String encode(byte[] password) {
        return security.encode(password);
    }

    @Override
    public List<AccessRule> rules(TenantId tenant) {
        return stored.all(tenant);
    }

    @Override
    public List<AccessRule> rules() {
        return stored.all();
    }

    @Override
    public List<String> groups(Principal user) {
        return security.memberships().groups(user);
    }

    @Override
    public List<AccessRule> matching(
            Principal principal, String host, Operation operation, ResourceType type, String name) {
        return stored.matching(principal, host, operation, type, name);
    }

    @Override
    public @Nullable String fault(AccessRule rule) {
        // Kafka's tools default to a literal, and a Kafka topic name cannot contain an asterisk.
        boolean typeChosen =
                rule.resourceType() != ResourceType.TOPIC
                        || rule.patternType() != AccessRule.PatternType.LITERAL;
        return RuleValidator.findFault(rule, typeChosen);
    }

    @Override
    public Set<TenantId> isolatedTenants() {
        return security.tenants().isolated();
    }

    @Override
    public boolean isIsolated(TenantId tenant) {
        return security.tenants().isIsolated(tenant);
    }

    @Override
    public @Nullable Principal enter(Principal client, String host, TenantId tenant) {
        return security.enter(client, host, tenant);
    }

    @Override
    public boolean isOutrankedBy(Principal client, String host, String user) {
        return security.authority(client, host).findHigherRight(client.tenant(), user) != null;
    }

    @Override
    public CompletionStage<Void> change(
            Collection<AccessRule> removed, Collection<AccessRule> added) {
        return stored.change(removed, added);
    }
}
