// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Transactions for plugins, which atomically append records to several topics and acknowledge
 * messages of queues.
 */
@NullMarked
@Version("1.1.0")
@Export
package io.mortise.spi.transaction;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
