// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.DeliveryHorizons;
import io.mortise.kernel.queue.NamedQueue;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.queue.core.Affinity;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Sessions;
import io.mortise.spi.broker.Sessions.GroupProgress;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.mortise.spi.plugin.Metrics.Counter;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.QueueListener;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSpec;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Manages shared subscription groups (MQTT 5.0, section 4.8.2). Each group is a durable queue that
 * exists as long as the group has a member. Thread-safe.
 */
final class SharedGroups implements SessionGroups {
    /**
     * The time after a start during which clients without a persistent session can rejoin before
     * empty groups are deleted.
     */
    private static final long COME_BACK_NANOS = 60_000_000_000L;

    private static final long RETRY_NANOS = 1_000_000_000L;

    private final QueueRegistry queues;
    private final DeliveryServices services;
    private final GroupMembers members;
    private final BooleanSupplier known;
    private final UnstoredShares unstored;
    private final Counter dropped;
    private final OverlappingGroups overlaps = new OverlappingGroups();
    private final OverlapRecovery recovery;

    /** The number of each group's members on broker nodes. They may be without a consumer. */
    private final Map<String, Integer> lentMembers = new ConcurrentHashMap<>();

    /**
     * Creates the manager.
     *
     * @param known returns true if all persistent sessions have been loaded, and all broker nodes
     *     have named their sessions
     * @param allowsHiddenQueues see {@link SessionMetadata#allowsHiddenQueues}
     */
    SharedGroups(
            QueueRegistry queues,
            DeliveryServices services,
            GroupMembers members,
            Counter dropped,
            BooleanSupplier known,
            BooleanSupplier allowsHiddenQueues) {
        this.queues = queues;
        this.services = services;
        this.members = members;
        this.dropped = dropped;
        this.known = known;
        this.unstored = new UnstoredShares(services.clock());
        this.recovery = new OverlapRecovery(queues, services, overlaps, allowsHiddenQueues);
    }

    /** Starts deleting groups whose last member leaves. Called once sessions can be opened. */
    void start() {
        recovery.start();
        members.onEmpty(group -> services.scheduler().execute(() -> look(group)));
        services.scheduler()
                .schedule(
                        () ->
                                queues.every().stream()
                                        .map(NamedQueue::spec)
                                        .filter(it -> it.name().startsWith("$share/"))
                                        .forEach(it -> look(it.tenant(), it.name())),
                        COME_BACK_NANOS);
    }

    private void look(String group) {
        int slash = group.indexOf('/');
        look(new TenantId(group.substring(0, slash)), group.substring(slash + 1));
    }

    /** Deletes a group if it has no members. */
    private void look(TenantId tenant, String filter) {
        if (!known.getAsBoolean()) {
            services.scheduler().schedule(() -> look(tenant, filter), RETRY_NANOS);
            return;
        }
        NamedQueue queue = queues.find(tenant, filter);
        String group = tenant.name() + "/" + filter;
        if (queue != null && isUnused(group)) {
            recovery.beforeDeletion(tenant, new AddressFilter(filter))
                    .thenRun(() -> deleteIfUnused(queue, group));
        }
    }

    private boolean isUnused(String group) {
        return !members.any(group) && !lentMembers.containsKey(group);
    }

    private void deleteIfUnused(NamedQueue queue, String group) {
        if (isUnused(group)) {
            // The deletion is refused while members are connected.
            queue.delete(true, false, Runnable::run)
                    .thenRun(() -> forgetIfDeleted(queue.spec().tenant(), queue.spec().name()));
        }
    }

    /** The lock orders this with the first member of a queue that is declared anew. */
    private void forgetIfDeleted(TenantId tenant, String filter) {
        synchronized (overlaps) {
            if (queues.find(tenant, filter) == null) {
                overlaps.remove(tenant, new AddressFilter(filter));
            }
        }
    }

    /** Keeps a group from being deleted while a member on a broker node joins it again. */
    Registration keep(TenantId tenant, AddressFilter filter) {
        String group = GroupMembers.group(tenant.name(), filter);
        lentMembers.merge(group, 1, Integer::sum);
        return () ->
                lentMembers.computeIfPresent(group, (_, count) -> count == 1 ? null : count - 1);
    }

    @Override
    public void left(TenantId tenant, AddressFilter filter) {
        services.scheduler().execute(() -> look(tenant, filter.text()));
    }

    @Override
    public Registration joinUnstored(AddressFilter filter, Joining member) {
        SessionRequest request = member.request();
        var turn = new LoopTurn(request.loop(), services.buffers());
        return unstored.join(
                request.principal().tenant(),
                filter,
                new UnstoredShares.Member(
                        new Affinity(member.strategy(), request.clientId().hashCode()),
                        member.acceptance(),
                        single -> turn.execute(() -> member.deliverUnstored(single))));
    }

    private final class MemberListener implements QueueListener {
        private final Joining member;
        private final DeliveryHorizons horizons;
        private final Set<String> storedFilters;
        private final byte[] clientId;
        private @Nullable QueueConsumer consumer;

