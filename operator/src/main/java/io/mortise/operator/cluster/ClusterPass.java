// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.mortise.operator.status.InvalidField;
import io.mortise.operator.status.UnsetFields;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** One pass over one cluster: observe, check, decide, apply. */
final class ClusterPass {
    private final KubernetesClient client;
    private final MortiseCluster resource;
    private final Names names;
    private final OwnedObjects owned;
    private final ClusterSecrets secrets;
    private final Members members;
    private final BrokerNodes brokers;
    private final BrokerNodes connectors;
    private final boolean connectorsInstalled;

    /** Observes the cluster, whether or not its spec is valid. */
    ClusterPass(KubernetesClient client, MortiseCluster resource) {
        this.client = client;
        this.resource = resource;
        names = Names.of(resource);
        OwnerReference owner =
                new OwnerReferenceBuilder()
                        .withApiVersion(resource.getApiVersion())
                        .withKind(resource.getKind())
                        .withName(names.resource())
                        .withUid(resource.getMetadata().getUid())
                        .withController(true)
                        .build();
        owned = new OwnedObjects(client, names, owner);
        secrets = new ClusterSecrets(client, names);
        StatefulSet set =
                client.apps()
                        .statefulSets()
                        .inNamespace(names.namespace())
                        .withName(names.base())
                        .get();
        members = new Members(client, names, set != null && owned.owns(set) ? set : null);
        brokers = BrokerNodes.of(deployment(Role.BROKER));
        Deployment pool = deployment(Role.CONNECTORS);
        connectors = BrokerNodes.of(pool);
        connectorsInstalled = pool != null;
    }

    private @Nullable Deployment deployment(Role role) {
        Deployment deployment =
                client.apps()
                        .deployments()
                        .inNamespace(names.namespace())
                        .withName(names.workload(role))
                        .get();
        return deployment != null && owned.owns(deployment) ? deployment : null;
    }

    Observation members() {
        return members.observation();
    }

    AdminEndpoint servingEndpoint() throws IOException {
        return members.servingEndpoint();
    }

    BrokerNodes brokers() {
        return brokers;
    }

    BrokerNodes connectors() {
        return connectors;
    }

    /**
     * Writes the objects, takes at most one step on the members, and returns that step. Once the
     * members are done, it does the same for the journal groups.
     *
     * @param dryRun false if the API server has accepted this spec's objects before
     * @throws InvalidField before anything has changed
     */
    Step advance(boolean dryRun) {
        ClusterSpec spec = ClusterSpec.parse(resource.getSpec());
        SpecChecks.check(names, spec);
        FixedField.check(spec, members.annotations());
        checkDroppedFields(spec);
        secrets.check(spec, members.template());
        if (spec.runsStandby() && members().replicas() > spec.replicaCount()) {
            throw new InvalidField(
                    "spec.cluster.standbyOf",
                    "would stop members. First set replicaCount to 0, and delete their volumes");
        }
        var groups = new JournalGroups(client, resource, spec, owned, members);

        var planner =
                new Planner(
                        spec.replicaCount(),
                        revision(spec, Role.MEMBER),
                        spec.cluster().maintenance(),
                        members());
        Step step = spec.runsStandby() ? planner.nextForStandby() : planner.next();
        int replicas = step instanceof Step.Scale scale ? scale.replicas() : members().replicas();
        var renderer = new ClusterObjects(names, spec, owned.owner());
        List<HasMetadata> objects =
                new ArrayList<>(
                        renderer.render(
                                replicas,
                                brokers.replicas() > 0 && !planner.membersAreCurrent(),
                                brokers.serving(spec.running(Role.BROKER))));
        boolean wantsConnectors = spec.connectors().replicaCount() > 0;
        List<HasMetadata> ofConnectors =
                renderer.renderConnectors(
                        replicas, connectors.replicas() > 0 && !planner.membersAreCurrent());
        if (wantsConnectors) {
            objects.addAll(ofConnectors);
        }
        objects.addAll(groups.render());
        owned.checkNames(objects);
        if (dryRun) {
            owned.dryRun(objects);
        }

        if (members.template() == null) {
            secrets.generate(spec);
        }
        owned.apply(objects);
        if (connectorsInstalled && !wantsConnectors) {
            // The ConfigMap remains until no pod mounts it.
            owned.delete(ofConnectors.stream().filter(it -> !(it instanceof ConfigMap)).toList());
        }
        Step ofGroups = step instanceof Step.Done ? groups.take() : null;
        if (ofGroups != null) {
            return ofGroups;
        }
        Step rollout = awaitRollout(spec, Role.BROKER, brokers, "BrokerNodesNotReady");
        if (rollout == null && wantsConnectors) {
            rollout = awaitRollout(spec, Role.CONNECTORS, connectors, "ConnectorNodesNotReady");
        }
        if (step instanceof Step.Done && rollout == null) {
            // Until now, a controller could still create a pod from an earlier template.
            owned.deleteUnusedConfigMaps(objects);
        }
        if (step.equals(Step.Done.SERVING) && rollout != null) {
            return rollout;
        }
        return members.take(step);
    }

    /** Returns the step that waits for a role's Deployment, or null if that is rolled out. */
    private @Nullable Step awaitRollout(
            ClusterSpec spec, Role role, BrokerNodes nodes, String reason) {
        return nodes.areRolledOut(spec.running(role), revision(spec, role))
                ? null
                : new Step.Wait(reason, "Waiting for the Deployment " + names.workload(role));
    }

    /**
     * Refuses a field without a value that would end a restriction of access, or reset a default of
     * topics such as their retention.
     */
    private void checkDroppedFields(ClusterSpec spec) {
        PodSpec installed = members.template();
        List<String> tlsFields =
                spec.listeners().keySet().stream()
                        .filter(
                                it ->
                                        installed != null
                                                && PodVolumes.secretName(
                                                                installed, PodVolumes.tls(it))
                                                        != null)
                        .map(it -> "spec.listeners." + it + ".tlsSecret")
                        .toList();
        for (String field : UnsetFields.of(resource.getMetadata(), resource.getSpec())) {
            if (tlsFields.contains(field)
                    || field.startsWith("spec.config.topics.defaults.")
                    || (field.equals("spec.externalService.loadBalancerSourceRanges")
                            && owned.restrictsSources())) {
                throw new InvalidField(field, UnsetFields.MESSAGE);
            }
        }
    }

    private String revision(ClusterSpec spec, Role role) {
        return new PodTemplate(names, spec, role).revision();
    }
}
