// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

/**
 * Code that plugins share to map records without changing their values. Each plugin's bundle embeds
 * its own copy, so this package is not a contract between plugins and the broker.
 */
@NullMarked
package io.mortise.mapping;

import org.jspecify.annotations.NullMarked;
