// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.kafka;

import io.mortise.spi.connector.RemoteRegistry;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.stream.Stream;

/** The settings of a link for the schema registry of its source. */
final class LinkRegistry {
    private static final String URL = "schema.registry.url";
    private static final String USER = "schema.registry.user";
    private static final String PASSWORD = "schema.registry.password";
    private static final String TOKEN = "schema.registry.token";
    private static final String CERTIFICATE = "schema.registry.ca.certificate";

    static final List<Setting> SETTINGS =
            Stream.of(
                            Setting.text(
                                    URL,
                                    "The source's schema registry, which is copied with its ids"
                                            + " into the plugin schema-registry."),
                            Setting.text(USER, "The user or API key for basic authentication."),
                            Setting.text(PASSWORD, "The password or API secret.").hidden(),
                            Setting.text(TOKEN, "A bearer token, in place of a user.").hidden(),
                            Setting.text(
                                    CERTIFICATE,
                                    "The certificates to trust for TLS, as PEM; default: the"
                                            + " JDK's."))
                    .map(it -> it.in("Schemas"))
                    .toList();

    private LinkRegistry() {}

    /** Returns the registry that valid settings name, or null. */
    static @Nullable RemoteRegistry of(Settings settings) {
        return settings.has(URL)
                ? new RemoteRegistry(
                        settings.text(URL),
                        settings.text(USER),
                        settings.text(PASSWORD),
                        settings.text(TOKEN),
                        settings.text(CERTIFICATE))
                : null;
    }

    static List<SettingFault> faults(Settings settings) {
        try {
            return of(settings) != null
                    ? List.of()
                    : SETTINGS.stream()
                            .filter(it -> settings.has(it.name()))
                            .map(it -> new SettingFault(it.name(), "needs " + URL))
                            .toList();
        } catch (IllegalArgumentException e) {
            return List.of(new SettingFault(URL, "cannot be used: " + e.getMessage()));
        }
    }
}
