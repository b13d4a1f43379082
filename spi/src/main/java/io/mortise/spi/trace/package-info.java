// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Tracing plugins, which decide for which traces the broker creates spans, and export those spans.
 */
@NullMarked
@Version("0.1.0")
@Export
package io.mortise.spi.trace;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
