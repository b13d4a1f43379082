// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The messages of the SASL mechanisms. Whether a credential is right is the kernel's to say; no
 * security provider is installed in the JVM.
 */
@NullMarked
package io.mortise.protocol.kafka.sasl;

import org.jspecify.annotations.NullMarked;
