// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.admin;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.runtime.Scheduler;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Finds the readers that would lose messages if a topic were deleted. Any thread. */
public final class TopicDependents {
    private static final Logger LOG = LoggerFactory.getLogger(TopicDependents.class);
    private static final int MAX_NAMES = 10;
    private static final int MAX_NAME_LENGTH = 200;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final List<TopicReaders> readers;
    private final Scheduler scheduler;
    private final BooleanSupplier loaded;

    /**
     * @param loaded whether the stored queues and sessions have been loaded
     */
    public TopicDependents(
            List<TopicReaders> readers, Scheduler scheduler, BooleanSupplier loaded) {
        this.readers = readers;
        this.scheduler = scheduler;
        this.loaded = loaded;
    }

    /**
     * Returns a stage that fails with a refusal if a reader {@linkplain
     * TopicReaders#preventsDeletion prevents} the deletion, or if that is unknown.
     */
    public CompletionStage<Void> requireNone(Topic topic) {
        return requireNone(topic, TopicReaders::preventsDeletion, howToForce(topic))
                .thenCompose(_ -> lossWarning(topic))
                .thenAccept(warning -> warning.ifPresent(it -> LOG.warn("{}", it)));
    }

    /** Like {@link #requireNone(Topic)}, before tiering is switched off. */
    public CompletionStage<Void> requireNoneForDiscard(Topic topic) {
        return requireNone(
                topic,
                TopicReaders::preventsDeletion,
                "set remote.log.copy.disable=true, which only stops the uploads");
    }

    private CompletionStage<Void> requireNone(
            Topic topic, Predicate<TopicReaders> kinds, String alternative) {
        return describe(topic, kinds, alternative)
                .thenAccept(
                        dependents -> {
                            if (!dependents.isEmpty()) {
                                throw new RefusedException(
                                        Reason.IN_USE,
                                        "topic '%s' holds messages for %s. Consume or remove them first, or %s"
                                                .formatted(topic.name(), dependents, alternative));
                            }
                        });
    }

    /** Throws if a topic has a dependent of any kind, or if that is unknown. Blocks. */
    void requireNoneOfAnyKind(Topic topic) {
        requireNone(topic, _ -> true, howToForce(topic)).toCompletableFuture().join();
    }

    private CompletableFuture<Optional<String>> lossWarning(Topic topic) {
        return describe(topic, TopicReaders::isLoggedAsLoss, "")
                .exceptionally(_ -> "")
                .thenApply(
                        dependents ->
                                dependents.isEmpty()
                                        ? Optional.empty()
                                        : Optional.of(
                                                "the deletion of topic '%s' of tenant '%s' discards messages for %s"
                                                        .formatted(
                                                                topic.name(),
                                                                topic.tenant().name(),
                                                                dependents)));
    }

    /** Names the dependents of every kind; empty if there are none. Blocks. */
    String names(Topic topic) {
        return describe(topic, _ -> true, howToForce(topic)).join();
    }

    /** Like {@link #names}, but does not fail if they are unknown. */
    String namesOrAny(Topic topic) {
        return describe(topic, _ -> true, "")
                .exceptionally(_ -> "any queues, sessions and groups that needed it")
                .join();
    }

    /** Logs that a topic was deleted in spite of its dependents, and returns the warning. */
    static String reportLoss(Topic topic, String dependents) {
        String warning =
                "topic '%s' of tenant '%s' was deleted by force, with the messages for %s"
                        .formatted(topic.name(), topic.tenant().name(), dependents);
        LOG.warn("{}", warning);
        return warning;
    }

    /**
     * Names the dependents; empty if there are none. A queue may wait for a failed disk, hence the
     * timeout.
     */
    private CompletableFuture<String> describe(
            Topic topic, Predicate<TopicReaders> kinds, String alternative) {
        if (!loaded.getAsBoolean()) {
            return CompletableFuture.failedFuture(
                    unknown(topic, "they have not been loaded", alternative));
        }
        var found = CompletableFuture.supplyAsync(() -> find(topic, kinds), scheduler::execute);
        Registration timeout =
                scheduler.schedule(
                        () ->
                                found.completeExceptionally(
                                        unknown(topic, "they did not answer in time", alternative)),
                        TIMEOUT_NANOS);
        return found.whenComplete((_, _) -> timeout.close());
    }

    private static RefusedException unknown(Topic topic, String why, String alternative) {
        return new RefusedException(
                Reason.NOT_READY,
                "cannot determine whether queues or sessions need topic '%s': %s. Try again, or %s"
                        .formatted(topic.name(), why, alternative));
    }

    private static String howToForce(Topic topic) {
        String tenant =
                topic.tenant().equals(TenantId.DEFAULT) ? "" : " --tenant " + topic.tenant().name();
        return "run 'mortise topic delete %s%s --force'".formatted(topic.name(), tenant);
    }

    private String find(Topic topic, Predicate<TopicReaders> kinds) {
        List<String> parts = new ArrayList<>();
        for (TopicReaders kind : readers.stream().filter(kinds).toList()) {
            List<String> names =
                    kind.dependents(topic, MAX_NAMES + 1)
                            .map(
                                    it ->
                                            quoted(it.name())
                                                    + (it.detail() == null
                                                            ? ""
                                                            : " (" + it.detail() + ")"))
                            .sorted()
                            .toList();
            if (!names.isEmpty()) {
                parts.add(list(kind.noun(), names));
            } else if (kind.preventsDeletion() && mayWaitInUnavailablePartition(kind, topic)) {
                parts.add("any " + kind.noun() + " that subscribes to its unavailable partitions");
            }
        }
        return String.join(" and ", parts);
    }

    /**
     * Returns true if a partition may have a backlog that is unknown, because its log is closed.
     */
    private static boolean mayWaitInUnavailablePartition(TopicReaders kind, Topic topic) {
        if (TopicFigures.unavailablePartitions(topic) == 0) {
            return false;
        }
        List<String> found = new ArrayList<>();
        return !kind.findDormant(List.of(topic), (_, reader) -> found.add(reader))
                || !found.isEmpty();
    }

    private static String list(String noun, List<String> names) {
        return (names.size() == 1 ? noun : noun + "s")
                + " "
                + String.join(", ", names.subList(0, Math.min(names.size(), MAX_NAMES)))
                + (names.size() > MAX_NAMES ? " and more" : "");
    }

    private static String quoted(String name) {
        return "'"
                + (name.length() > MAX_NAME_LENGTH
                        ? name.substring(0, MAX_NAME_LENGTH) + "..."
                        : name)
                + "'";
    }
}
