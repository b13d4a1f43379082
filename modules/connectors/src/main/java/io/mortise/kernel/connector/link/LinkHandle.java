// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.HostedTaskContext;
import io.mortise.kernel.connector.PluginCall;
import io.mortise.kernel.connector.RunningConnectors;
import io.mortise.kernel.connector.SourceTopics;
import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.partition.settings.LinkOwner;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.LinkConnector;
import io.mortise.spi.connector.LinkRemote;
import io.mortise.spi.connector.LinkTask.RemoteTopic;
import io.mortise.spi.connector.RemoteRegistry;
import io.mortise.spi.connector.Settings;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** One link, for the duration of an operator's request. Methods block. Not thread-safe. */
final class LinkHandle implements AutoCloseable {
    private final TaskGroup group;
    private final LinkConnector connector;
    private final RunningConnectors running;
    private @Nullable LinkRemote remote;

    /** A change of the link's stored state. */
    interface StoreChange {
        void apply(LinkStore store) throws InterruptedException;
    }

    /** A request to the source. */
    interface Request<T> {
        T send(LinkRemote remote) throws Exception;
    }

    /** Takes ownership of a group that runs no tasks, and refuses any other connector. */
    LinkHandle(TaskGroup group, RunningConnectors running) {
        if (!(group.connector() instanceof LinkConnector link)) {
            group.close();
            throw new RefusedException(
                    Reason.UNSUPPORTED,
                    "connector " + group.definition().name() + " is not a link");
        }
        this.group = group;
        this.connector = link;
        this.running = running;
    }

    TaskGroup group() {
        return group;
    }

    String name() {
        return group.definition().name();
    }

    Map<String, String> stored() {
        return group.backend().read(name());
    }

    /** Returns the local topics that the link owns and has not promoted, by name. */
    Map<String, Topic> linkedTopics() {
        Set<String> promoted = Promotion.all(stored()).keySet();
        Map<String, Topic> linked = new TreeMap<>();
        for (Topic topic : group.services().topics().all(group.definition().tenant())) {
            if (name().equals(LinkOwner.of(topic)) && !promoted.contains(topic.name())) {
                linked.put(topic.name(), topic);
            }
        }
        return linked;
    }

    /**
     * Returns the local topics that the link's settings select, but that it has neither copied nor
     * promoted, sorted by name.
     */
    List<Topic> localOnlyTopics() {
        Set<String> promoted = Promotion.all(stored()).keySet();
        List<Topic> candidates =
                group.services().topics().all(group.definition().tenant()).stream()
                        .filter(it -> !it.internal() && LinkOwner.of(it) == null)
                        .filter(it -> !promoted.contains(it.name()))
                        .filter(it -> LinkTopics.mayWrite(group.definition(), it.name()))
                        .sorted(Comparator.comparing(Topic::name))
                        .toList();
        Settings settings = group.settings().connector();
        return PluginCall.call(
                group,
                () ->
                        candidates.stream()
                                .filter(it -> connector.selects(settings, it.name()))
                                .toList());
    }

    @Nullable Topic local(Promotion mark) {
        return mark.local(group.services().topics(), group.definition());
    }

    /**
     * Returns a filter for names and prefixes, each of which must match one of the known topics.
     */
    Predicate<String> selection(List<String> wanted, Set<String> known, String what) {
        for (String each : wanted.isEmpty() ? List.of("*") : wanted) {
            if (known.stream().noneMatch(it -> SourceTopics.isAllowed(List.of(each), it))) {
                throw new RefusedException(
                        Reason.UNKNOWN_RESOURCE,
                        "link '%s' has no %s topic that matches '%s'"
                                .formatted(name(), what, each));
            }
        }
        return it -> SourceTopics.isAllowed(wanted, it);
    }

    /** Returns the names of the topics that the link owns or has promoted. */
    Set<String> topicNames() {
        Set<String> names = new HashSet<>(linkedTopics().keySet());
        names.addAll(Promotion.all(stored()).keySet());
        return names;
    }

    /** Returns the names and prefixes of groups in the link's settings. */
    List<String> groupPatterns() {
        return PluginCall.call(group, () -> connector.groups(group.settings().connector()));
    }

    /** Returns the schema registry in the link's settings, or null. */
    @Nullable RemoteRegistry schemaRegistry() {
        return PluginCall.call(
                        group,
                        () ->
                                Optional.ofNullable(
                                        connector.schemaRegistry(group.settings().connector())))
                .orElse(null);
    }

    /** Returns a filter for the groups in the link's settings. */
    Predicate<String> groups() {
        List<String> selected = groupPatterns();
        return it -> !selected.isEmpty() && SourceTopics.isAllowed(selected, it);
    }

    /** Returns the connection to the source. The calling thread needs the plugin's class loader. */
    LinkRemote remote() {
        if (remote == null) {
            String brokerId = TaskGroup.unchecked(group.backend()::brokerId);
            remote = connector.remote(new HostedTaskContext(group, 0, 0, brokerId));
        }
        return remote;
    }

    /** Sends a request from a thread of the plugin. */
    <T> T ask(Request<T> request) {
        return PluginCall.call(group, () -> request.send(remote()));
    }

    /** Throws unless the source answers a small request in time. */
    void probe(long seconds) {
        PluginCall.call(group, seconds, () -> remote().topics(_ -> false));
    }

    /** Describes the source's topics that the filter accepts, by name. */
    Map<String, RemoteTopic> describe(Predicate<String> filter) {
        Map<String, RemoteTopic> topics = new TreeMap<>();
        ask(it -> it.topics(filter)).forEach(it -> topics.put(it.name(), it));
        return topics;
    }

    /** Changes the stored state while no task runs, and fences tasks that have failed to stop. */
    void change(StoreChange change) {
        running.whileStopped(
                name(),
                () ->
                        TaskGroup.unchecked(
                                () -> {
                                    change.apply(
                                            new LinkStore(group, group.backend().epoch(name())));
                                    return true;
                                }));
    }

    void settle(Collection<Promotion> marks) throws InterruptedException {
        Promotion.settle(marks, group.services().topics(), group.definition());
    }

    @Override
    public void close() {
        LinkRemote open = remote;
        try (group) {
            if (open != null) {
                group.plugin().scheduler().execute(open::close);
            }
        }
    }
}
