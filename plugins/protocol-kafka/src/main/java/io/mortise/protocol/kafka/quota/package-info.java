// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Client quotas (KIP-13, KIP-124): their storage, their selection for a client, and usage tracking.
 */
@NullMarked
package io.mortise.protocol.kafka.quota;

import org.jspecify.annotations.NullMarked;
