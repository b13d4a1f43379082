// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.kernel.config.NearestName;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The slots of a host by plugin id, and the operations on all of them. Thread-safe. */
final class PluginSlots {
    private static final Logger LOG = LoggerFactory.getLogger(PluginSlots.class);

    private final Map<String, PluginSlot> byId = new ConcurrentSkipListMap<>();
    private final Scheduler scheduler;

    PluginSlots(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    @Nullable PluginSlot find(String id) {
        return byId.get(id);
    }

    /** Throws a {@link RefusedException} if the plugin is not installed. */
    PluginSlot get(String id) {
        PluginSlot slot = byId.get(id);
        if (slot == null) {
            String nearest = NearestName.of(id, byId.keySet());
            throw unknown(
                    id, nearest == null ? "see plugin list" : "did you mean " + nearest + "?");
        }
        return slot;
    }

    static RefusedException unknown(String id, String remedy) {
        return new RefusedException(
                Reason.UNKNOWN_RESOURCE, "no plugin '" + id + "' is installed: " + remedy);
    }

    /** Adds a slot, or replaces the one of the same plugin. */
    void put(PluginSlot slot) {
        byId.put(slot.descriptor().id(), slot);
    }

    void remove(String id) {
        byId.remove(id);
    }

    /** Returns the slots, sorted by id. */
    Stream<PluginSlot> all() {
        return byId.values().stream();
    }

    List<PluginSlot> ofKinds(Set<PluginKind> kinds) {
        return all().filter(slot -> kinds.contains(slot.descriptor().kind())).toList();
    }

    /** Returns the sorted ids of the slots that meet a condition. */
    List<String> ids(Predicate<PluginSlot> condition) {
        return all().filter(condition).map(slot -> slot.descriptor().id()).toList();
    }

    /** See {@link PluginHost#abandonedVersions}. */
    Map<String, String> abandonedVersions() {
        Map<String, String> versions = new TreeMap<>();
        byId.forEach(
                (id, slot) -> {
                    String version = slot.abandonedVersion();
                    if (version != null) {
                        versions.put(id, version);
                    }
                });
        return versions;
    }

    /** Checks the plugins again, and describes their problems. */
    List<String> findings() {
        var findings = new ArrayList<String>();
        all().forEach(PluginSlot::recheck);
        for (PluginStatus status : all().map(PluginSlot::status).toList()) {
            if (status.state() == PluginState.FAILED && status.reason() != null) {
                findings.add(status.reason());
            }
            if (status.note() != null) {
                findings.add("plugin '" + status.id() + "': " + status.note());
            }
        }
        for (String id : ids(slot -> !slot.ready())) {
            findings.add("plugin '" + id + "' is active but not ready yet");
        }
        return findings;
    }

    /**
     * Applies an action to slots concurrently, and waits for it.
     *
     * @return the ids of those on which it still runs after the timeout
     */
    Set<String> runConcurrently(
            List<PluginSlot> slots, Consumer<PluginSlot> action, long timeoutNanos)
            throws InterruptedException {
        Set<String> running = new ConcurrentSkipListSet<>();
        var done = new CountDownLatch(slots.size());
        for (PluginSlot slot : slots) {
            String id = slot.descriptor().id();
            running.add(id);
            scheduler.execute(
                    () -> {
                        try {
                            action.accept(slot);
                        } finally {
                            running.remove(id);
                            done.countDown();
                        }
                    });
        }
        return done.await(timeoutNanos, TimeUnit.NANOSECONDS) ? Set.of() : new TreeSet<>(running);
    }

    /** Stops a plugin, and logs a failure instead of throwing it. */
    static void shutDown(PluginSlot slot, long drainNanos) {
        try {
            slot.shutDown(drainNanos);
        } catch (RuntimeException failed) {
            LOG.error(
                    "{} failed to stop; the shutdown continues", slot.descriptor().title(), failed);
        }
    }
}
