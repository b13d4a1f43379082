// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.nats;

import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Sessions;
import io.mortise.spi.broker.Sessions.GroupProgress;
import io.netty.channel.EventLoop;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/**
 * Delays a member's departure from a queue group until the messages that were waiting then are
 * delivered, because they would be deleted with the group. It cannot rely on other members, which
 * may be leaving too, or may not be allowed to read them. Thread-safe.
 */
final class GroupDepartures {
    private static final long POLL_MILLIS = 10;

    /** Ends the wait if the member may not read the messages, or the counts are unavailable. */
    private static final int MAX_IDLE_POLLS = 500;

    private record Group(TenantId tenant, AddressFilter filter) {}

    /** A departing member. Its methods are called on its event loop. */
    interface Member {
        long deliveredMessages();

        /** Returns true if the client is connected, but cannot take a message at the moment. */
        boolean isCongested();

        void leave();
    }

    private final Sessions sessions;

    GroupDepartures(Sessions sessions) {
        this.sessions = sessions;
    }

    void depart(TenantId tenant, AddressFilter filter, EventLoop loop, Member member) {
        new Departure(new Group(tenant, filter), loop, member).poll();
    }

    private final class Departure {
        private final Group group;
        private final EventLoop loop;
        private final Member member;

        private long targetMessages = Long.MAX_VALUE;
        private long previousMessages;
        private int idlePolls;

        Departure(Group group, EventLoop loop, Member member) {
            this.group = group;
            this.loop = loop;
            this.member = member;
        }

        void poll() {
            var _ =
                    sessions.groupProgress(group.tenant(), group.filter())
                            .whenCompleteAsync((progress, _) -> decide(progress), loop);
        }

        private void decide(@Nullable GroupProgress progress) {
            if (progress == null ? ++idlePolls < MAX_IDLE_POLLS : mustStay(progress)) {
                var _ = loop.schedule(this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
            } else {
                member.leave();
            }
        }

        private boolean mustStay(GroupProgress progress) {
            long delivered = member.deliveredMessages();
            targetMessages = Math.min(targetMessages, progress.arrived());
            idlePolls = delivered > previousMessages || member.isCongested() ? 0 : idlePolls + 1;
            previousMessages = delivered;
            return progress.finished() < targetMessages && idlePolls < MAX_IDLE_POLLS;
        }
    }
}
