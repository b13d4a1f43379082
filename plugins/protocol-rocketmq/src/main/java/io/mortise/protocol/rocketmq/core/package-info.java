// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * What remoting and gRPC share: topics, groups, offsets, sending, half messages and rights. Knows
 * no frames. Whatever is refused is a {@link io.mortise.spi.RefusedException}, thrown or as the
 * failure of a stage.
 */
@NullMarked
package io.mortise.protocol.rocketmq.core;

import org.jspecify.annotations.NullMarked;
