// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

/**
 * The state of one connection: its pending requests, the order of responses and the client's
 * identity.
 */
@NullMarked
package io.mortise.protocol.kafka.session;

import org.jspecify.annotations.NullMarked;
