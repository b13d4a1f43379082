// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.publish;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.AppendRound;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.append.PartitionWriter;
import io.mortise.kernel.delivery.append.PublishingClient;
import io.mortise.kernel.delivery.append.TopicRoute;
import io.mortise.kernel.routing.AddressMapping;
import io.mortise.kernel.routing.LaterTopicChanges;
import io.mortise.kernel.routing.PartitionQuota;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.Remedy;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Maps the first level of an address to a topic, for one tenant on one event loop. A level that is
 * not a valid topic name maps to the catch-all topic, and a missing topic is created. Confined to
 * that event loop.
 */
public final class TopicRoutes implements LaterTopicChanges {
    private static final Logger LOG = LoggerFactory.getLogger(TopicRoutes.class);
    private static final int MAX_ROUTES = 16 * 1024;
    private static final long QUOTA_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final DeliveryServices services;
    private final TenantId tenant;
    private final LoopTurn turn;
    private final AppendRound round;
    private final Publisher publisher;
    private final Map<String, TopicRoute> routes = new HashMap<>();
    private final Map<TopicId, PartitionWriter[]> writers = new HashMap<>();
    private @Nullable Registration changes;

    /** Runs while the quota of partitions diverts some route to the catch-all topic. */
    private @Nullable Registration quotaCheck;

    TopicRoutes(DeliveryServices services, TenantId tenant, LoopTurn turn, Publisher publisher) {
        this.services = services;
        this.tenant = tenant;
        this.turn = turn;
        this.round = new AppendRound(turn, services.order());
        this.publisher = publisher;
    }

    /**
     * Returns the route of a first level. If the topic does not exist, {@code who} needs permission
     * to create it.
     */
    TopicRoute find(String firstLevel, PublishingClient who) {
        if (changes == null) {
            changes = services.topics().onChange(turn.loop(), this);
        }
        TopicRoute known = routes.get(firstLevel);
        if (known != null) {
            return known;
        }
        TopicRoute route = resolve(firstLevel, who);
        if (route.state != TopicRoute.State.REFUSED && routes.size() < MAX_ROUTES) {
            routes.put(firstLevel, route);
        }
        return route;
    }

    private TopicRoute resolve(String firstLevel, PublishingClient who) {
        TopicRoute route = new TopicRoute(firstLevel, TopicRoute.State.CREATING);
        switch (AddressMapping.kind(firstLevel)) {
            case LIVE_ONLY -> route.state = TopicRoute.State.UNSTORED;
            case INTERNAL -> route.refused(PublishRules.internal(firstLevel));
            case CATCH_ALL -> toCatchAll(route, who);
            case TOPIC -> toTopic(route, who);
        }
        return route;
    }

    private void toTopic(TopicRoute route, PublishingClient who) {
        Topic topic = services.topics().find(tenant, route.firstLevel);
        if (topic != null && topic.internal()) {
            route.refused(PublishRules.internal(route.firstLevel));
        } else if (topic != null) {
            whenOpen(route, topic, false, who);
        } else if (PublishRules.collides(services.topics(), tenant, route.firstLevel)) {
            toCatchAll(route, who);
        } else {
            create(route, route.firstLevel, false, who);
        }
    }

    private void toCatchAll(TopicRoute route, PublishingClient who) {
        Topic topic = services.topics().find(tenant, TopicNames.CATCH_ALL);
        if (topic != null) {
            whenOpen(route, topic, true, who);
        } else {
            create(route, TopicNames.CATCH_ALL, true, who);
        }
    }

    /**
     * Completes a route once the topic is open. A topic that another event loop is creating can be
     * found before its logs accept appends.
     */
    private void whenOpen(TopicRoute route, Topic topic, boolean catchAll, PublishingClient who) {
        if (topic.opened().toCompletableFuture().isDone()) {
            ready(route, topic, catchAll);
        } else {
            topic.opened()
                    .whenCompleteAsync(
                            (_, _) -> created(route, catchAll, who, topic, null), turn.loop());
        }
    }

    private void ready(TopicRoute route, Topic topic, boolean catchAll) {
        PartitionWriter[] of = writers.get(topic.id());
        if (of == null || of.length != topic.partitionCount()) {
            of = new PartitionWriter[topic.partitionCount()];
            for (int i = 0; i < of.length; i++) {
                of[i] = new PartitionWriter(round, topic, i);
            }
            writers.put(topic.id(), of);
        }
        route.ready(topic, catchAll, of);
        if (route.overQuota && quotaCheck == null && changes != null) {
            LOG.warn(
                    "Tenant '{}' is at its quota 'partitions', so topic '{}' is not created."
                        + " Messages for it and for other new topics are stored in the topic '{}'"
                        + " until the quota has room.",
                    tenant,
                    route.firstLevel,
                    TopicNames.CATCH_ALL);
            quotaCheck = services.scheduler().repeat(this::checkQuota, QUOTA_CHECK_NANOS);
        }
    }

