// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.mortise.operator.status.InvalidField;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes a resource's objects by server-side apply, and leaves all others alone. */
record OwnedObjects(KubernetesClient client, Names names, OwnerReference owner) {
    /**
     * Returns true if the object is this resource's, or an orphan of a deleted one with its name.
     */
    boolean owns(HasMetadata object) {
        List<OwnerReference> owners = object.getMetadata().getOwnerReferences();
        return owners.isEmpty()
                ? Names.OPERATOR.equals(object.getMetadata().getLabels().get(Names.MANAGED_BY))
                        && names.resource()
                                .equals(object.getMetadata().getLabels().get(Names.INSTANCE))
                : owners.stream().anyMatch(it -> it.getUid().equals(owner.getUid()));
    }

    /** Throws {@link InvalidField} if one of the names is taken, for example by a Helm release. */
    void checkNames(List<HasMetadata> objects) {
        for (HasMetadata object : objects) {
            HasMetadata present = client.resource(object).get();
            if (present != null && !owns(present)) {
                throw new InvalidField(
                        "metadata.name",
                        describe(object)
                                + " exists and does not belong to this resource. Delete it, or"
                                + " choose another name");
            }
        }
    }

    /** Throws {@link InvalidField} if the API server would refuse one of the objects. */
    void dryRun(List<HasMetadata> objects) {
        for (HasMetadata object : objects) {
            try {
                apply(object, true);
            } catch (KubernetesClientException failure) {
                String message =
                        failure.getStatus() == null ? null : failure.getStatus().getMessage();
                // The API server answers an unknown field with 500.
                if (message == null
                        || !(failure.getCode() == 400
                                || failure.getCode() == 422
                                || message.contains("typed patch"))) {
                    throw failure;
                }
                throw new InvalidField(
                        "spec", "Kubernetes refuses " + describe(object) + ": " + message);
            }
        }
    }

    /** Makes the objects as given, and deletes the external Service if it is not among them. */
    void apply(List<HasMetadata> objects) {
        objects.forEach(it -> apply(it, false));
        if (objects.stream().noneMatch(it -> it.getMetadata().getName().equals(names.external()))) {
            var external =
                    client.services().inNamespace(names.namespace()).withName(names.external());
            Service present = external.get();
            if (present != null && owns(present)) {
                external.delete();
            }
        }
    }

    /** Deletes those of the objects that exist and are this resource's, in the given order. */
    void delete(List<HasMetadata> objects) {
        for (HasMetadata object : objects) {
            HasMetadata present = client.resource(object).get();
            if (present != null && owns(present)) {
                client.resource(present).delete();
            }
        }
    }

    /** Returns true if the external Service exists and admits only some addresses. */
    boolean restrictsSources() {
        Service external =
                client.services().inNamespace(names.namespace()).withName(names.external()).get();
        return external != null && !external.getSpec().getLoadBalancerSourceRanges().isEmpty();
    }

    /**
     * Deletes the ConfigMaps that are neither among the objects nor mounted by a pod. A user's copy
     * has the same labels and owner, and is recognized by its name.
     */
    void deleteUnusedConfigMaps(List<HasMetadata> objects) {
        var labels = Map.of(Names.MANAGED_BY, Names.OPERATOR, Names.INSTANCE, names.resource());
        Set<String> wanted =
                objects.stream()
                        .filter(ConfigMap.class::isInstance)
                        .map(it -> it.getMetadata().getName())
                        .collect(Collectors.toSet());
        List<ConfigMap> outdated =
                client
                        .configMaps()
                        .inNamespace(names.namespace())
                        .withLabels(labels)
                        .list()
                        .getItems()
                        .stream()
                        .filter(it -> names.isConfigMap(it.getMetadata().getName()))
                        .filter(it -> owns(it) && !wanted.contains(it.getMetadata().getName()))
                        .toList();
        if (outdated.isEmpty()) {
            return;
        }
        Set<String> mounted =
                client
                        .pods()
                        .inNamespace(names.namespace())
                        .withLabels(labels)
                        .list()
                        .getItems()
                        .stream()
                        .flatMap(it -> PodVolumes.configMapNames(it.getSpec()))
                        .collect(Collectors.toSet());
        outdated.stream()
                .filter(it -> !mounted.contains(it.getMetadata().getName()))
                .forEach(it -> client.resource(it).delete());
    }

    private void apply(HasMetadata object, boolean dryRun) {
        client.resource(object)
                .dryRun(dryRun)
                .fieldManager(Names.OPERATOR)
                .forceConflicts()
                .serverSideApply();
    }

    private static String describe(HasMetadata object) {
        return "the " + object.getKind() + " " + object.getMetadata().getName();
    }
}
