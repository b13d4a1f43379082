// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Connectors, which transfer records between topics and external systems. Records are passed in
 * decoded form, so this package does not depend on Netty.
 */
@NullMarked
@Version("1.6.0")
@Export
package io.mortise.spi.connector;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
