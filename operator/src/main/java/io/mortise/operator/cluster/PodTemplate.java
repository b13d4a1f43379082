// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodAffinityTermBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTerm;
import io.mortise.operator.cluster.ClusterSpec.Cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Renders the pod of a member, or of a broker, connector or journal node. The chart's _pod.tpl
 * explains the choices.
 */
record PodTemplate(Names names, ClusterSpec spec, Role role) {
    /** The annotation by which an outdated member is recognized. */
    static final String REVISION = "mortise.io/revision";

    static final String CONTAINER = "mortise";
    static final String ADMIN_USER = "MORTISE_ADMIN_USER";

    /**
     * A journal group obeys only the members that it lists, so it lists all that a cluster can
     * have. A new member can then become the active node at once, and no group restarts for it.
     */
    private static final int MAX_MEMBERS = 5;

    private static final String DNS_OPTIONS =
            "-Djava.security.properties=/etc/mortise/dns.properties -Dnetworkaddress.cache.ttl=1 ";

    /** Returns the broker's container of a pod, to which a service mesh may have added others. */
    static Container broker(PodSpec pod) {
        return pod.getContainers().stream()
                .filter(it -> it.getName().equals(CONTAINER))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Returns a checksum of the pod without its list of peers. Running members learn of new ones by
     * themselves, so a change of their number restarts none. The suffix of the ConfigMap's name is
     * omitted too: an annotation covers the files, and pods of release 0.7.0 keep their revision.
     */
    String revision() {
        return Checksum.of(builder(0, names.workload(role)).build());
    }

    PodTemplateSpec render(int members) {
        return builder(members, new ConfigFiles(names, spec).configMapName(role))
                .editMetadata()
                .addToAnnotations(REVISION, revision())
                .endMetadata()
                .build();
    }

    private PodTemplateSpecBuilder builder(int members, String configMap) {
        var volumes = new PodVolumes(names, spec, role);
        return new PodTemplateSpecBuilder()
                .withNewMetadata()
                .addToLabels(spec.podLabels())
                .addToLabels(names.labels(role))
                .addToAnnotations(spec.podAnnotations())
                .addToAnnotations(
                        "checksum/config", Checksum.of(new ConfigFiles(names, spec).of(role)))
                .endMetadata()
                .withNewSpec()
                .withEnableServiceLinks(false)
                .withAutomountServiceAccountToken(false)
                .withTerminationGracePeriodSeconds(spec.terminationGracePeriodSeconds())
                .withSecurityContext(spec.podSecurityContext())
                .withServiceAccountName(spec.serviceAccountName())
                .withPriorityClassName(spec.priorityClassName())
                .withNodeSelector(spec.nodeSelector())
                .withTolerations(spec.tolerations())
                .withAffinity(role.isStateful() ? keepApart() : spec.affinity())
                .withImagePullSecrets(
                        spec.image().pullSecrets().stream().map(LocalObjectReference::new).toList())
                .withContainers(container(members, volumes))
                .withVolumes(volumes.volumes(configMap))
                .endSpec();
    }

    private Container container(int members, PodVolumes volumes) {
        ResourceRequirements own =
                switch (role) {
                    case BROKER -> spec.brokers().resources();
                    case CONNECTORS -> spec.connectors().resources();
                    case MEMBER, JOURNAL -> null;
                };
        var container =
                new ContainerBuilder()
                        .withName(CONTAINER)
                        .withImage(spec.image().repository() + ":" + spec.image().tag())
                        .withImagePullPolicy(spec.image().pullPolicy())
                        .withTerminationMessagePolicy("FallbackToLogsOnError")
                        .withSecurityContext(spec.securityContext())
                        .withResources(own == null ? spec.resources() : own)
                        .withEnv(environment(members))
                        .withVolumeMounts(volumes.mounts());
        for (Port port : Port.of(role, spec)) {
            container.addNewPort().withName(port.name()).withContainerPort(port.number()).endPort();
        }
        if (role.isStateful() && spec.cluster().maintenance()) {
            return container
                    .withCommand("bash", "-c", "trap 'exit 0' TERM; while true; do sleep 1; done")
                    .build();
        }
        container.withStartupProbe(probe("live", 2, 2, spec.startupSeconds() / 2));
        if (role.isStateful()) {
            container.withLivenessProbe(
                    probe("live", 10, 5, Math.max(6, spec.startupSeconds() / 10)));
            container.withReadinessProbe(probe("in-sync", 3, 3, 6));
        } else {
            container.withLivenessProbe(probe("live", 10, 5, 6));
            container.withReadinessProbe(probe("ready", 5, 5, 3));
        }
        return container.build();
    }

    private List<EnvVar> environment(int members) {
        List<EnvVar> variables = new ArrayList<>();
        variables.add(variable("MORTISE_CONF", "/etc/mortise"));
        variables.add(variable("MORTISE_DATA", "/var/lib/mortise"));
        if (role.isStateful()) {
            variables.add(variable(ADMIN_USER, spec.auth().user()));
            variables.add(variable("MORTISE_ADMIN_PASSWORD_FILE", "/etc/mortise-admin/password"));
        }
        variables.add(variable("MORTISE_LOG_FORMAT", spec.logFormat()));
        variables.add(variable("MORTISE_JAVA_OPTS", (DNS_OPTIONS + javaOptions()).strip()));
        if (role == Role.JOURNAL) {
            variables.add(variable("MORTISE_ROLES", "[journal]"));
            variables.add(variable("MORTISE_CLUSTER__GROUP", Integer.toString(names.group())));
            variables.add(variable("MORTISE_CLUSTER__META", peers(Role.MEMBER, MAX_MEMBERS)));
        }
        if (!role.isStateful()) {
            variables.add(
                    variable("MORTISE_ROLES", role == Role.BROKER ? "[broker]" : "[connectors]"));
            variables.add(variable("MORTISE_CLUSTER__META", peers(Role.MEMBER, members)));
        } else {
            variables.add(variable("MORTISE_CLUSTER__PEERS", peers(role, members)));
        }
        variables.add(variable("MORTISE_CLUSTER__KEY", "/etc/mortise-cluster/cluster.key"));
        if (spec.runsStandby()) {
            variables.add(variable("MORTISE_ROLES", "[standby]"));
        }
        if (role.isStateful()) {
            variables.add(
                    new EnvVarBuilder()
                            .withName(site(role) == 0 ? "MORTISE_NODE_ID" : "POD_INDEX")
                            .withNewValueFrom()
                            .withNewFieldRef()
                            .withFieldPath("metadata.labels['apps.kubernetes.io/pod-index']")
                            .endFieldRef()
                            .endValueFrom()
                            .build());
        }
        if (site(role) > 0) {
            variables.add(variable("MORTISE_NODE_ID", site(role) + "$(POD_INDEX)"));
        }
        variables.addAll(spec.extraEnv());
        return variables;
    }

    private String javaOptions() {
        String own = role == Role.CONNECTORS ? spec.connectors().javaOptions() : "";
        return own.isEmpty() ? spec.javaOptions() : own;
    }

    private int site(Role of) {
        return of == Role.MEMBER ? spec.cluster().site() : 0;
    }

    /** Lists the first pods of a role's StatefulSet, after the members that a standby follows. */
    private String peers(Role of, int count) {
        String domain = names.host(names.headless(of), spec);
        Stream<String> own =
                IntStream.range(0, count)
                        .mapToObj(
                                ordinal ->
                                        "%d@%s-%d.%s:%d"
                                                .formatted(
                                                        site(of) * Cluster.IDS_PER_SITE + ordinal,
                                                        names.workload(of),
                                                        ordinal,
                                                        domain,
                                                        spec.cluster().port()));
        return Stream.concat(spec.cluster().standbyOf().stream(), own)
                .map(it -> '"' + it + '"')
                .collect(Collectors.joining(",", "[", "]"));
    }

    private Affinity keepApart() {
        PodAffinityTerm term =
                new PodAffinityTermBuilder()
                        .withTopologyKey(spec.cluster().topologyKey())
                        .withNewLabelSelector()
                        .withMatchLabels(names.selector(role))
                        .endLabelSelector()
                        .build();
        var rules = new AffinityBuilder(spec.affinity()).editOrNewPodAntiAffinity();
        if (spec.cluster().antiAffinity().equals("required")) {
            rules.addToRequiredDuringSchedulingIgnoredDuringExecution(term);
        } else {
            rules.addToPreferredDuringSchedulingIgnoredDuringExecution(
                    new WeightedPodAffinityTerm(term, 100));
        }
        return rules.endPodAntiAffinity().build();
    }

    private Probe probe(String health, int periodSeconds, int timeoutSeconds, int failures) {
        boolean tls = requireNonNull(spec.listeners().get(Port.ADMIN)).tlsSecret() != null;
        return new ProbeBuilder()
                .withNewHttpGet()
                .withPath("/health/" + health)
                .withNewPort(Port.ADMIN)
                .withScheme(tls ? "HTTPS" : "HTTP")
                .endHttpGet()
                .withPeriodSeconds(periodSeconds)
                .withTimeoutSeconds(timeoutSeconds)
                .withFailureThreshold(failures)
                .build();
    }

    private static EnvVar variable(String name, String value) {
        return new EnvVarBuilder().withName(name).withValue(value).build();
    }
}
