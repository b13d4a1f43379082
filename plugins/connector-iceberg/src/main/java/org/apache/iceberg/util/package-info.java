// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The one class of Iceberg that this bundle replaces. */
@NullMarked
package org.apache.iceberg.util;

import org.jspecify.annotations.NullMarked;
