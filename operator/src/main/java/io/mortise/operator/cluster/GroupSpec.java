// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.mortise.operator.status.InvalidField;

import java.util.Map;
import java.util.regex.Pattern;

/**
 * The fields of {@code spec.journal} that cannot change for a group. Annotations of its StatefulSet
 * record them, so a group keeps them during its drain, when the spec no longer describes it.
 */
record GroupSpec(int replicaCount, ClusterSpec.Persistence persistence) {
    private static final String REPLICA_COUNT = "mortise.io/journal.replicaCount";
    private static final String SIZE = "mortise.io/journal.persistence.size";
    private static final String STORAGE_CLASS = "mortise.io/journal.persistence.storageClass";

    private static final Pattern STORE_VARIABLE =
            Pattern.compile("(?i)MORTISE_REMOTE_?STORAGE(__.*)?");

    /** The variables that a journal node refuses, or that concern a listener that it lacks. */
    private static final Pattern MEMBERS_VARIABLE =
            Pattern.compile(
                    "(?i)MORTISE_(TOPICS|REMOTE_?STORAGE|LISTENERS(?!__ADMIN__)"
                            + "|CLUSTER__BROKER_?TIMEOUT_?SECONDS)(__.*)?");

    static GroupSpec of(ClusterSpec.Journal journal) {
        return new GroupSpec(journal.replicaCount(), journal.persistence());
    }

    /**
     * Returns the values in a StatefulSet's annotations, and this one's for those that it lacks.
     */
    GroupSpec overriddenBy(Map<String, String> annotations) {
        String count = annotations.getOrDefault(REPLICA_COUNT, "");
        return new GroupSpec(
                count.matches("[35]") ? Integer.parseInt(count) : replicaCount,
                new ClusterSpec.Persistence(
                        annotations.getOrDefault(SIZE, persistence.size()),
                        annotations.getOrDefault(STORAGE_CLASS, persistence.storageClass())));
    }

    Map<String, String> annotations() {
        return Map.of(
                REPLICA_COUNT,
                Integer.toString(replicaCount),
                SIZE,
                persistence.size(),
                STORAGE_CLASS,
                persistence.storageClass());
    }

    /** Throws {@link InvalidField} if a group of the spec was created with other values. */
    void checkUnchanged(int number, GroupSpec installed) {
        if (!equals(installed)) {
            throw new InvalidField(
                    replicaCount == installed.replicaCount
                            ? "spec.journal.persistence"
                            : "spec.journal.replicaCount",
                    "cannot change for group %d, which has %d nodes with %s of the storage class '%s'. Give journal.groups new numbers in the same change, which replaces the groups"
                            .formatted(
                                    number,
                                    installed.replicaCount,
                                    installed.persistence.size(),
                                    installed.persistence.storageClass()));
        }
    }

    static boolean configuresStore(EnvVar variable) {
        return STORE_VARIABLE.matcher(String.valueOf(variable.getName())).matches();
    }

    /**
     * Returns the spec of a journal node: that of a member, without what concerns clients, topics
     * and the object store. The chart's _journal.tpl does the same.
     *
     * @param cluster a valid spec of a resource
     */
    ClusterSpec derive(JsonNode cluster) {
        ObjectNode spec = cluster.deepCopy();
        ObjectNode journal = spec.withObjectProperty("journal");
        journal.put("replicaCount", replicaCount)
                .putObject("persistence")
                .put("size", persistence.size())
                .put("storageClass", persistence.storageClass());
        spec.set("persistence", journal.get("persistence"));
        if (!journal.path("resources").isEmpty()) {
            spec.set("resources", journal.get("resources"));
        }
        spec.withObjectProperty("listeners").retain(Port.ADMIN);
        ObjectNode config = spec.withObjectProperty("config");
        config.remove("topics");
        config.remove("remoteStorage");
        if (config.get("cluster") instanceof ObjectNode section) {
            section.remove("brokerTimeoutSeconds");
        }
        spec.withArrayProperty("extraEnv")
                .removeIf(it -> MEMBERS_VARIABLE.matcher(it.path("name").asText()).matches());
        return ClusterSpec.parse(spec);
    }
}
