// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import io.mortise.operator.status.InvalidField;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** A field that cannot change. An annotation of the StatefulSet records its value. */
enum FixedField {
    PORT(
            "cluster.port",
            it -> Integer.toString(it.cluster().port()),
            "the members would lose each other"),
    DOMAIN("clusterDomain", ClusterSpec::clusterDomain, "the members would lose each other"),
    SITE("cluster.site", it -> Integer.toString(it.cluster().site()), "it is part of the node ids"),
    USER("auth.user", it -> it.auth().user(), "the operator logs in as that user"),
    SIZE(
            "persistence.size",
            it -> it.persistence().size(),
            "Kubernetes fixes a StatefulSet's claim template. Raise the request of each member's"
                    + " claim instead"),
    STORAGE_CLASS(
            "persistence.storageClass",
            it -> it.persistence().storageClass(),
            "Kubernetes fixes a StatefulSet's claim template");

    private final String path;
    private final Function<ClusterSpec, String> value;
    private final String reason;

    FixedField(String path, Function<ClusterSpec, String> value, String reason) {
        this.path = path;
        this.value = value;
        this.reason = reason;
    }

    static Map<String, String> annotations(ClusterSpec spec) {
        Map<String, String> annotations = new HashMap<>();
        for (FixedField field : values()) {
            annotations.put(field.annotation(), field.value.apply(spec));
        }
        return annotations;
    }

    /** Throws {@link InvalidField} if the spec differs from the annotations of the StatefulSet. */
    static void check(ClusterSpec spec, Map<String, String> annotations) {
        for (FixedField field : values()) {
            String installed = annotations.get(field.annotation());
            String wanted = field.value.apply(spec);
            if (installed != null && !installed.equals(wanted)) {
                throw new InvalidField(
                        "spec." + field.path,
                        "cannot change from '%s' to '%s', because %s"
                                .formatted(installed, wanted, field.reason));
            }
        }
    }

    String annotation() {
        return "mortise.io/" + path;
    }
}
