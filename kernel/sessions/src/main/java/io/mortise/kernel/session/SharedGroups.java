// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.queue.NamedQueue;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.mortise.spi.broker.ShareStrategy;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueListener;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Manages shared subscription groups (MQTT 5.0, section 4.8.2). Each group is a durable queue that
 * exists as long as the group has a member. Thread-safe.
 */
final class SharedGroups {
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

    /**
     * Creates the manager.
     *
     * @param known returns true if all persistent sessions have been loaded
     */
    SharedGroups(
            QueueRegistry queues,
            DeliveryServices services,
            GroupMembers members,
            BooleanSupplier known) {
        this.queues = queues;
        this.services = services;
        this.members = members;
        this.known = known;
    }

    /** Starts deleting groups whose last member leaves. Called once sessions can be opened. */
    void start() {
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
        if (queue != null && !members.any(tenant.name() + "/" + filter)) {
            queue.delete(true, false, Runnable::run); // Refused while members are connected.
        }
    }

    /** Called when a connected session has left a group or has ended. */
    void left(TenantId tenant, AddressFilter filter) {
        services.scheduler().execute(() -> look(tenant, filter.text()));
    }

    /** The session that joins a group. Its methods are called on its event loop. */
    interface Joining {
        /** Returns the client whose access rules apply to the group's messages. */
        Security.Client client();

        /** Returns the request that opened the session. */
        SessionRequest request();

        /** Returns the group's strategy. */
        ShareStrategy strategy();

        /** Called with the session's consumer of the group. Messages may arrive immediately. */
        void consumer(QueueConsumer consumer);

        /** Called with null once the group receives newly published messages, or with a refusal. */
        void completed(@Nullable Refusal refusal);
    }

    /** Joins a group asynchronously, creating it if necessary. */
    void join(AddressFilter filter, QueueListener to, Joining joining) {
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
                                join(filter, to, joining, (NamedQueue) declared.queue());
                            } else {
                                joining.completed(refusal(failed));
                            }
                        });
    }

    private void join(AddressFilter filter, QueueListener to, Joining joining, NamedQueue queue) {
        Executor loop = joining.request().loop();
        ConsumerSpec spec = new ConsumerSpec(loop, joining.request().receiveMaximum(), 0, true);
        joining.consumer(
                queue.consume(
                        spec,
                        to,
                        address -> mayRead(joining.client(), address),
                        joining.strategy(),
                        joining.request().clientId()));
        queue.addFilter(filter.within(), loop)
                .whenComplete(
                        (done, failed) -> {
                            Refusal refusal = failed == null ? null : refusal(failed);
                            if (refusal != null && refusal.reason() == Reason.UNKNOWN_RESOURCE) {
                                join(filter, to, joining); // Its last member just left.
                            } else {
                                joining.completed(refusal);
                            }
                        });
    }

    private boolean mayRead(Security.Client client, Address address) {
        return services.security()
                .allowed(client, Operation.READ, ResourceType.TOPIC, address.toString());
    }

    private static Refusal refusal(Throwable failed) {
        return failed instanceof RefusedException refused
                ? refused.refusal()
                : new Refusal(
                        Reason.INTERNAL_ERROR, "cannot join the shared subscription: " + failed);
    }
}
