// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServicePortBuilder;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Renders the objects that a resource owns. Claims and Secrets are not among them, so they outlive
 * it.
 */
record ClusterObjects(Names names, ClusterSpec spec, OwnerReference owner) {
    /** Marks the Services that a ServiceMonitor should scrape, as in the chart. */
    private static final String COMPONENT = "app.kubernetes.io/component";

    /**
     * Returns the objects of the members and the broker nodes, the pods' configuration before the
     * pods.
     *
     * @param members the number of members' pods, which differs from the spec's while it changes
     * @param holdBrokers true if broker nodes keep their present template, while they still scale
     * @param serving the pods to which the Services lead
     */
    List<HasMetadata> render(int members, boolean holdBrokers, Role serving) {
        List<HasMetadata> objects = new ArrayList<>();
        for (Role role : List.of(Role.MEMBER, Role.BROKER)) {
            objects.add(configMap(role));
            objects.add(disruptionBudget(role));
        }
        objects.add(clientService(serving));
        objects.add(headlessService(Role.MEMBER, serving == Role.BROKER));
        if (Port.forClients(spec).stream().anyMatch(Port::external)) {
            objects.add(externalService(serving));
        }
        objects.add(statefulSet(Role.MEMBER, members, members, FixedField.annotations(spec)));
        objects.add(deployment(Role.BROKER, members, holdBrokers));
        return objects;
    }

    /**
     * Returns the objects of the connector nodes, the Deployment last.
     *
     * @param hold true if the nodes keep their present template, while they still scale
     */
    List<HasMetadata> renderConnectors(int members, boolean hold) {
        return List.of(
                configMap(Role.CONNECTORS),
                disruptionBudget(Role.CONNECTORS),
                headlessService(Role.CONNECTORS, true),
                deployment(Role.CONNECTORS, members, hold));
    }

    /**
     * Returns the objects of the journal group of {@link #names}, the StatefulSet last. The spec
     * must be from {@link GroupSpec#derive}.
     */
    List<HasMetadata> renderGroup(int replicas) {
        GroupSpec group = GroupSpec.of(spec.journal());
        return List.of(
                configMap(Role.JOURNAL),
                disruptionBudget(Role.JOURNAL),
                headlessService(Role.JOURNAL, true),
                statefulSet(Role.JOURNAL, replicas, group.replicaCount(), group.annotations()));
    }

    private HasMetadata configMap(Role role) {
        var files = new ConfigFiles(names, spec);
        return new ConfigMapBuilder()
                .withMetadata(metadata(role).withName(files.configMapName(role)).build())
                .withData(files.of(role))
                .build();
    }

    private HasMetadata statefulSet(
            Role role, int replicas, int peers, Map<String, String> annotations) {
        return new StatefulSetBuilder()
                .withMetadata(metadata(role).withAnnotations(annotations).build())
                .withNewSpec()
                .withReplicas(replicas)
                .withServiceName(names.headless(role))
                .withPodManagementPolicy("Parallel")
                .withNewUpdateStrategy()
                .withType("OnDelete") // The operator chooses the order and the moment.
                .endUpdateStrategy()
                .withSelector(selector(role))
                .withTemplate(new PodTemplate(names, spec, role).render(peers))
                .withVolumeClaimTemplates(claimTemplate(role))
                .endSpec()
                .build();
    }

    private PersistentVolumeClaim claimTemplate(Role role) {
        String storageClass = spec.persistence().storageClass();
        return new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withName(PodVolumes.DATA)
                .withLabels(names.selector(role))
                .endMetadata()
                .withNewSpec()
                .withAccessModes("ReadWriteOnce")
                .withStorageClassName(
                        storageClass.isEmpty()
                                ? null
                                : storageClass.equals("-") ? "" : storageClass)
                .withNewResources()
                .addToRequests("storage", new Quantity(spec.persistence().size()))
                .endResources()
                .endSpec()
                .build();
    }

    private HasMetadata deployment(Role role, int members, boolean paused) {
        return new DeploymentBuilder()
                .withMetadata(metadata(role).build())
                .withNewSpec()
                .withReplicas(spec.running(role))
                .withPaused(paused)
                .withNewStrategy()
                .withNewRollingUpdate()
                .withNewMaxSurge(1)
                .withNewMaxUnavailable(0)
                .endRollingUpdate()
                .endStrategy()
                .withSelector(selector(role))
                .withTemplate(new PodTemplate(names, spec, role).render(members))
                .endSpec()
                .build();
    }

    private HasMetadata disruptionBudget(Role role) {
        return new PodDisruptionBudgetBuilder()
                .withMetadata(metadata(role).build())
                .withNewSpec()
                .withNewMaxUnavailable(1)
                .withSelector(selector(role))
                .endSpec()
                .build();
    }

    private HasMetadata clientService(Role serving) {
        return new ServiceBuilder()
                .withMetadata(
                        metadata(Role.MEMBER)
                                .addToLabels(COMPONENT, "clients")
                                .withAnnotations(spec.service().annotations())
                                .build())
                .withNewSpec()
                .withSelector(names.selector(serving))
                .withPorts(Port.forClients(spec).stream().map(it -> port(it).build()).toList())
                .endSpec()
                .build();
    }

    private HasMetadata headlessService(Role role, boolean scraped) {
        ObjectMetaBuilder metadata = metadata(Role.MEMBER).withName(names.headless(role));
        if (scraped) {
            metadata.addToLabels(COMPONENT, "clients");
        }
        return new ServiceBuilder()
                .withMetadata(metadata.build())
                .withNewSpec()
                .withClusterIP("None")
                .withPublishNotReadyAddresses(true)
                .withSelector(names.selector(role))
                .withPorts(Port.of(role, spec).stream().map(it -> port(it).build()).toList())
                .endSpec()
                .build();
    }

    private HasMetadata externalService(Role serving) {
        ClusterSpec.ExternalService settings = spec.externalService();
        List<ServicePort> ports =
                Port.forClients(spec).stream()
                        .filter(Port::external)
                        .map(it -> port(it).withNodePort(it.nodePort()).build())
                        .toList();
        return new ServiceBuilder()
                .withMetadata(
                        metadata(Role.MEMBER)
                                .withName(names.external())
                                .withAnnotations(settings.annotations())
                                .build())
                .withNewSpec()
                .withType(settings.type())
                .withExternalTrafficPolicy(settings.externalTrafficPolicy())
                .withLoadBalancerSourceRanges(settings.loadBalancerSourceRanges())
                .withSelector(names.selector(serving))
                .withPorts(ports)
                .endSpec()
                .build();
    }

    private static ServicePortBuilder port(Port port) {
        return new ServicePortBuilder()
                .withName(port.name())
                .withPort(port.number())
                .withTargetPort(new IntOrString(port.name()));
    }

    private LabelSelector selector(Role role) {
        return new LabelSelectorBuilder().withMatchLabels(names.selector(role)).build();
    }

    private ObjectMetaBuilder metadata(Role role) {
        return new ObjectMetaBuilder()
                .withName(names.workload(role))
                .withNamespace(names.namespace())
                .withLabels(names.labels(role))
                .withOwnerReferences(owner);
    }
}
