// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.admin;

import io.mortise.kernel.queue.NamedQueue;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.session.SessionDirectory;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Finds the queues and persistent sessions that would lose messages if a topic were deleted. An
 * empty queue does not need its topic, because its bindings also match a new topic of that name.
 * Neither does a consumer group, as in Kafka and RocketMQ. Any thread.
 */
public final class TopicDependents {
    private static final Logger LOG = LoggerFactory.getLogger(TopicDependents.class);
    private static final int MAX_NAMES = 10;
    private static final int MAX_NAME_LENGTH = 200;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final QueueRegistry queues;
    private final SessionDirectory sessions;
    private final RunningProtocols protocols;
    private final Scheduler scheduler;
    private final BooleanSupplier loaded;

    /**
     * @param loaded whether the stored queues and sessions have been loaded
     */
    public TopicDependents(
            QueueRegistry queues,
            SessionDirectory sessions,
            RunningProtocols protocols,
            Scheduler scheduler,
            BooleanSupplier loaded) {
        this.queues = queues;
        this.sessions = sessions;
        this.protocols = protocols;
        this.scheduler = scheduler;
        this.loaded = loaded;
    }

    /** Returns a stage that fails with a refusal if the topic is needed, or if that is unknown. */
    public CompletionStage<Void> requireNone(Topic topic) {
        return requireNone(topic, howToForce(topic));
    }

    /** Like {@link #requireNone(Topic)}, before tiering is switched off. */
    public CompletionStage<Void> requireNoneForDiscard(Topic topic) {
        return requireNone(topic, "set remote.log.copy.disable=true, which only stops the uploads");
    }

    private CompletionStage<Void> requireNone(Topic topic, String alternative) {
        return describe(topic, alternative)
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

    /**
     * Deletes a topic even if it has dependents, and logs what was lost. Blocks.
     *
     * @return the warning that was logged, or null if the topic had no dependents
     */
    public @Nullable String forceDelete(Topics topics, Topic topic) {
        String dependents =
                describe(topic, "")
                        .exceptionally(_ -> "any queues and sessions that needed it")
                        .join();
        topics.delete(topic.id()).toCompletableFuture().join();
        if (dependents.isEmpty()) {
            return null;
        }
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
    private CompletableFuture<String> describe(Topic topic, String alternative) {
        if (!loaded.getAsBoolean()) {
            return CompletableFuture.failedFuture(
                    unknown(topic, "they have not been loaded", alternative));
        }
        var found = CompletableFuture.supplyAsync(() -> find(topic), scheduler::execute);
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

    private String find(Topic topic) {
        List<String> parts = new ArrayList<>();
        List<String> queueNames = queuesThatNeed(topic);
        if (!queueNames.isEmpty()) {
            parts.add(list("queue", queueNames));
        }
        List<String> clientIds = sessions.waitingIn(topic, MAX_NAMES + 1);
        if (!clientIds.isEmpty()) {
            parts.add(
                    list(
                            "session",
                            clientIds.stream().map(TopicDependents::quoted).sorted().toList()));
        }
        return String.join(" and ", parts);
    }

    private List<String> queuesThatNeed(Topic topic) {
        List<String> names = new ArrayList<>();
        for (NamedQueue queue : AdministeredQueue.all(queues, topic.tenant())) {
            long pending = AdministeredQueue.pendingIn(queue, topic);
            if (pending > 0) {
                names.add(quoted(queue.spec().name()) + " (" + pending + " pending)");
            } else if (AdministeredQueue.isStreamOver(queue, topic, protocols)) {
                names.add(quoted(queue.spec().name()) + " (a stream)");
            }
            if (names.size() > MAX_NAMES) {
                break;
            }
        }
        return names.stream().sorted().toList();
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
