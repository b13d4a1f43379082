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
import io.mortise.kernel.queue.ReadyRange;
import io.mortise.kernel.queue.WaitingMessages;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.protocol.ProtocolQueues;
import io.mortise.spi.security.Operation;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/**
 * The routes below {@code /queues} that take messages out of a queue. They require only the right
 * to read it, as in AMQP, because a consumer could remove all messages too.
 */
final class QueueRemovalRoutes {
    private static final int TARGET_LOCKS = 64;

    private final QueueRegistry queues;
    private final MessageBrowser browser;
    private final RunningProtocols protocols;

    /** The queues being drained. Two concurrent drains of one would copy every message twice. */
    private final Set<NamedQueue> draining = ConcurrentHashMap.newKeySet();

    /** The locks for {@link TargetRoom}, selected by the hash of the tenant. */
    private final List<ReentrantLock> targetLocks =
            Stream.generate(() -> new ReentrantLock(true)).limit(TARGET_LOCKS).toList();

    /**
     * The part of a queue that a request selects.
     *
     * @param bounds the ranges of the preview that the request confirms, or null
     */
    private record Selection(
            long limit, long beforeMillis, @Nullable List<ReadyRange> bounds, boolean preview) {
        static Selection of(AdminCall.Body body) {
            long limit = body.number("limit", Long.MAX_VALUE);
            if (limit < 1) {
                throw AdminCall.invalid("'limit' must be 1 or more; omit it to take all messages");
            }
            return new Selection(
                    limit,
                    body.number("before", Long.MAX_VALUE),
                    body.has("bounds") ? parseBounds(body) : null,
                    body.flag("preview"));
        }

        private static List<ReadyRange> parseBounds(AdminCall.Body body) {
            List<ReadyRange> bounds = body.texts("bounds").stream().map(ReadyRange::parse).toList();
            long lines =
                    bounds.stream()
                            .map(it -> List.of(it.partition(), it.priority()))
                            .distinct()
                            .count();
            if (body.flag("preview") || lines < bounds.size()) {
                throw AdminCall.invalid(
                        "'bounds' must be those of one preview, and only confirm it");
            }
            return bounds;
        }

        /** Blocks. */
        WaitingMessages messagesOf(AdministeredQueue source) {
            return bounds == null
                    ? source.waiting()
                    : source.queue().waiting(bounds, Runnable::run).toCompletableFuture().join();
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
        try (TargetRoom room = targetRoom(call, selection)) {
            return drain(
                    source,
                    "replayed",
                    selection,
                    new QueueReplay(call, source, protocol, queues, room));
        }
    }

    private TargetRoom targetRoom(AdminCall call, Selection selection) {
        int index = Math.floorMod(call.tenant().hashCode(), TARGET_LOCKS);
        return new TargetRoom(targetLocks.get(index), selection.preview());
    }

    private Object move(AdminCall call) {
        AdministeredQueue source = source(call);
        call.query();
        AdminCall.Body body = call.body("to", "limit", "before", "bounds", "preview", "force");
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
        MoveRisks risks =
                body.flag("force") ? null : new MoveRisks(protocol, queues, source, target);
        try (TargetRoom room = targetRoom(call, selection)) {
            return drain(
                    source,
                    "moved",
                    selection,
                    new QueueMove(
                            protocol,
                            target,
                            QueuePreview.readable(call, source),
                            room,
                            risks,
                            selection.preview()));
        }
    }

    private void requireNoStream(AdminCall call, AdministeredQueue queue) {
        if (protocols.topicOfQueue(call.tenant(), queue.queue().spec().name()) != null) {
            throw AdminCall.invalid("messages leave a stream only through its retention");
        }
    }

    private Object discard(AdminCall call) {
        AdministeredQueue source = purgeable(call);
        call.query();
        AdminCall.Body body = call.body("limit", "before", "bounds", "preview");
        if (!body.has("limit")
                && !body.has("before")
                && !body.has("bounds")
                && !body.flag("preview")) {
            throw AdminCall.invalid("give 'limit' or 'before', or purge the whole queue");
        }
        requireNoStream(call, source);
        return drain(source, "discarded", Selection.of(body), _ -> completedFuture(null));
    }

    private Object purge(AdminCall call) {
        NamedQueue queue = purgeable(call).queue();
        Selection selection = Selection.of(call.optionalBody("bounds", "preview"));
        if (selection.preview()) {
            List<ReadyRange> ranges = queue.readyRanges(Runnable::run).toCompletableFuture().join();
            return Map.of(
                    "purged", ranges.stream().mapToLong(ReadyRange::ready).sum(),
                    "bounds", ranges.stream().map(ReadyRange::text).toList());
        }
        List<ReadyRange> bounds = selection.bounds();
        CompletionStage<Long> purged =
                bounds == null ? queue.purge(Runnable::run) : queue.purge(bounds, Runnable::run);
        return Map.of("purged", purged.toCompletableFuture().join());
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
            return new QueueDrain(selection.messagesOf(source), browser, selection.preview())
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
