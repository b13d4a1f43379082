// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The logic shared by remoting and gRPC: topics, groups, offsets, sending, half messages and
 * authorization. It is independent of framing. Refusals are reported as a {@link
 * io.mortise.spi.RefusedException}, either thrown or as the failure of a stage.
 */
@NullMarked
package io.mortise.protocol.rocketmq.core;

import org.jspecify.annotations.NullMarked;
