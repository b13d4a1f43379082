// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.LinkTasks;
import io.mortise.kernel.connector.TaskCounts;
import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.connector.TaskThread;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.Remedy;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.LinkConnector;
import io.mortise.spi.connector.RemoteRegistry;
import io.mortise.spi.connector.SchemaImporter;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.protocol.ConsumerGroupImports;
import io.mortise.spi.protocol.ConsumerGroupImports.ExportedGroup;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Connects the running tasks of links with the local groups, the held messages and the admin API.
 * Thread-safe.
 */
public final class Links implements LinkTasks {
    private static final long SYNC_SECONDS = 30;
    private static final int LOAD_ATTEMPTS = 100;
    private static final long LOAD_PAUSE_MILLIS = 100;

    private final Supplier<@Nullable ConsumerGroupImports> imports;
    private final Supplier<Collection<SchemaImporter>> schemaImporters;
    private final BiConsumer<ConnectorDefinition, List<String>> schemaAudit;
    private final Function<Topic, CompletionStage<Long>> heldCounts;
    private final Map<LinkGroups, String> running = new ConcurrentHashMap<>();

    /** The state of a group. If its partitions differ, the last of these applies. */
    public enum GroupState {
        /** It has the offsets that the source had at the last pass. */
        FOLLOWING,
        /** An offset is outside the copy, or could not be stored. */
        WAITING,
        /** It has had a local member or commit, so the link leaves it alone. */
        MOVED
    }

    /** The state of one group of a link. */
    public record GroupStatus(String name, GroupState state) {}

    /**
     * Creates the registry.
     *
     * @param imports supplies the protocol that has the groups, or null while it is not running
     * @param schemaImporters supplies the running protocols that store schemas
     * @param schemaAudit records the subjects that a link has changed, and may block
     * @param heldCounts counts the delayed and uncommitted messages that are held for a topic
     */
    public Links(
            Supplier<@Nullable ConsumerGroupImports> imports,
            Supplier<Collection<SchemaImporter>> schemaImporters,
            BiConsumer<ConnectorDefinition, List<String>> schemaAudit,
            Function<Topic, CompletionStage<Long>> heldCounts) {
        this.schemaImporters = schemaImporters;
        this.schemaAudit = schemaAudit;
        this.imports = imports;
        this.heldCounts = heldCounts;
    }

    @Override
    public Copy open(
            TaskGroup group,
            LinkConnector link,
            TaskContext context,
            TaskThread thread,
            TaskCounts counts) {
        return new LinkWork(this, group, link, context, thread, counts);
    }

    /** Returns the number of messages that are held for a topic, outside its log. Blocks. */
    long heldCount(Topic topic) throws InterruptedException {
        return TaskGroup.await(heldCounts.apply(topic));
    }

    /** Opens a link's copy of a registry, whose changes are audited. */
    SchemaImporter.Copy openSchemas(
            SchemaImporter importer, ConnectorDefinition link, RemoteRegistry source) {
        return importer.open(link.tenant(), source, changed -> schemaAudit.accept(link, changed));
    }

    /** Returns the protocol that stores schemas, or refuses while it is not running. */
    SchemaImporter schemaImporter() {
        Collection<SchemaImporter> found = schemaImporters.get();
        if (found.isEmpty()) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "the link copies a schema registry, but the plugin schema-registry is not"
                            + " running");
        }
        return found.iterator().next();
    }

    @Nullable ConsumerGroupImports imports() {
        return imports.get();
    }

    /** Calls {@link ConsumerGroupImports#exportOffsets}, and waits a while for groups to load. */
    List<ExportedGroup> localGroups(TenantId tenant, Set<String> topics, boolean stable)
            throws InterruptedException {
        ConsumerGroupImports local = imports();
        if (local == null) {
            throw new RefusedException(
                    Reason.NOT_READY, "protocol-kafka, which has the groups, is not running");
        }
        for (int attempt = 1; ; attempt++) {
            try {
                return TaskGroup.await(local.exportOffsets(tenant, topics, stable));
            } catch (RefusedException e) {
                if (attempt == LOAD_ATTEMPTS || e.refusal().remedy() != Remedy.RETRY_LATER) {
                    throw e;
                }
                TimeUnit.MILLISECONDS.sleep(LOAD_PAUSE_MILLIS);
            }
        }
    }

    Registration add(String link, LinkGroups groups) {
        running.put(groups, link);
        return () -> running.remove(groups);
    }

    private Stream<LinkGroups> tasks(String link) {
        return running.entrySet().stream()
                .filter(it -> it.getValue().equals(link))
                .map(Map.Entry::getKey);
    }

    /** Returns the groups of a link, sorted by name; none for another connector. */
    public List<GroupStatus> groups(String link) {
        Map<String, GroupState> merged = new TreeMap<>();
        BinaryOperator<GroupState> last = BinaryOperator.maxBy(Comparator.naturalOrder());
        tasks(link)
                .forEach(
                        it ->
                                it.states()
                                        .forEach((name, state) -> merged.merge(name, state, last)));
        return merged.entrySet().stream()
                .map(it -> new GroupStatus(it.getKey(), it.getValue()))
                .toList();
    }

    /**
     * Returns true if {@link #groups} is current, because all tasks have recently made a pass.
     *
     * @param taskCount the number of tasks that the link should have
     */
    public boolean knowsGroups(String link, int taskCount) {
        return tasks(link).filter(it -> it.reading().isCurrent()).count() >= Math.max(1, taskCount);
    }

    /**
     * Has each task of a link make a pass over its groups, and blocks until all have done so.
     *
     * @param taskCount the number of tasks that the link should have
     * @throws RefusedException if the link is not running, or the pass fails
     */
    public void sync(String link, int taskCount) {
        CompletableFuture<?>[] passes =
                tasks(link).map(LinkGroups::requestPass).toArray(CompletableFuture[]::new);
        if (passes.length == 0 || passes.length < taskCount) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "connector " + link + " is not a running link: see its status");
        }
        TaskGroup.unchecked(() -> await(link, CompletableFuture.allOf(passes)));
    }

    private static boolean await(String link, CompletableFuture<Void> passes)
            throws InterruptedException {
        try {
            passes.get(SYNC_SECONDS, TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            throw new RefusedException(
                    Reason.NOT_READY, "link " + link + " cannot read its groups: see its status");
        }
    }
}
