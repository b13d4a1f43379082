// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import java.util.Map;
import java.util.regex.Pattern;

/**
 * The names and labels of a cluster's objects. They are those of a Helm release with the resource's
 * name.
 */
record Names(String namespace, String resource) {
    static final String MANAGED_BY = "app.kubernetes.io/managed-by";
    static final String INSTANCE = "app.kubernetes.io/instance";
    static final String OPERATOR = "mortise-operator";

    private static final String NAME = "app.kubernetes.io/name";

    static Names of(MortiseCluster resource) {
        return new Names(resource.getMetadata().getNamespace(), resource.getMetadata().getName());
    }

    /** Returns the name of the members' StatefulSet and of the clients' Service. */
    String base() {
        return resource.contains("mortise") ? resource : resource + "-mortise";
    }

    String headless() {
        return base() + "-headless";
    }

    String external() {
        return base() + "-external";
    }

    String brokers() {
        return base() + "-brokers";
    }

    /** Returns the name of a role's StatefulSet or Deployment. */
    String workload(Role role) {
        return role == Role.MEMBER ? base() : brokers();
    }

    /** Returns true for a {@link ConfigFiles#configMapName}, and for the names of release 0.7.0. */
    boolean isConfigMap(String name) {
        return name.matches(Pattern.quote(base()) + "(-brokers)?(-config-[0-9a-f]{10})?");
    }

    String pod(int id) {
        return base() + "-" + id;
    }

    String claim(int id) {
        return "data-" + pod(id);
    }

    String keySecret(ClusterSpec spec) {
        String given = spec.cluster().existingSecret();
        return given == null ? base() + "-key" : given;
    }

    String passwordSecret(ClusterSpec spec) {
        String given = spec.auth().existingSecret();
        return given == null ? base() + "-admin" : given;
    }

    /** Returns the full DNS name of a Service. */
    String host(String service, ClusterSpec spec) {
        return service + "." + namespace + ".svc." + spec.clusterDomain();
    }

    Map<String, String> selector(Role role) {
        return Map.of(NAME, role.application(), INSTANCE, resource);
    }

    /** Returns {@link #selector} as the text that {@code kubectl -l} takes. */
    String selectorText(Role role) {
        return NAME + "=" + role.application() + "," + INSTANCE + "=" + resource;
    }

    Map<String, String> labels(Role role) {
        return Map.of(NAME, role.application(), INSTANCE, resource, MANAGED_BY, OPERATOR);
    }
}
