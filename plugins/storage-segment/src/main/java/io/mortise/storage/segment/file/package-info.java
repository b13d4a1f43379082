// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The file formats of the segment engine: file headers, commit log frames, extent files, packs and
 * checkpoints, and the scanning of batches in files.
 */
@NullMarked
package io.mortise.storage.segment.file;

import org.jspecify.annotations.NullMarked;
