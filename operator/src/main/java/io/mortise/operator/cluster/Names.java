// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names and labels of a cluster's objects. They are those of a Helm release with the resource's
 * name.
 *
 * @param group the journal group that {@link Role#JOURNAL} refers to, or 0
 */
record Names(String namespace, String resource, int group) {
    static final String MANAGED_BY = "app.kubernetes.io/managed-by";
    static final String INSTANCE = "app.kubernetes.io/instance";
    static final String OPERATOR = "mortise-operator";

    private static final String NAME = "app.kubernetes.io/name";
    private static final String GROUP = "mortise.io/journal-group";

    Names(String namespace, String resource) {
        this(namespace, resource, 0);
    }

    static Names of(MortiseCluster resource) {
        return new Names(resource.getMetadata().getNamespace(), resource.getMetadata().getName());
    }

    Names ofGroup(int number) {
        return new Names(namespace, resource, number);
    }

    /** Returns the number of the journal group whose StatefulSet has a name, or 0. */
    int groupOf(String workload) {
        Matcher name =
                Pattern.compile(Pattern.quote(base()) + "-journal-([1-9][0-9]{0,8})")
                        .matcher(workload);
        return name.matches() ? Integer.parseInt(name.group(1)) : 0;
    }

    /** Returns the name of the members' StatefulSet and of the clients' Service. */
    String base() {
        return resource.contains("mortise") ? resource : resource + "-mortise";
    }

    /** Returns the Service that gives the pods of a role's workload their DNS names. */
    String headless(Role role) {
        return role == Role.MEMBER ? base() + "-headless" : workload(role);
    }

    String external() {
        return base() + "-external";
    }

    /** Returns the name of a role's StatefulSet or Deployment. */
    String workload(Role role) {
        return switch (role) {
            case MEMBER -> base();
            case BROKER -> base() + "-brokers";
            case CONNECTORS -> base() + "-connectors";
            case JOURNAL -> base() + "-journal-" + group;
        };
    }

    /** Returns true for a {@link ConfigFiles#configMapName}, and for the names of release 0.7.0. */
    boolean isConfigMap(String name) {
        return name.matches(
                Pattern.quote(base())
                        + "(-brokers|-connectors|-journal-[0-9]+)?(-config-[0-9a-f]{10})?");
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
        return role == Role.JOURNAL
                ? Map.of(
                        NAME,
                        role.application(),
                        INSTANCE,
                        resource,
                        GROUP,
                        Integer.toString(group))
                : Map.of(NAME, role.application(), INSTANCE, resource);
    }

    /** Returns {@link #selector} as the text that {@code kubectl -l} takes. */
    String selectorText(Role role) {
        return NAME + "=" + role.application() + "," + INSTANCE + "=" + resource;
    }

    Map<String, String> labels(Role role) {
        Map<String, String> labels = new HashMap<>(selector(role));
        labels.put(MANAGED_BY, OPERATOR);
        return labels;
    }
}
