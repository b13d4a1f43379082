// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** A sink connector that writes records to S3 objects. */
@NullMarked
package io.mortise.connector.s3;

import org.jspecify.annotations.NullMarked;
