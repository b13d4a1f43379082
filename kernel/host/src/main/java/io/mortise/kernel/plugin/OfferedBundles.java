// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.kernel.config.NearestName;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The optional bundles that are shipped with the broker but run only once an operator installs
 * them. Each file is named after its plugin and version, such as {@code
 * mortise-connector-redis-0.4.0.jar}. Thread-safe.
 */
public final class OfferedBundles {
    private static final Pattern NAME = Pattern.compile("(?:mortise-)?([a-z0-9-]+?)-[0-9].*\\.jar");

    private final @Nullable Path directory;

    /**
     * Creates a view of the bundles in a directory.
     *
     * @param directory the directory, which need not exist, or null if there are no optional
     *     bundles
     */
    public OfferedBundles(@Nullable Path directory) {
        this.directory = directory;
    }

    /** Returns the plugin ids of the optional bundles. */
    Set<String> ids() {
        return byId().keySet();
    }

    /**
     * Returns the bundle of a plugin.
     *
     * @throws RefusedException if no optional bundle has this id
     */
    BundleFile find(String id) {
        Map<String, BundleFile> all = byId();
        BundleFile found = all.get(id);
        if (found != null) {
            return found;
        }
        if (all.isEmpty()) {
            throw new RefusedException(
                    Reason.UNKNOWN_RESOURCE,
                    ("no plugin '%s' came with this broker, which was installed without the"
                         + " optional connectors; install the plugin's jar file from the folder"
                         + " connectors/ of the full archive")
                            .formatted(id));
        }
        String nearest = NearestName.of(id, all.keySet());
        throw new RefusedException(
                Reason.UNKNOWN_RESOURCE,
                "no plugin '%s' came with this broker%s"
                        .formatted(
                                id,
                                nearest != null
                                        ? "; did you mean '" + nearest + "'?"
                                        : "; there are: " + String.join(", ", all.keySet())));
    }

    /** Returns the bundle of a plugin, or null if no optional bundle has this id. */
    @Nullable BundleFile findOrNull(String id) {
        return byId().get(id);
    }

    /** Returns true if the file is identical to one of the optional bundles. */
    boolean include(BundleFile file) throws IOException {
        for (BundleFile offered : byId().values()) {
            if (offered.isIdenticalTo(file)) {
                return true;
            }
        }
        return false;
    }

    private Map<String, BundleFile> byId() {
        Map<String, BundleFile> found = new TreeMap<>();
        if (directory == null) {
            return found;
        }
        try {
            DiskFileLayer files = DiskFileLayer.existing(directory);
            for (String name : files.list("")) {
                Matcher parts = NAME.matcher(name);
                if (parts.matches()) {
                    found.put(parts.group(1), new BundleFile(files, files.root(), name));
                }
            }
        } catch (IOException absent) {
            found.clear(); // The directory is missing or unreadable.
        }
        return found;
    }
}
