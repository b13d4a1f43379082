// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.Identity;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessControl;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;

import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

import java.util.List;
import java.util.Set;

/**
 * Authorizes the administration of users and rules through the Kafka API. Kafka requires ALTER on
 * the cluster; additional checks prevent that permission from granting more than it does in Kafka.
 * Reads all rules, so it must not run on an event loop.
 */
record SecurityAdministration(AccessControl access) {
    private static final Set<ResourceType> GRANTED_BY_ACLS =
            Set.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTION);

    /** Returns {@link ApiError#NONE} if the client may perform the operation on the cluster. */
    static ApiError onCluster(Identity client, Operation operation) {
        if (Access.cluster(client, operation)) {
            return ApiError.NONE;
        }
        client.refused(operation, ResourceType.CLUSTER, Access.CLUSTER);
        return denied("the request needs " + operation + " on the cluster");
    }

    private static ApiError denied(String why) {
        return new ApiError(Errors.CLUSTER_AUTHORIZATION_FAILED, why);
    }

    /** Returns the rules of the client's tenant. */
    List<AccessRule> rules(Identity client) {
        return access.rules(client.principal().tenant());
    }

    /**
     * Returns {@link ApiError#NONE} if the client may list (DESCRIBE) or change (ALTER) users and
     * rules. A rule for {@code *} on the cluster is not enough, because {@code --resource all}
     * creates such rules for ordinary clients, and did so before these APIs were supported.
     */
    ApiError onUsersAndRules(Identity client, Operation operation) {
        ApiError error = onCluster(client, operation);
        if (error.isFailure()
                || (!client.principal().anonymous()
                        && client.may(operation, ResourceType.USER, "*"))
                || allowedByName(client, operation)
                || rules(client).isEmpty()) { // without rules, this check could never pass
            return error;
        }
        client.refused(operation, ResourceType.USER, "*");
        return denied(
                "the request needs an ACL that allows "
                        + operation
                        + " on "
                        + Access.CLUSTER
                        + " by that name; a rule for '*' on the cluster is not enough");
    }

    private boolean allowedByName(Identity client, Operation operation) {
        return access
                .matching(
                        client.principal(),
                        client.host(),
                        operation,
                        ResourceType.CLUSTER,
                        Access.CLUSTER)
                .stream()
                .anyMatch(
                        rule -> rule.effect() == AccessRule.Effect.ALLOW && isKafkasCluster(rule));
    }

    /** Returns {@link ApiError#NONE} unless the rule is one of a user who outranks the client. */
    ApiError onRule(Identity client, AccessRule rule) {
        return rule.isForGroup() || rule.principal().equals(AccessRule.USER + "*")
                ? ApiError.NONE
                : onUser(client, rule.principal().substring(AccessRule.USER.length()));
    }

    private ApiError onUser(Identity client, String user) {
        if (!access.isOutrankedBy(client.principal(), client.host(), user)) {
            return ApiError.NONE;
        }
        client.refused(Operation.ALTER, ResourceType.USER, user);
        return denied(
                "user '%s' has permissions that Kafka ACLs cannot grant, and that the client lacks"
                        .formatted(user));
    }

    /**
     * Returns {@link ApiError#NONE} if the client may set the user's password. That lets the client
     * act as the user, so it must not gain permissions that no ACL can grant, such as installing
     * plugins.
     *
     * @param rules from {@link #rulesForUsers}, because AMQP clients of the default tenant access
     *     other tenants with the same password
     */
    ApiError takeOver(Identity client, String user, List<AccessRule> rules) {
        ApiError higher = onUser(client, user);
        if (higher.isFailure()
                || user.equals(client.principal().name())
                || client.may(Operation.ALTER, ResourceType.USER, user)) {
            return higher;
        }
        for (AccessRule rule : rules) {
            if (allows(rule, user) && !withinReach(client, rule)) {
                client.refused(Operation.ALTER, ResourceType.USER, user);
                return denied(
                        "user '"
                                + user
                                + "' has permissions that Kafka ACLs cannot grant; changing the"
                                + " password needs 'alter' on that user (mortise acl add)");
            }
        }
        return ApiError.NONE;
    }

    /**
     * Returns {@link ApiError#NONE} if the user exists or the client may create a user of that
     * name. All tenants share the user names, so those that a tenant creates must end in
     * {@code @TENANT}.
     */
    ApiError onName(Identity client, String user) {
        TenantId tenant = client.principal().tenant();
        if (tenant.equals(TenantId.DEFAULT)
                || user.endsWith("@" + tenant)
                || access.users().find(tenant, user) != null) {
            return ApiError.NONE;
        }
        return new ApiError(
                Errors.UNACCEPTABLE_CREDENTIAL,
                "the name of a new user of tenant '%s' must end in '@%s'"
                        .formatted(tenant, tenant));
    }

    /** Returns the rules that can apply to the users of the client's tenant. */
    List<AccessRule> rulesForUsers(Identity client) {
        return client.principal().tenant().equals(TenantId.DEFAULT)
                ? access.rules()
                : rules(client);
    }

    /** Returns true if the client already has the rule's permission or could grant it to itself. */
    private static boolean withinReach(Identity client, AccessRule rule) {
        if (!rule.tenant().equals(client.principal().tenant())) {
            return false;
        } else if (GRANTED_BY_ACLS.contains(rule.resourceType()) || isKafkasCluster(rule)) {
            return true;
        }
        // Any other pattern than one fixed name is covered only by a rule for all names.
        boolean fixed =
                rule.patternType() == AccessRule.PatternType.LITERAL && !rule.refersToUserName();
        String name = fixed ? rule.pattern() : "*";
        return client.may(rule.operation(), rule.resourceType(), name);
    }

    /** Returns true if the rule allows the user something that it does not allow everyone. */
    private boolean allows(AccessRule rule, String user) {
        if (rule.effect() != AccessRule.Effect.ALLOW) {
            return false;
        } else if (rule.isForGroup()) {
            return access.groups(new Principal(rule.tenant(), user, false))
                    .contains(rule.principal().substring(AccessRule.GROUP.length()));
        }
        return rule.principal().equals(AccessRule.USER + user)
                || (rule.principal().equals(AccessRule.USER + "*") && rule.refersToUserName());
    }

    private static boolean isKafkasCluster(AccessRule rule) {
        return rule.resourceType() == ResourceType.CLUSTER && rule.pattern().equals(Access.CLUSTER);
    }
}
