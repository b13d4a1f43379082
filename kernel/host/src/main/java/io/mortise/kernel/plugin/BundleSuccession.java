// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Recognizes the plugins that an earlier release of the broker shipped.
 *
 * <p>Their hashes are not known, because they depend on who built that release. The comparison
 * therefore uses what a bundle says about itself, which anybody can copy. That is safe, because a
 * match never makes the installed bundle trusted: it only makes the shipped bundle run instead.
 */
final class BundleSuccession {
    /** Excludes versions such as {@code 0.5.0-acme}, which identify a third-party build. */
    private static final Pattern RELEASE = Pattern.compile("\\d+\\.\\d+\\.\\d+(-SNAPSHOT)?");

    private BundleSuccession() {}

    /** Returns true if {@code shipped} is the same plugin as {@code installed}, and not older. */
    static boolean succeeds(BundleContents shipped, BundleContents installed) {
        String version = installed.descriptor().version();
        return symbolicName(shipped).equals(symbolicName(installed))
                && vendorPackages(shipped).equals(vendorPackages(installed))
                && RELEASE.matcher(version).matches()
                && PluginPlan.compare(shipped.descriptor().version(), version) >= 0;
    }

    private static String symbolicName(BundleContents bundle) {
        return bundle.manifest().getValue("Bundle-SymbolicName");
    }

    /** Returns the first two name segments of the SPI providers, such as {@code io.mortise}. */
    private static Set<List<String>> vendorPackages(BundleContents bundle) {
        return bundle.descriptor().provides().stream()
                .flatMap(service -> bundle.services().getOrDefault(service, List.of()).stream())
                .map(provider -> Arrays.stream(provider.split("\\.", -1)).limit(2).toList())
                .collect(Collectors.toSet());
    }
}
