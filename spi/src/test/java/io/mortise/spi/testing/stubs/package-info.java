// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

/**
 * Partial implementations of the interfaces that the kernel provides, for fakes in unit tests. Each
 * stub answers as a broker without the optional features would, and leaves the essential methods
 * abstract. Never use one to wrap a real object, because it forwards nothing.
 */
@NullMarked
package io.mortise.spi.testing.stubs;

import org.jspecify.annotations.NullMarked;
