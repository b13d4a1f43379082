// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.resources;

import com.fasterxml.jackson.databind.JsonNode;

import io.fabric8.kubernetes.api.model.ObjectMeta;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Compares a spec with the scope that the resource's status records, and suspends pruning that
 * would reach further until a user confirms it. The spec alone cannot show such a mistake, because
 * Kubernetes drops a field that a template has left without a value.
 *
 * <p>A confirmation must quote a code from the status. The code is the resource's version at the
 * time when the confirmation was first needed, and is replaced with each new spec. An annotation
 * that stays on the resource, or in git, therefore confirms nothing else.
 *
 * @param scope what the status must record after the pass
 */
record ScopeCheck(Hold hold, Scope scope) {
    static final String ANNOTATION = "mortise.io/confirm-scope";

    private static final int MAX_OVERLAPS = 10;

    /** The reason why changes are suspended until the user confirms the scope. */
    enum Hold {
        NONE,
        /** The tenant differs. Nothing is applied, because its rules would grant access there. */
        OTHER_TENANT,
        /** The cluster or the URL differs. Nothing is deleted. */
        OTHER_BROKER,
        /** The prefix covers names that the recorded one does not. Nothing is deleted. */
        OTHER_PREFIX,
        /**
         * A conflict about pruning has ended, perhaps because the other resource was deleted.
         * Nothing is deleted. The hold also ends when there is nothing to delete.
         */
        FORMER_OVERLAP
    }

    /**
     * Checks a well-formed resource.
     *
     * @param overlaps the resources that now declare something which this one would prune
     */
    static ScopeCheck of(MortiseResources resource, List<String> overlaps) {
        JsonNode spec = resource.getSpec();
        String broker = broker(resource);
        String tenant = ResourcesSpec.tenant(spec);
        String prefix = spec.path("prefix").asText();
        Scope recorded = resource.scope();
        if (recorded == null) {
            return new ScopeCheck(
                    Hold.NONE, new Scope(broker, tenant, prefix, union(List.of(), overlaps), null));
        }
        String recordedBroker = Objects.requireNonNullElse(recorded.broker(), broker);
        boolean prunes = ResourcesSpec.prunes(spec);
        Hold hold;
        if (!tenant.equals(recorded.tenant()) && (prunes || !spec.has("tenant"))) {
            hold = Hold.OTHER_TENANT;
        } else if (prunes && !broker.equals(recordedBroker)) {
            hold = Hold.OTHER_BROKER;
        } else if (prunes && !prefix.startsWith(recorded.prefix())) {
            hold = Hold.OTHER_PREFIX;
        } else if (prunes && overlaps.isEmpty() && !recorded.overlaps().isEmpty()) {
            hold = Hold.FORMER_OVERLAP;
        } else {
            // A broker that changes or a prefix that widens while pruning is off needs its
            // confirmation when pruning resumes.
            String confirmed = prefix.startsWith(recorded.prefix()) ? prefix : recorded.prefix();
            return new ScopeCheck(
                    Hold.NONE,
                    new Scope(
                            recordedBroker,
                            tenant,
                            confirmed,
                            union(recorded.overlaps(), overlaps),
                            null));
        }
        ObjectMeta metadata = resource.getMetadata();
        String code =
                resource.getStatus().observedGeneration() == metadata.getGeneration()
                        ? recorded.confirmation()
                        : null;
        if (code != null && code.equals(metadata.getAnnotations().get(ANNOTATION))) {
            return new ScopeCheck(
                    Hold.NONE, new Scope(broker, tenant, prefix, union(List.of(), overlaps), null));
        }
        return new ScopeCheck(
                hold,
                new Scope(
                        recordedBroker,
                        recorded.tenant(),
                        hold == Hold.FORMER_OVERLAP ? prefix : recorded.prefix(),
                        recorded.overlaps(),
                        Objects.requireNonNullElse(code, metadata.getResourceVersion())));
    }

    /**
     * Omits a login that was written into the URL, because the status and the log show the result.
     */
    private static String broker(MortiseResources resource) {
        return BrokerAddress.parse(resource.getSpec().path("broker"))
                .key(resource.getMetadata().getNamespace())
                .replaceFirst("^(\\w+://)?.*@", "$1");
    }

    private static List<String> union(List<String> recorded, List<String> current) {
        return Stream.concat(recorded.stream(), current.stream())
                .distinct()
                .limit(MAX_OVERLAPS)
                .toList();
    }

    /** Returns the check after a pass has found nothing to delete. */
    ScopeCheck withNothingToDelete() {
        return hold == Hold.FORMER_OVERLAP
                ? new ScopeCheck(
                        Hold.NONE,
                        new Scope(scope.broker(), scope.tenant(), scope.prefix(), List.of(), null))
                : this;
    }

    /** Says what awaits a confirmation, and how to give it. Call it only if there is a hold. */
    String message(MortiseResources resource) {
        String cause =
                switch (hold) {
                    case NONE -> throw new IllegalStateException("nothing awaits a confirmation");
                    case OTHER_TENANT -> "Nothing is applied, because " + changes(resource);
                    case OTHER_BROKER, OTHER_PREFIX ->
                            "Nothing is pruned, because " + changes(resource);
                    case FORMER_OVERLAP ->
                            "Nothing is pruned, because that could delete what was declared by the"
                                    + " MortiseResources "
                                    + String.join(", ", scope.overlaps());
                };
        return "%s. Correct the spec, or confirm it: kubectl annotate --overwrite -n %s mortiseresources/%s %s=%s"
                .formatted(
                        cause,
                        resource.getMetadata().getNamespace(),
                        resource.getMetadata().getName(),
                        ANNOTATION,
                        scope.confirmation());
    }

    /** Names every change of the scope, because one confirmation accepts all of them. */
    private String changes(MortiseResources resource) {
        String broker = broker(resource);
        String tenant = ResourcesSpec.tenant(resource.getSpec());
        String prefix = resource.getSpec().path("prefix").asText();
        List<String> changes = new ArrayList<>();
        if (!tenant.equals(scope.tenant())) {
            changes.add(
                    "the tenant has changed from '%s' to '%s'".formatted(scope.tenant(), tenant));
        }
        if (!broker.equals(scope.broker())) {
            changes.add(
                    "the broker has changed from '%s' to '%s'".formatted(scope.broker(), broker));
        }
        if (!prefix.startsWith(scope.prefix())) {
            changes.add(
                    "the prefix has changed from '%s' to '%s'".formatted(scope.prefix(), prefix));
        }
        return String.join(", and ", changes);
    }
}
