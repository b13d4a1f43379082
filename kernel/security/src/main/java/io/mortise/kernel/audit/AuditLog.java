// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.spi.protocol.Audit;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Records administrative changes. Events that can occur at a high rate are recorded only a few
 * times a minute, so that they cannot push the changes out of the files. Thread-safe; blocks.
 */
public final class AuditLog {
    /** The user name recorded for the admin token, the command line and login links. */
    public static final String OWNER = "(owner)";

    static final int MAX_REPEATING_A_MINUTE = 20;
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_CHARACTERS = 512;

    /** The length of the longest details, as JSON, that are recorded in full. */
    public static final int MAX_DETAILS = 4_096;

    /**
     * An audited action.
     *
     * @param address the peer's address
     * @param protocol the protocol of the request
     * @param method the HTTP method, or the protocol's name for the request
     * @param path the affected resource
     * @param details must not contain secrets or payloads
     * @param status an HTTP status code
     */
    public record Event(
            Principal principal,
            String address,
            String protocol,
            String method,
            String path,
            Map<String, String> query,
            @Nullable JsonNode details,
            int status) {}

    private final AuditFiles files;
    private final Clock clock;
    private final Set<String> denials = new HashSet<>();
    private final Set<String> failures = new HashSet<>();
    private final Set<String> routines = new HashSet<>();
    private long minuteEndNanos;

    public AuditLog(AuditFiles files, Clock clock) {
        this.files = files;
        this.clock = clock;
        this.minuteEndNanos = clock.nanoTime() + MINUTE_NANOS;
    }

    /**
     * Returns an asynchronous view of this log for plugins.
     *
     * @param aside runs the blocking writes
     */
    public Audit forPlugins(Executor aside) {
        return change -> CompletableFuture.runAsync(() -> record(event(change)), aside);
    }

    private static Event event(Audit.Change change) {
        ObjectNode details = JsonNodeFactory.instance.objectNode();
        new TreeMap<>(change.details()).forEach(details::put);
        return new Event(
                change.principal(),
                change.host(),
                change.protocol(),
                change.action(),
                change.resource(),
                Map.of(),
                details.isEmpty() ? null : details,
                change.allowed() ? 200 : 403);
    }

    /** Returns the user name that is recorded for a principal. */
    public static String name(Principal principal) {
        return principal.isBroker() ? OWNER : principal.name();
    }

    /** Records a change or a refusal. Identical refusals are recorded once a minute. */
    public void record(Event event) {
        if (event.status() < 400 || isNew(refusalsLike(event), event)) {
            write(event);
        }
    }

    /**
     * Records a frequent action, such as publishing. Identical events are recorded once a minute.
     */
    public void recordRoutine(Event event) {
        if (isNew(event.status() < 400 ? routines : refusalsLike(event), event)) {
            write(event);
        }
    }

    /**
     * Invalid requests have a limit of their own, so that they cannot hide a denial or a failed
     * login.
     */
    private Set<String> refusalsLike(Event event) {
        return event.status() == 401 || event.status() == 403 ? denials : failures;
    }

    private synchronized boolean isNew(Set<String> seen, Event event) {
        long now = clock.nanoTime();
        if (now - minuteEndNanos >= 0) {
            denials.clear();
            failures.clear();
            routines.clear();
            minuteEndNanos = now + MINUTE_NANOS;
        }
        return seen.size() < MAX_REPEATING_A_MINUTE && seen.add(event.toString());
    }

    /**
     * Appends an event. If that fails, for example on a full disk, the event goes to the broker's
     * log instead, because the change has already been made.
     */
    private void write(Event event) {
        ObjectNode line = JsonNodeFactory.instance.objectNode();
        line.put("time", clock.wallMillis());
        line.put("user", cut(name(event.principal())));
        line.put("owner", event.principal().isBroker());
        line.put("tenant", event.principal().tenant().name());
        line.put("address", event.address());
        line.put("protocol", event.protocol());
        line.put("method", cut(event.method()));
        line.put("path", cut(event.path()));
        ObjectNode query = line.putObject("query");
        new TreeMap<>(event.query()).forEach((name, value) -> query.put(cut(name), cut(value)));
        line.set("details", bounded(event.details()));
        line.put("status", event.status());
        try {
            files.append(line);
        } catch (IOException failed) {
            LOG.error("The audit log cannot be written ({}): {}", failed.toString(), line);
        }
    }

    private static @Nullable JsonNode bounded(@Nullable JsonNode details) {
        String text = String.valueOf(details);
        return text.length() <= MAX_DETAILS
                ? details
                : JsonNodeFactory.instance.objectNode().put("begins", cut(text));
    }

    private static String cut(String text) {
        return text.length() <= MAX_CHARACTERS ? text : text.substring(0, MAX_CHARACTERS) + "...";
    }
}
