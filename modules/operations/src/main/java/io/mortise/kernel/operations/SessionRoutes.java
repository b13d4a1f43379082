// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.AdministeredQueue;
import io.mortise.kernel.admin.Guard;
import io.mortise.kernel.admin.JsonBytes;
import io.mortise.kernel.admin.Loss;
import io.mortise.kernel.admin.Page;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.queue.NamedQueue;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.session.SessionBounds;
import io.mortise.kernel.session.SessionContents;
import io.mortise.kernel.session.SessionContents.Unacknowledged;
import io.mortise.kernel.session.SessionDirectory;
import io.mortise.kernel.session.SessionDirectory.SessionState;
import io.mortise.kernel.session.SessionFilter;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Sessions.Will;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.queue.QueueCounts;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;
import io.netty.buffer.ByteBufUtil;

import org.jspecify.annotations.Nullable;

import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** {@code /sessions}: persistent sessions and their pending messages. */
final class SessionRoutes {
    private static final long FOR_EVER = 0xFFFF_FFFFL;
    private static final int MAX_IN_FLIGHT_SHOWN = 1_000;
    private static final Pattern BOUND = Pattern.compile("[0-9a-f]{16}");
    private static final int MAX_EXAMPLES = 20;
    private static final int MAX_PATTERN_LENGTH = 256;

    private final SessionDirectory sessions;
    private final QueueRegistry queues;

    private SessionRoutes(SessionDirectory sessions, QueueRegistry queues) {
        this.queues = queues;
        this.sessions = sessions;
    }

    /** Adds the routes. */
    static void add(AdminRouter router, SessionDirectory sessions, QueueRegistry queues) {
        var routes = new SessionRoutes(sessions, queues);
        router.route("GET", "/sessions", Right.toDescribeTenant(), routes::list);
        router.route("GET", "/sessions/{name}", Right.toDescribeTenant(), routes::details);
        Guard.addDeletion(router, "/sessions/{name}", Right.toEndClients(), routes::delete);
        router.route("POST", "/sessions/delete", Right.CHECKED_BY_HANDLER, routes::deleteMatching);
    }

    private Object list(AdminCall call) {
        AdminCall.Query query = call.query("limit", "after", "search", "sort");
        boolean byBacklog = query.text("sort").equals("backlog");
        if (!byBacklog && !query.text("sort").isEmpty() && !query.text("sort").equals("name")) {
            throw AdminCall.invalid("'sort' must be name or backlog");
        }
        Page<String> page = Page.of(query);
        Set<String> holders = claimHolders(sessions, call, page);
        var ranking = new SessionRanking(sessions, call.tenant());
        sessions.eachClientId(
                call.tenant(),
                id -> {
                    if (!page.matches(id) && !holders.contains(id)) {
                        return;
                    } else if (byBacklog) {
                        ranking.add(id);
                    } else {
                        page.offer(id, id);
                    }
                });
        Map<String, SessionState> ranked = ranking.count();
        ranked.forEach(
                (id, state) ->
                        page.offer(
                                HexFormat.of().toHexDigits(Long.MAX_VALUE - state.behind()) + id,
                                id));
        Map<String, SessionState> states =
                byBacklog ? ranked : sessions.findAll(call.tenant(), page.items());
        return page.answer(
                "sessions",
                id -> {
                    SessionState state = states.get(id);
                    return state == null ? null : row(call, state, state.subscriptions().size());
                });
    }

    /** Returns the client ids whose exclusive subscription matches the page's search. */
    static Set<String> claimHolders(SessionDirectory sessions, AdminCall call, Page<?> page) {
        return sessions.claimHolders(
                call.tenant(),
                filter ->
                        page.matches(page.searchStartsWith("$") ? "$exclusive/" + filter : filter));
    }

    private SessionState existing(AdminCall call) {
        String id = call.variable("name");
        SessionState state = sessions.find(call.tenant(), id);
        if (state == null) {
            throw new RefusedException(
                    Reason.UNKNOWN_RESOURCE,
                    "there is no persistent session of client '" + id + "'");
        }
        return state;
    }

    private Object details(AdminCall call) {
        SessionState holder = sessions.findTransientHolder(call.tenant(), call.variable("name"));
        SessionState state = holder == null ? existing(call) : holder;
        SessionContents contents = sessions.contents(call.tenant(), state.clientId());
        Map<String, @Nullable Object> row = row(call, state, state.subscriptions());
        row.put(
                "exclusive",
                contents.subscriptions().stream()
                        .filter(Subscription::exclusive)
                        .map(it -> it.filter().text())
                        .toList());
        row.put("inFlight", contents.inFlight().size());
        row.put(
                "inFlightMessages",
                contents.inFlight().stream()
                        .limit(MAX_IN_FLIGHT_SHOWN)
                        .map(SessionRoutes::row)
                        .toList());
        row.put("will", will(call, contents.will()));
        return row;
    }

    private Object delete(AdminCall call, Guard guard) {
        String id = call.variable("name");
        SessionBounds current = sessions.boundsOf(call.tenant(), id);
        SessionState state = existing(call);
        List<String> bounds = guard.bounds();
        if (bounds != null && !sessions.deleteWithin(call.tenant(), id, parse(bounds))) {
            throw Guard.outdated("the client has connected since, or has a new session");
        } else if (bounds == null && !guard.isPreview()) {
            sessions.delete(call.tenant(), id);
        }
        String finding =
                "session '%s' has %s%d messages waiting and %d in flight"
                        .formatted(
                                id,
                                state.behindIsExact() ? "" : "at least ",
                                state.behind(),
                                state.inFlight());
        return guard.answer(Map.of(), new Loss(1, 0, List.of(finding), texts(current)));
    }

