// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.MaxReconciliationInterval;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.mortise.operator.status.Conditions;
import io.mortise.operator.status.InvalidField;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs a {@link ClusterPass} for each change of a resource and at intervals, and reports its
 * result. It polls, because no Kubernetes event says that a member has caught up.
 */
@ControllerConfiguration(
        name = "mortisecluster",
        fieldManager = Names.OPERATOR,
        maxReconciliationInterval =
                @MaxReconciliationInterval(interval = 1, timeUnit = TimeUnit.MINUTES))
public final class ClusterReconciler implements Reconciler<MortiseCluster> {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterReconciler.class);
    private static final Duration BUSY_INTERVAL = Duration.ofSeconds(3);
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(15);
    private static final String ACCEPTED = "Accepted";
    private static final String READY = "Ready";
    private static final String REFUSED = "Refused";
    private static final String FAILED = "KubernetesError";

    private final KubernetesClient client;
    private final Clock clock;

    public ClusterReconciler(KubernetesClient client, Clock clock) {
        this.client = client;
        this.clock = clock;
    }

    @Override
    public UpdateControl<MortiseCluster> reconcile(
            MortiseCluster resource, Context<MortiseCluster> context) {
        var pass = new ClusterPass(client, resource);
        boolean accepted =
                Conditions.holds(
                        conditions(resource), ACCEPTED, resource.getMetadata().getGeneration());
        Step step;
        try {
            step = pass.advance(!accepted);
            accepted = true;
        } catch (InvalidField refusal) {
            step = new Step.Wait(REFUSED, String.valueOf(refusal.getMessage()));
            accepted = false;
        } catch (KubernetesClientException failure) {
            step =
                    new Step.Wait(
                            FAILED,
                            String.valueOf(
                                    failure.getStatus() == null
                                            ? failure.getMessage()
                                            : failure.getStatus().getMessage()));
        }
        return report(resource, status(resource, pass, accepted, step), step)
                .rescheduleAfter(
                        step instanceof Step.Done || !accepted ? IDLE_INTERVAL : BUSY_INTERVAL);
    }

    private ClusterStatus status(
            MortiseCluster resource, ClusterPass pass, boolean accepted, Step step) {
        long generation = resource.getMetadata().getGeneration();
        Observation seen = pass.members();
        boolean standby = step.equals(Step.Done.STANDBY);
        boolean available = seen.isAvailable() && !standby;
        var conditions =
                new Conditions(conditions(resource), generation, clock.instant())
                        .add(
                                ACCEPTED,
                                accepted,
                                accepted ? ACCEPTED : step.reason(),
                                accepted ? "The spec is valid" : step.message())
                        .add(
                                "Available",
                                available,
                                available ? "MemberReady" : "NoMemberReady",
                                available
                                        ? "The cluster serves clients"
                                        : "No member's pod is ready")
                        .add(
                                READY,
                                standby || step.equals(Step.Done.SERVING),
                                step.reason(),
                                step.message());
        return new ClusterStatus(
                generation,
                conditions.toList(),
                new ClusterStatus.Members(
                        seen.pods().size(),
                        (int) seen.pods().keySet().stream().filter(seen::isInSync).count(),
                        seen.roster() == null ? null : seen.roster().active()),
                new ClusterStatus.Brokers(
                        pass.brokers().replicas(),
                        pass.brokers().ready(),
                        Names.of(resource).selectorText(Role.BROKER)),
                new ClusterStatus.Connectors(
                        pass.connectors().replicas(), pass.connectors().ready()));
    }

    private static UpdateControl<MortiseCluster> report(
            MortiseCluster resource, ClusterStatus status, Step step) {
        if (status.equals(resource.getStatus())) {
            return UpdateControl.noUpdate();
        }
        Names names = Names.of(resource);
        if (conditions(resource).stream()
                .noneMatch(
                        it ->
                                it.getType().equals(READY)
                                        && step.message().equals(it.getMessage()))) {
            LOG.info(
                    "{}/{}: {}: {}",
                    names.namespace(),
                    names.resource(),
                    step.reason(),
                    step.message());
        }
        var patch = new MortiseCluster();
        patch.setMetadata(
                new ObjectMetaBuilder()
                        .withNamespace(names.namespace())
                        .withName(names.resource())
                        .build());
        patch.setStatus(status);
        return UpdateControl.patchStatus(patch);
    }

    private static List<Condition> conditions(MortiseCluster resource) {
        return resource.getStatus() == null ? List.of() : resource.getStatus().conditions();
    }
}
