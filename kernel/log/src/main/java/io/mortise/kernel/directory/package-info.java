// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Manages the directories that store a node's logs, tracks whether each is in service, and provides
 * small files that are replaced atomically.
 *
 * <p>Imports {@code runtime}.
 *
 * <ul>
 *   <li>A failed or missing disk takes only its own partitions out of service, and they return
 *       without a restart ({@code DirectoriesTest}, {@code LogDirectoriesTest}).
 *   <li>A directory that existed before is never mistaken for a new, empty one ({@code
 *       DirectoriesTest}).
 *   <li>A file with a newer format version is refused with a message that names both versions
 *       ({@code NewerFilesTest}).
 *   <li>Only one process at a time owns a data directory ({@code DataDirectoryTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.directory;

import org.jspecify.annotations.NullMarked;
