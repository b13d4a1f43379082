// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** An object store in Amazon S3, MinIO or another compatible server. */
@NullMarked
package io.mortise.storage.s3;

import org.jspecify.annotations.NullMarked;
