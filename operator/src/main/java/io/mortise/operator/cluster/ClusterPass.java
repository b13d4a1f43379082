// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.mortise.operator.status.InvalidField;
import io.mortise.operator.status.UnsetFields;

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
        Deployment deployment =
                client.apps()
                        .deployments()
                        .inNamespace(names.namespace())
                        .withName(names.brokers())
                        .get();
        members = new Members(client, names, set != null && owned.owns(set) ? set : null);
        brokers = BrokerNodes.of(deployment != null && owned.owns(deployment) ? deployment : null);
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
        var groups = new JournalGroups(client, resource, spec, owned, members);

        var planner =
                new Planner(
                        spec.replicaCount(),
                        revision(spec, Role.MEMBER),
                        spec.cluster().maintenance(),
                        members());
        Step step = planner.next();
        List<HasMetadata> objects =
                new ArrayList<>(
                        new ClusterObjects(names, spec, owned.owner())
                                .render(
                                        step instanceof Step.Scale scale
                                                ? scale.replicas()
                                                : members().replicas(),
                                        brokers.replicas() > 0 && !planner.membersAreCurrent(),
                                        brokers.serving(spec.runningBrokers())));
        objects.addAll(groups.render());
        owned.checkNames(objects);
        if (dryRun) {
            owned.dryRun(objects);
        }

        if (members.template() == null) {
            secrets.generate(spec);
        }
        owned.apply(objects);
        Step ofGroups = step instanceof Step.Done ? groups.take() : null;
        if (ofGroups != null) {
            return ofGroups;
        }
        boolean rolledOut =
                brokers.areRolledOut(spec.runningBrokers(), revision(spec, Role.BROKER));
        if (step instanceof Step.Done && rolledOut) {
            // Until now, a controller could still create a pod from an earlier template.
            owned.deleteUnusedConfigMaps(objects);
        }
        if (step.equals(Step.Done.SERVING) && !rolledOut) {
            return new Step.Wait(
                    "BrokerNodesNotReady", "Waiting for the Deployment " + names.brokers());
        }
        return members.take(step);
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
