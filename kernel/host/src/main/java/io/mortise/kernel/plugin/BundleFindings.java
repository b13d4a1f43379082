// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import java.util.List;
import java.util.stream.Stream;

/**
 * The problems of a bundle, each with a remedy.
 *
 * @param faults the problems that prevent its installation
 * @param warnings the problems that do not: code that fails if it is reached, and licences
 */
public record BundleFindings(List<String> faults, List<String> warnings) {
    public BundleFindings {
        faults = List.copyOf(faults);
        warnings = List.copyOf(warnings);
    }

    /** Returns the faults, followed by the warnings. */
    public List<String> all() {
        return Stream.concat(faults.stream(), warnings.stream()).toList();
    }
}
