// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;

import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Tracks gRPC clients by group for administration tools; delivery does not depend on it. As in
 * RocketMQ, a producer's topics serve as its groups. Thread-safe.
 */
public final class GrpcMembers {
    private final Map<GroupId, Set<Member>> consumers = new HashMap<>();
    private final Map<GroupId, Set<Member>> producers = new HashMap<>();

    /** One client on one connection. */
    public interface Member extends ListedClient {
        /**
         * Returns when the client first sent its settings on this connection, in milliseconds since
         * the epoch.
         */
        long sinceMillis();

        /**
         * Requests the client's thread stack traces. On failure the stage completes with a
         * RefusedException.
         */
        CompletionStage<String> stackTraces();
    }

    public Registration consuming(GroupId group, Member member) {
        return join(consumers, group, member);
    }

    public Registration producing(GroupId group, Member member) {
        return join(producers, group, member);
    }

    private synchronized Registration join(
            Map<GroupId, Set<Member>> groups, GroupId group, Member member) {
        groups.computeIfAbsent(group, _ -> Collections.newSetFromMap(new IdentityHashMap<>()))
                .add(member);
        return () -> leave(groups, group, member);
    }

    private synchronized void leave(
            Map<GroupId, Set<Member>> groups, GroupId group, Member member) {
        groups.computeIfPresent(
                group,
                (_, members) -> members.remove(member) && members.isEmpty() ? null : members);
    }

    public synchronized List<Member> consumers(GroupId group) {
        return List.copyOf(consumers.getOrDefault(group, Set.of()));
    }

    public synchronized List<Member> producers(GroupId group) {
        return List.copyOf(producers.getOrDefault(group, Set.of()));
    }

    public synchronized List<GroupId> producerGroups(TenantId tenant) {
        return producers.keySet().stream().filter(it -> it.tenant().equals(tenant)).toList();
    }
}
