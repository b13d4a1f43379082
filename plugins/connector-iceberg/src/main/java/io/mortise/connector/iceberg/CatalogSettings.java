// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.iceberg;

import io.mortise.lake.Clients;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;

/** The settings with which the connector reaches a REST catalog or a JDBC catalog in PostgreSQL. */
final class CatalogSettings {
    static final String ADDRESS = "catalog.uri";
    static final String NAME = "catalog.name";
    static final String WAREHOUSE = "catalog.warehouse";
    static final String USER = "catalog.user";
    static final String PASSWORD = "catalog.password";
    static final String TOKEN = "catalog.token";
    static final String CREDENTIAL = "catalog.oauth.credential";
    static final String TOKEN_URI = "catalog.oauth.uri";
    static final String SCOPE = "catalog.oauth.scope";

    static final List<Setting> ALL =
            Stream.of(
                            Setting.text(
                                            ADDRESS,
                                            "The URL of a REST catalog, or"
                                                + " jdbc:postgresql://HOST/DATABASE with the"
                                                + " optional parameters sslmode, sslrootcert and"
                                                + " currentSchema.")
                                    .need(),
                            Setting.text(
                                    WAREHOUSE,
                                    "REST: the warehouse's name. JDBC: s3://BUCKET/PREFIX for new"
                                            + " tables, by default the bucket's root."),
                            Setting.text(
                                    NAME,
                                    "JDBC: the catalog's name, if not 'default'. Readers must use"
                                            + " the same."),
                            Setting.text(USER, "JDBC: the user."),
                            Setting.text(PASSWORD, "JDBC: the password.").hidden(),
                            Setting.text(TOKEN, "REST: a bearer token.").hidden(),
                            Setting.text(
                                            CREDENTIAL,
                                            "REST: CLIENT_ID:SECRET for OAuth 2. When its token"
                                                + " expires, the connector reports one retry and"
                                                + " logs in again.")
                                    .hidden(),
                            Setting.text(
                                    TOKEN_URI, "REST: the token endpoint, if not the catalog's."),
                            Setting.text(SCOPE, "REST: the token's scope, if not 'catalog'."))
                    .map(it -> it.in("Catalog"))
                    .toList();

    private CatalogSettings() {}

    static boolean isJdbc(Settings settings) {
        return settings.text(ADDRESS).startsWith("jdbc:postgresql://");
    }

    static List<SettingFault> faults(Settings settings) {
        String address = settings.text(ADDRESS);
        boolean jdbc = isJdbc(settings);
        if (!jdbc && !Clients.fault(address).isEmpty()) {
            return List.of(
                    new SettingFault(
                            ADDRESS,
                            "must begin with http://HOST, https://HOST or jdbc:postgresql://"));
        }
        List<SettingFault> faults = new ArrayList<>();
        // Other parameters of the driver can load classes, or would reveal the password.
        if (jdbc && !address.matches("[^?]*([?&](sslmode|sslrootcert|currentSchema)=[^&]*)*")) {
            faults.add(
                    new SettingFault(
                            ADDRESS,
                            "may have only the parameters sslmode, sslrootcert and currentSchema"));
        }
        for (String name :
                jdbc
                        ? List.of(TOKEN, CREDENTIAL, TOKEN_URI, SCOPE)
                        : List.of(NAME, USER, PASSWORD)) {
            if (settings.has(name)) {
                faults.add(new SettingFault(name, "does not apply to this kind of catalog"));
            }
        }
        return faults;
    }

    static Map<String, String> restProperties(Settings settings) {
        Map<String, String> properties =
                renamed(
                        settings,
                        Map.of(
                                ADDRESS,
                                "uri",
                                WAREHOUSE,
                                "warehouse",
                                TOKEN,
                                "token",
                                CREDENTIAL,
                                "credential",
                                TOKEN_URI,
                                "oauth2-server-uri",
                                SCOPE,
                                "scope"));
        properties.put(
                "rest.auth.type",
                settings.has(TOKEN) || settings.has(CREDENTIAL) ? "oauth2" : "none");
        properties.put("rest-metrics-reporting-enabled", "false");
        // When a token has expired, the task reconnects and gets a new one.
        properties.put("token-refresh-enabled", "false");
        return properties;
    }

    static Properties driverProperties(Settings settings) {
        var properties = new Properties();
        renamed(settings, Map.of(USER, "user", PASSWORD, "password"))
                .forEach(properties::setProperty);
        String seconds = Long.toString(Math.ceilDiv(settings.integer(Clients.TIMEOUT), 1_000));
        properties.setProperty("connectTimeout", seconds);
        properties.setProperty("socketTimeout", seconds);
        properties.setProperty("maxResultBuffer", "16M");
        return properties;
    }

    private static Map<String, String> renamed(Settings settings, Map<String, String> names) {
        Map<String, String> values = new HashMap<>();
        names.forEach(
                (setting, property) -> {
                    if (settings.has(setting)) {
                        values.put(property, settings.text(setting));
                    }
                });
        return values;
    }
}
