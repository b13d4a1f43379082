// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Protocol plugins, which convert between a wire protocol and messages. The kernel owns the sockets
 * and passes accepted channels to the plugins.
 */
@NullMarked
@Version("0.1.10")
@Export
package io.mortise.spi.protocol;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
