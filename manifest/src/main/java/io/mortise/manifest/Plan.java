// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import io.mortise.manifest.client.AdminApi;
import io.mortise.manifest.client.ApiException;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The changes that make a broker match a manifest. Creating a plan changes nothing. Applying it is
 * not atomic: after a failure, create a new plan and apply that.
 *
 * <p>A plan holds the resolved secrets, and uses the {@link AdminApi} with which it was created.
 */
public final class Plan {
    private final List<Step> steps = new ArrayList<>();
    private final List<Problem> forbiddenLosses = new ArrayList<>();
    private final Set<String> warnings = Collections.synchronizedSet(new LinkedHashSet<>());

    private Plan() {}

    /**
     * Checks a whole manifest against a broker and computes the changes. Blocks.
     *
     * @throws InvalidManifestException with everything that the broker would refuse
     * @throws ApiException if the broker cannot be read
     */
    public static Plan of(
            Manifest manifest, AdminApi api, SecretResolver secrets, Pruning pruning) {
        Caller caller = Caller.of(api);
        Map<String, List<Document>> tenants = manifest.byTenant(caller.tenant());
        List<Problem> problems = duplicates(tenants);
        if (pruning.prunes()) {
            problems.addAll(manifest.pruningProblems());
        }
        var plan = new Plan();
        tenants.forEach(
                (tenant, documents) -> {
                    var placeholders = new Placeholders(documents, secrets);
                    problems.addAll(placeholders.problems());
                    placeholders.warnings().forEach(it -> plan.warnings.add(it.toString()));
                    var planner =
                            new Planner(
                                    new TenantApi(api, tenant, plan.warnings::add),
                                    documents,
                                    caller,
                                    secrets,
                                    pruning);
                    planTenant(planner, documents);
                    problems.addAll(planner.problems());
                    plan.forbiddenLosses.addAll(planner.forbiddenLosses());
                    plan.steps.addAll(planner.steps());
                    plan.warnings.addAll(planner.warnings());
                });
        problems.addAll(OpenBrokerCheck.problems(api, caller, tenants, plan.changes()));
        if (!problems.isEmpty() && !caller.owner()) {
            problems.addAll(TenantKind.missingRights(tenants, plan.changes()));
        }
        InvalidManifestException.throwIfAny(problems);
        plan.warnings.addAll(
                TenantKind.undeclared(
                        new TenantApi(api, caller.tenant(), _ -> {}), plan.changes()));
        plan.steps.sort(Comparator.comparing(Step::stage));
        return plan;
    }

    private static void planTenant(Planner planner, List<Document> documents) {
        try {
            for (Kind kind : Kinds.ALL) {
                if (documents.stream().anyMatch(it -> it.sections().containsKey(kind))) {
                    kind.plan(planner);
                }
            }
            if (!planner.declared(RuleKind.INSTANCE).isEmpty()
                    || !planner.declared(UserKind.INSTANCE).isEmpty()) {
                LockOutCheck.run(planner, AccessState.of(planner));
            }
        } catch (ApiException refused) {
            // These two mean that the tenant's name is invalid, or that the caller may not enter
            // it.
            if (refused.status() != 400 && refused.status() != 403) {
                throw refused;
            }
            planner.refuse(String.valueOf(refused.getMessage()));
        }
    }

    private static List<Problem> duplicates(Map<String, List<Document>> tenants) {
        List<Problem> problems = new ArrayList<>();
        for (Kind kind : Kinds.ALL) {
            Map<String, Resource> seen = new HashMap<>();
            tenants.forEach(
                    (tenant, documents) -> {
                        for (Resource resource :
                                documents.stream()
                                        .flatMap(it -> it.resources(kind).stream())
                                        .toList()) {
                            String key = kind.uniqueKey(tenant, resource);
                            Resource first = key == null ? null : seen.putIfAbsent(key, resource);
                            if (first != null) {
                                problems.add(
                                        resource.problem(
                                                "name",
                                                "%s '%s' collides with '%s' in %s"
                                                        .formatted(
                                                                kind.name(),
                                                                resource.name(),
                                                                first.name(),
                                                                first.place())));
                            }
                        }
                    });
        }
        return problems;
    }

    /** Returns the changes in the order of their stages. It is empty if the broker matches. */
    public List<Change> changes() {
        return steps.stream().flatMap(it -> it.changes().stream()).toList();
    }

    /**
     * Returns what the user should know, such as resources that are kept. An apply may add more.
     */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /**
     * Makes the changes. Blocks; call it once.
     *
     * @param progress called for each change that the broker has confirmed, by one thread at a time
     * @return the changes
     * @throws InvalidManifestException before any change, if one could delete messages and the
     *     {@link Pruning} does not allow that
     * @throws ApplyException if the broker refuses a request or does not answer
     */
    public List<Change> apply(Consumer<Change> progress) {
        InvalidManifestException.throwIfAny(forbiddenLosses);
        List<Change> applied = new ArrayList<>();
        try {
            for (Stage stage : Stage.values()) {
                Concurrently.forEach(
                        steps.stream().filter(it -> it.stage() == stage).toList(),
                        stage.isConcurrent() ? Concurrently.MAX_REQUESTS : 1,
                        step -> {
                            run(step);
                            synchronized (applied) {
                                applied.addAll(step.changes());
                                step.changes().forEach(progress);
                            }
                        });
            }
        } catch (ApiException failed) {
            throw new ApplyException(failed, applied);
        }
        return changes();
    }

    private static void run(Step step) {
        try {
            step.requests().run();
        } catch (ApiException failed) {
            Change change = step.changes().getFirst();
            throw new ApiException(
                    failed.status(),
                    "cannot %s %s: %s"
                            .formatted(
                                    change.action().name().toLowerCase(Locale.ROOT),
                                    step.changes().size() == 1
                                            ? change.kind() + " '" + change.name() + "'"
                                            : step.changes().size() + " " + change.kind() + "s",
                                    failed.getMessage()));
        }
    }
}
