// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

/**
 * The section {@code clients} of mortise.yaml.
 *
 * @param events whether connects, disconnects and subscriptions are stored as events
 * @param flapping when clients are banned for connecting too often
 */
public record ClientsConfig(boolean events, Flapping flapping) {
    static final ClientsConfig DEFAULT = new ClientsConfig(false, new Flapping(false, 15, 60, 300));

    /**
     * The section {@code clients.flapping}.
     *
     * @param maxConnects the number of connects that a client id may make within one window
     */
    public record Flapping(boolean enabled, int maxConnects, int windowSeconds, int banSeconds) {
        private static Flapping read(Section section, Flapping defaults) throws ConfigException {
            var flapping =
                    new Flapping(
                            section.flag("enabled", defaults.enabled),
                            section.integer("maxConnects", defaults.maxConnects, 1, 1_000_000),
                            section.integer("windowSeconds", defaults.windowSeconds, 1, 86_400),
                            section.integer(
                                    "banSeconds", defaults.banSeconds, 1, Integer.MAX_VALUE));
            section.done();
            return flapping;
        }
    }

    static ClientsConfig read(Section section) throws ConfigException {
        var config =
                new ClientsConfig(
                        section.flag("events", DEFAULT.events),
                        Flapping.read(section.section("flapping"), DEFAULT.flapping));
        section.done();
        return config;
    }
}
