// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Authentication and authorization. Authenticators are plugins, while the kernel defines and
 * evaluates the access rules.
 */
@NullMarked
@Version("1.5.0")
@Export
package io.mortise.spi.security;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
