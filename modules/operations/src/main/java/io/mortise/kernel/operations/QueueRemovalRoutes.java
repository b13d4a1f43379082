// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.operations;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.AdministeredQueue;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.delivery.lookup.MessageBrowser;
import io.mortise.kernel.queue.NamedQueue;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.protocol.ProtocolQueues;
import io.mortise.spi.protocol.ProtocolQueues.Death;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The routes below {@code /queues} that take messages out of a queue. They require only the right
 * to read it, as in AMQP, because a consumer could remove all messages too.
 */
final class QueueRemovalRoutes {
    private final QueueRegistry queues;
    private final MessageBrowser browser;
    private final RunningProtocols protocols;

    /** The queues being drained. Two concurrent drains of one would copy every message twice. */
    private final Set<NamedQueue> draining = ConcurrentHashMap.newKeySet();

    /** The part of a queue that a request selects. */
    private record Selection(long limit, long beforeMillis, boolean preview) {
        static Selection of(AdminCall.Body body) {
            long limit = body.number("limit", Long.MAX_VALUE);
            if (limit < 1) {
                throw AdminCall.invalid("'limit' must be 1 or more; omit it to take all messages");
            }
            return new Selection(
                    limit, body.number("before", Long.MAX_VALUE), body.flag("preview"));
        }
    }

    private QueueRemovalRoutes(
            QueueRegistry queues, MessageBrowser browser, RunningProtocols protocols) {
        this.queues = queues;
        this.browser = browser;
        this.protocols = protocols;
    }

    static void add(
            AdminRouter router,
            QueueRegistry queues,
            MessageBrowser browser,
            RunningProtocols protocols) {
        var routes = new QueueRemovalRoutes(queues, browser, protocols);
        Right right = Right.CHECKED_BY_HANDLER;
        router.route("POST", "/queues/{name}/replay", right, routes::replay);
        router.route("POST", "/queues/{name}/move", right, routes::move);
        router.route("POST", "/queues/{name}/discard", right, routes::discard);
        router.route("POST", "/queues/{name}/purge", right, routes::purge);
    }

    private AdministeredQueue source(AdminCall call) {
        return AdministeredQueue.of(call, Operation.READ, queues, protocols);
    }

    private Object replay(AdminCall call) {
        AdministeredQueue source = source(call);
        if (source.isShared()) {
            throw AdminCall.invalid("a shared subscription has no dead letters to replay");
        }
        Selection selection = Selection.of(call.optionalBody("limit"));
        ProtocolQueues protocol = protocolOf(source, "replay dead letters");
        return drain(
                source,
                "replayed",
                selection,
                message -> {
                    Death death = source.deathOf(message);
                    if (death == null) {
                        return QueueDrain.skipped("it is not a dead letter");
                    }
                    return call.allows(Operation.WRITE, ResourceType.QUEUE, death.queue())
                            ? protocol.replay(call.tenant(), message)
                            : QueueDrain.skipped(
                                    "the caller may not write to queue '" + death.queue() + "'");
                });
    }

    private Object move(AdminCall call) {
        AdministeredQueue source = source(call);
        call.query();
        AdminCall.Body body = call.body("to", "limit", "before", "preview", "force");
        Selection selection = Selection.of(body);
        if (source.isShared()) {
            throw AdminCall.invalid("the messages of a shared subscription cannot be moved");
        }
        ProtocolQueues protocol = protocolOf(source, "move messages");
        AdministeredQueue target =
                AdministeredQueue.named(call, body.text("to"), Operation.WRITE, queues, protocols);
        if (target.queue().equals(source.queue()) || !protocol.equals(target.protocol())) {
            throw AdminCall.invalid("'to' must name another queue of the same protocol");
        }
        requireNoStream(call, source);
        String risk = body.flag("force") ? null : QueueMove.risk(source, target);
        if (risk != null) {
            throw new RefusedException(Reason.IN_USE, risk + "; force the move to accept that");
        }
        return drain(
                source,
                "moved",
                selection,
                new QueueMove(
                        protocol,
                        target,
                        QueuePreview.readable(call, source),
                        selection.preview()));
    }

    private void requireNoStream(AdminCall call, AdministeredQueue queue) {
        if (protocols.topicOfQueue(call.tenant(), queue.queue().spec().name()) != null) {
            throw AdminCall.invalid("messages leave a stream only through its retention");
        }
    }

    private Object discard(AdminCall call) {
        AdministeredQueue source = purgeable(call);
        call.query();
        AdminCall.Body body = call.body("limit", "before", "preview");
        if (!body.has("limit") && !body.has("before") && !body.flag("preview")) {
            throw AdminCall.invalid("give 'limit' or 'before', or purge the whole queue");
        }
        requireNoStream(call, source);
        return drain(source, "discarded", Selection.of(body), _ -> completedFuture(null));
    }

    private Object purge(AdminCall call) {
        NamedQueue queue = purgeable(call).queue();
        call.optionalBody();
        return Map.of("purged", queue.purge(Runnable::run).toCompletableFuture().join());
    }

    private AdministeredQueue purgeable(AdminCall call) {
        AdministeredQueue found = source(call);
        if (found.isShared()) {
            Right.toEndClients().check(call); // The messages belong to the sessions in the group.
        }
        return found;
    }

    private Object drain(
            AdministeredQueue source,
            String member,
            Selection selection,
            QueueDrain.Disposal disposal) {
        if (!draining.add(source.queue())) {
            throw new RefusedException(
                    Reason.IN_USE,
                    "the messages of queue '"
                            + source.description().name()
                            + "' are being replayed already, or moved or discarded");
        }
        try {
            return new QueueDrain(source, browser, selection.preview())
                    .run(member, selection.limit(), selection.beforeMillis(), disposal);
        } finally {
            draining.remove(source.queue());
        }
    }

    private static ProtocolQueues protocolOf(AdministeredQueue queue, String action) {
        ProtocolQueues protocol = queue.protocol();
        if (protocol == null) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "cannot %s: the protocol plugin of queue '%s' is not running"
                            .formatted(action, queue.description().name()));
        }
        return protocol;
    }
}
