// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Building blocks for a protocol's {@link io.mortise.spi.protocol.WarmUpClient}. */
@NullMarked
package io.mortise.connections.client;

import org.jspecify.annotations.NullMarked;