    private Object deleteMatching(AdminCall call) {
        call.query();
        AdminCall.Body body =
                call.body(
                        Guard.members(
                                "prefix",
                                "pattern",
                                "user",
                                "disconnectedSeconds",
                                "includeConnected",
                                "dryRun"));
        Guard guard = Guard.of(body, body.flag("preview") || body.flag("dryRun"));
        if (!guard.isPreview()) {
            Right.toEndClients().check(call);
            List<String> bounds = guard.bounds();
            long deleted =
                    bounds == null
                            ? sessions.deleteMatching(call.tenant(), filter(body))
                            : sessions.deleteWithin(call.tenant(), filter(body), parse(bounds));
            return guard.answer(Map.of("sessions", deleted), Loss.of(deleted, List.of()));
        }
        Right.toDescribeTenant().check(call);
        var count = new LongAdder();
        var examples = new TreeSet<String>();
        SessionBounds bounds =
                sessions.eachMatching(
                        call.tenant(),
                        filter(body),
                        id -> {
                            count.increment();
                            if (examples.add(id) && examples.size() > MAX_EXAMPLES) {
                                examples.pollLast();
                            }
                        });
        return guard.answer(
                Map.of("sessions", count.sum(), "examples", examples),
                Loss.of(count.sum(), texts(bounds)));
    }

    /** Returns the time and then the incarnations, all in hexadecimal. */
    private static List<String> texts(SessionBounds bounds) {
        return Stream.concat(Stream.of(bounds.timeMillis()), bounds.incarnations().stream())
                .map(HexFormat.of()::toHexDigits)
                .toList();
    }

    private static SessionBounds parse(List<String> texts) {
        List<Long> numbers =
                texts.stream()
                        .map(it -> HexFormat.fromHexDigitsToLong(Guard.parse(BOUND, it).group()))
                        .toList();
        return numbers.isEmpty()
                ? new SessionBounds(0, Set.of())
                : new SessionBounds(
                        numbers.getFirst(), Set.copyOf(numbers.subList(1, numbers.size())));
    }

    private static SessionFilter filter(AdminCall.Body body) {
        String prefix = Objects.requireNonNullElse(body.optional("prefix"), "");
        String pattern = body.optional("pattern");
        String user = body.optional("user");
        int seconds = body.integer("disconnectedSeconds", 0);
        boolean includeConnected = body.flag("includeConnected");
        if (seconds < 0) {
            throw AdminCall.invalid("'disconnectedSeconds' must not be negative");
        }
        if (prefix.isEmpty() && pattern == null && user == null && seconds == 0) {
            throw AdminCall.invalid(
                    "give a prefix, a pattern, a user or a time since the disconnection; the"
                            + " pattern * selects all sessions");
        }
        if (pattern != null && pattern.length() > MAX_PATTERN_LENGTH) {
            throw AdminCall.invalid(
                    "'pattern' has more than " + MAX_PATTERN_LENGTH + " characters");
        }
        if (includeConnected && seconds > 0) {
            throw AdminCall.invalid("a time since the disconnection excludes connected sessions");
        }
        return new SessionFilter(prefix, pattern, user, seconds * 1_000L, includeConnected);
    }

    /** Describes a Will. Includes its payload only if the caller may read the Will's topic. */
    static @Nullable Object will(AdminCall call, @Nullable Will will) {
        if (will == null) {
            return null;
        }
        Message message = will.message();
        String topic = message.address().toString();
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("topic", topic);
        if (call.allows(Operation.READ, ResourceType.TOPIC, topic)) {
            JsonBytes.put(row, "value", ByteBufUtil.getBytes(message.payload()));
        }
        row.put("valueBytes", message.payload().readableBytes());
        row.put("qos", message.qos());
        row.put("retain", message.retained());
        row.put("delaySeconds", will.delaySeconds());
        return row;
    }

    private static Map<String, @Nullable Object> row(Unacknowledged message) {
        boolean placed = message.topic() != null;
        Map<String, @Nullable Object> row = new LinkedHashMap<>();
        row.put("packetId", message.packetId());
        row.put("qos", message.qos());
        row.put("state", message.state().name().toLowerCase(Locale.ROOT));
        row.put("topic", message.topic());
        row.put("partition", placed ? message.partition() : null);
        row.put("offset", placed ? message.offset() : null);
        return row;
    }

    /** Counts the messages that wait for any member of the session's shared subscriptions. */
    private long sharedBacklog(AdminCall call, SessionState state) {
        long ready = 0;
        for (String filter : state.subscriptions()) {
            NamedQueue queue =
                    AdministeredQueue.isShared(filter) ? queues.find(call.tenant(), filter) : null;
            QueueCounts counts = queue == null ? null : AdministeredQueue.counts(queue);
            ready += counts == null ? 0 : counts.ready();
        }
        return ready;
    }

    private Map<String, @Nullable Object> row(
            AdminCall call, SessionState state, Object subscriptions) {
        Map<String, @Nullable Object> row = new LinkedHashMap<>();
        row.put("clientId", state.clientId());
        row.put("user", state.user().isEmpty() ? null : state.user());
        row.put("connected", state.connected());
        row.put("disconnectedSince", state.connected() ? null : state.sinceMillis());
        row.put("expirySeconds", state.expirySeconds() == FOR_EVER ? null : state.expirySeconds());
        row.put("subscriptions", subscriptions);
        row.put("inFlight", state.inFlight());
        row.put("behind", state.behind());
        row.put("behindExact", state.behindIsExact());
        row.put("sharedBacklog", sharedBacklog(call, state));
        return row;
    }
}
