// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * <b>Internal.</b> The contract between the kernel and the plugin {@code storage-tiered}, which is
 * its only implementation. It may change in any release.
 */
@NullMarked
@Version("0.1.2")
@Export
package io.mortise.spi.tiered;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
