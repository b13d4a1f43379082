// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.mortise.operator.status.InvalidField;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Observes the journal groups, and takes a step on each, during one pass. The groups are those of
 * the spec, and those that still have a StatefulSet.
 */
final class JournalGroups {
    private record Group(int number, ClusterObjects objects, StatefulPods pods, Step step) {}

    private final KubernetesClient client;
    private final OwnedObjects owned;
    private final Members members;
    private final Set<Integer> wanted;
    private final @Nullable Map<Integer, GroupState> listed;
    private final List<Group> groups = new ArrayList<>();

    /**
     * Observes the groups and chooses their steps.
     *
     * @throws InvalidField if the spec asks for a change that is impossible or not confirmed
     */
    JournalGroups(
            KubernetesClient client,
            MortiseCluster resource,
            ClusterSpec spec,
            OwnedObjects owned,
            Members members) {
        this.client = client;
        this.owned = owned;
        this.members = members;
        wanted = Set.copyOf(spec.journal().groups());
        Roster roster = members.observation().roster();
        listed = roster == null ? null : roster.groups();

        TreeMap<Integer, StatefulSet> installed = installed();
        JournalChecks.checkRemoval(resource.getMetadata(), spec, installed.navigableKeySet());
        var numbers = new TreeSet<>(wanted);
        numbers.addAll(installed.keySet());
        GroupSpec asked = GroupSpec.of(spec.journal());
        for (int number : numbers) {
            StatefulSet set = installed.get(number);
            GroupSpec own =
                    set == null ? asked : asked.overriddenBy(set.getMetadata().getAnnotations());
            if (wanted.contains(number)) {
                asked.checkUnchanged(number, own);
            }
            groups.add(plan(number, own.derive(resource.getSpec()), set));
        }
    }

    private TreeMap<Integer, StatefulSet> installed() {
        Names names = owned.names();
        TreeMap<Integer, StatefulSet> sets = new TreeMap<>();
        for (StatefulSet set :
                client.apps()
                        .statefulSets()
                        .inNamespace(names.namespace())
                        .withLabel(Names.INSTANCE, names.resource())
                        .list()
                        .getItems()) {
            int number = names.groupOf(set.getMetadata().getName());
            if (number > 0 && owned.owns(set)) {
                sets.put(number, set);
            }
        }
        return sets;
    }

    private Group plan(int number, ClusterSpec spec, @Nullable StatefulSet set) {
        Names names = owned.names().ofGroup(number);
        var pods = new StatefulPods(client, names, Role.JOURNAL, set);
        GroupState state = listed == null ? null : listed.get(number);
        Observation seen =
                state == null
                        ? pods.observe(
                                false,
                                null,
                                "The members do not list it. If that lasts, read its pods' log:"
                                        + " the number of a removed group cannot be used again")
                        : pods.observe(false, state.nodes(), state.explain("It does not report"));
        var nodes =
                new Planner(
                        spec.replicaCount() == 0 ? 0 : spec.journal().replicaCount(),
                        new PodTemplate(names, spec, Role.JOURNAL).revision(),
                        spec.cluster().maintenance(),
                        seen);
        return new Group(
                number,
                new ClusterObjects(names, spec, owned.owner()),
                pods,
                new GroupPlanner(number, wanted, nodes, listed).next());
    }

    /** Returns the objects of the groups that stay, with the effect of each {@link Step.Scale}. */
    List<HasMetadata> render() {
        return groups.stream()
                .filter(it -> !(it.step instanceof Step.Delete))
                .flatMap(it -> render(it).stream())
                .toList();
    }

    private static List<HasMetadata> render(Group group) {
        return group.objects.renderGroup(
                group.step instanceof Step.Scale scale ? scale.replicas() : group.pods.replicas());
    }

    /**
     * Takes the steps. The groups are updated one after the other, so a revision that does not
     * start stays in one group.
     *
     * @return what the first unfinished group does or waits for, or null if there is none
     */
    @Nullable Step take() {
        List<Step> unfinished = new ArrayList<>();
        boolean updating = false;
        for (Group group : groups) {
            if (group.step instanceof Step.Done
                    || (updating && group.step instanceof Step.Restart)) {
                continue;
            }
            Step step = take(group);
            updating |= step.reason().equals(Planner.UPDATING);
            unfinished.add(describe(group.number, step));
        }
        return unfinished.isEmpty() ? missingGroup() : unfinished.getFirst();
    }

    private Step take(Group group) {
        return switch (group.step) {
            case Step.Drain drain -> members.take(drain);
            case Step.Delete delete -> {
                owned.delete(render(group));
                yield delete;
            }
            default -> group.pods.take(group.step);
        };
    }

    /** A group without a StatefulSet is left alone, because it may run outside Kubernetes. */
    private @Nullable Step missingGroup() {
        if (listed == null) {
            return null;
        }
        for (int number : listed.keySet()) {
            if (requireNonNull(listed.get(number)).nodes() == null
                    && groups.stream().noneMatch(it -> it.number == number)) {
                return describe(
                        number,
                        new Step.Wait(
                                GroupPlanner.UNAVAILABLE,
                                "The members list it, but it does not report. If its volumes are"
                                        + " here, add it to journal.groups"));
            }
        }
        return null;
    }

    private static Step describe(int number, Step step) {
        return new Step.Wait(step.reason(), "Journal group " + number + ": " + step.message());
    }
}
