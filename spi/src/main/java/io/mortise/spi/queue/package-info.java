// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Queues, which are named subscriptions whose messages are acknowledged individually. A queue has
 * no message log of its own; it holds references to records in the topics that its filters match.
 * This package uses Netty's buffers.
 */
@NullMarked
@Version("1.4.0")
@Export
package io.mortise.spi.queue;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
