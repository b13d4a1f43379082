// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;

import org.jspecify.annotations.Nullable;

/**
 * What Kubernetes knows of the broker nodes, or of the connector nodes.
 *
 * @param revision that of the Deployment's template, or null while it is paused or its controller
 *     has not seen its last change
 */
record BrokerNodes(int replicas, int ready, int updated, @Nullable String revision) {
    static BrokerNodes of(@Nullable Deployment deployment) {
        if (deployment == null) {
            return new BrokerNodes(0, 0, 0, null);
        }
        DeploymentStatus status = deployment.getStatus();
        boolean current =
                deployment.getMetadata().getGeneration().equals(status.getObservedGeneration())
                        && !Boolean.TRUE.equals(deployment.getSpec().getPaused());
        return new BrokerNodes(
                requireNonNullElse(status.getReplicas(), 0),
                requireNonNullElse(status.getReadyReplicas(), 0),
                requireNonNullElse(status.getUpdatedReplicas(), 0),
                current
                        ? deployment
                                .getSpec()
                                .getTemplate()
                                .getMetadata()
                                .getAnnotations()
                                .get(PodTemplate.REVISION)
                        : null);
    }

    /** The members serve the clients until a broker node is ready, so that none is refused. */
    Role serving(int wanted) {
        return wanted > 0 && ready > 0 ? Role.BROKER : Role.MEMBER;
    }

    boolean areRolledOut(int wanted, String wantedRevision) {
        return wantedRevision.equals(revision)
                && replicas == wanted
                && ready == wanted
                && updated == wanted;
    }
}
