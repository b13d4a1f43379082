// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import org.osgi.framework.Version;
import org.osgi.framework.VersionRange;

import java.util.Locale;
import java.util.Set;
import java.util.jar.Attributes;

/** A permission beyond those of a plugin's kind, which the plugin requests in its descriptor. */
public enum Capability {
    /** Read and change users and rules, for clients that administer them. */
    ACCESS_CONTROL;

    private static final String SECURITY = "io.mortise.spi.security";
    private static final Version STABLE = new Version("1.0.0");

    /** Returns the name used in descriptors. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Returns the capabilities granted implicitly to a bundle that predates capabilities, which is
     * recognized by its import of a version of the security package before 1.0.
     */
    static Set<Capability> impliedByLegacyImport(Attributes manifest) {
        String header = manifest.getValue("Import-Package");
        for (ManifestHeader.Clause clause : ManifestHeader.parse(header == null ? "" : header)) {
            String range = clause.parameters().getOrDefault("version", "0");
            if (clause.paths().contains(SECURITY) && isBeforeStable(VersionRange.valueOf(range))) {
                return Set.of(ACCESS_CONTROL);
            }
        }
        return Set.of();
    }

    private static boolean isBeforeStable(VersionRange range) {
        return range.getLeft().compareTo(STABLE) < 0 && !range.includes(STABLE);
    }
}
