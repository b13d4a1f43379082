// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The services that the kernel provides to plugins of every kind. */
@NullMarked
@Version("1.1.0")
@Export
package io.mortise.spi.plugin;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
