// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Tests the packaged bundle of any kind of plugin inside Felix, as a broker runs it. {@link
 * io.mortise.testing.bundle.PluginBundle} supplies providers to the other kits, and {@link
 * io.mortise.testing.bundle.BundleTck} tests the life cycle.
 */
@NullMarked
package io.mortise.testing.bundle;

import org.jspecify.annotations.NullMarked;