    private boolean isQuotaReached() {
        return services.topics() instanceof PartitionQuota quota && quota.isQuotaReached(tenant);
    }

    /** Called on a thread of the scheduler. */
    private void checkQuota() {
        if (!isQuotaReached()) {
            turn.loop().execute(this::endDiversions);
        }
    }

    /** Makes the next publish to each diverted route create its topic. */
    private void endDiversions() {
        if (quotaCheck != null) {
            stopQuotaCheck();
            turn.run();
            routes.values()
                    .removeIf(route -> route.overQuota && route.state == TopicRoute.State.READY);
            publisher.forget();
        }
    }

    private void stopQuotaCheck() {
        if (quotaCheck != null) {
            quotaCheck.close();
            quotaCheck = null;
        }
    }

    private void create(TopicRoute route, String name, boolean catchAll, PublishingClient who) {
        Refusal refusal = PublishRules.creation(services, who, name);
        if (refusal != null) {
            route.refused(refusal);
            return;
        }
        CompletionStage<Topic> creation =
                services.topics() instanceof PartitionQuota quota
                        ? quota.createUnlessCrowded(tenant, name)
                        : services.topics().createAutomatically(tenant, name);
        creation.whenCompleteAsync(
                (topic, failure) -> created(route, catchAll, who, topic, failure), turn.loop());
    }

    private void created(
            TopicRoute route,
            boolean catchAll,
            PublishingClient who,
            @Nullable Topic topic,
            @Nullable Throwable failure) {
        if (topic != null) {
            ready(route, topic, catchAll);
        } else {
            Refusal refusal = refusal(failure);
            boolean nameIsTheFault =
                    refusal.remedy() == Remedy.FIX_REQUEST
                            || refusal.reason() == Reason.QUOTA_EXCEEDED;
            boolean overQuota = refusal.reason() == Reason.QUOTA_EXCEEDED && isQuotaReached();
            route.overQuota |= overQuota && !catchAll;
            if (overQuota
                    && who.isExemptFromQuotas()
                    && services.topics() instanceof PartitionQuota quota) {
                quota.createCatchAllBeyondQuota(tenant)
                        .whenCompleteAsync(
                                (made, failed) -> created(route, true, who, made, failed),
                                turn.loop());
            } else if (nameIsTheFault && !catchAll) {
                toCatchAll(route, who);
            } else {
                route.refused(refusal);
            }
        }
        if (route.state == TopicRoute.State.REFUSED) {
            routes.remove(route.firstLevel, route); // the next publish retries
        }
        if (route.state == TopicRoute.State.CREATING) {
            return; // the catch-all topic is now being created
        }
        publisher.resumePublish(route);
        route.resolved.complete(null);
    }

    /** Converts the failure of a stage to a refusal. */
    public static Refusal refusal(@Nullable Throwable failure) {
        Throwable cause = failure == null ? null : Stages.cause(failure);
        return cause instanceof RefusedException refused
                ? refused.refusal()
                : new Refusal(Reason.INTERNAL_ERROR, String.valueOf(cause));
    }

    @Override
    public void changed(Topic topic) {
        PartitionWriter[] of = writers.get(topic.id());
        if (of != null && of.length != topic.partitionCount()) {
            forget(topic);
        } else if (of != null) {
            Arrays.stream(of).forEach(PartitionWriter::topicChanged);
        }
        TopicRoute byName = topic.tenant().equals(tenant) ? routes.get(topic.name()) : null;
        if (byName != null && byName.catchAll && !topic.name().equals(TopicNames.CATCH_ALL)) {
            forget(topic); // the name was routed to the catch-all topic before this topic existed
        }
    }

    @Override
    public void deleted(Topic topic) {
        if (topic.tenant().equals(tenant)) {
            forget(topic);
        }
    }

    private void forget(Topic topic) {
        turn.run();
        writers.remove(topic.id());
        routes.values()
                .removeIf(
                        route ->
                                topic.equals(route.topic)
                                        || route.state == TopicRoute.State.READY
                                                && route.firstLevel.equals(topic.name()));
        publisher.forget();
    }

    void close() {
        stopQuotaCheck();
        if (changes != null) {
            changes.close();
            changes = null;
        }
    }
}
