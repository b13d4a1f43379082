// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Converts between Kafka ACLs and the kernel's access rules, one rule per ACL. Kafka's tools can
 * neither see nor delete a rule that cannot be expressed as an ACL.
 */
final class Acls {
    /** The maximum number of creations or filters in one request, as in Kafka. */
    static final int MAX_PER_REQUEST = 10_000;

    private static final Map<org.apache.kafka.common.resource.ResourceType, ResourceType> TYPES =
            Map.of(
                    org.apache.kafka.common.resource.ResourceType.TOPIC, ResourceType.TOPIC,
                    org.apache.kafka.common.resource.ResourceType.GROUP, ResourceType.GROUP,
                    org.apache.kafka.common.resource.ResourceType.TRANSACTIONAL_ID,
                            ResourceType.TRANSACTION,
                    org.apache.kafka.common.resource.ResourceType.CLUSTER, ResourceType.CLUSTER);

    private static final Set<AclOperation> WITHOUT_EFFECT =
            Set.of(
                    AclOperation.CREATE_TOKENS,
                    AclOperation.DESCRIBE_TOKENS,
                    AclOperation.TWO_PHASE_COMMIT);

    private Acls() {}

    /**
     * Converts an ACL to an access rule.
     *
     * @throws IllegalArgumentException if the ACL is invalid or unsupported
     */
    static AccessRule rule(TenantId tenant, AclCreation creation) {
        AclBinding acl = CreateAclsRequest.aclBinding(creation);
        if (acl.isUnknown()) {
            throw new IllegalArgumentException("the ACL has an unknown type or operation");
        }
        ResourcePattern resource = acl.pattern();
        AccessControlEntry entry = acl.entry();
        ResourceType type = TYPES.get(resource.resourceType());
        if (type == null || WITHOUT_EFFECT.contains(entry.operation())) {
            throw new IllegalArgumentException(
                    entry.operation()
                            + " on "
                            + resource.resourceType()
                            + " would have no effect: delegation tokens and two-phase commit are"
                            + " not supported");
        } else if (type == ResourceType.CLUSTER && !resource.name().equals(Access.CLUSTER)) {
            throw new IllegalArgumentException("the only cluster resource is " + Access.CLUSTER);
        }
        return AccessRule.of(
                tenant,
                AccessRule.Effect.valueOf(entry.permissionType().name()),
                entry.principal(),
                entry.host(),
                type,
                resource.patternType() == PatternType.PREFIXED
                        ? AccessRule.PatternType.PREFIX
                        : AccessRule.PatternType.LITERAL,
                resource.name(),
                Operation.valueOf(entry.operation().name()));
    }

    /** Returns the rules that can be expressed as ACLs, each mapped to its ACL. */
    static Map<AccessRule, AclBinding> of(List<AccessRule> rules) {
        Map<AccessRule, AclBinding> acls = new LinkedHashMap<>();
        for (AccessRule rule : rules) {
            TYPES.forEach(
                    (theirs, ours) -> {
                        if (ours == rule.resourceType() && isExpressibleAsAcl(rule)) {
                            acls.put(rule, acl(theirs, rule));
                        }
                    });
        }
        return acls;
    }

    private static boolean isExpressibleAsAcl(AccessRule rule) {
        String pattern = rule.pattern();
        boolean cluster = rule.resourceType() == ResourceType.CLUSTER;
        return rule.operation() != Operation.CONFIGURE
                && switch (rule.patternType()) {
                    case LITERAL ->
                            !cluster || pattern.equals("*") || pattern.equals(Access.CLUSTER);
                    case PREFIX -> !cluster || Access.CLUSTER.startsWith(pattern);
                    case FILTER, REGEX -> false;
                };
    }

    private static AclBinding acl(
            org.apache.kafka.common.resource.ResourceType type, AccessRule rule) {
        boolean prefix = rule.patternType() == AccessRule.PatternType.PREFIX;
        return new AclBinding(
                new ResourcePattern(
                        type, rule.pattern(), prefix ? PatternType.PREFIXED : PatternType.LITERAL),
                new AccessControlEntry(
                        rule.principal(),
                        rule.host(),
                        AclOperation.valueOf(rule.operation().name()),
                        AclPermissionType.valueOf(rule.effect().name())));
    }

    /** Creates a filter from the fields of a request. A null string matches everything. */
    static AclBindingFilter filter(
            byte resourceType,
            @Nullable String name,
            byte patternType,
            @Nullable String principal,
            @Nullable String host,
            byte operation,
            byte permission) {
        return new AclBindingFilter(
                new ResourcePatternFilter(
                        org.apache.kafka.common.resource.ResourceType.fromCode(resourceType),
                        name,
                        PatternType.fromCode(patternType)),
                new AccessControlEntryFilter(
                        principal,
                        host,
                        AclOperation.fromCode(operation),
                        AclPermissionType.fromCode(permission)));
    }

    /** Returns the error for an invalid filter, or {@link ApiError#NONE}. */
    static ApiError fault(AclBindingFilter filter) {
        return filter.isUnknown()
                ? new ApiError(
                        Errors.INVALID_REQUEST, "the ACL filter has an unknown type or operation")
                : ApiError.NONE;
    }

    /** Returns the error for too many creations or filters, or {@link ApiError#NONE}. */
    static ApiError fault(int count) {
        return count > MAX_PER_REQUEST
                ? new ApiError(
                        Errors.POLICY_VIOLATION,
                        "a request may name at most " + MAX_PER_REQUEST + " ACLs")
                : ApiError.NONE;
    }
}
