// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import io.mortise.spi.connector.LinkConnector.Rule;
import io.mortise.spi.connector.LinkConnector.SourceAccess;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;

/** Translates the ACLs of a remote cluster, and names what cannot be carried. Methods block. */
final class RemoteAccess {
    private static final Map<ResourceType, String> RESOURCES =
            Map.of(
                    ResourceType.TOPIC, "topic",
                    ResourceType.GROUP, "group",
                    ResourceType.TRANSACTIONAL_ID, "transaction",
                    ResourceType.CLUSTER, "cluster");
    private static final Map<PatternType, String> PATTERN_TYPES =
            Map.of(PatternType.LITERAL, "literal", PatternType.PREFIXED, "prefix");
    private static final Set<AclOperation> OPERATIONS =
            Collections.unmodifiableSet(
                    EnumSet.range(AclOperation.ALL, AclOperation.IDEMPOTENT_WRITE));

    private final Admin admin;
    private final List<Rule> rules = new ArrayList<>();
    private final List<String> omissions = new ArrayList<>();

    private RemoteAccess(Admin admin) {
        this.admin = admin;
    }

    static SourceAccess read(Admin admin) throws ExecutionException, InterruptedException {
        var access = new RemoteAccess(admin);
        access.readAcls();
        access.readOmissions();
        return new SourceAccess(access.rules, access.omissions);
    }

    private void readAcls() throws ExecutionException, InterruptedException {
        try {
            admin.describeAcls(AclBindingFilter.ANY).values().get().stream()
                    .sorted(Comparator.comparing(AclBinding::toString))
                    .forEach(this::translate);
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof SecurityDisabledException)) {
                throw e;
            }
            omissions.add("The source has no authorizer, and so no ACLs");
        }
    }

    /** Kafka ignores a principal such as {@code Group:NAME}, which would have an effect here. */
    private void translate(AclBinding acl) {
        String resource = RESOURCES.get(acl.pattern().resourceType());
        String patternType = PATTERN_TYPES.get(acl.pattern().patternType());
        if (resource == null
                || patternType == null
                || !OPERATIONS.contains(acl.entry().operation())
                || !acl.entry().principal().startsWith("User:")) {
            omissions.add("This ACL has no equivalent: " + acl);
            return;
        }
        rules.add(
                new Rule(
                        acl.entry().permissionType() == AclPermissionType.ALLOW ? "allow" : "deny",
                        acl.entry().principal(),
                        acl.entry().host(),
                        resource,
                        patternType,
                        acl.pattern().name(),
                        acl.entry().operation().name().toLowerCase(Locale.ROOT)));
    }

    private void readOmissions() throws InterruptedException {
        omit(
                "SCRAM users, whose passwords Kafka does not reveal",
                admin.describeUserScramCredentials().users());
        omit(
                "Quotas",
                admin.describeClientQuotas(ClientQuotaFilter.all())
                        .entities()
                        .thenApply(RemoteAccess::describe));
        omit(
                "Share groups",
                admin.listGroups()
                        .all()
                        .thenApply(
                                all ->
                                        all.stream()
                                                .filter(RemoteGroups::isShareGroup)
                                                .map(GroupListing::groupId)
                                                .toList()));
    }

    private static List<String> describe(Map<ClientQuotaEntity, Map<String, Double>> quotas) {
        return quotas.entrySet().stream()
                .map(it -> it.getKey().entries() + " " + it.getValue())
                .toList();
    }

    private void omit(String what, KafkaFuture<List<String>> names) throws InterruptedException {
        try {
            if (!names.get().isEmpty()) {
                omissions.add(what + ": " + String.join(", ", new TreeSet<>(names.get())));
            }
        } catch (ExecutionException e) {
            omissions.add(what + ": unknown; " + Cluster.explain(e).getMessage());
        }
    }
}
