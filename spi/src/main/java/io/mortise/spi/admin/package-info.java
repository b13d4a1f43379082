// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The administration API of the broker. The control socket, the command line and HTTP share one set
 * of resources.
 */
@NullMarked
@Version("0.1.7")
@Export
package io.mortise.spi.admin;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
