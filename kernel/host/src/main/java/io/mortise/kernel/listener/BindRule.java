// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.spi.Refusal;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;

/** Decides whether a listener may bind an address. */
@FunctionalInterface
public interface BindRule {
    /** Returns null if the bind is allowed, or else a refusal that names the setting to change. */
    @Nullable Refusal check(String listener, InetAddress address);
}
