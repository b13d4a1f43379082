// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The configured rules for topic rewriting and automatic subscriptions. Rules are immutable, and
 * only compute topics: the broker checks the access rights to the results.
 */
@NullMarked
package io.mortise.protocol.mqtt.rules;

import org.jspecify.annotations.NullMarked;
