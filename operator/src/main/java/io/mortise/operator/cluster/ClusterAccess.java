// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.mortise.manifest.client.HttpAdminApi;

import java.io.IOException;
import java.time.Duration;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Connects to a {@link MortiseCluster} as its administrator, {@code auth.user}. */
public final class ClusterAccess {
    private ClusterAccess() {}

    /**
     * Returns a client of the cluster's HTTP API, which the caller closes.
     *
     * @throws IOException if the cluster does not exist, or no member serves
     */
    public static HttpAdminApi open(
            KubernetesClient client, String namespace, String name, Duration timeout)
            throws IOException {
        MortiseCluster cluster =
                client.resources(MortiseCluster.class).inNamespace(namespace).withName(name).get();
        if (cluster == null) {
            throw new IOException("this namespace has no MortiseCluster " + name);
        }
        return new ClusterPass(client, cluster).servingEndpoint().open(timeout);
    }

    /** Returns true if a URL names a Service or a member of a cluster, with its namespace. */
    public static boolean isUrlOf(String url, String namespace, String cluster) {
        var names = new Names(namespace, cluster);
        return Stream.of(
                        names.base(),
                        names.headless(Role.MEMBER),
                        names.external(),
                        names.workload(Role.BROKER),
                        names.workload(Role.CONNECTORS))
                .map(service -> Pattern.quote(service + "." + namespace))
                .anyMatch(
                        host ->
                                url.matches(
                                        "(?i)https?://([\\w-]+\\.)?"
                                                + host
                                                + "((\\.svc|[:/]).*)?"));
    }
}
