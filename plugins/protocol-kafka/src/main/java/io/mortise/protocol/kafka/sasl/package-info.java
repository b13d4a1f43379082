// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The message exchanges of the SASL mechanisms. The kernel verifies the credentials; no security
 * provider is installed in the JVM.
 */
@NullMarked
package io.mortise.protocol.kafka.sasl;

import org.jspecify.annotations.NullMarked;
