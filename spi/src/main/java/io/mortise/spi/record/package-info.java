// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The storage format of every log, which is exactly Kafka's record batch version 2 (KIP-98), and
 * the names of the headers that carry the message properties of other protocols.
 */
@NullMarked
@Version("1.5.0")
@Export
package io.mortise.spi.record;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
