// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.resources;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.MaxReconciliationInterval;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.mortise.operator.resources.ResourcesStatus.FieldProblem;
import io.mortise.operator.status.Conditions;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Runs a {@link ResourcesPass} for each change of a resource, including its annotations, and at
 * intervals. It polls, because no event reports drift and the operator may not watch Secrets. It
 * has no finalizer, so deleting a resource changes nothing in the broker.
 */
@ControllerConfiguration(
        name = "mortiseresources",
        fieldManager = "mortise-operator",
        generationAwareEventProcessing = false,
        maxReconciliationInterval =
                @MaxReconciliationInterval(interval = 1, timeUnit = TimeUnit.MINUTES))
public final class ResourcesReconciler implements Reconciler<MortiseResources> {
    private static final Logger LOG = LoggerFactory.getLogger(ResourcesReconciler.class);
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(3);
    private static final Duration SLOT_INTERVAL = Duration.ofMillis(500);

    /**
     * A new status is soon checked again, because the spec may have changed while it was written.
     */
    private static final Duration CONFIRMATION_DELAY = Duration.ofSeconds(1);

    private static final String ACCEPTED = "Accepted";

    private final KubernetesClient client;
    private final Clock clock;
    private final BrokerSlots slots = new BrokerSlots();
    private final Map<ResourceID, ResourcesPass.Memory> memories = new ConcurrentHashMap<>();

    public ResourcesReconciler(KubernetesClient client, Clock clock) {
        this.client = client;
        this.clock = clock;
    }

    @Override
    public UpdateControl<MortiseResources> reconcile(
            MortiseResources resource, Context<MortiseResources> context) {
        memories.keySet().removeIf(it -> !context.getPrimaryCache().contains(it));
        ResourcesSpec spec;
        try {
            spec = ResourcesSpec.parse(resource);
        } catch (InvalidSpec invalid) {
            return report(
                    resource,
                    Outcome.of(Outcome.Reason.REFUSED, invalid.problems()),
                    false,
                    resource.scope());
        }
        String namespace = resource.getMetadata().getNamespace();
        // All checks use one snapshot, so that each conflict is also recorded as an overlap.
        List<MortiseResources> all = context.getPrimaryCache().list().toList();
        ScopeCheck check = ScopeCheck.of(resource, Conflicts.overlaps(resource, all));
        if (check.hold() == ScopeCheck.Hold.OTHER_TENANT) {
            return report(
                    resource,
                    Outcome.of(Outcome.Reason.UNCONFIRMED, check.message(resource)),
                    false,
                    check.scope());
        }
        List<FieldProblem> conflicts =
                Conflicts.of(
                        resource,
                        all.stream()
                                .filter(it -> it.getMetadata().getNamespace().equals(namespace))
                                .toList());
        if (!conflicts.isEmpty()) {
            return report(
                    resource, Outcome.of(Outcome.Reason.CONFLICT, conflicts), false, check.scope());
        }
        List<FieldProblem> foreign = Conflicts.withOtherNamespaces(resource, all);
        String broker = spec.broker().key(namespace);
        if (!slots.tryAcquire(broker)) {
            return UpdateControl.<MortiseResources>noUpdate().rescheduleAfter(SLOT_INTERVAL);
        }
        try {
            var pass =
                    new ResourcesPass(
                            client,
                            resource.getMetadata(),
                            foreign.isEmpty() ? spec : spec.withoutPruning(),
                            memory(resource, List.of(broker, spec.tenant())));
            Outcome outcome = pass.run(check.hold() == ScopeCheck.Hold.NONE);
            if (outcome.reason() == Outcome.Reason.APPLIED) {
                if (pass.withheldDeletions().isEmpty()) {
                    check = check.withNothingToDelete();
                }
                if (!foreign.isEmpty()) {
                    outcome = Outcome.of(Outcome.Reason.CONFLICT, foreign);
                } else if (check.hold() != ScopeCheck.Hold.NONE) {
                    outcome =
                            Outcome.unconfirmed(check.message(resource), pass.withheldDeletions());
                }
            }
            return report(
                    resource,
                    outcome,
                    pass.accepted()
                            || (outcome.problems().isEmpty()
                                    && Conditions.holds(
                                            conditions(resource),
                                            ACCEPTED,
                                            resource.getMetadata().getGeneration())),
                    check.scope());
        } finally {
            slots.release(broker);
        }
    }

    private ResourcesPass.Memory memory(MortiseResources resource, List<String> scope) {
        return memories.compute(
                ResourceID.fromResource(resource),
                (_, known) ->
                        known != null && known.scope().equals(scope)
                                ? known
                                : new ResourcesPass.Memory(
                                        scope, new KnownPasswords(clock), new Repairs(clock)));
    }

    private UpdateControl<MortiseResources> report(
            MortiseResources resource, Outcome outcome, boolean accepted, @Nullable Scope scope) {
        ObjectMeta metadata = resource.getMetadata();
        String reason = outcome.reason().text();
        List<Condition> conditions =
                new Conditions(conditions(resource), metadata.getGeneration(), clock.instant())
                        .add(
                                ACCEPTED,
                                accepted,
                                accepted ? ACCEPTED : reason,
                                accepted ? "The spec is valid" : outcome.message())
                        .add(
                                "Ready",
                                outcome.reason() == Outcome.Reason.APPLIED,
                                reason,
                                outcome.message())
                        .toList();
        var status =
                new ResourcesStatus(
                        metadata.getGeneration(),
                        conditions,
                        outcome.problems(),
                        outcome.warnings());
        if (status.equals(resource.getStatus()) && Objects.equals(scope, resource.scope())) {
            Duration interval =
                    outcome.reason() == Outcome.Reason.BROKER_UNAVAILABLE
                            ? RETRY_INTERVAL
                            : INTERVAL;
            return UpdateControl.<MortiseResources>noUpdate().rescheduleAfter(interval);
        }
        LOG.info(
                "{}/{}: {}: {}",
                metadata.getNamespace(),
                metadata.getName(),
                reason,
                outcome.message());
        var patch = new MortiseResources();
        patch.setMetadata(
                new ObjectMetaBuilder()
                        .withNamespace(metadata.getNamespace())
                        .withName(metadata.getName())
                        .build());
        patch.updateStatus(status, scope);
        return UpdateControl.patchStatus(patch).rescheduleAfter(CONFIRMATION_DELAY);
    }

    private static List<Condition> conditions(MortiseResources resource) {
        return resource.getStatus() == null ? List.of() : resource.getStatus().conditions();
    }
}
