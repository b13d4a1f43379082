// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Storage engines, which store record batches on disk, in memory or in object storage. An engine
 * keeps opaque batches in order and assigns nothing itself. The kernel is responsible for offsets,
 * epochs, producer state and searches by timestamp.
 */
@NullMarked
@Version("1.4.0")
@Export
package io.mortise.spi.storage;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