        /** Null if the member's protocol delivers a message once for each filter. */
        private @Nullable ClaimingConsumer claiming;

        MemberListener(AddressFilter filter, Joining member, DeliveryHorizons horizons) {
            this.storedFilters =
                    member.neverRepeats()
                            ? recovery.storedFilters(member.request().principal().tenant(), filter)
                            : Set.of();
            this.clientId = member.request().clientId().getBytes(UTF_8);
            this.member = member;
            this.horizons = horizons;
        }

        @Override
        public boolean deliver(QueueDelivery delivery) {
            var record = (RecordView) delivery.stored();
            PartitionKey partition = NamedQueue.partitionOf(delivery);
            if (member.takesAtMostOnce(record)) {
                QueueConsumer own = requireNonNull(consumer);
                if ((delivery.redelivered() && delivery.returns() == 0 && queues.followsCrash())
                        || recovery.mayRepeat(storedFilters, partition, record)) {
                    own.acknowledge(delivery.tag());
                    dropped.add(1);
                    return true;
                } else if (!horizons.admits(partition, record.offset())) {
                    var turn = new LoopTurn(member.request().loop(), services.buffers());
                    horizons.advance(partition, () -> turn.execute(own::resume));
                    return false;
                }
            }
            if (isOwn(record)) {
                requireNonNull(consumer).acknowledge(delivery.tag());
                return true;
            }
            return claiming == null
                    ? member.deliver(record, partition, delivery.tag())
                    : claiming.deliver(record, partition, delivery.tag());
        }

        /** Returns true for a message that the member has published and does not want back. */
        private boolean isOwn(RecordView record) {
            return member.noLocal() && record.publishedBy(clientId);
        }

        @Override
        public void flush() {
            member.flush();
        }

        @Override
        public void closed(Refusal reason) {
            if (claiming != null) {
                claiming.lost();
            }
            if (reason.reason() == Reason.UNKNOWN_RESOURCE) {
                member.lost(); // The group was deleted after its other members left.
            }
        }
    }

    @Override
    public void join(AddressFilter filter, Joining joining) {
        Executor loop = joining.request().loop();
        QueueSpec spec =
                new QueueSpec(
                        joining.request().principal().tenant(),
                        filter.text(),
                        true,
                        QueueOptions.DEFAULT.withDeliveryLimit(-1),
                        Map.of());
        queues.declareAny(spec, List.of(), loop)
                .whenComplete(
                        (declared, failed) -> {
                            if (failed == null) {
                                join(filter, joining, (NamedQueue) declared.queue());
                            } else {
                                joining.completed(refusal(failed));
                            }
                        });
    }

    private void join(AddressFilter filter, Joining joining, NamedQueue queue) {
        Executor loop = joining.request().loop();
        ConsumerSpec spec = new ConsumerSpec(loop, joining.request().receiveMaximum(), 0, true);
        var listener = new MemberListener(filter, joining, queue.horizons());
        // A member's own message goes to another one. If it is alone, it gets it, to drop it.
        Predicate<RecordView> accepts =
                joining.acceptance().and(it -> !listener.isOwn(it) || queue.consumerCount() <= 1);
        listener.consumer =
                queue.consume(
                        spec, listener, accepts, joining.strategy(), joining.request().clientId());
        GroupConsumer consumer = new GroupConsumer.Local(listener.consumer);
        if (joining.neverRepeats()) {
            listener.claiming =
                    new ClaimingConsumer(
                            consumer,
                            overlaps.add(queue.spec().tenant(), filter),
                            filter,
                            joining,
                            new LoopTurn(loop, services.buffers()));
            consumer = listener.claiming;
        }
        joining.consumer(consumer);
        queue.addFilter(filter.within(), loop)
                .whenComplete(
                        (done, failed) -> {
                            Refusal refusal = failed == null ? null : refusal(failed);
                            if (refusal != null && refusal.reason() == Reason.UNKNOWN_RESOURCE) {
                                join(filter, joining); // Its last member just left.
                            } else {
                                joining.completed(refusal);
                            }
                        });
    }

    /** See {@link Sessions#groupProgress}. */
    CompletionStage<GroupProgress> progress(TenantId tenant, AddressFilter filter) {
        NamedQueue queue = filter.shared() ? queues.find(tenant, filter.text()) : null;
        return queue == null
                ? CompletableFuture.completedFuture(new GroupProgress(0, 0))
                : queue.counts(Runnable::run)
                        .thenApply(
                                it ->
                                        new GroupProgress(
                                                it.arrived(),
                                                it.arrived() - it.ready() - it.inFlight()));
    }

    UnstoredShares unstored() {
        return unstored;
    }

    private static Refusal refusal(Throwable failed) {
        return failed instanceof RefusedException refused
                ? refused.refusal()
                : new Refusal(
                        Reason.INTERNAL_ERROR, "cannot join the shared subscription: " + failed);
    }
}
