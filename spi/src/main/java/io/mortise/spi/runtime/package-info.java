// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Abstractions of the environment: clock, scheduler and files. Components receive them from their
 * owner, so that a whole broker can run deterministically on one thread from a seed. Only the
 * kernel's runtime and tests create real implementations.
 */
@NullMarked
@Version("1.4.0")
@Export
package io.mortise.spi.runtime;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
