// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.core.Affinity;
import io.mortise.kernel.routing.FilterText;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.ShareStrategy;
import io.mortise.spi.runtime.Clock;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Gives each message that is not stored in a log, such as those below {@code $SYS/}, to one
 * connected member of each matching shared subscription. The groups' queues never see these
 * messages. Thread-safe.
 */
final class UnstoredShares {
    /**
     * A connected member.
     *
     * @param receiver takes an encoded message, or returns false if its event loop has terminated
     */
    record Member(Affinity affinity, Predicate<RecordView> accepts, Predicate<ByteBuf> receiver) {}

    private record Group(TenantId tenant, AddressFilter filter) {}

    private final Clock clock;
    private final Map<Group, List<Member>> groups = new HashMap<>();
    private final RecordView view = new RecordView();

    UnstoredShares(Clock clock) {
        this.clock = clock;
    }

    /** Returns true if a shared filter can match a message that is not stored. */
    static boolean appliesTo(AddressFilter filter) {
        return filter.within().text().startsWith("$");
    }

    synchronized Registration join(TenantId tenant, AddressFilter filter, Member member) {
        var group = new Group(tenant, filter);
        groups.computeIfAbsent(group, _ -> new ArrayList<>()).add(member);
        return () -> leave(group, member);
    }

    private synchronized void leave(Group group, Member member) {
        groups.computeIfPresent(
                group,
                (_, members) -> members.remove(member) && members.isEmpty() ? null : members);
    }

    /** Delivers a message that {@code SingleMessage} has encoded. */
    synchronized void deliver(TenantId tenant, ByteBuf single) {
        if (groups.isEmpty()) {
            return;
        }
        view.load(single, clock.wallMillis());
        String address = view.address().toString();
        groups.forEach(
                (group, members) -> {
                    if (group.tenant.equals(tenant)
                            && FilterText.matches(group.filter.within().text(), address)) {
                        deliver(members, single);
                    }
                });
        view.clear();
    }

    private void deliver(List<Member> members, ByteBuf single) {
        Member chosen = choose(members);
        while (chosen != null && !chosen.receiver.test(single)) {
            members.remove(chosen);
            chosen = choose(members);
        }
    }

    private @Nullable Member choose(List<Member> members) {
        Member best = null;
        for (int i = 0; i < members.size(); i++) {
            Member member = members.get(i);
            if (!member.accepts.test(view)) {
                continue;
            }
            if (member.affinity.strategy() == ShareStrategy.ROUND_ROBIN) {
                members.add(members.remove(i));
                return member;
            }
            int key = member.affinity.key(view);
            if (best == null || member.affinity.score(key) > best.affinity.score(key)) {
                best = member;
            }
        }
        return best;
    }
}
