// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.Identity;
import io.mortise.spi.security.AccessControl;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

import java.util.List;
import java.util.Set;

/**
 * Who may administer users and rules through Kafka. Kafka asks for ALTER on the cluster; two more
 * conditions keep that from reaching further than it does there. Reads all rules: on no event loop.
 */
record SecurityAdministration(AccessControl access) {
    private static final Set<ResourceType> GRANTED_BY_ACLS =
            Set.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTION);

    /** {@link ApiError#NONE} if the client may do that on the cluster. */
    static ApiError onCluster(Identity client, Operation operation) {
        if (Access.cluster(client, operation)) {
            return ApiError.NONE;
        }
        client.refused(operation, ResourceType.CLUSTER, Access.CLUSTER);
        return denied("this needs " + operation + " on the cluster");
    }

    private static ApiError denied(String why) {
        return new ApiError(Errors.CLUSTER_AUTHORIZATION_FAILED, why);
    }

    /** Of the client's tenant. */
    List<AccessRule> rules(Identity client) {
        return access.rules(client.principal().tenant());
    }

    /**
     * {@link ApiError#NONE} if the client may list users and rules (DESCRIBE) or change them
     * (ALTER). A rule for {@code *} on the cluster is not enough: {@code --resource all} makes one
     * for clients that are no administrators, and did so before these APIs were served.
     */
    ApiError onUsersAndRules(Identity client, Operation operation) {
        ApiError error = onCluster(client, operation);
        if (error.isFailure()
                || (!client.principal().anonymous()
                        && client.may(operation, ResourceType.USER, "*"))
                || allowedByName(client, operation)
                || rules(client).isEmpty()) { // everything is allowed, or nothing would be
            return error;
        }
        client.refused(operation, ResourceType.USER, "*");
        return denied(
                "this needs an ACL that allows "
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

    /**
     * {@link ApiError#NONE} if the client may also set that user's password, and so become that
     * user: it must not gain rights which no ACL can give, such as installing plugins.
     *
     * @param rules of all tenants: AMQP clients enter other tenants with the same password
     */
    static ApiError takeOver(Identity client, String user, List<AccessRule> rules) {
        if (user.equals(client.principal().name())
                || client.may(Operation.ALTER, ResourceType.USER, user)) {
            return ApiError.NONE;
        }
        for (AccessRule rule : rules) {
            if (allows(rule, user) && !withinReach(client, rule)) {
                client.refused(Operation.ALTER, ResourceType.USER, user);
                return denied(
                        "user '"
                                + user
                                + "' has rights beyond Kafka's: this needs 'alter' on that user"
                                + " (mortise acl add)");
            }
        }
        return ApiError.NONE;
    }

    /** Whether the client could give itself what the rule allows, or has it. */
    private static boolean withinReach(Identity client, AccessRule rule) {
        if (!rule.tenant().equals(client.principal().tenant())) {
            return false;
        } else if (GRANTED_BY_ACLS.contains(rule.resourceType()) || isKafkasCluster(rule)) {
            return true;
        }
        // A pattern that is no single name is covered only by a rule for every name.
        String name = rule.patternType() == AccessRule.PatternType.LITERAL ? rule.pattern() : "*";
        return client.may(rule.operation(), rule.resourceType(), name);
    }

    private static boolean allows(AccessRule rule, String user) {
        return rule.effect() == AccessRule.Effect.ALLOW
                && rule.principal().equals(AccessRule.USER + user);
    }

    private static boolean isKafkasCluster(AccessRule rule) {
        return rule.resourceType() == ResourceType.CLUSTER && rule.pattern().equals(Access.CLUSTER);
    }
}
