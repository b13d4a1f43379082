// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.install;

import static java.util.Objects.requireNonNullElse;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.connector.install.Catalog.Entry;
import io.mortise.kernel.connector.install.Catalog.Jar;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The {@code /connector-catalog} routes. They read the catalogue only when they are called. */
final class CatalogRoutes {
    private static final String MAVEN_CENTRAL = "https://repo.maven.apache.org/maven2";
    private static final String ALL_PLUGINS = "*";

    private final Installer installer;
    private final Metadata metadata;
    private final String defaultRepository;

    private CatalogRoutes(Installer installer, Metadata metadata, String defaultRepository) {
        this.installer = installer;
        this.metadata = metadata;
        this.defaultRepository = defaultRepository;
    }

    /**
     * Adds the routes.
     *
     * @param repository the source for requests that name none; Maven Central if null or blank
     */
    static void add(
            AdminRouter router,
            Installer installer,
            Metadata metadata,
            @Nullable String repository) {
        var routes =
                new CatalogRoutes(
                        installer,
                        metadata,
                        repository == null || repository.isBlank() ? MAVEN_CENTRAL : repository);
        // As for uploading a plugin, because the installed code can do anything.
        var install = new Right(Operation.CREATE, ResourceType.PLUGIN, ALL_PLUGINS);
        var describe = new Right(Operation.DESCRIBE, ResourceType.PLUGIN, ALL_PLUGINS);
        router.route("GET", "/connector-catalog", Right.CHECKED_BY_HANDLER, routes::list);
        router.route("GET", "/connector-catalog/{name}", describe, routes::get);
        router.route("POST", "/connector-catalog/{name}/install", install, routes::install);
        router.route("POST", "/connector-catalog/{name}/uninstall", install, routes::uninstall);
    }

    private Object list(AdminCall call) {
        boolean visible = call.allows(Operation.DESCRIBE, ResourceType.PLUGIN, ALL_PLUGINS);
        Catalog catalog = Catalog.shipped();
        Map<String, Installation> installed = Installation.all(metadata.image());
        return Map.of(
                "entries",
                catalog.entries().stream()
                        .filter(_ -> visible)
                        .map(it -> row(catalog, it, installed))
                        .toList());
    }

    private Object get(AdminCall call) {
        Catalog catalog = Catalog.shipped();
        Entry entry = catalog.entry(call.variable("name"));
        Map<String, Object> row = row(catalog, entry, Installation.all(metadata.image()));
        row.put("jars", catalog.jars(entry));
        return row;
    }

    private Object install(AdminCall call) {
        String named = call.optionalBody("repository").optional("repository");
        JarSource source = JarSource.of(requireNonNullElse(named, defaultRepository));
        Catalog catalog = Catalog.shipped();
        String name = call.variable("name");
        call.idle(() -> installer.install(catalog, name, source));
        return row(catalog, catalog.entry(name), Installation.all(metadata.image()));
    }

    private Object uninstall(AdminCall call) {
        installer.uninstall(call.variable("name"));
        return Map.of();
    }

    private static Map<String, Object> row(
            Catalog catalog, Entry entry, Map<String, Installation> installed) {
        Installation present = installed.get(entry.name());
        List<Jar> jars = catalog.jars(entry);
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("name", entry.name());
        row.put("description", entry.description());
        row.put("plugins", entry.plugins());
        row.put("types", entry.types());
        row.put("verification", entry.verification());
        row.put("sizeBytes", jars.stream().mapToLong(Jar::sizeBytes).sum());
        if (present == null) {
            row.put("state", "available");
        } else {
            row.put(
                    "state",
                    present.equals(catalog.installation(entry)) ? "installed" : "outdated");
        }
        return row;
    }
}
