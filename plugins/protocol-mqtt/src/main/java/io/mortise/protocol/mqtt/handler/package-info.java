// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Handles packets, with one class per kind of request that validates it, applies it and responds.
 */
@NullMarked
package io.mortise.protocol.mqtt.handler;

import org.jspecify.annotations.NullMarked;
