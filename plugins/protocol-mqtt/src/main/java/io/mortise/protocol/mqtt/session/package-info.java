// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The state of connections and of their event loops. State that must outlive a connection belongs
 * to the kernel.
 */
@NullMarked
package io.mortise.protocol.mqtt.session;

import org.jspecify.annotations.NullMarked;
