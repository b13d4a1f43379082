// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

/**
 * What happens to resources that a manifest omits. Only those are deleted that are within a
 * document's tenant and prefix, and of a kind for which that document has a section.
 */
public enum Pruning {
    /** They all stay. */
    NONE,
    /** They are deleted, except for those that can hold messages. */
    KEEP_DATA,
    /** They are deleted with their messages. */
    DELETE_DATA
}
