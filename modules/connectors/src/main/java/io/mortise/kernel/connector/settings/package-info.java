// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Validates a connector's settings against the declarations of its plugin and of the broker, and
 * resolves their secret references.
 *
 * <p>Imports {@code config}, {@code runtime}.
 *
 * <ul>
 *   <li>Errors are reported together, each with its setting, and no message contains a secret
 *       ({@code SettingsCheckTest}).
 *   <li>References can access only the files and variables that mortise.yaml allows ({@code
 *       SecretReferencesTest}, {@code ConfinedFilesTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.connector.settings;

import org.jspecify.annotations.NullMarked;
