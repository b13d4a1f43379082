// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import org.osgi.framework.Version;
import org.osgi.framework.VersionRange;

import java.util.Locale;
import java.util.Set;
import java.util.jar.Attributes;

/** What a plugin may do beyond what its kind needs; its descriptor asks for it. */
public enum Capability {
    /** Read and change users and rules, for clients that administer them. */
    ACCESS_CONTROL;

    private static final String SECURITY = "io.mortise.spi.security";
    private static final Version STABLE = new Version("1.0.0");

    /** As the descriptor writes it. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * What a bundle may do unasked, because it was compiled when descriptors could not ask: it
     * imports a version of the security package from before 1.0.
     */
    static Set<Capability> before(Attributes manifest) {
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
