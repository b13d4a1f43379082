// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.config.ClientsConfig.Flapping;
import io.mortise.spi.TenantId;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.Clock;

import java.util.LinkedHashMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Bans client ids that connect too often. A window begins with a client's first connect, and counts
 * its connects until it ends. Thread-safe.
 */
final class FlappingDetector {
    /** The maximum number of windows. Beyond it, the oldest one ends early. */
    static final int MAX_WINDOWS = 100_000;

    private final Flapping config;
    private final BanList bans;
    private final Clock clock;
    private final int maxWindows;
    private final Metrics.Counter detected;
    private final Metrics.Counter unstored;
    private final Metrics.Counter evicted;

    /** The windows by a hash of tenant and client id, the oldest first. Guarded by this object. */
    private final LinkedHashMap<UUID, Window> windows = new LinkedHashMap<>();

    private static final class Window {
        private final long endNanos;
        private long connects;

        Window(long endNanos) {
            this.endNanos = endNanos;
        }
    }

    FlappingDetector(Flapping config, BanList bans, Clock clock, Metrics metrics, int maxWindows) {
        this.config = config;
        this.bans = bans;
        this.clock = clock;
        this.maxWindows = maxWindows;
        this.detected =
                metrics.counter(
                        "mortise_client_flapping_total",
                        "Clients that were found to connect too often");
        this.unstored =
                metrics.counter(
                        "mortise_client_flapping_unbanned_total",
                        "Flapping clients whose ban could not be stored");
        this.evicted =
                metrics.counter(
                        "mortise_client_flapping_evicted_total",
                        "Connect counts that were discarded early because too many clients"
                                + " connected");
    }

    /**
     * Counts a connect, and returns false if it is one too many. Until its ban is stored, or if
     * that fails, the client is refused for the rest of its window.
     */
    boolean admit(TenantId tenant, String clientId) {
        if (!config.enabled()) {
            return true;
        }
        // A hash, so that long client ids take no more memory than short ones.
        UUID key = UUID.nameUUIDFromBytes((tenant.name() + '\0' + clientId).getBytes(UTF_8));
        long connects = count(key);
        if (connects == config.maxConnects() + 1L) {
            ban(key, new Ban.Target(tenant, Ban.Type.CLIENT, clientId));
        }
        return connects <= config.maxConnects();
    }

    private synchronized long count(UUID key) {
        long now = clock.nanoTime();
        while (!windows.isEmpty() && now - windows.firstEntry().getValue().endNanos >= 0) {
            windows.pollFirstEntry();
        }
        Window window = windows.get(key);
        if (window == null) {
            if (windows.size() == maxWindows) {
                windows.pollFirstEntry();
                evicted.add(1);
            }
            window = new Window(now + TimeUnit.SECONDS.toNanos(config.windowSeconds()));
            windows.put(key, window);
        }
        return ++window.connects;
    }

    private void ban(UUID key, Ban.Target target) {
        detected.add(1);
        if (target.value().length() > Ban.MAX_TEXT_LENGTH) {
            unstored.add(1);
            return;
        }
        long now = clock.wallMillis();
        String reason =
                "flapping: more than %d connects in %d s"
                        .formatted(config.maxConnects(), config.windowSeconds());
        var _ =
                bans.putAutomatic(
                                new Ban(
                                        target,
                                        reason,
                                        "",
                                        now,
                                        now + config.banSeconds() * 1_000L))
                        .whenComplete(
                                (_, failure) -> {
                                    if (failure == null) {
                                        forget(key); // Removing the ban must admit the client.
                                    } else {
                                        unstored.add(1);
                                    }
                                });
    }

    private synchronized void forget(UUID key) {
        windows.remove(key);
    }
}
