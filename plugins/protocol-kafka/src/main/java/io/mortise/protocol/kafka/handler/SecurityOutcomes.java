// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.spi.security.ScramMechanism;

import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Builds the audit log entries for changes to users, rules and quotas. They never include salts or
 * salted passwords. If an ACL request is denied, only its first ACL is recorded.
 */
final class SecurityOutcomes {
    private SecurityOutcomes() {}

    static List<AdminOutcome> of(CreateAclsRequestData asked, CreateAclsResponseData answer) {
        List<AdminOutcome> outcomes = new ArrayList<>();
        for (int i = 0; i < answer.results().size(); i++) {
            AclCreation it = asked.creations().get(i);
            Errors error = Errors.forCode(answer.results().get(i).errorCode());
            outcomes.add(
                    acl(
                            Acls.filter(
                                    it.resourceType(),
                                    it.resourceName(),
                                    it.resourcePatternType(),
                                    it.principal(),
                                    it.host(),
                                    it.operation(),
                                    it.permissionType()),
                            error));
            if (error == Errors.CLUSTER_AUTHORIZATION_FAILED) {
                break;
            }
        }
        return outcomes;
    }

    static List<AdminOutcome> of(DeleteAclsRequestData asked, DeleteAclsResponseData answer) {
        List<AdminOutcome> outcomes = new ArrayList<>();
        for (DeleteAclsFilterResult result : answer.filterResults()) {
            if (result.errorCode() == Errors.CLUSTER_AUTHORIZATION_FAILED.code()) {
                return List.of(
                        acl(
                                DeleteAclsHandler.filter(asked.filters().getFirst()),
                                Errors.CLUSTER_AUTHORIZATION_FAILED));
            }
            result.matchingAcls()
                    .forEach(
                            it ->
                                    outcomes.add(
                                            acl(
                                                    DeleteAclsResponse.aclBinding(it).toFilter(),
                                                    Errors.NONE)));
        }
        return outcomes;
    }

    private static AdminOutcome acl(AclBindingFilter acl, Errors error) {
        ResourcePatternFilter resource = acl.patternFilter();
        AccessControlEntryFilter entry = acl.entryFilter();
        return new AdminOutcome(
                "acl " + orAny(entry.principal()),
                error,
                Map.of(
                        "effect", entry.permissionType().name(),
                        "operation", entry.operation().name(),
                        "resource", resource.resourceType().name(),
                        "patternType", resource.patternType().name(),
                        "pattern", orAny(resource.name()),
                        "host", orAny(entry.host())));
    }

    private static String orAny(@Nullable String text) {
        return text == null ? "(any)" : text;
    }

    static List<AdminOutcome> of(
            AlterUserScramCredentialsRequestData asked,
            AlterUserScramCredentialsResponseData answer) {
        Map<String, Map<String, String>> details = new HashMap<>();
        asked.deletions().forEach(it -> note(details, it.name(), it.mechanism(), "deleted"));
        asked.upsertions()
                .forEach(
                        it ->
                                note(
                                        details,
                                        it.name(),
                                        it.mechanism(),
                                        it.iterations() + " iterations"));
        return answer.results().stream()
                .map(
                        it ->
                                new AdminOutcome(
                                        "user " + it.user(),
                                        Errors.forCode(it.errorCode()),
                                        details.getOrDefault(it.user(), Map.of())))
                .toList();
    }

    private static void note(
            Map<String, Map<String, String>> details, String user, byte code, String what) {
        ScramMechanism mechanism = ScramChange.mechanism(code);
        if (mechanism != null) {
            details.computeIfAbsent(user, _ -> new HashMap<>()).put(mechanism.saslName(), what);
        }
    }

    static List<AdminOutcome> of(
            AlterClientQuotasRequestData asked, AlterClientQuotasResponseData answer) {
        List<AdminOutcome> outcomes = new ArrayList<>();
        for (int i = 0; i < answer.entries().size() && !asked.validateOnly(); i++) {
            var entry = asked.entries().get(i);
            String entity =
                    entry.entity().stream()
                            .map(
                                    it ->
                                            it.entityType()
                                                    + "="
                                                    + Objects.requireNonNullElse(
                                                            it.entityName(), "(default)"))
                            .sorted()
                            .collect(Collectors.joining(" "));
            Map<String, String> values = new HashMap<>();
            entry.ops()
                    .forEach(it -> values.put(it.key(), it.remove() ? "removed" : "" + it.value()));
            outcomes.add(
                    new AdminOutcome(
                            "quota " + entity,
                            Errors.forCode(answer.entries().get(i).errorCode()),
                            values));
        }
        return outcomes;
    }
}
