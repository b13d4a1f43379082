// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.security.Tenants;
import io.mortise.kernel.session.RetainedDirectory;
import io.mortise.kernel.session.SessionDirectory;
import io.mortise.kernel.session.SessionFilter;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.protocol.ConsumerGroupChanges;
import io.mortise.spi.protocol.ConsumerGroups;
import io.mortise.spi.protocol.ProtocolExchanges;
import io.mortise.spi.protocol.TenantRestrictions;
import io.mortise.spi.protocol.TenantSettings;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.LongAdder;

/**
 * What a tenant contains. Its contents are counted, under the names that the API uses, and prevent
 * its deletion. Its remaining state is removed with it.
 */
public final class TenantContents {
    private static final Logger LOG = LoggerFactory.getLogger(TenantContents.class);

    /** The prefix of the exchanges that every tenant has (AMQP 0-9-1, section 3.1.10). */
    private static final String PREDECLARED = "amq.";

    private final Tenants tenants;
    private final SessionDirectory sessions;
    private final QueueRegistry queues;
    private final RetainedDirectory retained;
    private final RunningProtocols protocols;

    public TenantContents(
            Tenants tenants,
            SessionDirectory sessions,
            QueueRegistry queues,
            RetainedDirectory retained,
            RunningProtocols protocols) {
        this.tenants = tenants;
        this.retained = retained;
        this.sessions = sessions;
        this.queues = queues;
        this.protocols = protocols;
    }

    /** Counts the contents that the metadata holds. Does not block. */
    static Map<String, Long> inMetadata(MetadataImage image, TenantId tenant) {
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put(
                "topics",
                image.topics().values().stream()
                        .filter(it -> it.tenant().equals(tenant) && !it.internal())
                        .count());
        counts.put(
                "users",
                image.users().values().stream().filter(it -> it.tenant().equals(tenant)).count());
        counts.put(
                "rules",
                image.rules().values().stream().filter(it -> it.tenant().equals(tenant)).count());
        counts.put(
                "connectors",
                image.connectors().values().stream()
                        .filter(it -> it.tenant().equals(tenant))
                        .count());
        return counts;
    }

    /** Returns the messages that {@link #removeRemainingState(TenantId)} would discard. Blocks. */
    Loss remainingMessages(TenantId tenant) {
        return allRetained(tenant).preview();
    }

    private RetainedSelection allRetained(TenantId tenant) {
        return new RetainedSelection(retained, tenant, new AddressFilter("#"), _ -> true);
    }

    /**
     * Like {@link #removeRemainingState(TenantId)}, but keeps the messages that are later than an
     * admitted loss. Each of those has a topic, which prevents the tenant's deletion.
     */
    void removeRemainingState(TenantId tenant, Loss admitted) {
        allRetained(tenant).delete(new Guard(false, admitted.bounds(), false));
        removeSettings(tenant);
    }

    private void removeSettings(TenantId tenant) {
        protocols.with(TenantSettings.class).values().forEach(it -> it.removeSettings(tenant));
    }

    /**
     * Removes the state of an empty tenant that a later tenant of its name would inherit. Blocks.
     */
    void removeRemainingState(TenantId tenant) {
        retained.deleteAll(tenant);
        removeSettings(tenant);
    }

    /** Implements {@link io.mortise.spi.broker.Broker#deleteTenantState}. Blocks. */
    public void deleteState(TenantId tenant) {
        if (tenant.equals(TenantId.DEFAULT)) {
            throw AdminCall.invalid("the tenant 'default' cannot be deleted");
        }
        tenants.markVirtualHostDeleted(tenant).toCompletableFuture().join();
        // Sessions go first, because their wills may be retained.
        deleteSessions(tenant);
        protocols.with(ConsumerGroupChanges.class).values().forEach(it -> deleteGroups(it, tenant));
        removeRemainingState(tenant);
    }

    /** Deletes all sessions of a tenant, and disconnects their clients. Blocks. */
    void deleteSessions(TenantId tenant) {
        sessions.deleteMatching(tenant, new SessionFilter("", null, null, 0, true));
    }

    private static void deleteGroups(ConsumerGroupChanges owner, TenantId tenant) {
        for (String group : owner.groupNames(tenant).toCompletableFuture().join()) {
            try {
                owner.deleteGroup(tenant, group).toCompletableFuture().join();
            } catch (CompletionException e) {
                Reason reason =
                        e.getCause() instanceof RefusedException it ? it.refusal().reason() : null;
                if (reason == Reason.IN_USE) {
                    LOG.warn(
                            "Group '{}' of the deleted tenant '{}' stays, because it has members",
                            group,
                            tenant);
                } else if (reason != Reason.UNKNOWN_RESOURCE) {
                    throw e;
                }
            }
        }
    }

    /** Names the permissions and limits that the running protocols store for a tenant. Blocks. */
    List<String> restrictions(TenantId tenant) {
        List<String> kinds = new ArrayList<>();
        Map<String, TenantRestrictions> reporting = protocols.with(TenantRestrictions.class);
        reporting.values().forEach(it -> kinds.addAll(it.restrictions(tenant)));
        // A protocol may store settings without reporting them.
        protocols.with(TenantSettings.class).keySet().stream()
                .filter(it -> !reporting.containsKey(it))
                .forEach(it -> kinds.add("any permissions and limits of the protocol " + it));
        return kinds;
    }

    /** Counts all contents. Blocks. */
    Map<String, Long> count(MetadataImage image, TenantId tenant) {
        Map<String, Long> counts = inMetadata(image, tenant);
        var clientIds = new LongAdder();
        sessions.eachClientId(tenant, _ -> clientIds.increment());
        counts.put("sessions", clientIds.sum());
        counts.put("queues", (long) queues.all(tenant).size());
        long groups = 0;
        for (ConsumerGroups owner : protocols.with(ConsumerGroups.class).values()) {
            groups += owner.groupNames(tenant).toCompletableFuture().join().size();
        }
        counts.put("groups", groups);
        long exchanges = 0;
        long policies = 0;
        for (ProtocolExchanges owner : protocols.with(ProtocolExchanges.class).values()) {
            exchanges +=
                    owner.exchanges(tenant)
                            .filter(it -> !it.name().startsWith(PREDECLARED))
                            .count();
            policies += owner.policies(tenant).count();
        }
        counts.put("exchanges", exchanges);
        counts.put("policies", policies);
        return counts;
    }
}
