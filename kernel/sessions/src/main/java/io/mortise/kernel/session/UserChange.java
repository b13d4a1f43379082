// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.routing.TopicNames;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A connect request for the persistent session of another user.
 *
 * @param owner the client that connected last
 * @param filters the session's filters, and one for each topic or group with a message in flight
 */
record UserChange(ClientIdentity owner, ClientIdentity next, List<AddressFilter> filters) {
    /** Returns null if the user stays the same or there is no session to protect. */
    static @Nullable UserChange of(
            @Nullable StoredSession stored, SessionRequest request, Topics topics, long nowMillis) {
        if (stored == null
                || stored.principal.equals(request.principal())
                || SessionOpening.expired(stored, nowMillis)) {
            return null;
        }
        return new UserChange(
                new ClientIdentity(stored.principal, stored.host, request.clientId()),
                new ClientIdentity(request.principal(), request.host(), request.clientId()),
                filters(stored, topics));
    }

    /**
     * Messages stay in flight after an unsubscribe. The session knows only their topics or groups.
     */
    private static List<AddressFilter> filters(StoredSession stored, Topics topics) {
        List<AddressFilter> subscribed =
                stored.subscriptions.values().stream().map(Subscription::filter).toList();
        Stream<AddressFilter> inFlight =
                stored.outbound().values().stream()
                        .map(StoredSession.Outbound::partition)
                        .filter(Objects::nonNull)
                        .map(it -> topics.find(it.topic()))
                        .filter(Objects::nonNull)
                        .distinct()
                        .map(UserChange::wholeTopic);
        Stream<AddressFilter> groups =
                stored.takenOver().stream().map(it -> new AddressFilter(it.address()));
        return Stream.concat(subscribed.stream(), Stream.concat(groups, inFlight))
                .distinct()
                .toList();
    }

    private static AddressFilter wholeTopic(Topic topic) {
        return new AddressFilter(
                topic.name().equals(TopicNames.CATCH_ALL) ? "#" : topic.name() + "/#");
    }

    /**
     * Returns the filters through which the owner may read something that the next user may not.
     */
    List<AddressFilter> unreadable(Security security, SessionMetadata metadata) {
        if (metadata.isRemoved(owner.principal())) {
            return List.of();
        }
        var rights = new ReadRights(security, metadata, owner, next);
        return filters.stream().filter(it -> !rights.covers(it.within().text())).toList();
    }

    /** Logs and returns the refusal. The client learns neither the owner nor the filter. */
    Refusal refuse(Security security, AddressFilter unreadable) {
        security.refused(
                next.principal(),
                next.host(),
                Operation.READ,
                ResourceType.TOPIC,
                unreadable
                        + " (in session "
                        + owner.id()
                        + " of user "
                        + owner.principal().name()
                        + ")");
        return new Refusal(
                Reason.NOT_AUTHORIZED,
                "session '"
                        + owner.id()
                        + "' receives messages that user '"
                        + next.principal().name()
                        + "' may not read; use another client id, or have the session deleted");
    }
}
