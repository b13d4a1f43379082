// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Queues: named subscriptions with an acknowledgement for each message. A queue owns no log; it
 * holds references into the topics that its filters match. Buffers are Netty's.
 */
@NullMarked
@Version("0.3.3")
@Export
package io.mortise.spi.queue;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
