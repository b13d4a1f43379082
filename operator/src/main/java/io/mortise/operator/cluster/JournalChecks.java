// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.mortise.operator.status.InvalidField;

import java.util.List;
import java.util.SortedSet;

/** Refuses journal groups that would not work, and their removal by a slip. */
final class JournalChecks {
    private static final String FIELD = "spec.journal.groups";
    private static final String CONFIRMATION = "mortise.io/remove-journal-groups";

    private JournalChecks() {}

    /** Throws {@link InvalidField} for the first mistake. */
    static void check(Names names, ClusterSpec spec) {
        boolean hasStore =
                !spec.config().path("remoteStorage").isEmpty()
                        || spec.extraEnv().stream().anyMatch(GroupSpec::configuresStore);
        for (int number : spec.journal().groups()) {
            if (!hasStore) {
                throw new InvalidField(FIELD, "need an object store: set config.remoteStorage");
            }
            String name = names.ofGroup(number).workload(Role.JOURNAL);
            if (name.length() > SpecChecks.MAX_NAME_LENGTH) {
                throw new InvalidField(
                        FIELD,
                        "the name %s has more than the 52 characters that a StatefulSet can have"
                                .formatted(name));
            }
        }
    }

    /**
     * Throws {@link InvalidField} if the spec has lost all groups without a confirmation. A
     * template without a value has that effect, and a drain cannot be cancelled. Numbers are not
     * used again, so a confirmation that stays on the resource covers no later group.
     */
    static void checkRemoval(ObjectMeta resource, ClusterSpec spec, SortedSet<Integer> installed) {
        List<String> numbers = installed.stream().map(String::valueOf).toList();
        String confirmed = resource.getAnnotations().getOrDefault(CONFIRMATION, "");
        if (spec.journal().groups().isEmpty()
                && !List.of(confirmed.split(",", -1)).containsAll(numbers)) {
            throw new InvalidField(
                    FIELD,
                    "is empty or has no value, which would drain and remove all groups for good. Restore it, or confirm with: kubectl annotate --overwrite -n %s mortisecluster/%s %s=%s"
                            .formatted(
                                    resource.getNamespace(),
                                    resource.getName(),
                                    CONFIRMATION,
                                    String.join(",", numbers)));
        }
    }
}
